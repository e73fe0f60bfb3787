using System.ComponentModel;
using System.Numerics;
using System.Runtime.Serialization;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The kinds of events.</summary>
[Flags]
public enum EventKinds
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>An account was opened.</summary>
    AccountOpened = 1,

    /// <summary>A transaction moved its amounts at once.</summary>
    Posted = 2,

    /// <summary>A transaction reserved its amounts.</summary>
    Reserved = 4,

    /// <summary>A pending transaction was posted, in full or in part.</summary>
    PendingPosted = 8,

    /// <summary>A client voided a pending transaction.</summary>
    PendingVoided = 16,

    /// <summary>A pending transaction expired.</summary>
    PendingExpired = 32,

    /// <summary>All of the kinds above. The kinds below are not included.</summary>
    All = 63,

    /// <summary>A transaction's metadata was changed. It is not in <see cref="All"/>, since older readers do not know this kind.</summary>
    MetadataChanged = 64,

    /// <summary>
    /// A shard posted its part of a cross-shard transaction that another shard decided. Only readers that ask for balances get these
    /// events.
    /// </summary>
    Committed = 128,

    /// <summary>
    /// The use of a debit limit has reached its warning threshold. It is not in <see cref="All"/>, since older readers do not know it.
    /// </summary>
    LimitWarning = 256,
}

/// <summary>A filter for events.</summary>
/// <param name="Prefix">A prefix that the id of one of the event's accounts must have; empty for any account.</param>
/// <param name="Kinds">Only events of these kinds.</param>
[DataContract]
public sealed record EventFilter([property: DataMember] string Prefix, [property: DataMember] EventKinds Kinds)
{
    /// <summary>
    /// True to include <see cref="LedgerEvent.Balances"/> in the events. The reader then also gets <see cref="EventKinds.Committed"/>
    /// events, even if <see cref="Kinds"/> does not list them.
    /// </summary>
    [DataMember]
    public bool HasBalances { get; private init; }

    /// <summary>
    /// A balance threshold; null for none. If set, only events match that move the balance of an account with the prefix across the
    /// threshold, in either direction.
    /// </summary>
    [DataMember]
    public BigInteger? Crosses { get; private init; }

    /// <summary>Returns a copy with <see cref="HasBalances"/> and <see cref="Crosses"/> set. A threshold turns on balances too.</summary>
    public EventFilter WithBalances(bool balances, BigInteger? crosses) =>
        this with { HasBalances = balances || crosses is not null, Crosses = crosses };

    internal bool Takes(EventKinds kind) => kind == EventKinds.Committed ? HasBalances : (Kinds & kind) != EventKinds.None;

    internal bool Fits(LedgerEvent happened) => Prefix.Length == 0 || happened.Accounts.Any(HasPrefix);

    // A Committed event reports one shard's part of a cross-shard transaction. It matches the filter only through that shard's accounts,
    // because the deciding shard's event has already reported the whole transaction.
    internal bool Fits(EventKinds kind, IEnumerable<BalanceChange> balances) => Crosses is { } limit
        ? balances.Any(change => HasPrefix(change.Account) && change.Crosses(limit))
        : kind != EventKinds.Committed || balances.Any(change => HasPrefix(change.Account));

    internal bool HasPrefix(AccountId account) => account.Value.StartsWith(Prefix, StringComparison.Ordinal);
}

/// <summary>An entry's effect on an account, in minor units on the account's normal side.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Before">The posted balance before the entry.</param>
/// <param name="Balance">The posted balance after it. Amounts that it refunds to expired grants are left out, since they lapse.</param>
/// <param name="Available">
/// The posted balance after the entry, less the amounts of pending transactions. Prepared legs (funds set aside for cross-shard
/// transactions) are not subtracted, because the figure comes from the account's statement, which does not show them.
/// </param>
public sealed record BalanceChange(AccountId Account, Asset Asset, BigInteger Before, BigInteger Balance, BigInteger Available)
{
    internal bool Crosses(BigInteger limit) => (Before < limit) != (Balance < limit);
}

