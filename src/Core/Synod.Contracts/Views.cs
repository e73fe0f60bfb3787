using System.ComponentModel;
using System.Numerics;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>Identifies the newest block of a shard that a read included.</summary>
/// <param name="Shard">The shard's number.</param>
/// <param name="Height">The height of its newest block; 0 before the first.</param>
/// <param name="Hash">The hash of that block's header.</param>
public readonly record struct Seen(int Shard, ulong Height, Hash256 Hash);

/// <summary>A ledger's name and properties, as the ledger list records them.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Shards">How many shards it has.</param>
/// <param name="CreatedAt">When it was created.</param>
public sealed record LedgerInfo(LedgerName Name, int Shards, Timestamp CreatedAt)
{
    /// <summary>The time zone of the ledger's days and months: see <see cref="LedgerCalendar"/>.</summary>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <summary>1 if accounts whose ids have the same first part are on one shard; otherwise null. See <see cref="ShardLayout"/>.</summary>
    public int? Together { get; init; }

    /// <summary>The hash of the consortium's member list, if a consortium decides the ledger's blocks; otherwise null.</summary>
    public Hash256? Members { get; init; }

    /// <inheritdoc cref="LedgerCreated.MarksEventIds"/>
    public bool MarksEventIds { get; init; }

    /// <summary>
    /// The set of acceptors on which the chains of this ledger's shards begin. If the store's current set of acceptors (its base set) is
    /// newer, the chains begin on that set instead.
    /// </summary>
    public AcceptorSetId FirstSet { get; init; }

    /// <summary>The rule that assigns the ledger's accounts to its shards.</summary>
    public ShardLayout Layout => new(Shards, Together);

    /// <summary>
    /// How far the ledger's deletion had progressed when this record was read; null if no deletion has begun.
    /// </summary>
    public LedgerDeletion? Deletion { get; init; }

    /// <summary>The ledger's state when this record was read.</summary>
    public LedgerState State => Deletion?.State ?? LedgerState.Open;

    /// <summary>
    /// True if the ledger is deleted, and only the record of its deletion remains. The ledger must never be opened, because a shard that
    /// finds no stored blocks would start a new chain.
    /// </summary>
    public bool IsDeleted => Deletion is { IsDeleted: true };

    /// <summary>Returns all ledgers in the state of the ledger list, sorted by name, including deleted ones.</summary>
    internal static IReadOnlyList<LedgerInfo> ListedIn(ShardState state) =>
        [.. state.LedgerNamesFrom("").Select(name => Of(state.Ledgers[LedgerName.Parse(name)], state))];

    /// <summary>Finds a ledger by name in the state of the ledger list; null if there is none.</summary>
    internal static LedgerInfo? FindIn(ShardState state, LedgerName name) =>
        state.Ledgers.TryGetValue(name, out var entry) ? Of(entry, state) : null;

    /// <summary>Builds a ledger's record from the entry that created it and the state of the ledger list.</summary>
    internal static LedgerInfo Of(LedgerCreated entry, ShardState state) => new(entry.Name, entry.Shards, entry.Timestamp)
    {
        // Use the canonical name of the time zone. Older versions stored other spellings, which clients may not know.
        TimeZone = LedgerCalendar.TryFind(entry.TimeZone, out var calendar) ? calendar.TimeZone : entry.TimeZone,
        Together = entry.Layout.Together,
        Members = entry.Additions?.Members,
        MarksEventIds = entry.MarksEventIds,
        FirstSet = state.FirstSetOf(entry.Name),
        Deletion = state.Deletions.GetValueOrDefault(entry.Name),
    };
}

/// <summary>A ledger with the heads of its shards.</summary>
/// <param name="Info">The ledger.</param>
/// <param name="Heads">Its shards in order.</param>
public sealed record LedgerView(LedgerInfo Info, IReadOnlyList<ShardHead> Heads)
{
    /// <summary>The ledger's recoveries with data loss, oldest first; null if it has had none.</summary>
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

    /// <summary>How far the shard has progressed in the deletion of its ledger, if at all.</summary>
    public LedgerState State { get; init; }

