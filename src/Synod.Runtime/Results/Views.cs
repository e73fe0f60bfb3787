using System.Numerics;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The block that a read saw.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The height of its newest block; 0 before the first.</param>
/// <param name="Hash">The hash of that block's header.</param>
public readonly record struct Seen(int Shard, ulong Height, Hash256 Hash);

/// <summary>A ledger by name.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Shards">How many shards it has.</param>
/// <param name="CreatedAt">When it was created.</param>
public sealed record LedgerInfo(LedgerName Name, int Shards, Timestamp CreatedAt)
{
    /// <summary>The time zone of its days and months: see <see cref="LedgerCalendar"/>.</summary>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <summary>1 if accounts whose ids have the same first part are on one shard; otherwise null. See <see cref="ShardLayout"/>.</summary>
    public int? Together { get; init; }

    /// <summary>The hash of its member list, if a consortium decides its blocks; otherwise null.</summary>
    public Hash256? Members { get; init; }

    /// <summary>The set of acceptors that decides the first slots of its shards, unless the store's base set is newer.</summary>
    public AcceptorSetId FirstSet { get; init; }

    /// <summary>Where its accounts are.</summary>
    public ShardLayout Layout => new(Shards, Together);

    /// <summary>Its deletion when it was listed; null if it was never sealed.</summary>
    public LedgerDeletion? Deletion { get; init; }

    /// <summary>Its state when it was listed.</summary>
    public LedgerState State => Deletion?.State ?? LedgerState.Open;

    /// <summary>True if it has a tombstone. It must never be opened then: a shard without votes would begin anew.</summary>
    public bool IsDeleted => Deletion is { IsDeleted: true };

    /// <summary>The ledgers that a shard lists, by name, deleted ones included.</summary>
    internal static IReadOnlyList<LedgerInfo> ListedIn(ShardState state) =>
        [.. state.LedgerNamesFrom("").Select(name => Of(state.Ledgers[LedgerName.Parse(name)], state))];

    /// <summary>The ledger of a name that a shard lists; null for none.</summary>
    internal static LedgerInfo? FindIn(ShardState state, LedgerName name) =>
        state.Ledgers.TryGetValue(name, out var entry) ? Of(entry, state) : null;

    /// <summary>One of the ledgers that a shard lists.</summary>
    internal static LedgerInfo Of(LedgerCreated entry, ShardState state) => new(entry.Name, entry.Shards, entry.Timestamp)
    {
        // Older versions stored other spellings, which clients may not know.
        TimeZone = LedgerCalendar.TryFind(entry.TimeZone, out var calendar) ? calendar.TimeZone : entry.TimeZone,
        Together = entry.Layout.Together,
        Members = entry.Additions?.Members,
        FirstSet = state.FirstSetOf(entry.Name),
        Deletion = state.Deletions.GetValueOrDefault(entry.Name),
    };
}

/// <summary>A ledger with the heads of its shards.</summary>
/// <param name="Info">The ledger.</param>
/// <param name="Heads">Its shards in order.</param>
public sealed record LedgerView(LedgerInfo Info, IReadOnlyList<ShardHead> Heads)
{
    /// <summary>The timelines that it has begun, the oldest first; null if it has none.</summary>
    public IReadOnlyList<Setback>? Setbacks { get; init; }

    /// <summary>The date before which the books of all shards are closed and settled; null if they were never closed.</summary>
    public Timestamp? ClosedBefore => Heads.Min(head => head.Closing.SettledBefore) is { Microseconds: > 0 } before ? before : null;
}

/// <summary>The newest block of a shard.</summary>
/// <param name="Seen">Which block.</param>
/// <param name="Entries">How many entries the tree has.</param>
/// <param name="Root">The tree's root.</param>
/// <param name="StateDigest">The digest of the state.</param>
/// <param name="Timestamp">The block's timestamp.</param>
/// <param name="Accounts">How many accounts the shard has.</param>
public sealed record ShardHead(
    Seen Seen, ulong Entries, Hash256 Root, Hash256 StateDigest, Timestamp Timestamp, int Accounts)
{
    /// <summary>The dates before which the shard's books are closed.</summary>
    public Closing Closing { get; init; }

    /// <summary>The shard's state in the deletion of its ledger.</summary>
    public LedgerState State { get; init; }

    /// <summary>The block's timeline.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>The shard's time.</summary>
    public Timestamp Now { get; init; }

    /// <summary>How far that is ahead of the clock of the node that leads the shard; less than 0 if it is behind.</summary>
    public TimeSpan AheadOfClock { get; init; }
}