/// <summary>
/// An event in a ledger's feed: an entry that a client's command or a timeout caused. A cross-shard transaction has one event, on the shard
/// that decides it. Readers that ask for balances also get an event whenever another shard posts its part (leg) of the transaction.
/// </summary>
/// <param name="Place">Where the entry is.</param>
/// <param name="Entry">The entry.</param>
/// <param name="Creation">
/// The entry that created the transaction, which may be <paramref name="Entry"/> itself. Null for an opened account, a limit warning and a
/// posted leg.
/// </param>
/// <param name="Metadata">
/// The metadata of the account or transaction just after the entry; null if it was erased, and for a posted leg.
/// </param>
public sealed record LedgerEvent(EntryPlace Place, Entry Entry, TransactionEntry? Creation, Metadata? Metadata)
{
    /// <summary>
    /// The entry's timeline: the branch of the ledger's history that it is in. Only the timeline and the place together identify an event,
    /// because a recovery with data loss can put a different entry at the same place.
    /// </summary>
    public Timeline Timeline { get; init; }

    /// <summary>The event's kind.</summary>
    public EventKinds Kind => KindOf(Entry);

    /// <summary>The transfers that it posted, reserved or released; empty if it moved nothing.</summary>
    public TransferList Transfers => Entry switch
    {
        PendingPosted posted => posted.Transfers,
        HoldCommitted leg => leg.Transfers,
        TransactionEntry or ResolutionEntry => Rest ?? Creation!.Transfers,
        _ => new TransferList([]),
    };

    /// <summary>For a transaction that was voided or expired after partial captures, the amounts not captured; else null.</summary>
    public TransferList? Rest { get; init; }

    /// <summary>
    /// The accounts that this transaction used and its replacement does not. Null unless the transaction was voided by being replaced with
    /// another.
    /// </summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>The asset of each of the <see cref="Transfers"/>; null if there are none.</summary>
    public ValueList<Asset>? Assets { get; init; }

    /// <summary>For a capture or a refund, the reference of the original transaction; null for all other transactions.</summary>
    public Reference? OriginalReference { get; init; }

    /// <summary>
    /// The entry's effect on each of its accounts that are on the entry's shard; null unless the filter asks for balances.
    /// </summary>
    public ValueList<BalanceChange>? Balances { get; init; }

    /// <summary>The W3C trace context of the request that caused the event; null unless that was traced and is recent.</summary>
    public string? TraceParent { get; init; }

    /// <summary>The accounts that the event concerns.</summary>
    internal IEnumerable<AccountId> Accounts => Entry switch
    {
        AccountOpened opened => [opened.Id],
        LimitWarned warned => [warned.Limit.Account],
        _ => (Creation?.Transfers ?? Transfers).SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }),
    };

    /// <summary>
    /// Returns the kind of event for an entry; <see cref="EventKinds.None"/> for an internal entry, which is not an event.
    /// </summary>
    internal static EventKinds KindOf(Entry entry) => entry switch
    {
        AccountOpened => EventKinds.AccountOpened,
        TransactionPosted => EventKinds.Posted,
        TransactionReserved => EventKinds.Reserved,
        PendingPosted => EventKinds.PendingPosted,
        PendingVoided => EventKinds.PendingVoided,
        PendingExpired => EventKinds.PendingExpired,
        MetadataChanged => EventKinds.MetadataChanged,
        HoldCommitted => EventKinds.Committed,
        LimitWarned => EventKinds.LimitWarning,
        _ => EventKinds.None,
    };
}

/// <summary>Events of all shards of a ledger, by the time of their blocks.</summary>
/// <param name="From">The cursor at which this page began, in the format of <see cref="ShardPositions"/>.</param>
/// <param name="Events">The events. Those of one shard are in the order of its chain.</param>
/// <param name="Next">The cursor for the next page. Store the whole list of numbers, and send it back unchanged.</param>
public sealed record EventPage(IReadOnlyList<ulong> From, IReadOnlyList<LedgerEvent> Events, IReadOnlyList<ulong> Next)
{
    /// <summary>The ledger's stamp, for the page's cursors and event ids.</summary>
    internal LedgerStamp Stamp { get; init; }

    /// <summary>True if this process reached the end of every shard's chain while it read the page.</summary>
    internal bool IsAtEnd { get; init; }
}

/// <summary>Events of one shard, in the order of its chain.</summary>
/// <param name="Next">The position in the tree at which the next page begins.</param>
/// <param name="Last">The place of the last entry that was examined; null if the shard has no later entry.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ShardEvents(IReadOnlyList<LedgerEvent> Events, ulong Next, ChainPlace? Last)
{
    /// <summary>The timeline of the entry before <see cref="Next"/>. Each recovery with data loss begins a new timeline.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>
    /// True if a recovery with data loss removed the reader's position from the chain. <see cref="Next"/> is then the last position that
    /// the reader's history shares with the shard's.
    /// </summary>
    public bool IsLost { get; init; }

    internal ShardPosition Position => new(Next, Timeline);
}