    /// <summary>The block's timeline. Each recovery with data loss begins a new timeline.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>The current ledger time of the shard, which never goes back.</summary>
    public Timestamp Now { get; init; }

    /// <summary>How far <see cref="Now"/> is ahead of the clock of the machine that leads the shard; negative if it is behind.</summary>
    public TimeSpan AheadOfClock { get; init; }
}

/// <summary>The past point at which an account is read: a height or a time. The answer for it never changes.</summary>
/// <param name="Height">Read the state after the block of this height; null if a time is given.</param>
/// <param name="Time">Read the state after the last block at or before this time; null if a height is given.</param>
public sealed record AsOf(ulong? Height, Timestamp? Time);

/// <summary>A range of effective dates.</summary>
/// <param name="From">The start of the range, inclusive; null for no lower bound.</param>
/// <param name="Before">The end of the range, exclusive; null for no upper bound.</param>
public readonly record struct DateRange(Timestamp? From, Timestamp? Before)
{
    /// <summary>The inclusive start of the range, as a position in the order of effective dates.</summary>
    internal DatedPlace Start => new(From ?? default, 0);

    /// <summary>The exclusive end of the range, as a position in the order of effective dates.</summary>
    internal DatedPlace End => Before is { } date ? new(date, 0) : DatedPlace.End;
}

