using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Checks a shard's whole chain from its blocks alone, trusting nothing. Every entry is executed again, the tree, the digests and the links
/// are computed again, and the books are kept a second time by other code.
/// </summary>
/// <remarks>
/// <para>
/// The first fault ends the audit: it is thrown, and thrown again by every later call. If a block's hash of its predecessor does not match,
/// either block may be the changed one. The next input decides, so that fault is thrown by the next <see cref="Add"/>,
/// <see cref="AddCheckpoint(string)"/> or <see cref="Finish"/>.
/// </para>
/// <para>
/// Some rules, such as unique ids, need the whole history. Without scratch space it is kept in memory, some 250 bytes a transaction. With
/// scratch space, memory grows only with accounts, open reservations and open holds. A fault against these rules is then thrown by
/// <see cref="Finish"/>, or in place of a later fault.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ChainAuditor
{
    private readonly ShardKey _shard;
    private readonly Func<ulong, int, IReadOnlyList<Hash256>?>? _leafHashes;
    private readonly ShardState _state;
    private readonly AuditBooks _books;
    private readonly AuditedBlocks _blocks;
    private readonly SortedDictionary<(int Shard, bool IsClosing), (Dependency Dependency, BlockHeader Block)> _furthest = [];
    private ulong _erased;
    private Timestamp _first;
    private LinkDoubt? _doubt;
    private AuditException? _fault;

    /// <summary>Creates an auditor that keeps the history in memory.</summary>
    /// <param name="expectedShard">The shard that the chain must belong to.</param>
    /// <param name="trustedKey">
    /// The key that must sign the chain. Null accepts the key that the chain names, which proves consistency but not authorship.
    /// </param>
    /// <param name="leafHashes">
    /// Returns leaf hashes that were stored apart from the blocks, as in tiles, from a position of the tree on; null where there are none.
    /// They let the auditor trace a change inside a block to its entry.
    /// </param>
    public ChainAuditor(
        ShardKey expectedShard,
        VerifierKey? trustedKey,
        Func<ulong, int, IReadOnlyList<Hash256>?>? leafHashes = null)
        : this(expectedShard, trustedKey, leafHashes, null)
    {
    }

    /// <summary>Creates an auditor for chains whose history does not fit in memory.</summary>
    /// <param name="expectedShard">The shard that the chain must belong to.</param>
    /// <param name="trustedKey">As for the other constructor.</param>
    /// <param name="leafHashes">As for the other constructor.</param>
    /// <param name="scratch">
    /// Returns an empty, seekable stream, which takes some 120 bytes a transaction. The auditor needs up to two, never disposes them, and a
    /// chain of some thousand transactions needs none. Null to keep all in memory.
    /// </param>
    public ChainAuditor(
        ShardKey expectedShard,
        VerifierKey? trustedKey,
        Func<ulong, int, IReadOnlyList<Hash256>?>? leafHashes,
        Func<Stream>? scratch)
    {
        _shard = expectedShard;
        TrustedKeys = trustedKey is null ? [] : [trustedKey];
        _leafHashes = leafHashes;
        _state = new ShardState(expectedShard);
        _books = new AuditBooks(scratch is null ? new RememberedTransactions() : new SortedTransactions(scratch));
        _blocks = new AuditedBlocks(scratch);
    }

    /// <summary>
    /// The keys trusted for this chain. The key of its newest checkpoint must be one of them, or follow from one through signed changes. If
    /// empty, the key that the chain names is accepted.
    /// </summary>
    public IReadOnlyList<VerifierKey> TrustedKeys { get; init; }

    /// <summary>The shard that the chain belongs to.</summary>
    public ShardKey Shard => _shard;

    /// <summary>How many shards its ledger has, as the chain says; 0 before its first block.</summary>
    public int Shards => _state.Shards;

    /// <summary>Where the ledger's accounts are, as the chain's first entry says.</summary>
    public ShardLayout Layout => _state.Layout;

    /// <summary>The height of the last block that was checked; 0 for none.</summary>
    public ulong Height => _state.Height;

    /// <summary>How many entries the blocks that were checked have.</summary>
    public ulong TreeSize => _state.TreeSize;

    /// <summary>The signing keys named by the blocks checked so far, in order.</summary>
    public SignerHistory Signers => _state.Signers;

    /// <summary>The settings after the blocks checked so far.</summary>
    public IEnumerable<Setting> Settings => _state.Settings.Values;

    /// <summary>How far the blocks checked so far have come.</summary>
    public ChainProgress Progress => ChainProgress.Of(_state);

    /// <inheritdoc cref="ShardState.Stage"/>
    public ShardStage Stage => _state.Stage;

    /// <inheritdoc cref="ShardState.Deletions"/>
    public IReadOnlyDictionary<LedgerName, LedgerDeletion> Deletions => _state.Deletions;

    /// <inheritdoc cref="ShardState.NextExpiry"/>
    public Timestamp? NextExpiry => _state.NextExpiry;

    internal AuditBooks Books => _books;

    internal Timestamp SettledBefore => _state.Closing.SettledBefore;

    internal Timestamp HeadTimestamp => _state.HeadTimestamp;

    /// <summary>The furthest dependency of each kind on each other shard, with its block.</summary>
    internal IEnumerable<(Dependency Dependency, BlockHeader Block)> Dependencies => _furthest.Values;

    // The height of the next block. A block with an unresolved broken link is not in the state, so it adds one.
    private ulong NextHeight => _state.Height + (_doubt is null ? 1UL : 2UL);

    /// <summary>Checks the next block.</summary>
    /// <exception cref="AuditException">A fault was found, in this block or in the one before it.</exception>
    public void Add(ReadOnlyMemory<byte> blockBytes) => Guard(() => Check(blockBytes));

    /// <summary>Ends the audit: the sums over all accounts, and what was checked.</summary>
    /// <exception cref="AuditException">A fault was found, the last block is in doubt, or there is no block.</exception>
    public AuditReport Finish()
    {
        Guard(CheckSums);
        return new AuditReport(
            _shard,
            _state.Origin,
            _state.Height,
            _state.TreeSize,
            _books.Transactions,
            _books.Accounts,
            _books.OpenReservations,
            _books.Holds.Count,
            _erased,
            _checkpoints,
            _signedHeight,
            _books.Assets,
            _state.HeadHash,
            _state.TreeRoot,
            _state.Digest,
            _first,
            _state.HeadTimestamp)
        {
            UnsignedKeys = _state.Signers.Skip(1).Where(signer => signer.Signature.IsEmpty).ToArray(),
        };
    }

    /// <summary>The height of the block with an entry of the tree, and the entry's position in it, from 0.</summary>
    internal (ulong Height, int Entry) PlaceOf(ulong position) => _blocks.PlaceOf(position);

    /// <summary>A fault in an entry of the tree that only other chains show.</summary>
    internal AuditException FaultAt(ulong position, string reason)
    {
        var (height, entry) = PlaceOf(position);
        return Fault(height, entry, reason);
    }

    /// <summary>A fault of the whole ledger.</summary>
    internal AuditException Fault(string reason) => Fault(null, null, reason);

    private void Guard(Action check)
    {
        if (_fault is { } known)
        {
            throw known;
        }

        try
        {
            check();
        }
        catch (AuditException fault)
        {
            // A fault in the history takes precedence: it is found later, but its entry came before this fault.
            _fault = _books.History.FindFault() is { } earlier ? FaultAt(earlier.Position, earlier.Reason) : fault;
            throw _fault;
        }
    }

    private void Check(ReadOnlyMemory<byte> blockBytes)
    {
        BlockFrame frame;
        try
        {
            frame = BlockFrame.Read(blockBytes);
        }
        catch (FormatException e)
        {
            throw Fault(NextHeight, null, e.Message, e);
        }

        var header = frame.Header;
        if (header.Shard != _shard || header.Height != NextHeight)
        {
            var named = header.Shard != _shard ? $"shard {header.Shard}" : $"height {header.Height}";
            throw Fault(NextHeight, null, $"Its header names {named}.");
        }

        if (_doubt is { } doubt)
        {
            throw Fault(doubt.Resolve(header.Previous == doubt.Hash, "the block after it"));
        }

        if (header.Previous == _state.HeadHash)
        {
            CheckBooks(Apply(Execute(frame)));
            return;
        }

        if (_state.Height == 0)
        {
            throw Fault(NextHeight, null, "It is the first block, and names another before it.");
        }

        _doubt = new LinkDoubt(header.Height, header.Hash(), header.Previous, _state.HeadHash);
        if (_signedHeight == _state.Height)
        {
            throw Fault(_doubt.Resolve(isConfirmed: false, "the checkpoint of the block before it"));
        }
    }

    // Executing a block checks its entries and its tree root. The examiner is needed only to locate a fault.
    private BlockDraft Execute(BlockFrame frame)
    {
        var kept = _leafHashes?.Invoke(_state.TreeSize, frame.EntryBytes.Count);
        var examiner = new BlockExaminer(_state, frame);
        if (examiner.Read(out var block) is { } unreadable)
        {
            throw Fault(frame, examiner.Compare(kept) ?? unreadable);
        }

        try
        {
            var draft = _state.Replay(block);
            return kept is null || kept.SequenceEqual(draft.LeafHashes) ? draft : throw Fault(frame, examiner.Compare(kept)!.Value);
        }
        catch (BlockRefusedException e)
        {
            throw Fault(frame, examiner.Compare(kept) ?? examiner.ExamineRoot(block) ?? new BlockFault(e.EntryPosition, e.Reason), e);
        }
    }

    private AppliedBlock Apply(BlockDraft draft)
    {
        var block = draft.Block;
        foreach (var dependency in Dependency.Of(block, _state))
        {
            var kind = (dependency.Shard, dependency.Named is null);
            if (!_furthest.TryGetValue(kind, out var known) || !known.Dependency.Needed.Covers(dependency.Needed))
            {
                _furthest[kind] = (dependency, block.Header);
            }
        }

        _state.Commit(draft);
        return new AppliedBlock(draft, _state);
    }

    // It must not read the state, which may be further on.
    private void CheckBooks(AppliedBlock applied)
    {
        var draft = applied.Draft;
        var block = applied.Block;
        var height = applied.Block.Header.Height;
        var commitments = 0;
        for (var i = 0; i < block.Entries.Count; i++)
        {
            var entry = block.Entries[i];
            commitments += MetadataCommitment.In(entry) is null ? 0 : 1;
            if (_books.Add(entry, draft.LeafHashes[i], block.EntryBytes[i]) is { } problem)
            {
                throw Fault(height, i, problem);
            }
        }

        if (_books.BlockEndProblem() is { } unfinished)
        {
            throw Fault(height, block.Entries.Count - 1, unfinished);
        }

        CheckTouched(applied, height);
        if (height == 1)
        {
            _first = block.Header.Timestamp;
        }

        _erased += (ulong)(commitments - block.Attachments.Count);
        _blocks.Add(new AuditedBlock(block.Header.TreeSize, block.Header.TreeRoot, draft.BlockHash));
    }

    private void CheckTouched(AppliedBlock applied, ulong height)
    {
        foreach (var (entry, account) in applied.Touched)
        {
            if (_books.Compare(account) is { } difference)
            {
                throw Fault(height, entry, difference);
            }
        }

        if (applied.Limits is { } limits && CompareLimits(limits, applied.Block.Header.Timestamp) is { } other)
        {
            throw Fault(height, null, other);
        }

        if (_books.Imbalance() is { } imbalance)
        {
            throw Fault(height, null, imbalance);
        }
    }

    private string? CompareLimits(IEnumerable<(AccountId Id, LimitCounter[] Counters)> limits, Timestamp time) =>
        limits.Select(one => _books.Compare(one.Id, one.Counters, time)).FirstOrDefault(difference => difference is not null);

    private void CheckSums()
    {
        if (_doubt is { } doubt)
        {
            throw Fault(doubt.Leave());
        }

        if (_state.Height == 0)
        {
            throw Fault(null, null, "There is no block.");
        }

        CheckSigners();
        if (_books.Accounts != _state.AccountCount)
        {
            throw Fault(null, null, "The executed state has other accounts than the entries opened.");
        }

        if (_books.LimitedAccounts != _state.LimitBook.ByPlace.Count)
        {
            throw Fault(null, null, "The executed state has debit limits on other accounts than the entries do.");
        }

        foreach (var account in _state.Accounts)
        {
            if ((_books.Compare(account) ?? _books.Compare(account.Id, _state.GrantsOf(account.Id))) is { } difference)
            {
                throw Fault(null, null, difference);
            }
        }

        var limits = AppliedBlock.LimitsOf(_state, _state.LimitBook.ByPlace.Keys);
        if ((_books.Compare(_state.Holds) ?? CompareLimits(limits, _state.HeadTimestamp)) is { } other)
        {
            throw Fault(null, null, other);
        }

        if ((_books.History.FindFault() ?? _books.RecountClosedBalances()) is { } fault)
        {
            throw FaultAt(fault.Position, fault.Reason);
        }
    }

    private AuditException Fault(BlockFrame frame, BlockFault fault, Exception? inner = null) =>
        Fault(frame.Header.Height, fault.EntryPosition, fault.Reason, inner);

    private AuditException Fault((ulong Height, string Reason) fault) => Fault(fault.Height, null, fault.Reason);

    private AuditException Fault(ulong? height, int? entryPosition, string reason, Exception? inner = null) =>
        new(_shard, height, entryPosition, reason, inner);
}
