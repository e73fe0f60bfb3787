using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>
/// One shard's state after its newest block: every account with its totals, every open reservation and grant, and the right edge
/// of the Merkle tree. It has no history: transactions and metadata are on disk, and rules that need them get them in a <see
/// cref="History"/>.
/// </summary>
/// <remarks>
/// Not thread-safe. A <see cref="BlockDraft"/> executes a block and only reads this state, which changes in <see cref="Commit"/>.
/// To undo a draft, drop it.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ShardState
{
    private MerkleFrontier _frontier = new();

    /// <summary>The state before block 1.</summary>
    public ShardState(ShardKey key)
    {
        Key = key;
        Legs = new PreparedLegs(this);
    }

    /// <summary>The shard.</summary>
    public ShardKey Key { get; }

    /// <summary>How many shards the ledger has; 0 before block 1.</summary>
    public int Shards => Layout.Shards;

    /// <summary>Where the ledger's accounts are. Before block 1 the layout has 0 shards.</summary>
    public ShardLayout Layout { get; private set; }

    /// <summary>The first line of the shard's checkpoints; empty before block 1.</summary>
    public string Origin => Signers.Newest?.Origin ?? "";

    /// <summary>The public key that signs the shard's checkpoints, SPKI, DER; empty before block 1.</summary>
    public ReadOnlyMemory<byte> SignerKey => Signers.Newest?.Key ?? default;

    /// <summary>All keys that the chain has named for its checkpoints.</summary>
    public SignerHistory Signers { get; internal set; } = SignerHistory.Empty;

    /// <summary>The newest change of the acceptors, and the position of its entry; null if the chain has none.</summary>
    public (AcceptorsChanged Entry, ulong Position)? AcceptorChange { get; internal set; }

    /// <summary>The newest block's header; null before block 1.</summary>
    public BlockHeader? Head { get; private set; }

    /// <summary>The height of the newest block; 0 before block 1.</summary>
    public ulong Height => Head?.Height ?? 0;

    /// <summary>The hash of the newest block; zero before block 1.</summary>
    public Hash256 HeadHash { get; private set; }

    /// <summary>The time of the newest block; the beginning of time before block 1.</summary>
    public Timestamp HeadTimestamp => Head?.Timestamp ?? default;

    /// <summary>The proposer of the newest block, which owns round 0 of the next slot; zero before block 1.</summary>
    public UInt128 HeadProposer => Head?.Proposer ?? UInt128.Zero;

    /// <summary>The state digest (docs/reference/formats.md, "State digest"); zero before block 1.</summary>
    public Hash256 Digest => Head?.StateDigest ?? Hash256.Zero;

    /// <summary>How many entries the shard's tree has.</summary>
    public ulong TreeSize => _frontier.Size;

    /// <summary>The root of the shard's tree.</summary>
    public Hash256 TreeRoot => Head?.TreeRoot ?? MerkleHash.EmptyRoot;

    /// <summary>All accounts, in the order in which they were opened.</summary>
    public IReadOnlyCollection<Account> Accounts => AccountBook;

    /// <summary>
    /// The ledgers that the ledger list has, each with the set of acceptors that decides its first slots: the one that the ledger list had
    /// when it created the ledger. For a ledger created before the newest change, this is the second newest set: the slots of all older
    /// sets are settled in it.
    /// </summary>
    public IEnumerable<(LedgerCreated Entry, AcceptorSetId FirstSet)> LedgersWithSets =>
        LedgerListBook.InOrder.Select(ledger => (ledger.Entry, FirstSetOf(ledger.Entry.Name)));

    /// <summary>The set that <see cref="LedgersWithSets"/> has for one of the <see cref="Ledgers"/>.</summary>
    public AcceptorSetId FirstSetOf(LedgerName ledger)
    {
        if (AcceptorChange is not { } change)
        {
            return default;
        }

        var newest = change.Entry.Set;
        return LedgerListBook.PositionOf(ledger) > change.Position ? newest : newest with { Number = newest.Number - 1 };
    }

    /// <summary>How many accounts there are.</summary>
    public int AccountCount => AccountBook.Count;

    /// <summary>How many accounts, open reservations, holds and grants a snapshot has.</summary>
    public long RowCount => (long)AccountBook.Count + PendingBook.Ids.Count + HoldBook.Count + GrantBook.Count + GrantBook.Notes.Count;

    /// <summary>The memory that it takes.</summary>
    public StateSize Size => StateSize.Of(this);

    /// <summary>The names of all accounts, from which lists are made off the shard's loop.</summary>
    public AccountNames AccountNames => AccountBook.Names;

    /// <summary>The holds for other shards' transactions, in the order in which they were prepared.</summary>
    public IReadOnlyCollection<Hold> Holds => HoldBook;

    /// <summary>The <see cref="Holds"/> by account, and their marks.</summary>
    public PreparedLegs Legs { get; }

    /// <summary>The recent captures and ends of reservations. Empty in a ledger of one shard.</summary>
    public ReservationLog ReservationLog { get; } = new();

    /// <summary>The open reservations that have an expiry and are not held back by a freeze, in the order of their expiries.</summary>
    public IEnumerable<Reservation> PendingByExpiry => PendingBook.ByExpiry;

    /// <summary>The open reservations, in no order.</summary>
    public IReadOnlyCollection<TransactionId> PendingIds => PendingBook.Ids;

    /// <summary>The open reservations that debit or credit an account, which may be on another shard, in no order.</summary>
    public IEnumerable<TransactionId> PendingIdsOf(AccountId account) =>
        AccountSide.BothOf(account).SelectMany(PendingBook.Of).Select(reservation => reservation.Id).Distinct();

    /// <summary>When the first open reservation or grant expires; null for never. A sealed shard posts no lapse.</summary>
    public Timestamp? NextExpiry
    {
        get
        {
            if (Stage.HasEnded)
            {
                return null;
            }

            return Stage.State == LedgerState.Open ? Earlier(PendingBook.NextExpiry, GrantBook.NextExpiry) : PendingBook.NextExpiry;
        }
    }

    /// <summary>True if any account has a grant.</summary>
    public bool HasGrants => !GrantBook.AreNone;

    /// <summary>The earliest expiry of an open reservation or a grant after a time; null for none.</summary>
    public Timestamp? NextExpiryAfter(Timestamp time) => Earlier(PendingBook.NextExpiryAfter(time), GrantBook.NextExpiryAfter(time));

    /// <summary>The ledgers that exist, by name. Empty in every shard but <see cref="ShardKey.Directory"/>.</summary>
    public IReadOnlyDictionary<LedgerName, LedgerCreated> Ledgers => LedgerListBook.Ledgers;

    /// <summary>The names of the <see cref="Ledgers"/> in ordinal order, without those before a text.</summary>
    public IEnumerable<string> LedgerNamesFrom(string first) => LedgerListBook.NamesFrom(first);

    /// <summary>As <see cref="LedgerNamesFrom(string)"/>, but only the ledgers in one of the states of a deletion.</summary>
    public IEnumerable<string> LedgerNamesFrom(string first, LedgerState state) => LedgerListBook.NamesFrom(first, state);

    /// <summary>The <see cref="Ledgers"/> in the order of their creation.</summary>
    public IReadOnlyList<LedgerCreated> LedgersByAge => LedgerListBook.ByAge;

    /// <summary>As <see cref="LedgersByAge"/>, without those of a consortium and those whose purge has begun.</summary>
    public IEnumerable<LedgerCreated> LastingLedgersByAge => LedgerListBook.LastingByAge;

    /// <summary>How many of the <see cref="Ledgers"/> have a tombstone.</summary>
    public int DeletedCount => LedgerListBook.DeletedCount;

    /// <summary>Those of the <see cref="Ledgers"/> that have several shards or belong to a consortium, and have no tombstone.</summary>
    public IReadOnlyList<LedgerCreated> SpreadLedgers => LedgerListBook.Spread;

    /// <summary>The date before which the books are closed.</summary>
    public Closing Closing { get; internal set; }

    /// <summary>The settings by name, without the <see cref="FreezeNote"/>s. <see cref="FindSetting"/> finds those too.</summary>
    public ImmutableSortedDictionary<string, Setting> Settings => SettingBook.General;

    internal SettingBook SettingBook { get; set; } = SettingBook.Empty;

    /// <summary>The chart of accounts.</summary>
    public Chart Chart { get; internal set; } = Chart.None;

    /// <summary>The shard's step of its ledger's deletion.</summary>
    public ShardStage Stage { get; internal set; }

    /// <summary>The ledgers that were ever sealed. Empty in every shard but <see cref="ShardKey.Directory"/>.</summary>
    public ImmutableDictionary<LedgerName, LedgerDeletion> Deletions { get; private set; } =
        ImmutableDictionary<LedgerName, LedgerDeletion>.Empty;

    /// <summary>The most accounts that the shard can have.</summary>
    internal int MaxAccounts { get; init; } = AccountHashes.MaxCapacity;

    internal AccountBook AccountBook { get; } = new();

    internal PendingBook PendingBook { get; } = new();

    internal HoldBook HoldBook { get; } = new();

    internal GrantBook GrantBook { get; } = new();

    internal LimitBook LimitBook { get; } = new();

    internal LedgerListBook LedgerListBook { get; private init; } = new();

    internal MerkleFrontier Frontier => _frontier;

    /// <summary>In the ledger list: a ledger's deletion, at step 0 if it was never sealed.</summary>
    public LedgerDeletion DeletionOf(LedgerName name) => Deletions.GetValueOrDefault(name) ?? new(name, LedgerState.Open, 0);

    /// <summary>The <see cref="Deletions"/> whose newest step is after a position of the tree, in the order of those steps.</summary>
    public IEnumerable<LedgerDeletion> DeletionsAfter(ulong position) => LedgerListBook.DeletionsAfter(position);

    /// <summary>Finds an account.</summary>
    public bool TryGetAccount(AccountId id, [NotNullWhen(true)] out Account? account) => AccountBook.TryGet(id, out account);

    /// <summary>An account's number in the order in which the shard's accounts were opened, from 0; -1 for an unknown one.</summary>
    public int PlaceOf(AccountId id) => AccountBook.Find(id);

    /// <summary>An account's asset, or the one that a posting would open it with; null for any other account.</summary>
    public Asset? AssetOf(AccountId id)
    {
        var place = PlaceOf(id);
        return place >= 0 ? AccountBook.OpeningTermsAt(place).Asset : Chart.RuleOf(id)?.Asset;
    }

    /// <summary>The asset of a transaction's accounts on this shard; the default value if one is missing, or if they differ.</summary>
    /// <param name="index">Which of them.</param>
    public Asset CommonAssetOf(TransactionBatch transactions, int index)
    {
        ArgumentNullException.ThrowIfNull(transactions);
        Asset? common = null;
        for (var (at, left) = transactions.TransfersOf(index); left > 0; left--)
        {
            var (debit, credit, _) = transactions.NextTransfer(ref at);
            if (!Fits(debit) || !Fits(credit))
            {
                return default;
            }
        }

        return common ?? default;

        bool Fits(AccountId id)
        {
            if (Layout.ShardOf(id) != Key.Number)
            {
                return true;
            }

            if (AssetOf(id) is not { } asset)
            {
                return false;
            }

            common ??= asset;
            return common == asset;
        }
    }

    /// <summary>The account with a number in the order in which the shard's accounts were opened, from 0.</summary>
    public Account AccountAt(int place) => AccountBook[place];

    /// <summary>Finds an open reservation. An expired one is found too, until a block has the entry of its expiry.</summary>
    public bool TryGetPending(TransactionId id, [NotNullWhen(true)] out Reservation? reservation) =>
        PendingBook.TryGet(id, out reservation);

    /// <summary>The setting with a name; null if there is none.</summary>
    public Setting? FindSetting(string name) => SettingBook.GetValueOrDefault(name);

    /// <summary>True if a freeze keeps a scheduled reservation from being posted. <see cref="NextExpiry"/> ignores it meanwhile.</summary>
    public bool HoldsBack(Reservation reservation) => reservation.IsHeldBack(IsFrozen);

    /// <summary>
    /// An account's grants in the order of drawing. An expired one is listed until it lapses. The amounts that the account's reservations
    /// would draw now count as reserved. The list never changes.
    /// </summary>
    public IReadOnlyList<Grant> GrantsOf(AccountId id) => GrantBook.Of(id) is { Count: > 0 } grants
        ? grants.ShownBeside(EstimatedOf(id)).ToArray()
        : [];

    /// <summary>An account's grants of one expiry that have an amount left before estimates, in the order of drawing.</summary>
    public IEnumerable<Grant> GrantsLeftAt(AccountId id, Timestamp expiry) => GrantBook.Of(id).ShownLeftAt(expiry, EstimatedOf(id));

    /// <summary>Each expiry and account that may have <see cref="GrantsLeftAt"/>, in that order, from the given pair on.</summary>
    public IEnumerable<(Timestamp Expiry, AccountId Holder)> GrantHoldersFrom(Timestamp expiry, AccountId holder) =>
        GrantBook.ByExpiryFrom(new DueHolder(expiry, holder)).Select(due => (due.Expiry, due.Holder));

    /// <summary>An account's debit limits; null if it has none.</summary>
    public AccountLimits? LimitsOf(AccountId id) =>
        LimitBook.ByPlace.Count > 0 && LimitBook.Of(PlaceOf(id)) is [_, ..] counters ? new(counters, LimitBook.Ends) : null;

    /// <summary>Finds the hold of a transaction.</summary>
    public bool TryGetHold(TransactionId id, [NotNullWhen(true)] out Hold? hold)
    {
        hold = HoldBook.TryGet(id, out var placed) ? placed.Hold : null;
        return hold is not null;
    }

    /// <summary>The sum of the holds on an account.</summary>
    public Held HeldOf(AccountId id) => HoldBook.HeldOf(PlaceOf(id));

    /// <summary>Begins the next block.</summary>
    /// <param name="clock">The leader's clock. The block gets this time, or the one just after that of the block before.</param>
    /// <param name="proposer">The id of the incarnation that makes the block; not zero.</param>
    /// <exception cref="InvalidOperationException">The block before has <see cref="Timestamp.Max"/>.</exception>
    public BlockDraft Draft(Timestamp clock, UInt128 proposer)
    {
        if (clock.Microseconds < 0 || clock > Timestamp.Max)
        {
            throw new ArgumentOutOfRangeException(nameof(clock), clock.Microseconds, "The clock is out of range.");
        }

        if (proposer == UInt128.Zero)
        {
            throw new ArgumentException("A proposer's id is not zero.", nameof(proposer));
        }

        if (HeadTimestamp >= Timestamp.Max)
        {
            throw new InvalidOperationException($"The newest block of shard {Key} has the last possible time, {Timestamp.Max}.");
        }

        return new BlockDraft(this, HeadTimestamp.Next(clock), proposer);
    }

    /// <summary>
    /// Begins the block after one that is executed but not committed yet. Returns null unless that block is simple and nothing falls due by
    /// then. Until that block is committed, the draft takes only transactions without options; <see cref="BlockDraft.Settle"/> then makes
    /// it an ordinary draft. If that block is never chosen, the draft must be dropped.
    /// </summary>
    /// <remarks>This state must not change meanwhile. Another thread may seal the block before.</remarks>
    /// <param name="before">The block before, drafted on this state. It takes no more commands.</param>
    /// <param name="clock">The leader's clock.</param>
    /// <param name="proposer">The id of the incarnation that makes the block; not zero.</param>
    public BlockDraft? DraftAfter(BlockDraft before, Timestamp clock, UInt128 proposer)
    {
        ArgumentNullException.ThrowIfNull(before);
        var timestamp = before.Timestamp.Next(clock);
        var isExpiryDue = NextExpiry is { } expiry && expiry <= timestamp;
        return before.IsSimple && before.Timestamp < Timestamp.Max && !isExpiryDue
            ? new BlockDraft(this, timestamp, proposer, before)
            : null;
    }

    /// <summary>
    /// Executes a block from another source and checks it: every rule is applied again, and the header must come out the same to
    /// the byte. Only the auditor can check whether an earlier block used an id or reversed a transaction.
    /// </summary>
    /// <exception cref="BlockRefusedException">The block does not follow from this state.</exception>
    public BlockDraft Replay(Block block)
    {
        ArgumentNullException.ThrowIfNull(block);
        return BlockReplay.Run(this, block);
    }

    /// <summary>The same with the same checks, and faster for small blocks: see <see cref="BlockHasher"/>.</summary>
    /// <exception cref="FormatException">The bytes are not a valid block.</exception>
    /// <exception cref="BlockRefusedException">The block does not follow from this state.</exception>
    public BlockDraft Replay(HashedBlock block)
    {
        ArgumentNullException.ThrowIfNull(block);
        return BlockReplay.Run(this, block);
    }

    /// <summary>A copy of the current state, to be read while this one changes.</summary>
    /// <param name="used">An older copy that is no longer read: its arrays are reused. Null for none.</param>
    /// <exception cref="ArgumentException">The state is before block 1.</exception>
    public StateCopy Copy(StateCopy? used = null) => new(this, used);

    /// <summary>
    /// This state without its accounts, reservations, holds and grants, for reports about a shard that has freed them. It has the head, the
    /// keys, the settings and the list of ledgers. No block may be executed on it, and this state must not change any more.
    /// </summary>
    public ShardState Outline() => new(Key)
    {
        _frontier = _frontier,
        Layout = Layout,
        Signers = Signers,
        AcceptorChange = AcceptorChange,
        Head = Head,
        HeadHash = HeadHash,
        Closing = Closing,
        SettingBook = SettingBook,
        Stage = Stage,
        Deletions = Deletions,
        LedgerListBook = LedgerListBook,
    };

    /// <summary>Applies a draft to this state.</summary>
    /// <exception cref="OutOfMemoryException">A part of the draft may be applied. The state must be dropped.</exception>
    /// <exception cref="InvalidOperationException">The draft is not sealed, or was not drafted on this state's head.</exception>
    public void Commit(BlockDraft draft)
    {
        ArgumentNullException.ThrowIfNull(draft);
        if (!draft.StandsOn(this))
        {
            throw new InvalidOperationException($"The draft does not stand on the head of shard {Key}, block {Height}.");
        }

        var header = draft.Block.Header;
        draft.MergeInto(this);
        _frontier = draft.Frontier;
        Head = header;
        HeadHash = draft.BlockHash;
    }

    internal void Open(ShardOpened opened)
    {
        Layout = opened.Layout;
        Signers = SignerHistory.Of(opened);
    }

    /// <summary>Sets the newest step of a listed ledger's deletion.</summary>
    internal void SetDeletion(LedgerDeletion deletion)
    {
        LedgerListBook.Replace(DeletionOf(deletion.Name), deletion);
        Deletions = Deletions.SetItem(deletion.Name, deletion);
    }

    /// <summary>Sets the newest block, while a snapshot is read.</summary>
    internal void Restore(BlockHeader head, MerkleFrontier frontier)
    {
        Head = head;
        HeadHash = head.Hash();
        ReservationLog.Start = frontier.Size;
        _frontier = frontier;
    }

    /// <summary>Stops or starts the timer of an open reservation, according to the present freezes.</summary>
    internal void ApplyFreezesTo(Reservation reservation)
    {
        if (reservation.PostsWhenDue)
        {
            PendingBook.HoldBack(reservation.Id, HoldsBack(reservation));
        }
    }

    private UInt128 EstimatedOf(AccountId holder) => SettingBook.HasEstimateSwitch && TryGetAccount(holder, out var account)
        ? account.Totals.DebitsPending.Value - PendingBook.ParticularDebitsOf(holder)
        : 0;

    private bool IsFrozen(AccountSide side) =>
        AccountBook.TryGet(side.Account, out var account) ? side.IsFrozenIn(account) : FreezeNote.Freezes(SettingBook.FreezeNotes, side);

    private static Timestamp? Earlier(Timestamp? one, Timestamp? other) => one is null || other < one ? other : one;
}

/// <summary>The dates before which a shard's books are closed.</summary>
/// <param name="Before">
/// This shard decides no transaction effective before this time; the beginning of time if the books were never closed.
/// </param>
/// <param name="SettledBefore">No transaction effective before this time is posted here, whichever shard decided it.</param>
/// <param name="Index">The position in the shard's tree of the newest <see cref="BooksClosed"/>.</param>
public readonly record struct Closing(Timestamp Before, Timestamp SettledBefore, ulong Index)
{
    internal Closing After(BooksClosed entry, ulong index) => entry.IsSettled
        ? new(Before, entry.Before, index)
        : new(entry.Before, SettledBefore, index);
}