/// <summary>An account as a reader sees it.</summary>
/// <param name="Account">The account with its totals.</param>
/// <param name="OpenedAt">When it was opened.</param>
/// <param name="Metadata">Its metadata; null if erased.</param>
/// <param name="MetadataSalt">
/// The 32-byte salt of the metadata hash that the chain stores in place of the metadata; null if there is none.
/// </param>
/// <param name="Seen">The block as of which the totals were read.</param>
public sealed record AccountView(
    Account Account, Timestamp OpenedAt, Metadata? Metadata, ReadOnlyMemory<byte>? MetadataSalt, Seen Seen)
{
    /// <summary>The most legs of pending transactions that a read lists in <see cref="Holds"/>.</summary>
    internal const int MaxPendingLegs = 256;

    /// <summary>The posted balance on the account's normal side, in minor units.</summary>
    public BigInteger Balance => Account.Totals.Balance(Account.NormalSide);

    /// <summary>
    /// The account's prepared legs that are not known to belong to pending transactions. A prepared leg is an amount set aside for a
    /// transaction that another shard decides (docs/internals/cross-shard.md), and is not in the totals. A local read may list only some of
    /// them, so use <see cref="SumHeld"/> for their sum. Empty in a read of the past.
    /// </summary>
    public IReadOnlyList<Hold> Holds { get; init; } = [];

    /// <summary>
    /// The legs that are counted in the pending totals. Filled only in a view that version 1.x stored in grain state. A read returns their
    /// sum instead, in <see cref="LegSummary.Marked"/>.
    /// </summary>
    public IReadOnlyList<Hold> Reserved { get; init; } = [];

    /// <summary>The summary of the account's prepared legs that are not in <see cref="Holds"/>; null if it has no legs at all.</summary>
    public LegSummary? Legs { get; init; }

    /// <summary>The account's credits that expire, in the order in which debits draw from them. None in a read of the past.</summary>
    public IReadOnlyList<Grant> Grants { get; init; } = [];

    /// <summary>The account's debit limits with their use, the daily limit first. Empty in a read of the past.</summary>
    public IReadOnlyList<DebitLimitUsage> DebitLimits { get; init; } = [];

    /// <summary>Returns the sum of the account's prepared legs that its totals do not include.</summary>
    public Held SumHeld() => LegSummary.Sum(Account.Id, Holds, Legs);

    /// <summary>
    /// Returns the account with its marked legs in its pending totals. The caller has checked that their transactions are still pending.
    /// </summary>
    internal AccountView WithMarkedAsPending()
    {
        var counted = new ListedAccount(Seen.Shard, Account, Holds) { Legs = Legs }.WithMarkedAsPending();
        return this with { Account = counted.Account, Legs = counted.Legs };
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
    /// <summary>As <see cref="AccountView.Holds"/>. A prepared leg gets a statement line only when it is posted.</summary>
    public IReadOnlyList<Hold> Holds { get; init; } = [];

    /// <inheritdoc cref="AccountView.Legs"/>
    public LegSummary? Legs { get; init; }

    /// <summary>The totals at the start and at the end of the requested range of dates; null if the range has no bounds.</summary>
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
/// <param name="Problem">Why the requested start of the proof's history is invalid; null if it is valid.</param>
public sealed record BalanceProof(string? File, string? Problem);

/// <summary>The point at which to read past balances: an effective date, and how much of each shard's chain to include.</summary>
/// <param name="Before">Only postings effective before this date count.</param>
/// <param name="Known">
/// The <see cref="PastAccounts.Known"/> of an earlier answer, to repeat that answer; empty to include everything recorded so far.
/// </param>
public sealed record Past(Timestamp Before, IReadOnlyList<ShardCut> Known);

/// <summary>Accounts with their totals as of an effective date.</summary>
/// <param name="Accounts">The accounts, without pending amounts; null for one that does not exist.</param>
/// <param name="Known">How much of each shard's chain was included, in the order of the shards' numbers.</param>
public sealed record PastAccounts(IReadOnlyList<AccountView?> Accounts, IReadOnlyList<ShardCut> Known);

/// <summary>
/// How much of one shard's chain a read of past balances includes. A cross-shard transaction is included on all of its shards or on none.
/// If this shard decided it, it is included exactly if the decision is before <paramref name="Size"/>. If another shard decided it, this
/// shard posts its own part later. So each such posting between <paramref name="First"/> and <paramref name="Last"/> must be checked
/// against the position of its decision.
/// </summary>
/// <param name="First">All postings before this position are included.</param>
/// <param name="Size">This shard's decisions before this position in its tree are included.</param>
/// <param name="Last">No posting at or after this position is included.</param>
public readonly record struct ShardCut(ulong First, ulong Size, ulong Last)
{
    /// <summary>The timeline of the entry before <see cref="Last"/>. Each recovery with data loss begins a new timeline.</summary>
    public Timeline Timeline { get; init; }

    /// <summary>Returns the cut that includes exactly the entries up to and including the given block.</summary>
    internal static ShardCut After(ShardHead head) => new(head.Entries, head.Entries, head.Entries) { Timeline = head.Timeline };
}

/// <summary>An account with a version number. A read of several accounts compares the versions to detect a change in between.</summary>
/// <param name="View">The account; null if it does not exist.</param>
/// <param name="LastEntry">The position in the shard's tree of the last entry that changed it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AccountVersion(AccountView? View, ulong LastEntry);

/// <summary>One line of a statement.</summary>
/// <param name="Place">Where the entry is.</param>
/// <param name="Entry">The entry.</param>
/// <param name="Before">The account's totals before it.</param>
/// <param name="After">The account's totals after it.</param>
public sealed record StatementEntry(EntryPlace Place, Entry Entry, Totals Before, Totals After)
{
    /// <summary>The transaction's reference. A capture without a reference of its own has that of the original transaction.</summary>
    public Reference Reference { get; init; }

    /// <summary>The accounts that the transaction moves money to or from, as seen from the statement's account.</summary>
    public IReadOnlyList<AccountId> OtherSide { get; init; } = [];

    /// <summary>
    /// The accounts that this transaction used and its replacement does not. Null unless the transaction was voided by being replaced with
    /// another.
    /// </summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>
    /// The number of the coordinator shard, which decided the transaction and stores its reference; null if that is the account's own
    /// shard.
    /// </summary>
    public int? Home { get; init; }

    /// <summary>True if the entry posted something to the account, and did not only reserve or release.</summary>
    internal bool HasPosted => (Before.DebitsPosted, Before.CreditsPosted) != (After.DebitsPosted, After.CreditsPosted);
}

/// <summary>A transaction as a reader sees it.</summary>
/// <param name="Creation">The entry that created the transaction.</param>
/// <param name="CreatedIn">Where that entry is.</param>
/// <param name="Resolution">The entry that posted, voided or expired the pending transaction; null for none.</param>
/// <param name="ResolvedIn">Where that entry is.</param>
/// <param name="ReversedBy">The reversal that undid the last remaining amount; null while some amount is not reversed.</param>
/// <param name="Metadata">Its newest metadata; null if erased.</param>
/// <param name="MetadataSalt">
/// The 32-byte salt of the newest metadata's hash, which the chain stores in place of the metadata; null if there is none.
/// </param>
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
    /// <summary>How many times the transaction's metadata was changed.</summary>
    public int Revision { get; init; }

    /// <summary>
    /// All transactions that reverse this one in full or in part, oldest first. Refunds that are still pending are included.
    /// </summary>
    public IReadOnlyList<TransactionId> Reversals { get; init; } = [];

    /// <summary>The transaction's newest partial refund; null for none.</summary>
    public Refund? Refunded { get; init; }

    /// <summary>How much of each transfer counts as refunded, if the transaction has a partial or pending refund; otherwise null.</summary>
    public ValueList<Amount>? RefundedAmounts { get; init; }

    /// <summary>The amount of each transfer that has not been captured yet. Null unless the transaction is pending.</summary>
    public ValueList<Amount>? Remaining { get; init; }

    /// <summary>
    /// The accounts that this transaction used and its replacement does not. Null unless the transaction was voided by being replaced with
    /// another.
    /// </summary>
    public ValueList<AccountId>? DroppedAccounts { get; init; }

    /// <summary>For a capture or a refund, the reference of the original transaction; null for all other transactions.</summary>
    public Reference? OriginalReference { get; init; }

    /// <summary>
    /// The current state of the transaction's accounts that are on the same shard as the transaction; null if they were not looked up.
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

    /// <summary>
    /// Returns the transfers that the transaction finally posted, not counting separate captures. For a pending, voided or expired
    /// transaction it returns the transfers that were reserved.
    /// </summary>
    public TransferList PostedOrReserved() => Resolution is PendingPosted posted ? posted.Transfers : Creation.Transfers;
}

/// <summary>A version of a transaction's metadata. It was current from the time of its entry until the next version.</summary>
/// <param name="Revision">0 for the metadata that the transaction was made with, then the number of the change.</param>
/// <param name="Place">Where its entry is.</param>
/// <param name="Metadata">All of the metadata; null if erased.</param>
/// <param name="MetadataSalt">
/// The 32-byte salt of the metadata hash that the entry stores in place of the metadata; null if there is none.
/// </param>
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
    /// <summary>
    /// The entry that gave the transaction its current status: the one that posted, voided or expired it, or else its creation.
    /// </summary>
    Latest,

    /// <summary>The entry that created the transaction.</summary>
    Creation,

    /// <summary>The entries that changed the transaction's metadata, newest first, and then the entry that created it.</summary>
    Metadata,
}

/// <summary>The result of creating a ledger.</summary>
/// <param name="Ledger">The ledger as it is.</param>
/// <param name="Result">
/// Whether the ledger is new, already existed with the same settings, or was refused because it exists with other settings.
/// </param>
public sealed record LedgerCreation(LedgerInfo? Ledger, CommandResult Result);

/// <summary>An erasure of metadata (docs/operate/erasure.md).</summary>
/// <param name="Entries">How many entries had metadata of the account or the transaction, whether it was erased now or earlier.</param>
/// <param name="MissingAcceptors">
/// The numbers, from 1, of the shard's acceptors that may still have some of the metadata, since they did not answer. If there are any,
/// repeat the erasure when they are back.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MetadataErasure(int Entries, IReadOnlyList<int> MissingAcceptors)
{
    /// <summary>
    /// A message about each retired acceptor (one that the store no longer uses) that the erasure did not reach; null for none.
    /// </summary>
    public IReadOnlyList<string>? RetiredAcceptors { get; init; }
}
