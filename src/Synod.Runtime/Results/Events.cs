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

    /// <summary>A reservation was posted, maybe in part.</summary>
    PendingPosted = 8,

    /// <summary>A reservation was released by a client.</summary>
    PendingVoided = 16,

    /// <summary>A reservation was released by its timeout.</summary>
    PendingExpired = 32,

    /// <summary>All of these.</summary>
    All = 63,

    /// <summary>A transaction's metadata was changed. It is not in <see cref="All"/>, since older readers do not know it.</summary>
    MetadataChanged = 64,

    /// <summary>A shard posted its leg of a transaction that another shard decided. Readers of balances get these events.</summary>
    Committed = 128,

    /// <summary>A debit limit has reached its warning. It is not in <see cref="All"/>, since older readers do not know it.</summary>
    LimitWarning = 256,
}

/// <summary>A filter for events.</summary>
/// <param name="Prefix">A prefix that the id of one of the event's accounts must have; empty for any account.</param>
/// <param name="Kinds">Their kinds.</param>
[DataContract]
public sealed record EventFilter([property: DataMember] string Prefix, [property: DataMember] EventKinds Kinds)
{
    /// <summary>True if events have <see cref="LedgerEvent.Balances"/>. Posted legs then come too, whatever the kinds.</summary>
    [DataMember]
    public bool HasBalances { get; private init; }

    /// <summary>Only events that take the balance of an account with the prefix below this, or back; null for any.</summary>
    [DataMember]
    public BigInteger? Crosses { get; private init; }

    /// <summary>Sets <see cref="HasBalances"/> and <see cref="Crosses"/>, which implies balances.</summary>
    public EventFilter WithBalances(bool balances, BigInteger? crosses) =>
        this with { HasBalances = balances || crosses is not null, Crosses = crosses };

    internal bool Takes(EventKinds kind) => kind == EventKinds.Committed ? HasBalances : (Kinds & kind) != EventKinds.None;

    internal bool Fits(LedgerEvent happened) => Prefix.Length == 0 || happened.Accounts.Any(HasPrefix);

    // A leg is an event only for the accounts of its own shard: the home's event has reported the transaction.
    internal bool Fits(EventKinds kind, IEnumerable<BalanceChange> balances) => Crosses is { } limit
        ? balances.Any(change => HasPrefix(change.Account) && change.Crosses(limit))
        : kind != EventKinds.Committed || balances.Any(change => HasPrefix(change.Account));

    private bool HasPrefix(AccountId account) => account.Value.StartsWith(Prefix, StringComparison.Ordinal);
}

/// <summary>An entry's effect on an account, in minor units on the account's normal side.</summary>
/// <param name="Account">The account.</param>
/// <param name="Asset">Its asset.</param>
/// <param name="Before">The posted balance before the entry.</param>
/// <param name="Balance">The posted balance after it.</param>
/// <param name="Available">That balance less reserved amounts. Holds do not count, since statements do not have them.</param>
public sealed record BalanceChange(AccountId Account, Asset Asset, BigInteger Before, BigInteger Balance, BigInteger Available)
{
    internal bool Crosses(BigInteger limit) => (Before < limit) != (Balance < limit);
}

/// <summary>
/// An event: an entry that a client has caused, or a timeout. A transaction across shards has one at its home, and for readers of balances
/// one for each posted leg.
/// </summary>
/// <param name="Place">Where the entry is.</param>
/// <param name="Entry">The entry.</param>
/// <param name="Creation">The entry that made the transaction, maybe the same; null for an account, a warning and a leg.</param>
/// <param name="Metadata">The metadata of the account or the transaction as the entry left it; null if erased, and for a leg.</param>
public sealed record LedgerEvent(EntryPlace Place, Entry Entry, TransactionEntry? Creation, Metadata? Metadata)
{
    /// <summary>The entry's timeline. It identifies the event together with the place, which a setback gives to another entry.</summary>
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

    /// <summary>For a void or an expiry after captures, the amounts that they left; else null, as from a silo of 1.3.</summary>
    public TransferList? Rest { get; init; }

    /// <summary>For a void by a replacement, its accounts that the successor does not name; else null, as from a silo of 1.8.</summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>The asset of each of the <see cref="Transfers"/>; null if there are none, and from a silo of an older version.</summary>
    public ValueList<Asset>? Assets { get; init; }

    /// <summary>For a capture or a refund, the reference of the first transaction; null for all other transactions.</summary>
    public Reference? OriginalReference { get; init; }

    /// <summary>The accounts of its shard that the entry touched; null unless the filter asks for balances.</summary>
    public ValueList<BalanceChange>? Balances { get; init; }

    /// <summary>The accounts that it is about.</summary>
    internal IEnumerable<AccountId> Accounts => Entry switch
    {
        AccountOpened opened => [opened.Id],
        LimitWarned warned => [warned.Limit.Account],
        _ => (Creation?.Transfers ?? Transfers).SelectMany(transfer => new[] { transfer.Debit, transfer.Credit }),
    };

    /// <summary>The kind of event that an entry is; <see cref="EventKinds.None"/> for one that only the ledger itself needs.</summary>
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
/// <param name="From">The <see cref="ShardPositions"/> at which the reading began.</param>
/// <param name="Events">The events. Those of one shard are in the order of its chain.</param>
/// <param name="Next">Those at which the next page begins. Keep the whole list.</param>
public sealed record EventPage(IReadOnlyList<ulong> From, IReadOnlyList<LedgerEvent> Events, IReadOnlyList<ulong> Next)
{
    /// <summary>
    /// Tells the ledger from those of the same name in other stores. Restores and read replicas keep it. Null for a consortium ledger,
    /// which each member creates at its own time, and in a page from <c>ILedgerGrain</c>.
    /// </summary>
    public Timestamp? LedgerCreatedAt { get; init; }

    /// <summary>True if this process has read every shard to its end for the page.</summary>
    internal bool IsAtEnd { get; init; }
}

/// <summary>Events of one shard, in the order of its chain.</summary>
/// <param name="Next">The position in the tree at which the next page begins.</param>
/// <param name="Last">The place of the last entry that was read; null if there is no entry after it.</param>
public sealed record ShardEvents(IReadOnlyList<LedgerEvent> Events, ulong Next, ChainPlace? Last)
{
    /// <summary>The timeline of the entry before <see cref="Next"/>.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>True if the reader's position was lost. <see cref="Next"/> is then the last position that both histories have.</summary>
    public bool IsLost { get; init; }

    internal ShardPosition Position => new(Next, Timeline);
}