/// <summary>The past point at which an account is read: a height or a time. The answer for it never changes.</summary>
/// <param name="Height">After the block of this height; null if a time is given.</param>
/// <param name="Time">After the newest block that is not after this time; null if a height is given.</param>
public sealed record AsOf(ulong? Height, Timestamp? Time);

/// <summary>Effective dates that are asked for.</summary>
/// <param name="From">Only these and later ones; null for all.</param>
/// <param name="Before">Only earlier ones; null for all.</param>
public readonly record struct DateRange(Timestamp? From, Timestamp? Before)
{
    /// <summary>The first place in the order of dates that is within the range.</summary>
    internal DatedPlace Start => new(From ?? default, 0);

    /// <summary>The place after the last one.</summary>
    internal DatedPlace End => Before is { } date ? new(date, 0) : DatedPlace.End;
}

/// <summary>An account as a reader sees it.</summary>
/// <param name="Account">The account with its totals.</param>
/// <param name="OpenedAt">When it was opened.</param>
/// <param name="Metadata">Its metadata; null if erased.</param>
/// <param name="MetadataSalt">The salt of the commitment in its leaf, 32 bytes; null if there is none.</param>
/// <param name="Seen">The block as of which the totals were read.</param>
public sealed record AccountView(
    Account Account, Timestamp OpenedAt, Metadata? Metadata, ReadOnlyMemory<byte>? MetadataSalt, Seen Seen)
{
    /// <summary>The posted balance on the account's normal side, in minor units.</summary>
    public BigInteger Balance => Account.Totals.Balance(Account.NormalSide);

    /// <summary>
    /// Its holds for transactions that other shards decide, which are not in its totals (docs/internals/cross-shard.md). None in a read of
    /// the past.
    /// </summary>
    public IReadOnlyList<Hold> Holds { get; init; } = [];

    /// <summary>
    /// The legs of pending transactions of other shards, which a strong read has counted as pending. A local read cannot distinguish them
    /// from other holds.
    /// </summary>
    public IReadOnlyList<Hold> Reserved { get; init; } = [];

    /// <summary>Its credits that expire, in the order in which debits draw from them. None in a read of the past.</summary>
    public IReadOnlyList<Grant> Grants { get; init; } = [];

    /// <summary>Its debit limits, that of the day first. None in a read of the past.</summary>
    public IReadOnlyList<DebitLimitUsage> DebitLimits { get; init; } = [];

    /// <summary>The account, with its reserved holds counted as pending.</summary>
    internal AccountView WithReserved(IReadOnlySet<(int Shard, ulong Position)> reserved)
    {
        var (_, account, open) = new ListedAccount(Seen.Shard, Account, Holds).WithReserved(reserved);
        return open.Count == Holds.Count
            ? this
            : this with { Account = account, Holds = open, Reserved = [.. Holds.Except(open)] };
    }
}

/// <summary>A page of an account's statement.</summary>
/// <param name="Account">The account.</param>
/// <param name="Lines">The lines.</param>
/// <param name="Next">
/// The position to pass for the next page, as <c>before</c> or, with the oldest first, as <c>from</c>; null at the end.
/// </param>
/// <param name="Seen">The block that the read saw.</param>
public sealed record StatementPage(
    Account Account, IReadOnlyList<StatementEntry> Lines, ulong? Next, Seen Seen)
{
    /// <summary>The account's holds, which have no line yet.</summary>
    public IReadOnlyList<Hold> Holds { get; init; } = [];

    /// <summary>The totals at both ends of the dates that were asked for; null if the dates have neither end.</summary>
    public StatementPeriod? Period { get; init; }
}

/// <summary>An account's posted totals at both ends of a period.</summary>
/// <param name="Opening">The totals of all postings before the period.</param>
/// <param name="Closing">The totals of all postings before its end.</param>
public sealed record StatementPeriod(Totals Opening, Totals Closing)
{
    /// <summary>The debits of the period, in minor units.</summary>
    public BigInteger Debits => (BigInteger)Closing.DebitsPosted.Value - Opening.DebitsPosted.Value;

