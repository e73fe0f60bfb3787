using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The definition of a webhook: a URL to which a ledger's events are posted (docs/guides/webhooks.md).</summary>
/// <param name="Name">Its name in the ledger.</param>
/// <param name="Url">The address. It is empty in a restored copy, and if this service lacks the signing key that decrypts it.</param>
/// <param name="Filter">Selects the events to deliver.</param>
/// <param name="HasReceipts">True if the events of transactions carry their receipts.</param>
public sealed record Webhook(string Name, string Url, EventFilter Filter, bool HasReceipts)
{
    /// <summary>The maximum number of webhooks in one ledger.</summary>
    public const int MaxPerLedger = 100;

    /// <summary>The maximum length of a webhook's URL, in bytes of UTF-8.</summary>
    public const int MaxUrlBytes = 2_048;

    /// <summary>The rule for names, as a sentence.</summary>
    public const string NameRule = "A webhook's name is 1 to 63 of a-z 0-9 -.";

    private const int MaxNameLength = 63;

    /// <summary>Returns true if the text is a valid name for a webhook. See <see cref="NameRule"/>.</summary>
    public static bool IsName(string? text) => text is { Length: >= 1 and <= MaxNameLength }
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
}

/// <summary>The progress of a webhook.</summary>
/// <param name="Next">The <see cref="ShardPositions"/> of the first entries whose events are still to be sent.</param>
/// <param name="FailingSince">Since when the receiver has accepted no event; null if it is not failing.</param>
/// <param name="Problem">The last error; null for none.</param>
/// <param name="IsDead">True if delivery was given up. The webhook then sends nothing until it is replayed or gets a new URL.</param>
public sealed record WebhookProgress(ValueList<ulong> Next, Timestamp? FailingSince = null, string? Problem = null, bool IsDead = false);

/// <summary>A webhook's definition and delivery state, as stored in its ledger.</summary>
/// <param name="Webhook">The webhook.</param>
/// <param name="Created">The position of the entry that created it. It distinguishes webhooks that had the same name.</param>
/// <param name="Noted">The position of the ledger entry that last saved the webhook's progress; null if no progress was saved yet.</param>
/// <param name="Progress">Its last saved progress.</param>
public sealed record WebhookState(Webhook Webhook, ulong Created, ulong? Noted, WebhookProgress Progress)
{
    /// <summary>The media type of webhooks created by older versions, which stored none.</summary>
    internal const string PlainJson = "application/json";

    /// <summary>The media type of its deliveries.</summary>
    public string MediaType { get; init; } = PlainJson;

    /// <summary>How many times the webhook's URL has been changed.</summary>
    public int Moves { get; init; }

    /// <summary>
    /// The creation times of the webhook's current secret and of each earlier secret that may still be in use, newest first. The webhook's
    /// original secret has the default timestamp.
    /// </summary>
    public ValueList<Timestamp> SecretTimes { get; init; } = new([default(Timestamp)]);

    /// <summary>The events that the receiver has refused, by shard and position.</summary>
    public ValueList<FailedEvent> Failed { get; init; } = new([]);
}

/// <summary>An event that a webhook's receiver refuses while accepting others.</summary>
/// <param name="Shard">The shard that has its entry.</param>
/// <param name="Index">The position of the entry in the shard's tree.</param>
/// <param name="Kind">The event's kind.</param>
/// <param name="Subject">The id of the account or transaction that the event is about.</param>
/// <param name="Next">For each shard, the position at which to continue after the event.</param>
/// <param name="Since">When it was first refused, or when a retry was last requested.</param>
/// <param name="Problem">The error.</param>
/// <param name="IsGivenUp">True if it is not sent again until a retry is requested.</param>
public sealed record FailedEvent(
    int Shard, ulong Index, EventKinds Kind, string Subject, ValueList<ulong> Next, Timestamp Since, string Problem, bool IsGivenUp = false)
{
    /// <summary>The id of the event.</summary>
    public string Id => LedgerStamp.IdOf(Shard, Index, Timeline, IdMark);

    /// <summary>The end of the ledger's event ids before any recovery with data loss; null for none.</summary>
    public string? IdMark { get; init; }

    /// <summary>
    /// The position of the ledger entry that last saved this record. An update succeeds only if the record is still at that position.
    /// </summary>
    public ulong Noted { get; init; }

    /// <summary>The event's shard and position as text. It is the id without its suffix.</summary>
    internal string Place => LedgerStamp.IdOf(Shard, Index, Timeline.First, mark: null);

    /// <summary>Identifies the event in the name of its setting.</summary>
    internal string Key => Timeline.Mark(Place);

    internal Timeline Timeline => ShardPositions.Split(Next).ElementAtOrDefault(Shard).Timeline;
}

/// <summary>The result of creating a webhook, or a new secret for one.</summary>
/// <param name="State">The webhook of that name; null if there is none.</param>
/// <param name="Secret">The secret that verifies deliveries; set only if it is new.</param>
/// <param name="Refusal">
/// Why the webhook or secret was not created, as a sentence; null if it was created, by this call or an earlier one.
/// </param>
public sealed record WebhookCreation(WebhookState? State, string? Secret, string? Refusal);
