using Microsoft.Extensions.Logging;
using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Applies a shard's chosen blocks in order, and holds the result: the state in memory, the index on disk, and the signed checkpoints. At a
/// start it loads the newest snapshot, and replays the later blocks from the acceptors' votes.
/// </summary>
/// <remarks>
/// The shard's main loop ("the loop") is the only writer. Other threads read the state under a lock, so they always see it between two
/// blocks.
/// </remarks>
internal sealed partial class ShardChain(
    ShardKey shard, ShardAcceptors acceptors, IShardIndex index, ICheckpointSigner signer, ShardOptions options, TimeProvider clock,
    ILogger log, Func<ulong, byte[]?>? decisionOf = null)
{
    // A larger state gets fewer snapshots: the interval between them, in entries, is at least the state's row count divided by this. See
    // ShardOptions.SnapshotEveryEntries.
    private const int RowsPerEntry = 4;

    // For the ledger list, the number of entries between snapshots also grows by one for this many ledgers. That is slower growth than
    // RowsPerEntry gives, because each of its entries is usually a block of its own, which takes longer to replay.
    private const int LedgersPerEntry = 64;

    // Replaying one small block costs as much as many entries of a large block, so a snapshot is also due after a number of blocks. That
    // number is MinBlocksBetweenSnapshots, or the last snapshot's size divided by SnapshotBytesPerBlock if that is more. Snapshots then
    // cost at most one disk page for each block, which is less than the block's own vote writes.
    private const int MinBlocksBetweenSnapshots = 1_024;
    private const int SnapshotBytesPerBlock = 4_096;

    // A catch-up appends blocks with at most this many entries to the index in batches, because handing such a block to another thread
    // costs more than indexing it.
    private const int MaxEntriesInBatch = 16;

    // With fewer new blocks and entries than these, replaying them is quicker than writing and opening a snapshot.
    private const int BlocksWorthSnapshot = 256;
    private const int EntriesWorthSnapshot = 4_096;

    private readonly Lock _lock = new();
    private readonly BlockIndexing _indexing = new(shard, index, signer, decisionOf);
    private readonly TrailingSnapshots _snapshots = new(shard, log);

    // Guarded by _lock: the readers that wait for the next block. Each has its own task, so one that gives up leaves nothing behind.
    private readonly HashSet<TaskCompletionSource> _waiters = [];

    // Written by the loop under _lock; read by the loop freely and by others under _lock.
    private ShardState _state = new(shard);

    // Used by the loop only. _indexHeight is the newest block that is in the index, or is being appended to it. _newestRow is the newest
    // block whose row the index had when the chain was loaded. _newestRow may be the higher one, since a block's row can survive a crash
    // without the block's other index records.
    private ulong _indexHeight;
    private ulong _newestRow;

    // Used by the loop only: the newest snapshot that was loaded or begun.
    private (ulong Height, ulong TreeSize) _snapshot;

    // Used by the loop only. Set if loading a snapshot failed because the snapshot's newest block could not be read from the votes: that
    // block's height and hash.
    private (ulong Height, Hash256 Hash)? _unreadHead;

    // Written by the loop, read by any thread. The progress of the running catch-up; null if there is none.
    private volatile ProgressLog? _progress;

    /// <summary>
    /// Describes the progress and the remaining time of a long catch-up; null if none is running. Any thread may read it.
    /// </summary>
    public string? Progress => _progress?.Line;

    /// <inheritdoc cref="TrailingSnapshots.Warning"/>
    public string? SnapshotWarning => _snapshots.Warning;

    /// <inheritdoc cref="TrailingSnapshots.IsRunning"/>
    public bool IsSavingSnapshot => _snapshots.IsRunning;

    /// <summary>
    /// True while this is a read replica's chain, and its source has more blocks to copy. Only the shard's loop may use it.
    /// </summary>
    public bool IsCatchingUp { get; set; }

    /// <summary>The shard's state after its newest block. Only the shard's loop may use it, since it is read without the lock.</summary>
    public ShardState State => _state;

    /// <summary>The shard's index. A read finds every block that the state has applied, and waits for its append if necessary.</summary>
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

    /// <summary>The current state of accounts. Unknown accounts are left out.</summary>
    public IReadOnlyList<ListedAccount> AccountsOf(IEnumerable<AccountId> ids) => Read(state =>
    {
        var accounts = new List<ListedAccount>(2);
        foreach (var id in ids)
        {
            if (state.TryGetAccount(id, out var account))
            {
                accounts.Add(ListedAccount.Of(state, account));
            }
        }

        return accounts;
    });

    /// <summary>Completes when the shard's tree has more entries than this, or when the chain ends.</summary>
    /// <exception cref="TimeoutException">Neither happened within <paramref name="wait"/>.</exception>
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

    /// <summary>
    /// Loads the newest snapshot as the state, if there is a usable one, and checks that the acceptors have its newest block.
    /// </summary>
    /// <returns>The height of the loaded state; 0 for an empty state.</returns>
    /// <exception cref="CorruptRecordException">The index and the acceptors do not belong together.</exception>
    public async ValueTask<ulong> LoadAsync(CancellationToken cancellationToken)
    {
        RequireHeap();
        if (_unreadHead is var (height, hash))
        {
            // An earlier load could not read this block from the votes. Try the block first, which throws until the votes are repaired.
            // That may take days, and decoding the snapshot for each try would be costly.
            await FindBlockAsync(height, hash, cancellationToken);
        }

        await Index.Lease.BeginAsync();
        _shared?.SetRole(shard, IsStandby);
        _indexHeight = await Index.HeightAsync(shard, cancellationToken);

        if (Index.IsShared)
        {
            // No query is needed, since a shared index has no rows beyond its height. A query would also fail while the index lacks blocks.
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

    /// <summary>
    /// Turns a standby's chain into the leader's, and keeps the state that the standby has built. Checks that the acceptors have that
    /// state's newest block.
    /// </summary>
    /// <returns>The height of the state at the takeover.</returns>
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
    /// <returns>The highest promised ballot that was seen in the slot after the last applied block.</returns>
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

    // Catches up from one set of acceptors. Returns null if the caller must start again: after a jump to a newer snapshot, or after a block
    // that switches to another set of acceptors. In both cases the votes that were read ahead no longer apply.
    private async ValueTask<Ballot?> CatchUpAsync(
        AcceptorSet set, ReadUntil until, CancellationToken stop, CancellationToken cancellationToken)
    {
        var reading = new ChainReading(set, new Slot(_state.Height + 1), options, stop);
        var start = _state.Height;
        var progress = _progress = new ProgressLog($"Replaying {shard}", start, clock, log, shard);

        // The acceptors' states of the slot after the newest applied block, if its votes show no majority. A vote in the following slot may
        // still identify its chosen block (see NamedBlock).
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
            await CommitReplayedAsync(draft, successor?.Value, cancellationToken);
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

    /// <summary>
    /// Executes and applies a chosen block. <paramref name="next"/> is the following block, if that is known to be chosen.
    /// </summary>
    public async ValueTask ApplyAsync(ReadOnlyMemory<byte> value, ReadOnlyMemory<byte>? next, CancellationToken cancellationToken) =>
        await CommitReplayedAsync(_state.Replay(BlockCodec.Decode(value)), next, cancellationToken);

    /// <summary>
    /// Applies a chosen block to the state, and appends it to the index in the background. The append is queued first, so reads find every
    /// block of the state in the index, or wait for it. Appends that a crash interrupted are repeated from the chain.
    /// </summary>
    /// <param name="draft">The block.</param>
    /// <param name="lookUp">The result of looking up the block's transaction ids in the index; null if they were not looked up.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">An earlier block cannot be appended; nothing changed.</exception>
    public ValueTask CommitAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, CancellationToken cancellationToken) =>
        CommitAsync(draft, lookUp, next: null, cancellationToken);

    /// <summary>
    /// Applies a chosen block to the state, and appends it to the index in the background. During a catch-up, <paramref name="next"/> is
    /// the following block, if that is known to be chosen. This block's checkpoint may then stay unsigned.
    /// </summary>
    public async ValueTask CommitAsync(
        BlockDraft draft, IReadOnlyDictionary<TransactionId, TransactionPlace>? lookUp, ReadOnlyMemory<byte>? next,
        CancellationToken cancellationToken)
    {
        RequireHeap();
        var header = draft.Block.Header;
        if (header.Height > _indexHeight)
        {
            _indexing.CheckSigner(draft.SignerKey);

            // At the newest block for which the index already has a row, pretend that no next block is known. That forces the row to be
            // read and compared with this block, and its hash shows whether all the rows belong to this chain.
            var successor = header.Height == _newestRow ? null : next;
            if (successor is not null && draft.EntryCount <= MaxEntriesInBatch && !KeptCheckpoints.BeginsSigner(draft))
            {
                var erasures = Index.Recent.Erasures;
                var hasRow = header.Height <= _newestRow;
                var block = await _indexing.RecordsOfAsync(draft, lookUp, successor, hasRow, cancellationToken);
                await Index.Appends.AddToBatchAsync(block, draft.Bytes, cancellationToken);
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

    /// <summary>
    /// Checks that the index has no block beyond the state. A block is indexed only after it is chosen, so after a catch-up the index must
    /// not be ahead.
    /// </summary>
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

    /// <summary>
    /// Signs the checkpoint of an applied block on demand. Returns an empty string if this process cannot sign with the block's key. The
    /// caller must have checked the block's hash against the index.
    /// </summary>
    /// <exception cref="StoreException">The key cannot sign now.</exception>
    public ValueTask<string> SignAsync(ReadOnlyMemory<byte> block, CancellationToken cancellationToken) =>
        SignAsync(BlockCodec.FindHeader(block.Span)!, cancellationToken);

    /// <inheritdoc cref="SignAsync(ReadOnlyMemory{byte}, CancellationToken)"/>
    public ValueTask<string> SignAsync(BlockHeader header, CancellationToken cancellationToken) =>
        _indexing.SignAsync(header, Read(state => state.Signers).Of(header.TreeSize)!, cancellationToken);

    /// <summary>Saves the newest checkpoint before the shard stops, and a snapshot, so that the next start replays no blocks.</summary>
    /// <remarks>
    /// If idle ledgers sleep, or snapshots are expensive in this index, the snapshot is skipped when there are only a few new blocks. The
    /// next start replays them instead, and a small ledger needs no files.
    /// </remarks>
    public async ValueTask SnapshotAsync(CancellationToken cancellationToken)
    {
        await BeginLastSnapshotAsync(cancellationToken);
        await _snapshots.DrainAsync();
    }

    /// <summary>
    /// Like <see cref="SnapshotAsync"/>, but returns while the snapshot is still being written. It first waits for any earlier snapshot to
    /// finish.
    /// </summary>
    public async ValueTask BeginLastSnapshotAsync(CancellationToken cancellationToken)
    {
        await _snapshots.DrainAsync();
        await KeepNewestCheckpointAsync(cancellationToken);
        var blocks = _state.Height - _snapshot.Height;
        var entries = _state.TreeSize - _snapshot.TreeSize;
        var isDue = options.SleepAfter is null && !index.HasCostlySnapshots
            ? entries > 0
            : blocks >= BlocksWorthSnapshot || entries >= EntriesWorthSnapshot || SnapshotWarning is not null || HasErasureAfterSnapshot;
        if (isDue && !_state.Stage.HasEnded)
        {
            await BeginSnapshotAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="TrailingSnapshots.EndAsync"/>
    public ValueTask WhenSnapshotEndsAsync() => _snapshots.EndAsync();

    /// <summary>Wakes all waiting readers. Then waits until all snapshot and index writes have ended, and ignores their failures.</summary>
    public async ValueTask EndAsync()
    {
        lock (_lock)
        {
            WakeReaders();
        }

        // The snapshot is awaited first, because it may still use the index.
        await _snapshots.EndAsync();
        await Index.Appends.EndAsync();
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
            // Only logged: the index is derived data, and the next start appends whatever was not saved.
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

        // A block that is signed now must not wait. Nor must one that refers to earlier transactions, which its draft keeps in memory.
        var mayHold = lookUp is { Count: 0 } && _indexing.MayDeferSigning(draft);
        return Index.Appends.AddAsync(draft, AppendAsync, mayHold);

        async Task AppendAsync()
        {
            // The signing key or the log's name changes with this block, so store the previous block's checkpoint now. The old key may be
            // discarded later, and that checkpoint then proves all blocks under the old key.
            if (previous is not null && KeptCheckpoints.BeginsSigner(draft))
            {
                await _indexing.KeepCheckpointAsync(previous, previousSigner!, cancellationToken);
            }

            var block = await _indexing.RecordsOfAsync(draft, lookUp, next, hasRow, cancellationToken);
            await index.AppendAsync(shard, block, cancellationToken);
            Index.Recent.Add(draft.Block, block.Row.Checkpoint, erasures);
        }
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

    // Checks that an acceptor has the state's newest block. Otherwise a snapshot or a standby's state could hide the loss of votes, for
    // example after an acceptor's file was restored or swapped.
    private async ValueTask RequireHeadAsync(ShardState state, CancellationToken cancellationToken)
    {
        if (await FindBlockAsync(state.Height, state.HeadHash, cancellationToken) is null)
        {
            throw new CorruptRecordException(
                $"The snapshot of {shard} is at block {state.Height} ({state.HeadHash}), and no acceptor has that block. " +
                "Votes were lost, or the index belongs to another chain.");
        }
    }

    // Stores the newest block's checkpoint, which proves all earlier blocks too. An audit of the stopped store then finds every block
    // covered by a signature, and so does a start after the signing key was lost.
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

    // True if enough blocks have passed for a new snapshot. Always false for a shared index, which uses HasManyNewBlocks instead. A
    // catch-up checks this only at its last block, since it would otherwise write one snapshot after another.
    private bool IsSnapshotDueByBlocks()
    {
        var blocks = _state.Height - _snapshot.Height;
        return _shared is null && blocks >= MinBlocksBetweenSnapshots && blocks >= (ulong)(_snapshots.Bytes / SnapshotBytesPerBlock);
    }

    private async ValueTask BeginSnapshotAsync(CancellationToken cancellationToken)
    {
        // A start replays only the blocks after the snapshot, and would miss these erasures.
        if (_replayed is { ArePending: true })
        {
            return;
        }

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
