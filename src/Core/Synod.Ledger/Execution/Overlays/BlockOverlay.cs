using System.Collections.Immutable;

namespace Synod.Ledger;

/// <summary>
/// The changes of a block, over the state below it. An entry is first staged, which checks it against the rules in the folder
/// <c>Rules</c>, and then committed. A leader does so before it proposes the entry, and a replica after it has received it.
/// </summary>
/// <param name="time">The block's time.</param>
/// <param name="entries">The block's entries.</param>
/// <param name="firstIndex">The position in the tree of the first of them.</param>
/// <param name="before">The changes of the block before, while it is not part of the state; null once it is.</param>
internal sealed partial class BlockOverlay(
    ShardState state, Timestamp time, BlockEntries entries, ulong firstIndex, BlockOverlay? before)
{
    private BlockOverlay? _before = before;

    // The positions in the block of the entries that made transactions, by the hashes of their ids; and their metadata by position,
    // up to the last that has any.
    private readonly RowHashes _created = new();
    private readonly List<Metadata> _createdMetadata = [];
    private readonly Dictionary<TransactionId, (TransactionEntry Entry, ulong Index)> _reversed = [];
    private readonly Dictionary<TransactionId, KnownChange> _changed = [];
    private readonly Dictionary<TransactionId, AbortedAttempt> _aborted = [];
    private readonly Dictionary<AccountId, Metadata> _metadata = [];
    private readonly Dictionary<AccountId, Metadata> _newMetadata = [];
    private readonly OrderedDictionary<LedgerName, (LedgerCreated Entry, ulong Index)> _ledgers = [];
    private ShardOpened? _genesis;
    private (AcceptorsChanged, ulong)? _acceptors;
    private Closing? _closing;
    private bool _changesSettings;

    // Caches the last lookup, since a command looks up its transaction several times in a row. Position is the one in the block, or -1 for
    // none. Hashes are keyed for each process, so that clients cannot choose ids that collide.
    private (TransactionId Id, int Hash, int Position) _lastLookup = (default, 0, -1);

    // The deletions that the block changes.
    private ImmutableDictionary<LedgerName, LedgerDeletion> _deletions = ImmutableDictionary<LedgerName, LedgerDeletion>.Empty;

    // Cached, since every search for a due reservation passes it.
    private Func<Reservation, bool>? _mustEnd;

    public ShardKey Key => state.Key;

    public Timestamp Time => time;

    /// <summary>The position in the tree of the block's next entry.</summary>
    public ulong NextIndex => firstIndex + (ulong)entries.Count;

    public ShardLayout Layout => _genesis?.Layout ?? state.Layout;

    /// <summary>The keys that sign the shard's checkpoints, up to this block's. They do not change when the state moves on.</summary>
    public SignerHistory Signers { get; private set; } = state.Signers;

    /// <summary>The rules for members; null in a ledger of one organisation.</summary>
    public MemberRules? Members { get; } = state.Signers.Members is null ? null : new MemberRules(state.Signers);

    /// <summary>True once the chain has its first entry.</summary>
    public bool IsOpen => Layout.Shards > 0;

    public bool IsLedgerList { get; } = state.Key.Ledger == LedgerName.Directory;

    /// <summary>The date before which the books are closed.</summary>
    public Closing Closing => _closing ?? state.Closing;

    /// <summary>True if the block aborts an attempt.</summary>
    public bool HasAborts => _aborted.Count > 0;

    public HoldOverlay Holds { get; } = new(state.HoldBook);

    public AccountOverlay Accounts { get; } = new(state.AccountBook, before?.Accounts);

    public PendingOverlay Pendings { get; } = new(state.PendingBook);

    public GrantOverlay Grants { get; } = new(state.GrantBook, time);

    public LimitOverlay Limits { get; } = new(state.LimitBook);

    /// <summary>The accounts, also of other shards, whose freeze the block begins or ends; null for none.</summary>
    public HashSet<AccountId>? FreezesChanged { get; set; }

    /// <summary>The shard's stage after the block's entries.</summary>
    public ShardStage ShardStage { get; private set; } = state.Stage;

    /// <summary>True if the shard is sealed, or has ended.</summary>
    public bool IsSealed => ShardStage.State != LedgerState.Open;

    /// <summary>The settings after the block's entries.</summary>
    public SettingBook Settings { get; private set; } = state.SettingBook;

    /// <summary>The chart of accounts after the block's entries.</summary>
    public Chart Chart { get; private set; } = state.Chart;

    /// <summary>True if the block only changes the totals of accounts, and adds accounts and transactions.</summary>
    public bool IsSimple => Signers.Newest?.Position < firstIndex && !IsLedgerList && Pendings.Touched.Count == 0
        && Holds.Touched.Count == 0 && _reversed.Count == 0 && _changed.Count == 0 && _aborted.Count == 0 && _closing is null
        && !Accounts.HasChanges && !_changesSettings && _acceptors is null && Grants.AreUntouched && Limits.AreUntouched;

    /// <summary>Call this when the block before has become part of the state.</summary>
    public void Rebase()
    {
        _before = null;
        Accounts.Rebase();
    }

    /// <summary>Makes room for this many transactions.</summary>
    public void EnsureCapacity(int transactions)
    {
        _created.EnsureCapacity(transactions);
        Accounts.EnsureCapacity(transactions);
    }

    /// <summary>
    /// Checks an entry against the rules. Returns the refusal, or null if <see cref="Commit"/> may follow. Nothing changes either way.
    /// </summary>
    public Refusal? Stage(Entry entry)
    {
        Begin();

        if (IsSealed && !DeletionRules.PassesSeal(entry))
        {
            return ShardStage.Sealed(Key.Ledger);
        }

        if (Members?.RefusalOf(entry, Accounts, Pendings) is { } foreign)
        {
            return foreign;
        }

        if (entry.Additions?.EffectiveAt is { } date && DateRules.RefusalOf(entry, date) is { } misdated)
        {
            return misdated;
        }

        return entry switch
        {
            TransactionPosted { Additions.Capture: { } capture } posted => ReservationRules.StageCapture(posted, capture),
            TransactionPosted { IsLapse: true } lapse => GrantRules.StageLapse(lapse),
            TransactionPosted posted => TransactionRules.Stage(posted, Staging.Post),
            TransactionReserved reserved => TransactionRules.Stage(reserved, Staging.Reserve),
            TransactionPrepared prepared => HoldRules.StagePrepared(prepared),
            HoldCommitted committed => HoldRules.StageEnd(committed, committed.Transfers),
            HoldReleased released => HoldRules.StageEnd(released, null),
            TransactionAborted aborted => TransactionRules.RefusalOf(aborted),
            PendingPosted posted => ReservationRules.StageEnd(posted, posted.Transfers),
            PendingVoided { ReplacedBy: not null } release => ReplacementRules.Stage(release),
            ResolutionEntry resolution => ReservationRules.StageEnd(resolution, null),
            AccountOpened opened when Accounts.TryGet(opened.Id, out _) => Refusals.AccountConflict(opened.Id, "opening"),
            AccountOpened opened when Accounts.Count >= state.MaxAccounts => Refusals.ShardFull(opened.Id, Key, state.MaxAccounts),
            AccountOpened opened => ChartRules.RefusalOf(opened),
            ChartSet set when set.Chart.Revision <= Chart.Revision => Refusals.ChartChanged(Chart),
            ChartSet { Chart: { HasDebitLimits: true } chart } =>
                LimitRules.RefusalOfTerms(chart.Rules.SelectMany(rule => rule.DebitLimits ?? [])),
            ClosedBalanceStated stated when stated.Before > Closing.SettledBefore => Refusals.BooksOpen(stated.Before),
            AccountChanged changed => AccountRules.RefusalOf(changed) ?? LimitRules.StageChange(changed),
            DayBegun day when !day.Ends.MayFollow(Limits.Ends, time) => LimitRefusals.NoDay(day),
            LimitPeriodSet set => LimitRules.StagePeriod(set),
            LimitWarned warned => WarningRules.Stage(warned),
            SettingChanged { Name: LimitWarned.RuleSetting } => Use(StoreFeature.PostedWarnings, StoreFeature.BeyondMaxFormat),
            GrantExpiryChanged changed => GrantRules.StageExpiry(changed),
            GrantKept kept => KeepRules.Stage(kept),
            SettingChanged changed when EstimateSwitch.IsSetBy(changed) => EstimateRules.StageSwitch(),
            BooksClosed closed => DateRules.RefusalOf(closed),
            LedgerStateChanged changed => DeletionRules.RefusalOfStep(changed),
            ShardStateChanged changed when changed.Step <= ShardStage.Step => Refusals.Overtaken(Key.Ledger, ShardStage.Step),
            LedgerCreated created when FindLedger(created.Name) is { } ledger =>
                Refusals.LedgerConflict(ledger.Entry),
            _ => null,
        };
    }

    /// <summary>True if an order has the number after that of its member's last one.</summary>
    public bool IsNext(OrderTaken taken) =>
        taken.Number == MemberRules.LastOrder(Settings.General, Members!.List.Members[taken.Member]) + 1;

    /// <summary>Commits the staged entry, and returns the new totals of the accounts that it touched.</summary>
    public ArraySegment<AccountTotals> Commit(Entry entry, ulong index, Metadata metadata)
    {
        if (entry is TransactionEntry or ResolutionEntry or TransactionPrepared or HoldEnded or AccountChanged)
        {
            Limits.Commit();
        }

        switch (entry)
        {
            case TransactionEntry transaction:
                Limits.ArePassed = false;
                CommitTransaction(transaction, index, metadata);
                Replaced = null;
                Grants.Commit();
                return Accounts.Commit();
            case ResolutionEntry resolution:
                Replaced = resolution is PendingVoided { ReplacedBy: not null } ? Ending : null;
                Pendings.End(Ending!, resolution, index);
                Grants.Commit();
                return Accounts.Commit();
            case TransactionPrepared prepared:
                Limits.ArePassed = false;
                var made = new Hold(prepared.Id, index, prepared.Home, prepared.Attempt, prepared.IsPending, time, prepared.Transfers);
                Holds.Make(Place(made), made.Id.GetHashCode());
                break;
            case HoldCommitted { Additions.Capture.IsLast: false } part:
                var left = EndingHold.Hold.Transfers.Less(part.Transfers);
                Holds.Reduce(EndingHold, Place(EndingHold.Hold with { Transfers = left, LastCapture = part.Decision.Position }));
                return Accounts.Commit();
            case HoldEnded ended:
                Holds.End(EndingHold, EndingHold.Hold.Id.GetHashCode());
                return ended is HoldCommitted ? Accounts.Commit() : ArraySegment<AccountTotals>.Empty;
            case TransactionAborted aborted:
                _aborted[aborted.Id] = new AbortedAttempt(aborted.Attempt, index);
                break;
            case AccountOpened opened:
                _metadata.Add(opened.Id, metadata);
                return Accounts.Open(opened.Id, new AccountTerms(opened.Asset, opened.NormalSide, opened.Overdraft), index);
            case AccountChanged changed:
                if (changed.Metadata is not null)
                {
                    _newMetadata[changed.Id] = metadata;
                }

                AccountRules.Commit(changed, index);
                break;
            case MetadataChanged changed:
                _changed[changed.Id] = new KnownChange(changed.Revision, index, metadata);
                break;
            case GrantExpiryChanged or GrantKept:
                Grants.Commit();
                break;
            default:
                CommitAboutChain(entry, index);
                break;
        }

        return ArraySegment<AccountTotals>.Empty;
    }

    // The entries that change no account and no transaction.
    private void CommitAboutChain(Entry entry, ulong index)
    {
        switch (entry)
        {
            case ChartSet set:
                Chart = set.Chart;
                Set(new Setting(Setting.OfChart, Chart.Text, index));
                break;
            case SettingChanged changed when EstimateSwitch.IsSetBy(changed):
                EstimateRules.CommitSwitch(changed);
                Set(new Setting(changed.Name, changed.Value, index));
                break;
            case SettingChanged changed:
                FreezeRules.CommitSetting(new Setting(changed.Name, changed.Value, index));
                break;
            case OrderTaken taken:
                Set(Members!.Begin(taken, index));
                break;
            case TimePassed or BalanceStated or ClosedBalanceStated or AuthorsNamed:
                break;
            case DayBegun day:
                Limits.Begin(day);
                break;
            case LimitPeriodSet or LimitWarned:
                Limits.Commit();
                break;
            case LimitsPassed:
                Limits.ArePassed = true;
                break;
            case BooksClosed closed:
                _closing = Closing.After(closed, index);
                break;
            case LedgerCreated created:
                _ledgers.Add(created.Name, (created, index));
                break;
            case LedgerStateChanged changed:
                _deletions = _deletions.SetItem(changed.Name, DeletionOf(changed.Name).After(changed, index));
                break;
            case ShardStateChanged changed:
                ShardStage = new ShardStage(changed.State, changed.Step);
                Set(new Setting(Setting.OfStage, ShardStage.Text, index));
                break;
            case AcceptorsChanged changed:
                _acceptors = (changed, index);
                break;
            case SignerChanged changed:
                Signers = Signers.Add(new ShardSigner(index, changed.Origin, changed.SignerKey, changed.Signature));
                break;
            default:
                _genesis = (ShardOpened)entry;
                Signers = SignerHistory.Of(_genesis);
                break;
        }
    }

    /// <summary>
    /// Stages a new posting that debits no account with grants. Returns the refusal, or null if the accounts and their limits may be
    /// committed.
    /// </summary>
    public Refusal? StageNew(ReadOnlySpan<Transfer> transfers)
    {
        Begin();
        return TransferRules.Stage(transfers, null, null, Staging.Post, isPending: false, isPastOverdraft: false)
            ?? DebitRules.StageDebits(transfers, opened: null, mayExceed: false);
    }

    /// <summary>Notes that an entry of the block gives a transaction its id.</summary>
    /// <param name="id">The id, as it stands in the entry.</param>
    /// <param name="index">Its entry's position in the tree.</param>
    public void CommitNew(TransactionId id, ulong index, Metadata metadata)
    {
        _ = FindCached(id);
        _lastLookup.Position = (int)(index - firstIndex);
        _created.Add(_lastLookup.Hash, _lastLookup.Position);
        if (!metadata.IsEmpty)
        {
            while (_createdMetadata.Count < _lastLookup.Position)
            {
                _createdMetadata.Add(Metadata.None);
            }

            _createdMetadata.Add(metadata);
        }
    }

    /// <summary>The account's shard if that is another one; null if the account belongs here.</summary>
    public int? Elsewhere(AccountId id)
    {
        if (Layout.Shards == 1)
        {
            return null;
        }

        var shard = Layout.ShardOf(id);
        return shard == state.Key.Number ? null : shard;
    }

    /// <summary>Applies the block's changes to the state.</summary>
    public void MergeInto(ShardState target)
    {
        if (_genesis is { } genesis)
        {
            target.Open(genesis);
        }

        target.Signers = Signers;
        if (_acceptors is not null)
        {
            target.AcceptorChange = _acceptors;
        }

        Accounts.MergeInto(target.AccountBook);
        Pendings.MergeInto(target.PendingBook);
        if (target.Shards > 1)
        {
            target.ReservationLog.Append(target, Pendings.Touched);
        }

        Holds.MergeInto(target.HoldBook);
        Grants.MergeInto(target.GrantBook);
        target.AccountBook.Trim();
        target.PendingBook.Trim();
        target.HoldBook.Trim();
        target.GrantBook.Trim();
        Limits.MergeInto(target.LimitBook);
        target.Closing = Closing;
        target.SettingBook = Settings;
        FreezeRules.MergeInto(target);
        target.Chart = Chart;
        target.Stage = ShardStage;
        foreach (var (entry, index) in _ledgers.Values)
        {
            target.LedgerListBook.Add(entry, index);
        }

        foreach (var deletion in _deletions.Values)
        {
            target.SetDeletion(deletion);
        }
    }

    /// <summary>Commits a setting.</summary>
    public void Set(Setting setting)
    {
        _changesSettings = true;
        Settings = Settings.With(setting);
    }

    private PlacedHold Place(Hold hold) => PlacedHold.Of(hold, Accounts.FindNumber);

    private void Begin()
    {
        Accounts.Begin();
        Grants.Begin();
        Limits.Staged = null;
        Lacking = null;
        StagedFeature = null;
        IsCovered = false;
    }

    private void CommitTransaction(TransactionEntry entry, ulong index, Metadata metadata)
    {
        CommitNew(entry.Id, index, metadata);
        if (entry is TransactionReserved reserved)
        {
            Pendings.Make(EstimateRules.ReservationOf(reserved, index), isRefund: reserved.Original is not null);
        }
        else if (entry is TransactionPosted { Additions.Capture: not null } part)
        {
            ReservationRules.CommitCapture(part, index);
        }

        if (entry.Original is { } original)
        {
            _reversed[original] = (entry, index);
        }
    }
}