    /// <summary>The credits of the period.</summary>
    public BigInteger Credits => (BigInteger)Closing.CreditsPosted.Value - Opening.CreditsPosted.Value;
}

/// <summary>The proof of an account's balance, or why there is none.</summary>
/// <param name="File">One receipt after another (docs/reference/formats.md, "Statement"); null if there is none.</param>
/// <param name="Problem">Why the requested beginning is invalid; null if it is valid.</param>
public sealed record BalanceProof(string? File, string? Problem);

/// <summary>The effective date at which accounts are read, and how much of the chains is included.</summary>
/// <param name="Before">Only postings effective before this date count.</param>
/// <param name="Known">
/// The <see cref="PastAccounts.Known"/> of an earlier answer, to repeat that answer; empty to include everything recorded so far.
/// </param>
public sealed record Past(Timestamp Before, IReadOnlyList<ShardCut> Known);

/// <summary>Accounts at a date.</summary>
/// <param name="Accounts">The accounts, without pending amounts; null for one that does not exist.</param>
/// <param name="Known">How much of each shard's chain counts, in the order of the shards' numbers.</param>
public sealed record PastAccounts(IReadOnlyList<AccountView?> Accounts, IReadOnlyList<ShardCut> Known);

/// <summary>
/// How much of a shard's chain counts. A transaction counts on all shards if its home has decided it before <paramref name="Size"/>, and on
/// none otherwise.
/// </summary>
/// <param name="First">All postings before this position count.</param>
/// <param name="Size">Decisions before this position in the shard's tree count.</param>
/// <param name="Last">No posting from this position on counts.</param>
public readonly record struct ShardCut(ulong First, ulong Size, ulong Last)
{
    /// <summary>The timeline of the entry before <see cref="Last"/>.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>The cut in which all entries up to a block count.</summary>
    internal static ShardCut After(ShardHead head) => new(head.Entries, head.Entries, head.Entries) { Timeline = head.Timeline };
}

/// <summary>An account in a read of several, with a version that shows whether it has changed.</summary>
/// <param name="View">The account; null if it does not exist.</param>
/// <param name="LastEntry">The position in the shard's tree of the last entry that changed it.</param>
public sealed record AccountVersion(AccountView? View, ulong LastEntry);

/// <summary>One line of a statement.</summary>
/// <param name="Place">Where the entry is.</param>
/// <param name="Entry">The entry.</param>
/// <param name="Before">The account's totals before it.</param>
/// <param name="After">The account's totals after it.</param>
public sealed record StatementEntry(EntryPlace Place, Entry Entry, Totals Before, Totals After)
{
    /// <summary>The transaction's reference. A capture has that of the first transaction.</summary>
    public Reference Reference { get; init; }

    /// <summary>The accounts that the transaction moves money to or from, as seen from the statement's account.</summary>
    public IReadOnlyList<AccountId> OtherSide { get; init; } = [];

    /// <summary>For a void by a replacement, its accounts that the successor does not name; else null, as from a silo of 1.8.</summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>The number of the shard that decided the transaction, and has its reference; null if it is the account's own.</summary>
    public int? Home { get; init; }

    /// <summary>True if the entry posted something to the account, and did not only reserve or release.</summary>
    internal bool HasPosted => (Before.DebitsPosted, Before.CreditsPosted) != (After.DebitsPosted, After.CreditsPosted);
}

