using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// A shard's applied chain: the state after its newest block, the index on disk, and the signatures. The loop is the only
/// writer; readers see the state between blocks.
/// </summary>
internal sealed partial class ShardChain(
    ShardKey shard, ShardAcceptors acceptors, IShardIndex index, ICheckpointSigner signer, ShardOptions options, TimeProvider clock,
    ILogger log, Func<ulong, byte[]?>? decisionOf = null)
{
    // The interval of snapshots grows by one entry for this many of their rows: see ShardOptions.SnapshotEveryEntries.
    private const int RowsPerEntry = 4;

    // The same for the directory's ledgers. Each of its entries is usually a block, which takes longer to replay.
    private const int LedgersPerEntry = 64;

    // Replaying a small block costs as much as many entries of a large one. So a snapshot is also due after this many blocks, or on a large
    // shard after one block for so many bytes of its last snapshot. That is a page, less than the block's own vote has written.
    private const int MinBlocksBetweenSnapshots = 1_024;
    private const int SnapshotBytesPerBlock = 4_096;

    // A catch-up appends such blocks in batches: one hand-over to another thread costs more than one of them.
    private const int MaxEntriesInBatch = 16;

    // Fewer new blocks and entries than these are replayed in less time than a snapshot's files would take to write and open.
    private const int BlocksWorthSnapshot = 256;
    private const int EntriesWorthSnapshot = 4_096;

    private readonly Lock _lock = new();
    private readonly BlockIndexing _indexing = new(shard, index, signer, decisionOf);
    private readonly TrailingSnapshots _snapshots = new(shard, log);

    // Guarded by _lock: the readers that wait for the next block. Each has its own task, so one that gives up leaves nothing behind.
    private readonly HashSet<TaskCompletionSource> _waiters = [];

    // Written by the loop under _lock; read by the loop freely and by others under _lock.
    private ShardState _state = new(shard);

    // Used by the loop only. This block is in the index, or is being appended to it.
    private ulong _indexHeight;
    private ulong _newestRow;

    // Used by the loop only: the newest snapshot that was loaded or begun.
    private (ulong Height, ulong TreeSize) _snapshot;

    // Used by the loop only: the newest block of a snapshot, while its votes cannot be read.
    private (ulong Height, Hash256 Hash)? _unreadHead;

    // Written by the loop, read by any thread: that of the catch-up under way.
    private volatile ProgressLog? _progress;

    /// <summary>How far a long catch-up is, and the time left; otherwise null. Any thread may ask.</summary>
    public string? Progress => _progress?.Line;

    /// <inheritdoc cref="TrailingSnapshots.Trouble"/>
    public string? SnapshotTrouble => _snapshots.Trouble;

    /// <inheritdoc cref="TrailingSnapshots.IsRunning"/>
    public bool IsSavingSnapshot => _snapshots.IsRunning;

    /// <summary>True while a read replica's source has more blocks waiting. For the loop only.</summary>
    public bool IsCatchingUp { get; set; }

    /// <summary>The state. For the loop only.</summary>
    public ShardState State => _state;

    /// <summary>The index. Readers find every block of the state in it.</summary>
    public TrailingIndex Index { get; } = new(shard, index);

    /// <summary>Reads the state as it is between two blocks. Status and background work use <see cref="Observe"/> instead.</summary>
    /// <exception cref="UnavailableException">The chain has run out of memory.</exception>
    public T Read<T>(Func<ShardState, T> read)
    {
        lock (_lock)
        {
            Shortage.ThrowIfNoted();
            return read(_state);
        }
    }

    /// <summary>Completes when the shard's tree has more entries than this, or when the chain ends.</summary>
    /// <exception cref="TimeoutException">It has not in time.</exception>
    public async Task GrowthAsync(ulong size, TimeSpan wait, TimeProvider time, CancellationToken cancellationToken)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_state.TreeSize > size || _isReplaced)
            {
                return;
            }

            _waiters.Add(waiter);
        }

        try
        {
            await waiter.StayOnScheduler().WaitAsync(wait, time, cancellationToken);
        }
        finally
        {
            lock (_lock)
            {
                _waiters.Remove(waiter);
            }
        }
    }

    /// <summary>Starts from the newest snapshot, if it fits the chain.</summary>
    /// <returns>The height that it starts from; 0 for an empty state.</returns>
    /// <exception cref="CorruptRecordException">The index and the acceptors do not belong together.</exception>
    public async ValueTask<ulong> LoadAsync(CancellationToken cancellationToken)
    {
        RequireHeap();
        if (_unreadHead is var (height, hash))
        {
            // Throws until the votes are repaired. That may take days, and decoding the snapshot for each try would be costly.
            await FindBlockAsync(height, hash, cancellationToken);
        }

        await Index.HoldAsync();
        _shared?.SetRole(shard, IsStandby);
        _indexHeight = await Index.HeightAsync(shard, cancellationToken);

        if (Index.IsShared)
        {
            // A shared index has no rows beyond its height, and answers no query while it lacks blocks.
            _newestRow = _indexHeight;
        }
        else
        {
            var newest = await Index.BlockAtAsync(shard, Timestamp.Max, cancellationToken);
            _newestRow = newest?.Height ?? 0;
        }

        await using var snapshot = await Index.SnapshotAsync(shard, cancellationToken);
        if (snapshot is null)
        {
            return 0;
        }

        ShardState state;
        try
        {
            state = Decode(snapshot);
        }
        catch (Exception e) when (e is FormatException or IOException)
        {
            // A snapshot is derived data: replaying the chain gives the same state, only more slowly.
            LogSnapshotUnused(log, shard, e.Message);
            return 0;
        }

        if (state.Height <= _state.Height)
        {
            return _state.Height;
        }

        _unreadHead = (state.Height, state.HeadHash);
        await RequireHeadAsync(state, cancellationToken);
        _unreadHead = null;
        lock (_lock)
        {
            _state = state;
            NoteGrowth();
        }

        Counted?.Count(state.Size);
        _snapshot = (state.Height, state.TreeSize);
        _snapshots.NoteSize(snapshot);
        return state.Height;
    }

    /// <summary>Continues from the state that a standby has read, if its newest block is among the votes.</summary>
    /// <returns>The height that it starts from.</returns>
    /// <exception cref="CorruptRecordException">
    /// The block is not among the votes: votes were lost, or the standby read another chain.
    /// </exception>
    public async ValueTask<ulong> TakeOverAsync(CancellationToken cancellationToken)
    {
        TakeIndexOver();
        if (_state.Height > 0)
        {
            await RequireHeadAsync(_state, cancellationToken);
        }

        return _state.Height;
    }

    /// <summary>Applies blocks as long as the acceptors' votes show that they are chosen. Writes no vote.</summary>
    /// <returns>The highest ballot that was seen on the slot after the last of them.</returns>
    public ValueTask<Ballot> CatchUpAsync(CancellationToken cancellationToken) =>
        CatchUpAsync(ReadUntil.End, cancellationToken, cancellationToken);

    /// <inheritdoc cref="CatchUpAsync(CancellationToken)"/>
    /// <param name="until">Where it stops.</param>
    /// <param name="stop">Stops between two blocks.</param>
    /// <param name="cancellationToken">Cancels at any point.</param>
    public async ValueTask<Ballot> CatchUpAsync(ReadUntil until, CancellationToken stop, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var set = await acceptors.FindAsync(_state, stop);
                if (await CatchUpAsync(set, until, stop, cancellationToken) is { } seen)
                {
                    return seen;
                }
            }
        }
        finally
        {
            _progress = null;
        }
    }

    // Returns null after a newer snapshot, and after a block that names another set: the votes that were read beyond it are the wrong ones.
    private async ValueTask<Ballot?> CatchUpAsync(
        AcceptorSet set, ReadUntil until, CancellationToken stop, CancellationToken cancellationToken)
    {
        var reading = new ChainReading(set, new Slot(_state.Height + 1), options, stop);
        var start = _state.Height;
        var progress = _progress = new ProgressLog($"Replaying {shard}", start, clock, log, shard);

        // The slot after the newest block, if its votes show no majority. A vote in the slot after it may name its block.
        SlotState?[]? open = null;
        while (true)
        {
            if (await TrySkipAheadAsync(cancellationToken))
            {
                return null;
            }

            var (slots, areFull) = await reading.NextAsync();
            if (slots.Any(states => states.Any(SlotStub.Is)))
            {
                throw UnavailableException.Deleted(shard.Ledger);
            }

            var hashed = new HashedRange(_state, slots);
            foreach (var (i, states) in slots.Index())
            {
                if (open is not null && !await TryApplyAsync(NamedBlock.Find(open, states), null, states))
                {
                    return HighestOf(open);
                }

                var next = i + 1 < slots.Length ? slots[i + 1] : await reading.PeekAsync();
                var isPassed = HasMoved() || await TryApplyAsync(Quorum.FindChosen(states), await hashed.NextAsync(), next);
                open = isPassed ? null : states;
                if (HasMoved())
                {
                    return null;
                }
            }

            if (progress.IsDue(_state.Height))
            {
                progress.Write(_state.Height, await EstimateEndAsync(set, stop));
            }

            var mayBeNamed = open is not null && open.Any(s => s?.Vote is not null);
            var mayBeEnough = until != ReadUntil.End && !areFull && (open is null || _state.Height > start);
            if (slots.Length == 0 || (open is not null && !mayBeNamed)
                || (mayBeEnough && (until == ReadUntil.ShortRange || await reading.EndsInRangeAsync())))
            {
                return HighestOf(open ?? []);
            }
        }

        bool HasMoved() => acceptors.NamedIn(_state) > set.Number;

        async ValueTask<bool> TryApplyAsync(Vote? vote, HashedBlock? hashed, SlotState?[]? next)
        {
            if (vote is null)
            {
                return false;
            }

            stop.ThrowIfCancellationRequested();
            var successor = next is null ? null : Quorum.FindChosen(next);
            var draft = hashed is null ? _state.Replay(BlockCodec.Decode(vote.Value)) : _state.Replay(hashed);
            await CommitAsync(draft, null, successor?.Value, cancellationToken);
            return true;
        }
    }

    private static Ballot HighestOf(SlotState?[] states) => states.Max(s => s?.Promised) ?? Ballot.None;

    private Task<ulong> EstimateEndAsync(AcceptorSet set, CancellationToken stop) => ChainEnd.EstimateAsync(
        _state.Height,
        async slot =>
        {
            var answers = await set.ReadAsync(slot, 1, stop);
            return answers.Any(states => states?.Count > 0);
        });

    /// <summary>Executes a chosen block from its bytes, and applies it.</summary>
    /// <exception cref="BlockRefusedException">This replica computes another result, and must stop serving.</exception>
    public ValueTask ApplyAsync(ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
        ApplyAsync(value, next: null, cancellationToken);

    /// <summary>The same, with the next block if that is known to be chosen.</summary>
    public async ValueTask ApplyAsync(ReadOnlyMemory<byte> value, ReadOnlyMemory<byte>? next, CancellationToken cancellationToken) =>
        await CommitAsync(_state.Replay(BlockCodec.Decode(value)), null, next, cancellationToken);

    /// <summary>
    /// Applies a chosen block to the state, and appends it to the index in the background. The append is queued first, so reads find every
    /// block of the state in the index, or wait for it. Appends that a crash interrupted are repeated from the chain.
    /// </summary>
    /// <param name="draft">The block.</param>
    /// <param name="lookUp">The index's answer about the block's transactions; null if it was not asked.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">An earlier block cannot be appended; nothing changed.</exception>
    public ValueTask CommitAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, CancellationToken cancellationToken) =>
        CommitAsync(draft, lookUp, next: null, cancellationToken);

    /// <summary>The same during a catch-up. A block whose successor is known to be chosen may stay unsigned.</summary>
    public async ValueTask CommitAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, ReadOnlyMemory<byte>? next,
        CancellationToken cancellationToken)
    {
        RequireHeap();
        var header = draft.Block.Header;
        if (header.Height > _indexHeight)
        {
            _indexing.CheckSigner(draft.SignerKey);

            // The newest row is always read, since its hash shows whether all rows belong to this chain.
            var successor = header.Height == _newestRow ? null : next;
            if (successor is not null && draft.EntryCount <= MaxEntriesInBatch && !KeptCheckpoints.BeginsSigner(draft))
            {
                var erasures = Index.Recent.Erasures;
                var hasRow = header.Height <= _newestRow;
                var block = await _indexing.RecordsOfAsync(draft, lookUp, successor, hasRow, cancellationToken);
                await Index.AddToBatchAsync(block, draft.Bytes, cancellationToken);
                Index.Recent.Add(draft.Block, block.Row.Checkpoint, erasures);
            }
            else
            {
                await AppendBehindAsync(draft, lookUp, successor, cancellationToken);
            }

            _indexHeight = header.Height;
        }
        else if (header.Height == _indexHeight)
        {
            await CheckIndexAsync(header, cancellationToken);
        }

        CommitToState(draft);
        Counted?.Count(_state.Size);
        var bySize = (_state.RowCount / RowsPerEntry) + (_state.Ledgers.Count / LedgersPerEntry);
        var interval = Math.Max(HasManyNewBlocks ? 1 : options.SnapshotEveryEntries, bySize);
        var isDue = _state.TreeSize - _snapshot.TreeSize >= (ulong)interval || (next is null && !IsCatchingUp && IsSnapshotDueByBlocks());
        if (isDue && !_snapshots.IsRunning)
        {
            await BeginSnapshotAsync(cancellationToken);
        }
    }

    /// <summary>The index may lag behind the chain, never lead it: it is written after a block is chosen.</summary>
    /// <exception cref="CorruptRecordException">The index is ahead, so votes were lost.</exception>
    public void CheckIndexIsNotAhead()
    {
        var known = Math.Max(_indexHeight, _newestRow);
        if (known > _state.Height)
        {
            throw new CorruptRecordException(
                $"The index of {shard} knows block {known}, and the acceptors have no block after {_state.Height}. " +
                "Votes were lost, or the index belongs to another chain.");
        }
    }

    /// <summary>Checks that the signer knows the newest key that the chain names, since receipts are verified with that key.</summary>
    /// <exception cref="CorruptRecordException">The signer has another key.</exception>
    public void CheckSigner() => _indexing.CheckSigner(_state.SignerKey);

    /// <summary>Signs a block of the state again; empty without its key. The caller has checked its hash against the index.</summary>
    /// <exception cref="StoreException">The key cannot sign now.</exception>
    public ValueTask<string> SignAsync(ReadOnlyMemory<byte> block, CancellationToken cancellationToken) =>
        SignAsync(BlockCodec.FindHeader(block.Span)!, cancellationToken);

    /// <inheritdoc cref="SignAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    public ValueTask<string> SignAsync(BlockHeader header, CancellationToken cancellationToken) =>
        _indexing.SignAsync(header, Read(state => state.Signers).Of(header.TreeSize)!, cancellationToken);

    /// <summary>Saves the newest checkpoint before the shard stops, and a snapshot, so that the next start replays no blocks.</summary>
    /// <remarks>
    /// Where ledgers sleep or snapshots are costly, a few new blocks are left to be replayed, so small ledgers have no files.
    /// </remarks>
    public async ValueTask SnapshotAsync(CancellationToken cancellationToken)
    {
        await BeginLastSnapshotAsync(cancellationToken);
        await _snapshots.DrainAsync();
    }

    /// <summary>Like <see cref="SnapshotAsync"/>, but the snapshot is written in the background. It waits for an earlier one.</summary>
    public async ValueTask BeginLastSnapshotAsync(CancellationToken cancellationToken)
    {
        await _snapshots.DrainAsync();
        await KeepNewestCheckpointAsync(cancellationToken);
        var blocks = _state.Height - _snapshot.Height;
        var entries = _state.TreeSize - _snapshot.TreeSize;
        var isDue = options.SleepAfter is null && !index.HasCostlySnapshots
            ? entries > 0
            : blocks >= BlocksWorthSnapshot || entries >= EntriesWorthSnapshot || SnapshotTrouble is not null;
        if (isDue && !_state.Stage.HasEnded)
        {
            await BeginSnapshotAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="TrailingSnapshots.EndAsync"/>
    public ValueTask WhenSnapshotEndsAsync() => _snapshots.EndAsync();

    /// <summary>Ends the waits of readers. Then it waits until all writes have ended, and ignores their failures.</summary>
    public async ValueTask EndAsync()
    {
        lock (_lock)
        {
            WakeReaders();
        }

        // A snapshot waits for the index.
        await _snapshots.EndAsync();
        await Index.EndAsync();
    }

    /// <summary>Ends the chain, and frees the shard's part of the index once the running reads have ended.</summary>
    public async ValueTask CloseAsync()
    {
        await EndAsync();
        Counted?.Release();
        try
        {
            await Index.CloseAsync();
        }
        catch (StoreException e)
        {
            // The index is derived data, and the next start writes the rest again.
            LogIndexNotClosed(log, shard, e.Message);
        }
    }

    private ValueTask AppendBehindAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, ReadOnlyMemory<byte>? next,
        CancellationToken cancellationToken)
    {
        var erasures = Index.Recent.Erasures;
        var hasRow = draft.Height <= _newestRow;
        var previous = _state.Head;
        var previousSigner = _state.Signers.Newest;
        return Index.AppendBehindAsync(draft, async () =>
        {
            // The old key may be forgotten later. Its last checkpoint then proves its blocks.
            if (previous is not null && KeptCheckpoints.BeginsSigner(draft))
            {
                await _indexing.KeepCheckpointAsync(previous, previousSigner!, cancellationToken);
            }

            var block = await _indexing.RecordsOfAsync(draft, lookUp, next, hasRow, cancellationToken);
            await index.AppendAsync(shard, block, cancellationToken);
            Index.Recent.Add(draft.Block, block.Row.Checkpoint, erasures);
        });
    }

    private void WakeReaders()
    {
        foreach (var waiter in _waiters)
        {
            waiter.TrySetResult();
        }
    }

    private ValueTask<Vote?> FindBlockAsync(ulong height, Hash256 wanted, CancellationToken cancellationToken) => acceptors.FindBlockAsync(
        new Slot(height), v => BlockCodec.TryReadHash(v.Value, out var hash) && hash == wanted, cancellationToken);

    // A state from an earlier life of the store must not stand in for lost votes, for example after an acceptor's file was restored or
    // swapped. So its newest block must be among the votes.
    private async ValueTask RequireHeadAsync(ShardState state, CancellationToken cancellationToken)
    {
        if (await FindBlockAsync(state.Height, state.HeadHash, cancellationToken) is null)
        {
            throw new CorruptRecordException(
                $"The snapshot of {shard} is at block {state.Height} ({state.HeadHash}), and no acceptor has that block. " +
                "Votes were lost, or the index belongs to another chain.");
        }
    }

    // An audit of the stopped store then finds all blocks signed, and so does a start after the loss of the key.
    private async ValueTask KeepNewestCheckpointAsync(CancellationToken cancellationToken)
    {
        if (!_indexing.TakesLateCheckpoints || _state.Head is not { } head || _state.Stage.HasEnded)
        {
            return;
        }

        try
        {
            await Index.DrainAsync();
            await _indexing.KeepCheckpointAsync(head, _state.Signers.Newest!, cancellationToken);
        }
        catch (StoreException e)
        {
            LogCheckpointNotSaved(log, head.Height, shard, e.Message);
        }
    }

    // A shared index has its own rule. A catch-up does not ask before its last block, since it would write one snapshot after the other.
    private bool IsSnapshotDueByBlocks()
    {
        var blocks = _state.Height - _snapshot.Height;
        return _shared is null && blocks >= MinBlocksBetweenSnapshots && blocks >= (ulong)(_snapshots.Bytes / SnapshotBytesPerBlock);
    }

    private async ValueTask BeginSnapshotAsync(CancellationToken cancellationToken)
    {
        // Set even if the snapshot fails, so that the next try is a full interval away, not at the next block.
        _snapshot = (_state.Height, _state.TreeSize);
        await _snapshots.BeginAsync(_state, Index, cancellationToken);
    }

    private async ValueTask CheckIndexAsync(BlockHeader header, CancellationToken cancellationToken)
    {
        var row = await Index.BlockAsync(shard, header.Height, cancellationToken);
        if (row?.Hash != header.Hash())
        {
            throw _indexing.HasAnotherBlock(header.Height);
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(EventId = 2213, Level = LogLevel.Warning, Message = "The snapshot of {Shard} is not used: {Reason}")]
    private static partial void LogSnapshotUnused(ILogger log, ShardKey shard, string reason);

    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(EventId = 2214, Level = LogLevel.Warning, Message = "The index of {Shard} was not closed cleanly: {Reason}")]
    private static partial void LogIndexNotClosed(ILogger log, ShardKey shard, string reason);

    /// <seealso href="docs/operate/runbooks.md#a-snapshot-checkpoint-or-index-was-not-saved"/>
    [LoggerMessage(
        EventId = 2215, Level = LogLevel.Warning,
        Message = "The checkpoint of block {Height} of {Shard} was not saved: {Reason}")]
    private static partial void LogCheckpointNotSaved(ILogger log, ulong height, ShardKey shard, string reason);
}
