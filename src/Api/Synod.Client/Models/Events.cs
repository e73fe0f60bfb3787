using System.Numerics;
using System.Text.Json.Serialization;
using Synod.Proofs;

namespace Synod.Client;

/// <summary>An event of a ledger, as a CloudEvent.</summary>
/// <param name="SpecVersion">The version of CloudEvents.</param>
/// <param name="Id">The shard, the entry's position, and maybe a suffix. It never changes, and is unique only with the source.</param>
/// <param name="Source">The ledger's path.</param>
/// <param name="Type">The kind of event.</param>
/// <param name="Subject">The account, or the transaction.</param>
/// <param name="Time">The time of its block.</param>
/// <param name="DataContentType">The media type of the data.</param>
/// <param name="Cursor">The cursor with which to continue after this event.</param>
/// <param name="Data">The account, the transaction or the debit limit.</param>
public sealed record LedgerEvent(
    [property: JsonPropertyName("specversion")] string SpecVersion,
    string Id,
    string Source,
    EventType Type,
    string Subject,
    Timestamp Time,
    [property: JsonPropertyName("datacontenttype")] string DataContentType,
    string Cursor,
    EventData Data)
{
    /// <summary>The receipt of the transaction. Set only in events sent to a webhook that asks for receipts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Receipt { get; init; }

    /// <summary>The W3C trace context of the request that caused the event, if that was traced and is recent.</summary>
    [JsonPropertyName("traceparent"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TraceParent { get; init; }

    /// <summary>
    /// For an <see cref="ISynodEventHandler"/>, the position that this event follows: the one that the handler reported, or the cursor of
    /// its last event since then. Null for all other readers.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PreviousCursor { get; init; }

    /// <summary>
    /// For a grain that a subscription calls, the ledger's history, which tells whether earlier events were lost. Null for all other
    /// readers, and if the silo's API key may read only some of the ledger's accounts.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerHistory? History { get; init; }
}

/// <summary>The types of events.</summary>
[JsonConverter(typeof(WordConverter<EventType>))]
public enum EventType
{
    /// <summary>An account was opened.</summary>
    [JsonStringEnumMemberName("synod.account-opened")]
    AccountOpened,

    /// <summary>A transaction moved its amounts at once.</summary>
    [JsonStringEnumMemberName("synod.posted")]
    Posted,

    /// <summary>A pending transaction reserved its amounts.</summary>
    [JsonStringEnumMemberName("synod.reserved")]
    Reserved,

    /// <summary>A pending transaction was posted, in full or in part.</summary>
    [JsonStringEnumMemberName("synod.pending-posted")]
    PendingPosted,

    /// <summary>A pending transaction was voided, or replaced by another.</summary>
    [JsonStringEnumMemberName("synod.pending-voided")]
    PendingVoided,

    /// <summary>A pending transaction expired.</summary>
    [JsonStringEnumMemberName("synod.pending-expired")]
    PendingExpired,

    /// <summary>A transaction's metadata was changed. It is delivered only if this type is requested by name.</summary>
    [JsonStringEnumMemberName("synod.metadata-changed")]
    MetadataChanged,

    /// <summary>
    /// A shard posted its part of a transaction that another shard decided. It is delivered when balances are requested, and cannot be
    /// requested by name.
    /// </summary>
    [JsonStringEnumMemberName("synod.committed")]
    Committed,

    /// <summary>
    /// An account has reached the warning percentage of a debit limit. It is delivered only if this type is requested by name.
    /// </summary>
    [JsonStringEnumMemberName("synod.limit-warning")]
    LimitWarning,
}

/// <summary>A filter for events.</summary>
public sealed record EventQuery
{
    /// <summary>Only events about an account whose id begins with this; empty for all.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// Only events of these types. If it is empty, all types except <see cref="EventType.MetadataChanged"/> and
    /// <see cref="EventType.LimitWarning"/>.
    /// </summary>
    public IReadOnlyCollection<EventType> Types { get; init; } = [];

    /// <summary>
    /// True to add <see cref="EventData.Balances"/> to the events. Events of the type <see cref="EventType.Committed"/> are then delivered
    /// too.
    /// </summary>
    public bool Balances { get; init; }

    /// <summary>
    /// Only events in which the balance of an account with the prefix falls below this threshold, or rises to it again; null for any. The
    /// threshold is in minor units, and implies <see cref="Balances"/>.
    /// </summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger? Crosses { get; init; }

    /// <summary>True for a reader that reports an outage and resumes by itself. Its stream throws once the retries are used up.</summary>
    internal bool EndsAtOutage { get; init; }
}

/// <summary>The subject of an event: an account, a transaction or a debit limit.</summary>
/// <param name="Account">The account that was opened.</param>
/// <param name="Transaction">The transaction.</param>
public sealed record EventData(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] OpenedAccount? Account = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] MovedTransaction? Transaction = null)
{
    /// <summary>The balances of the accounts that the event touched on its shard; null unless balances were requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EventBalance>? Balances { get; init; }

