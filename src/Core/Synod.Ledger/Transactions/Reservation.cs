using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Synod.Ledger;

/// <summary>The amounts that a pending transaction holds until it is posted, voided or expired.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Expiry">The block time from which it counts as expired; null for never.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Reservation(TransactionId Id, TransferList Transfers, Timestamp? Expiry)
{
    /// <summary>
    /// Position in the shard's tree of the newest part of it that was posted; null for none. The reservation's transfers have the remaining
    /// amounts.
    /// </summary>
    public ulong? LastCapture { get; init; }

    /// <summary>True if it is posted at its expiry, instead of released.</summary>
    public bool PostsWhenDue { get; init; }

    /// <summary>The remaining amounts that it drew from grants when it was made; null for none, and for every estimate.</summary>
    internal ValueList<GrantChange>? Draws { get; init; }

    /// <summary>The grants that its posting gives, with their whole amounts; null for none.</summary>
    internal ValueList<GrantChange>? Gifts { get; init; }

    /// <summary>True if its postings draw from no grant, although the shard's reservations are estimates.</summary>
    internal bool IsPermanentOnly { get; init; }

    /// <summary>
    /// The position of its entry, if one of its payers had kept grants then. Those are not kept for it. Otherwise null.
    /// </summary>
    internal ulong? MadeAt { get; init; }

    /// <summary>True if it is no estimate, even in a shard that has the <see cref="EstimateSwitch"/>.</summary>
    internal bool HoldsParticularMoney => IsPermanentOnly || Draws is not null || Gifts is not null;

    /// <summary>The sum of its remaining debits of an account.</summary>
    internal UInt128 DebitsOf(AccountId id) => Transfers.DebitsOf(id);

    /// <summary>The reservation with the grant changes that its entry lists, which are either draws or gifts.</summary>
    internal Reservation Listing(ValueList<GrantChange>? changes) =>
        changes is [{ Kind: GrantChangeKind.Given }, ..] ? this with { Gifts = changes } : this with { Draws = changes };

    /// <summary>The rest of it after a part is posted.</summary>
    /// <param name="part">The part's transfers, each with at most the remaining amount.</param>
    /// <param name="index">The position of the entry that posts it.</param>
    internal Reservation Without(TransferList part, ulong index) => this with { Transfers = Transfers.Less(part), LastCapture = index };

    /// <summary>True if it is scheduled, and would lower the balance of a frozen account. It stays open until the freeze ends.</summary>
    /// <param name="isFrozen">Whether a freeze forbids amounts on a side of an account.</param>
    internal bool IsHeldBack(Func<AccountSide, bool> isFrozen) => PostsWhenDue
        && (Transfers.Any(one => isFrozen(AccountSide.OfDebit(one)) && Transfers.NetDebitOf(one.Debit) > 0)
            || Transfers.Any(one => isFrozen(AccountSide.OfCredit(one)) && Transfers.NetDebitOf(one.Credit) < 0));

    /// <summary>True if it has expired for a block of this time, which may not post or void it.</summary>
    public bool IsDue(Timestamp blockTime) => Expiry is { } expiry && expiry <= blockTime;
}

/// <summary>The terms of a reservation.</summary>
/// <param name="TimeoutSeconds">Seconds of block time after which it expires, 1 to <see cref="MaxTimeoutSeconds"/>; null for never.</param>
public readonly record struct PendingTerms(long? TimeoutSeconds)
{
    /// <summary>The longest timeout, ten years.</summary>
    public const long MaxTimeoutSeconds = 10L * 366 * 24 * 60 * 60;

    private const long MicrosecondsPerSecond = 1_000_000;

    /// <summary>The terms of a pending transaction that expires after a time.</summary>
    /// <param name="timeout">Up to ten years, rounded up to whole seconds; <see cref="Timeout.InfiniteTimeSpan"/> for never.</param>
    public PendingTerms(TimeSpan timeout)
        : this(timeout == Timeout.InfiniteTimeSpan ? null : (long?)Math.Ceiling(timeout.TotalSeconds))
    {
    }

    /// <summary>When the ledger posts the remaining amounts by itself; null for never. Not with a timeout, and not for a refund.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Timestamp? PostAt { get; init; }

    /// <summary>An error message if the terms are invalid; otherwise null.</summary>
    public string? Problem() =>
        TimeoutSeconds is < 1 or > MaxTimeoutSeconds ? $"A timeout must be 1 to {MaxTimeoutSeconds} seconds, not {TimeoutSeconds}."
        : PostAt is not { } date ? null
        : TimeoutSeconds is not null ? "Give a pending transaction a timeout or postAt, not both."
        : date.Microseconds <= 0 || date > Timestamp.Max ? "postAt must be after the start of 1970, and no later than 2255."
        : null;

    /// <summary>
    /// When a reservation made at <paramref name="creation"/> expires; null for never. The latest expiry is <see
    /// cref="Timestamp.Max"/>: no block is later.
    /// </summary>
    public Timestamp? ExpiryAfter(Timestamp creation) => TimeoutSeconds is { } seconds
        ? new Timestamp(Math.Min(Timestamp.Max.Microseconds, creation.Microseconds + (seconds * MicrosecondsPerSecond)))
        : null;

    /// <summary>True if a valid timeout leads from <paramref name="creation"/> to <paramref name="expiry"/>.</summary>
    internal static bool Allow(Timestamp creation, Timestamp expiry)
    {
        var distance = expiry.Microseconds - creation.Microseconds;
        return expiry == Timestamp.Max
            ? distance <= MaxTimeoutSeconds * MicrosecondsPerSecond
            : distance > 0 && distance % MicrosecondsPerSecond == 0 && distance / MicrosecondsPerSecond <= MaxTimeoutSeconds;
    }
}

/// <summary>The link of a partial posting to its reservation. Each part is a transaction of its own.</summary>
/// <param name="Reservation">The reservation.</param>
/// <param name="IsLast">True if nothing of it is left to be posted.</param>
/// <param name="Previous">Position of the previous part in the home's tree; null for the first, and in a participant's entries.</param>
public sealed record Capture(TransactionId Reservation, bool IsLast, ulong? Previous)
{
    /// <summary>The link for the entry that ends a reservation; null if no part of it was posted before.</summary>
    /// <param name="reservation">The rest of the reservation.</param>
    /// <param name="posted">The part that is posted; null if the rest is released.</param>
    internal static Capture? OfEnd(Reservation reservation, TransferList? posted) => reservation.LastCapture is null
        ? null
        : new Capture(reservation.Id, posted?.Equals(reservation.Transfers) ?? false, reservation.LastCapture);
}

/// <summary>A part of a reservation that its home has posted, for a participant.</summary>
/// <param name="Id">The part's transaction.</param>
/// <param name="IsLast">True if nothing of the reservation is left.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct CapturedPart(TransactionId Id, bool IsLast)
{
    /// <summary>Position in the home's tree of the part before it, which the participant must have posted; null for the first.</summary>
    public ulong? Previous { get; init; }
}
