using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Synod.Ledger;

/// <summary>
/// A block under construction. Commands are executed in order, each on the result of those before it. The draft overlays a
/// <see cref="ShardState"/> without changing it, so dropping the draft undoes it.
/// </summary>
/// <remarks>
/// A draft from <see cref="ShardState.Draft"/> takes commands until it is sealed; one from <see cref="ShardState.Replay(Block)"/> is
/// already sealed. Once the state has advanced, a draft on the old head throws.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class BlockDraft
{
    private readonly ShardState _state;
    private readonly ulong _baseHeight;
    private readonly UInt128 _proposer;

    // The previous block, until it is part of the state.
    private BlockDraft? _before;
    private Hash256 _baseHash;

    // The largest array stays out of the large object heap, regardless of the host's settings.
    private readonly BlockArena<byte> _arena = new(smallest: 256, largest: 65_536);
    private readonly BlockEntries _entries = new();
    private readonly List<Attachment> _attachments = [];
    private readonly List<EntryEffect> _effects = [];

    internal BlockDraft(ShardState state, Timestamp timestamp, UInt128 proposer, BlockDraft? before = null)
    {
        _state = state;
        _before = before;
        _baseHeight = before?.Height ?? state.Height;
        _baseHash = state.HeadHash;
        _proposer = proposer;
        Timestamp = timestamp;
        FirstIndex = before?.NextIndex ?? state.TreeSize;
        Overlay = new BlockOverlay(state, timestamp, _entries, FirstIndex, before?.Overlay);
        Bytes = BlockFrame.FixedSize + BlockHeader.SizeFor(state.Key);
    }

    /// <summary>The block's time.</summary>
    public Timestamp Timestamp { get; }

    /// <summary>The ledger's calendar. If it is null, <see cref="RefundDates"/> are not checked, and no day is begun.</summary>
    public LedgerCalendar? Calendar { get; set; }

    /// <summary>A command that uses a <see cref="StoreFeature"/> of a higher format is refused, as older programs refuse it.</summary>
    public int MaxFormat { get => Overlay.MaxFormat; set => Overlay.MaxFormat = value; }

    /// <summary>The newest feature that an entry of the block uses; null for none. A replay finds it too.</summary>
    public StoreFeature? Feature { get; private set; }

    /// <summary>The block's height.</summary>
    public ulong Height => _baseHeight + 1;

    /// <summary>The first line of the block's checkpoint; empty until the shard is opened.</summary>
    public string Origin => Overlay.Signers.Newest?.Origin ?? "";

    /// <summary>All keys that the chain has named, with this block.</summary>
    public SignerHistory Signers => Overlay.Signers;

    /// <summary>The public key that signs the block's checkpoint: SPKI, DER.</summary>
    public ReadOnlyMemory<byte> SignerKey => Overlay.Signers.Newest?.Key ?? default;

    /// <summary>The position in the shard's tree of the block's first entry.</summary>
    public ulong FirstIndex { get; }

    /// <summary>How many entries the block has so far.</summary>
    public int EntryCount => _entries.Count;

    /// <summary>How many of them have a date.</summary>
    public int DatedCount { get; private set; }

    /// <summary>How many bytes the block has so far, header and all.</summary>
    public int Bytes { get; private set; }

    /// <summary>True while the block has no entries: such a block is never made.</summary>
    public bool IsEmpty => EntryCount == 0;

    /// <summary>The effect of each entry, in order.</summary>
    public IReadOnlyList<EntryEffect> Effects => _effects;

    /// <summary>True if the block so far aborts an attempt at any transaction.</summary>
    public bool HasAborts => Overlay.HasAborts;

    /// <summary>The shard.</summary>
    public ShardKey Key => _state.Key;

    /// <summary>The shard's step of a deletion, after the block's entries so far.</summary>
    public ShardStage Stage => Overlay.ShardStage;

    internal BlockOverlay Overlay { get; }

    /// <summary>True if it only changes the totals of accounts, and adds accounts and transactions.</summary>
    internal bool IsSimple => _before is null && Overlay.IsSimple;

    private ulong NextIndex => FirstIndex + (ulong)EntryCount;

    /// <summary>Makes the first entry of the first block, which identifies the chain.</summary>
    /// <param name="layout">Where the ledger's accounts are.</param>
    /// <param name="origin">The first line of the shard's checkpoints.</param>
    /// <param name="signerKey">The public key that signs them: SPKI, DER.</param>
    /// <exception cref="ArgumentException">There is no such shard, or the origin or the key is invalid.</exception>
    /// <exception cref="InvalidOperationException">It is not the first entry of block 1.</exception>
    public void OpenShard(ShardLayout layout, string origin, ReadOnlyMemory<byte> signerKey)
    {
        var (shards, together) = layout;
        RequireOpen();
        if (_baseHeight != 0 || !IsEmpty)
        {
            throw new InvalidOperationException($"Shard {_state.Key} is opened by the first entry of block 1 only.");
        }

        var maxShards = _state.Key.Ledger == LedgerName.Directory ? 1 : ShardKey.MaxShards;
        if (shards < 1 || shards > maxShards || _state.Key.Number >= shards)
        {
            throw new ArgumentException($"There is no shard {_state.Key} of {shards}.", nameof(layout));
        }

        var entry = new ShardOpened(Timestamp, _state.Key, shards, origin, signerKey.ToArray())
        {
            Additions = Additions.OfLedger(together),
        };
        _ = TryAppend(entry, Metadata.None, default, out _);
    }

    /// <summary>Makes the first entry for a ledger without <see cref="ShardLayout.Together"/>.</summary>
    public void OpenShard(int shards, string origin, ReadOnlyMemory<byte> signerKey) =>
        OpenShard(new ShardLayout(shards), origin, signerKey);

    /// <summary>Makes an entry that names another key for the shard's checkpoints, beginning with this block's.</summary>
    /// <param name="origin">The first line of the checkpoints.</param>
    /// <param name="key">The public key: SPKI, DER.</param>
    /// <param name="signature">
    /// The signature of the previous key over <see cref="SignerHistory.ChangeTo"/> with the position of this entry; empty for none.
    /// </param>
    /// <exception cref="ArgumentException">The key cannot follow the one before: the message says why.</exception>
    public void ChangeSigner(string origin, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> signature)
    {
        RequireOpen();
        RequireDecided();
        RequireOpenShard();
        var entry = new SignerChanged(Timestamp, origin, key, signature);
        if (Overlay.Signers.Problem(entry, NextIndex) is { } problem)
        {
            throw new ArgumentException(problem, nameof(key));
        }

        _ = TryAppend(entry, Metadata.None, default, out _);
    }

    /// <summary>Makes an entry that names the acceptors of the slots after this block. It must be the block's only one.</summary>
    /// <exception cref="ArgumentException">The numbers are not those of a set.</exception>
    public void ChangeAcceptors(AcceptorSetId set, IEnumerable<int> acceptors)
    {
        RequireOpen();
        RequireDecided();
        RequireOpenShard();
        _ = TryAppend(new AcceptorsChanged(Timestamp, set, new ValueList<int>([.. acceptors])), Metadata.None, default, out _);
    }

    /// <summary>
    /// Makes an entry that only marks the passing of time, so that there is a block with this draft's time.
    /// </summary>
    /// <exception cref="InvalidOperationException">The shard has no accounts, or the draft is sealed or stale.</exception>
    public void PassTime()
    {
        RequireOpen();
        RequireDecided();
        RequireLedger();
        _ = TryAppend(new TimePassed(Timestamp), Metadata.None, default, out _);
    }

    /// <summary>Reserves room for about this many commands. More may follow.</summary>
    public void EnsureCapacity(int commands)
    {
        commands = Math.Min(commands, Block.MaxEntries);
        _entries.EnsureCapacity(commands);
        _effects.EnsureCapacity(commands);
        Overlay.EnsureCapacity(commands);
    }

    /// <summary>
    /// Executes a command. A command that is refused or repeated leaves nothing in the block, except the expiries that it triggered,
    /// and the day that it began.
    /// </summary>
    /// <param name="history">The facts of earlier blocks about the ids that the command needs: see <see cref="History"/>.</param>
    /// <param name="salt">32 random bytes, used only if the command has metadata, and then never again.</param>
    /// <returns>False if the block has no room for it: the command belongs in the next block.</returns>
    /// <exception cref="ArgumentException">The command is malformed (<see cref="CommandSyntax"/>); nothing changed.</exception>
    /// <exception cref="InvalidOperationException">
    /// The command does not belong to this shard, the shard is not opened, or the draft is sealed or stale; nothing changed.
    /// </exception>
    public bool TryExecute(Command command, History history, MetadataSalt salt, [NotNullWhen(true)] out Outcome? outcome)
    {
        RequireDecided();
        if (CommandSyntax.Problem(command) is { } problem)
        {
            throw new ArgumentException(problem, nameof(command));
        }

        RequireOpen();
        RequirePlace(command);
        outcome = null;
        if (!Stage.HasEnded && !(TryExpireFor(command, history) && TryLapseFor(command, history)))
        {
            return false;
        }

        // Entries cannot be undone. So accounts that the chart opens are only supposed, until the command is known to be accepted.
        var missing = Overlay.ChartRules.OpenedBy(command);
        Overlay.Accounts.Suppose(missing, Overlay.Chart.HasDebitLimits);
        var decision = new CommandDecider(Overlay, history, salt, Calendar).Decide(command);
        List<AccountId>? frozen = IsPastFreeze(command) ? [] : null;
        Refusal? refusal = null;
        var entriesBefore = EntryCount;
        var isStaged = decision.IsOpen(out var entry, out outcome) && TryStage(command, entry, decision.Release, frozen, out refusal);
        Overlay.Accounts.Suppose([]);
        if (entry is null || !isStaged)
        {
            return outcome is not null;
        }

        // Staging may have ended due reservations and grants, and so changed a balance that a formula has read.
        if (EntryCount > entriesBefore && entry.Additions?.Formulas is not null)
        {
            return TryExecute(command, history, salt, out outcome);
        }

        refusal ??= RefusalOfOpening(missing);
        outcome = refusal is null ? AppendStaged(command, entry, decision, missing, frozen, salt) : new Outcome.Refused(refusal);
        return outcome is not null;
    }

    /// <summary>Appends a command's accepted entry with its companions, unless the state would grow too large.</summary>
    /// <returns>Null if the block has no room for it.</returns>
    private Outcome? AppendStaged(
        Command command, Entry accepted, in Decision decision, Account[] missing, List<AccountId>? frozen, MetadataSalt salt)
    {
        var entry = Overlay.GrantRules.WithDraws(accepted);
        var addedBytes = missing is [] && FitsInPlaceOf(decision.Release, entry)
            ? 0
            : StateSize.BytesAddedBy(command, entry, missing, Overlay.Limits.BytesAdded(), Overlay.Chart);
        if (RefusalOfGrowth(addedBytes) is { } refusal)
        {
            return new Outcome.Refused(refusal);
        }

        var companions = CompanionsOf(entry, decision, missing, frozen);
        var touched = Overlay.Grants.Touched.Length;
        var isReady = HasRoomWithLapses(entry, decision.Metadata, companions)
            && (companions is null || TryPrecede(entry, decision.Metadata, companions));
        if (!isReady || !TryAppend(entry, decision.Metadata, salt, out var index))
        {
            // No later block has more room than an empty one.
            return IsEmpty ? new Outcome.Refused(Refusals.TooLarge()) : null;
        }

        _addedBytes += addedBytes;
        NoteStagedFeature();
        companions?.After.ForEach(AppendAccepted);
        LapseTouched(touched);
        PostIfDue(entry);
        return new Outcome.Applied(index);
    }

    /// <summary>True if the block so far changes the <see cref="History"/> of a transaction.</summary>
    public bool Concerns(TransactionId id) => Overlay.Concerns(id);

    /// <summary>The entry that has ended a pending transaction, up to the block's entries so far; null if there is none.</summary>
    public ResolutionEntry? FindResolution(TransactionId id, History history) => Overlay.Find(id, history)?.Resolution;

    /// <summary>A setting as it is after the block's entries so far; null if there is none of that name.</summary>
    public Setting? FindSetting(string name) => Overlay.Settings.GetValueOrDefault(name);

    /// <summary>An account as it is after the block's entries so far, with the sum of its holds.</summary>
    /// <exception cref="ArgumentException">The shard has no such account.</exception>
    public (Account Account, Held Held) AccountOf(AccountId id) =>
        (Overlay.Existing(id), Overlay.Holds.HeldOf(Overlay.Accounts.FindNumber(id)));

    /// <summary>Another draft of the same block and time, as this one was before its first command.</summary>
    public BlockDraft Recreate()
    {
        RequireDecided();
        var draft = new BlockDraft(_state, Timestamp, _proposer)
        {
            Calendar = Calendar,
            Entropy = Entropy,
            MaxFormat = MaxFormat,
            StateLimit = StateLimit,
            _room = _room,
        };
        if (_firstExpiries > 0)
        {
            draft.ExpireDue(_firstExpiries);
        }

        return draft;
    }

    internal bool StandsOn(ShardState state) =>
        ReferenceEquals(state, _state) && state.Height == _baseHeight && state.HeadHash == _baseHash && _block is not null;

    internal void MergeInto(ShardState state) => Overlay.MergeInto(state);

    /// <summary>Raises the block's format if the staged entry needs that.</summary>
    internal void NoteStagedFeature() => Feature = StoreFeature.Newer(Feature, Overlay.StagedFeature);

    /// <summary>Commits the staged entry. Returns false, and changes nothing, if it does not fit.</summary>
    internal bool TryAppend(
        Entry entry, ReadOnlyMemory<byte> bytes, Metadata metadata, MetadataSalt salt, out ulong index)
    {
        index = NextIndex;
        var size = BlockFrame.EntryOverhead + bytes.Length + SizeOfAttachment(metadata);
        if (!HasRoomFor(size))
        {
            return false;
        }

        if (metadata.Count > 0)
        {
            _attachments.Add(new Attachment(EntryCount, salt, metadata));
        }

        Add(bytes, entry, Overlay.Commit(entry, index, metadata));
        Bytes += size;
        return true;
    }

    // A scheduled transaction whose time has passed is posted at once.
    private void PostIfDue(Entry entry)
    {
        if (entry is TransactionReserved { Additions.PostAt: not null } reserved)
        {
            // Without room, the next block posts it.
            _ = TryExpireIfDue(reserved.Id);
        }
    }

    private Refusal? RefusalOfOpening(Account[] missing)
    {
        if (missing is [])
        {
            return null;
        }

        if (Overlay.Accounts.Count + missing.Length > _state.MaxAccounts)
        {
            return Refusals.ShardFull(missing[^1].Id, _state.Key, _state.MaxAccounts);
        }

        return missing.Select(account => Overlay.ChartRules.RefusalOfEmptyPart(account.Id)).FirstOrDefault(refusal => refusal is not null);
    }

    private static int SizeOfAttachment(Metadata metadata) => metadata.IsEmpty ? 0 : BlockFrame.AttachmentOverhead + metadata.Size;

    private void Add(ReadOnlyMemory<byte> bytes, Entry? entry, ArraySegment<AccountTotals> accounts)
    {
        _effects.Add(new EntryEffect(_entries, EntryCount, NextIndex, accounts));
        _entries.Add(bytes, entry);
        if (_entries.DateOf(EntryCount - 1) is not null)
        {
            DatedCount++;
        }
    }

    private bool TryAppend(Entry entry, Metadata metadata, MetadataSalt salt, out ulong index)
    {
        var writer = new ByteWriter(stackalloc byte[EntryCodec.UsualSize]);
        EntryCodec.Write(ref writer, entry);
        return TryAppend(entry, Store(writer.Written), metadata, salt, out index);
    }

    /// <summary>Commits a staged entry that is the ledger's own, even if a command has triggered it.</summary>
    private bool TryAppendWithoutAuthor(Entry entry)
    {
        var author = Author;
        ActFor(AuthorId.None);
        var isAppended = TryAppend(entry, Metadata.None, default, out _);
        ActFor(author);
        return isAppended;
    }

    private ArraySegment<byte> Store(ReadOnlySpan<byte> entry)
    {
        var bytes = _arena.Take(entry.Length);
        entry.CopyTo(bytes);
        return bytes;
    }

    private void RequireOpen()
    {
        if (_block is not null)
        {
            throw new InvalidOperationException("The draft is sealed.");
        }

        var decidedHeight = _before is null ? _baseHeight : _baseHeight - 1;
        if (_state.Height != decidedHeight)
        {
            throw new InvalidOperationException($"The draft stands on block {_baseHeight} of shard {_state.Key}, which has moved on.");
        }
    }

    private void RequireDecided()
    {
        if (_before is not null)
        {
            throw new InvalidOperationException($"The draft stands on block {_baseHeight} of shard {_state.Key}, which is undecided.");
        }
    }

    private void RequirePlace(Command command)
    {
        if (command is not (CreateLedger or ChangeLedgerState))
        {
            RequireLedger();
        }
        else if (!Overlay.IsLedgerList)
        {
            throw new InvalidOperationException($"Ledgers are created in shard {ShardKey.Directory}, not in {_state.Key}.");
        }
        else
        {
            RequireOpenShard();
        }
    }

    private void RequireLedger()
    {
        RequireOpenShard();
        if (Overlay.IsLedgerList)
        {
            throw new InvalidOperationException($"Shard {_state.Key} holds ledgers only.");
        }
    }

    private void RequireOpenShard()
    {
        if (!Overlay.IsOpen)
        {
            throw new InvalidOperationException($"Shard {_state.Key} is not opened: its first entry says whose chain it is.");
        }
    }
}