/// <summary>A transaction as a reader sees it.</summary>
/// <param name="Creation">The entry that gave it its id.</param>
/// <param name="CreatedIn">Where that entry is.</param>
/// <param name="Resolution">The entry that ended its reservation; null for none.</param>
/// <param name="ResolvedIn">Where that entry is.</param>
/// <param name="ReversedBy">The reversal that undid the last remaining amount; null while some amount is not reversed.</param>
/// <param name="Metadata">Its newest metadata; null if erased.</param>
/// <param name="MetadataSalt">The salt of the commitment to that, 32 bytes; null if there is none.</param>
/// <param name="Seen">The block that the read saw.</param>
public sealed record TransactionView(
    TransactionEntry Creation,
    EntryPlace CreatedIn,
    ResolutionEntry? Resolution,
    EntryPlace? ResolvedIn,
    TransactionId? ReversedBy,
    Metadata? Metadata,
    ReadOnlyMemory<byte>? MetadataSalt,
    Seen Seen)
{
    /// <summary>How often its metadata was changed.</summary>
    public int Revision { get; init; }

    /// <summary>All transactions that reverse it or a part of it, the oldest first: posted ones, and those still reserved.</summary>
    public IReadOnlyList<TransactionId> Reversals { get; init; } = [];

    /// <summary>Its newest partial refund; null for none.</summary>
    public Refund? Refunded { get; init; }

    /// <summary>How much of each transfer counts as refunded, if it has a partial or reserved refund; otherwise null.</summary>
    public ValueList<Amount>? RefundedAmounts { get; init; }

    /// <summary>While it is pending, the amount of each transfer that captures have left. Otherwise null, as from an older silo.</summary>
    public ValueList<Amount>? Remaining { get; init; }

    /// <summary>For a void by a replacement, its accounts that the successor does not name; else null, as from a silo of 1.8.</summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>For a capture or a refund, the reference of the first transaction; null for all other transactions.</summary>
    public Reference? OriginalReference { get; init; }

    /// <summary>
    /// The accounts that it moves money between, as they are now, if they are on its shard; null if they were not looked up.
    /// </summary>
    public IReadOnlyList<ListedAccount>? Accounts { get; init; }

    /// <summary>The asset of each transfer; null if they were not looked up.</summary>
    public ValueList<Asset>? Assets { get; init; }

    /// <summary>Its current status.</summary>
    public TransactionStatus Status => Resolution switch
    {
        PendingVoided => TransactionStatus.Voided,
        PendingExpired => TransactionStatus.Expired,
        null when Creation is TransactionReserved => TransactionStatus.Pending,
        _ => TransactionStatus.Posted,
    };

    /// <summary>If it is posted, the amounts that it posted itself, without its captures. Otherwise the amounts that it reserved.</summary>
    public TransferList PostedOrReserved() => Resolution is PendingPosted posted ? posted.Transfers : Creation.Transfers;
}

/// <summary>A version of a transaction's metadata. It stood from its entry's time to that of the next version.</summary>
/// <param name="Revision">0 for the metadata that the transaction was made with, then the number of the change.</param>
/// <param name="Place">Where its entry is.</param>
/// <param name="Metadata">All of the metadata; null if erased.</param>
/// <param name="MetadataSalt">The salt of the entry's commitment, 32 bytes; null if there is none.</param>
/// <param name="Author">The author of the entry.</param>
public sealed record MetadataVersion(
    int Revision, EntryPlace Place, Metadata? Metadata, ReadOnlyMemory<byte>? MetadataSalt, AuthorId Author);

/// <summary>How current a read must be.</summary>
public enum ReadConsistency
{
    /// <summary>Linearizable: leadership is confirmed with a majority of acceptors after the read arrived.</summary>
    Strong,

    /// <summary>The state in this process, which may be stale.</summary>
    Local,
}

/// <summary>Which of a transaction's entries a receipt is for.</summary>
public enum ReceiptOf
{
    /// <summary>The entry that gave it its current status: the end of its reservation, or else its creation.</summary>
    Latest,

    /// <summary>The entry that gave it its id.</summary>
    Creation,

    /// <summary>The entries that changed its metadata, newest first, and then the one that gave it its id.</summary>
    Metadata,
}

/// <summary>The result of <see cref="ILedgerService.CreateLedgerAsync"/>.</summary>
/// <param name="Ledger">The ledger as it is.</param>
/// <param name="Result">New, a repeat, or refused since it exists with other settings.</param>
public sealed record LedgerCreation(LedgerInfo? Ledger, CommandResult Result);

/// <summary>An erasure of metadata (docs/operate/erasure.md).</summary>
/// <param name="Entries">How many entries had metadata of the account or the transaction, whether it was erased now or earlier.</param>
/// <param name="MissingAcceptors">
/// The numbers, from 1, of the shard's acceptors that may still have some of the metadata, since they did not answer. If there are any,
/// repeat the erasure when they are back.
/// </param>
public sealed record MetadataErasure(int Entries, IReadOnlyList<int> MissingAcceptors)
{
    /// <summary>A sentence about each retired acceptor that the erasure did not reach; null for none.</summary>
    public IReadOnlyList<string>? RetiredAcceptors { get; init; }
}