    /// <summary>In a warning, the limit after the debit that caused it; null in other events.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AccountDebitLimit? DebitLimit { get; init; }
}

/// <summary>An event's effect on an account, in minor units on the account's normal side.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Before">The posted balance before the event.</param>
/// <param name="Balance">The posted balance after it.</param>
/// <param name="Available">That balance less reserved amounts, except those of transactions that other shards decide.</param>
public sealed record EventBalance(
    AccountId Account, Asset Asset,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Before,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Balance,
    [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Available);

/// <summary>An account as it was opened.</summary>
/// <param name="Id">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="NormalSide">The side on which its balance grows.</param>
/// <param name="Overdraft">How far its balance may go below zero.</param>
/// <param name="Metadata">The client's metadata; null if erased.</param>
public sealed record OpenedAccount(AccountId Id, Asset Asset, NormalSide NormalSide, Overdraft Overdraft, Metadata? Metadata);

/// <summary>A transaction, and an event's effect on it.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Transfers">The transfers that the event posted, reserved or released; empty for a change of metadata.</param>
/// <param name="Reference">The client's own reference; empty for none.</param>
/// <param name="Metadata">The client's metadata; null if erased.</param>
/// <param name="Reverses">The transaction that this one undoes; null for none.</param>
public sealed record MovedTransaction(
    TransactionId Id, IReadOnlyList<Transfer> Transfers, string Reference, Metadata? Metadata, TransactionId? Reverses)
{
    /// <summary>For a capture, the pending transaction that it posts a part of; otherwise null.</summary>
    public TransactionId? PartOf { get; init; }

    /// <summary>The asset of each transfer; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Asset>? Assets { get; init; }

    /// <summary>For a capture or a refund, the reference of the first transaction; null for all other transactions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OriginalReference { get; init; }

    /// <summary>
    /// For a caller who may read only some accounts, their debits and credits, in place of the transfers and metadata; otherwise null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TransferSide>? Sides { get; init; }

    /// <summary>The event's effects on grants; null for none, and for a caller who may not read the ledger.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<GrantChangeDetails>? GrantChanges { get; init; }

    /// <summary>If the event voids it because another transaction replaces it, that successor; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>
    /// For a replaced pending transaction, its accounts that the successor does not name; otherwise null. For these accounts the
    /// replacement is a cancellation. A caller sees only those that it may read.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AccountId>? DroppedAccounts { get; init; }
}

/// <summary>One side of a transfer.</summary>
/// <param name="Account">The account.</param>
/// <param name="Side">Whether it is debited or credited.</param>
/// <param name="Amount">How much, in minor units.</param>
/// <param name="Asset">The asset.</param>
public sealed record TransferSide(AccountId Account, NormalSide Side, Amount Amount, Asset? Asset);

/// <summary>A page of events.</summary>
/// <param name="Events">The events.</param>
/// <param name="Next">The cursor to continue from, even if there were no events.</param>
internal sealed record EventSlice(IReadOnlyList<LedgerEvent> Events, string Next);

/// <summary>The settings of a new webhook, which is a URL to which a ledger's events are posted.</summary>
/// <param name="Id">Its name in the ledger: 1 to 63 of <c>a-z 0-9 -</c>.</param>
/// <param name="Url">The URL of the receiver. It must use https, unless the service allows private webhooks.</param>
public sealed record NewWebhook(string Id, string Url)
{
    /// <summary>Only events about an account whose id begins with this; empty for all.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// Only events of these types. If it is empty, all types except <see cref="EventType.MetadataChanged"/> and
    /// <see cref="EventType.LimitWarning"/>.
    /// </summary>
    public IReadOnlyList<EventType> Types { get; init; } = [];

    /// <summary>True if the events of transactions carry their receipts.</summary>
    public bool Receipts { get; init; }

    /// <inheritdoc cref="EventQuery.Balances"/>
    public bool Balances { get; init; }

    /// <inheritdoc cref="EventQuery.Crosses"/>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger? Crosses { get; init; }
}

/// <summary>A webhook and its current state.</summary>
/// <param name="Id">Its name in the ledger.</param>
/// <param name="Url">The URL of the receiver.</param>
/// <param name="Prefix">The prefix of the accounts' ids; empty for all.</param>
/// <param name="Kinds">The kinds of events, such as <c>posted</c>; empty for all except metadata changes and limit warnings.</param>
/// <param name="Receipts">True if the events of transactions carry their receipts.</param>
/// <param name="Status"><c>active</c>, <c>failing</c>, or <c>dead</c> once the service has given up on it.</param>
/// <param name="FailingSince">The time since which its receiver has accepted no event; null if it is not failing.</param>
/// <param name="Problem">The last error; null for none.</param>
/// <param name="Next">The last saved cursor, after which delivery continues.</param>
public sealed record WebhookDetails(
    string Id, string Url, string Prefix, IReadOnlyList<string> Kinds, bool Receipts, string Status, Timestamp? FailingSince,
    string? Problem, string Next)
{
    /// <summary>The number of events that its receiver has refused while accepting others.</summary>
    /// <seealso cref="ISynodClient.ListFailedEventsAsync"/>
    public int Failed { get; init; }

    /// <summary>
    /// The secret that verifies deliveries (Standard Webhooks, <c>whsec_</c>). Only the response that created the secret has it.
    /// </summary>
    /// <remarks>If that response was lost, call <see cref="ISynodClient.ChangeWebhookSecretAsync"/>.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Secret { get; init; }

    /// <summary>True if its events have the balances of their accounts.</summary>
    public bool Balances { get; init; }

    /// <summary>The threshold in minor units that a balance must cross for an event to be sent; null for none.</summary>
    [JsonConverter(typeof(SignedAmountConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BigInteger? Crosses { get; init; }
}

/// <summary>An event that a webhook has refused while accepting others.</summary>
/// <param name="Id">The event's id, such as <c>0.12</c>.</param>
/// <param name="Type">The event's type.</param>
/// <param name="Subject">The account, or the transaction.</param>
/// <param name="Status"><c>failing</c>, or <c>dead</c> once the service has given up on it.</param>
/// <param name="FailingSince">When it was first refused, or when a retry was last requested.</param>
/// <param name="Problem">The error.</param>
public sealed record FailedEvent(string Id, EventType Type, string Subject, string Status, Timestamp FailingSince, string Problem);

/// <summary>The events that a webhook has refused while accepting others.</summary>
internal sealed record FailedEventList(IReadOnlyList<FailedEvent> Events);

internal sealed record WebhookRequest(string Url, string Prefix, IEnumerable<string> Kinds, bool Receipts, bool? Balances, string? Crosses);

internal sealed record WebhookChangeRequest(string Url);

internal sealed record ReplayRequest([property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? After);

/// <summary>The webhooks of a ledger, by name.</summary>
internal sealed record WebhookList(IReadOnlyList<WebhookDetails> Webhooks);