/// <summary>The effect of one entry of a block.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EntryEffect
{
    private readonly BlockEntries _entries;
    private readonly int _position;

    internal EntryEffect(BlockEntries entries, int position, ulong index, ArraySegment<AccountTotals> accounts)
    {
        _entries = entries;
        _position = position;
        Index = index;
        Accounts = accounts;
    }

    /// <summary>The entry.</summary>
    public Entry Entry => _entries[_position];

    /// <summary>Its position in the shard's tree, from 0.</summary>
    public ulong Index { get; }

    /// <summary>The new totals of the accounts that it touched, each once, in the order of first touch.</summary>
    public ArraySegment<AccountTotals> Accounts { get; }

    /// <summary>The effective date that was given for it; null for none.</summary>
    public Timestamp? Date => _entries.DateOf(_position);

    /// <summary>True if it posts a new transaction, with or without metadata, and has no object. The entry is not decoded.</summary>
    /// <param name="id">The transaction's id, which lives as long as the block.</param>
    public bool IsPosting(out TransactionId id) => _entries.IsPosting(_position, out id);

    /// <summary>True if it is a step that was executed from columns, and has no object.</summary>
    /// <param name="step">The step, whose names live as long as the block.</param>
    public bool IsPlainStep(out PlainStep step) => _entries.IsPlainStep(_position, out step);

    /// <summary>The reference of a <see cref="IsPosting">posting</see>, in UTF-8; empty for none.</summary>
    public ReadOnlySpan<byte> ReferenceOfPosting() => _entries.ReferenceOfPosting(_position);
}
