using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>
/// Wraps a shard's index so that blocks are appended in the background, while the shard's loop produces the next block. A read first waits
/// for the appends that could affect its result, so it finds every block that the chain has applied.
/// </summary>
/// <remarks>
/// Two appends may be in flight, so that one long write does not hold up the loop. They run in order, one at a time. A failed append is
/// retried by the next user of the index, which may be the loop. If it fails again, that user gets the exception.
/// A write that runs out of memory is never retried: it is noted in <see cref="Shortage"/>, and all later calls fail.
/// A catch-up collects its small blocks in a batch, which is appended when it is full, or when any later call needs it.
/// </remarks>
internal sealed class TrailingIndex(ShardKey shard, IShardIndex index) : IShardIndex
{
    /// <summary>How many appends may be in flight.</summary>
    private const int MaxAppends = 2;

    // A batch of blocks is appended once it reaches either limit.
    internal const int BatchBlocks = 512;
    private const int BatchBytes = 512 << 10;

    private readonly LedgerName _ledger = shard.Ledger;
    private readonly Lock _lock = new();

    // Guarded by _lock: the appends in flight, in order. Empty when everything is written.
    private readonly List<Append> _appends = [];

    // Guarded by _lock: the batch that is still being collected. Its blocks follow those of _appends.
    private Batch? _batch;

    private readonly WorkCount _calls = new();

    // All three are guarded by _lock.
    private bool _hasReservedRoom;
    private bool _isHeld;
    private bool _isClosed;

    private volatile bool _isDropped;

    /// <summary>The damage that reads of the shard have found.</summary>
    public FoundDamage Damage { get; } = new(shard, () => (index as ISharedIndex)?.StateOf(shard).Generation);

    /// <summary>Records whether this index, or any other part of its <see cref="ShardChain"/>, has run out of memory.</summary>
    public MemoryShortage Shortage { get; } = new(shard.Ledger);

    /// <summary>True for an <see cref="ISharedIndex"/>, whose reads may each take a round trip.</summary>
    public bool IsShared => index is ISharedIndex;

    /// <summary>The newest blocks that were appended, for read replicas.</summary>
    public RecentBlocks Recent { get; } = new();

    /// <summary>
    /// Registers this object as a user of the shard's index, which then stays open until <see cref="CloseAsync()"/>. The shard's loop calls
    /// it before its first read.
    /// </summary>
    public async ValueTask HoldAsync()
    {
        if (!_isHeld)
        {
            await IndexHolders.Of(index).EnterAsync(shard);
            lock (_lock)
            {
                _isHeld = true;
            }
        }
    }

    /// <summary>
    /// Refuses new calls, and waits for the running ones. Then closes the shard's index, unless another chain still uses it. Call it after
    /// <see cref="EndAsync"/>.
    /// </summary>
    /// <exception cref="StoreException">See <see cref="IShardIndex.CloseAsync"/>.</exception>
    public async ValueTask CloseAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        await _calls.WhenIdleAsync();
        bool wasHeld;
        lock (_lock)
        {
            wasHeld = _isHeld;
            _isHeld = false;

            // After running out of memory, discard the failed appends. Their blocks refer to the shard's state, and would keep that state
            // in memory.
            if (Shortage.Cause is not null)
            {
                _appends.Clear();
            }
        }

        if (wasHeld)
        {
            await IndexHolders.Of(index).LeaveAsync(shard);
        }
    }

    /// <summary>
    /// Runs a call on the underlying index, or throws if this object is closed. A call after the close would reopen the shard's index,
    /// which might then lack its newest blocks.
    /// </summary>
    /// <exception cref="UnavailableException">The shard is closed, or has run out of memory.</exception>
    public async ValueTask<T> WhileOpenAsync<T>(Func<ValueTask<T>> call)
    {
        Shortage.ThrowIfNoted();
        lock (_lock)
        {
            if (_isClosed)
            {
                throw _isDropped ? UnavailableException.Deleted(_ledger) : new(UnavailableReason.Draining, "The shard has stopped here.");
            }

            _calls.Begin();
        }

        try
        {
            var result = await call();

            // Check again: if an append ran out of memory meanwhile, the call may have seen half of a block.
            Shortage.ThrowIfNoted();
            return result;
        }
        catch (InsufficientMemoryException e)
        {
            // The index's own background work has run out of memory, or another chain of the shard has.
            Shortage.Note(e);
            throw Shortage.NewRefusal();
        }
        finally
        {
            _calls.End();
        }
    }

    /// <summary>Appends a block in the background, after the earlier ones.</summary>
    /// <param name="draft">The block.</param>
    /// <param name="append">Appends it to the index; it is called again after it failed.</param>
    /// <exception cref="StoreException">An earlier block could not be written. Nothing was begun.</exception>
    public async ValueTask AppendBehindAsync(BlockDraft draft, Func<Task> append)
    {
        try
        {
            await DrainAsync(atMost: MaxAppends - 1);
        }
        catch (StoreException e) when (e is not CorruptRecordException && HasReservedRoom())
        {
            // The next reservation reports the failure, before its block is proposed.
        }

        lock (_lock)
        {
            _hasReservedRoom = false;
            Begin(new Append(draft, append));
        }
    }

    /// <summary>Adds a block to the current batch. The whole batch is later appended in the background, after all earlier blocks.</summary>
    /// <param name="block">The block.</param>
    /// <param name="bytes">The block's size in bytes.</param>
    /// <param name="cancellationToken">Ends the append.</param>
    /// <exception cref="StoreException">An earlier block could not be written. This one was not added.</exception>
    public async ValueTask AddToBatchAsync(IndexedBlock block, int bytes, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_batch is { Blocks.Count: < BatchBlocks, Bytes: < BatchBytes })
            {
                _batch.Add(block, bytes);
                return;
            }
        }

        await DrainAsync(atMost: MaxAppends);
        lock (_lock)
        {
            _batch = new Batch(cancellationToken);
            _batch.Add(block, bytes);
        }
    }

    /// <summary>Waits until all pending blocks are appended to the index.</summary>
    /// <exception cref="StoreException">A pending append fails, also when it is retried.</exception>
    public ValueTask DrainAsync() => DrainAsync(atMost: 0);

    /// <summary>
    /// Call it before proposing a block. <see cref="AppendBehindAsync"/> then takes that block even if earlier appends fail. A chosen block
    /// that cannot be applied would end strong reads too, because the state would be stale. This never waits while appends succeed.
    /// </summary>
    /// <exception cref="StoreException">Failed appends have used up the room.</exception>
    public ValueTask ReserveRoomAsync()
    {
        bool isFull;
        lock (_lock)
        {
            isFull = _appends.Count > MaxAppends;
            _hasReservedRoom = true;
        }

        return isFull ? DrainAsync(atMost: MaxAppends) : default;
    }

    /// <summary>Returns the blocks whose appends are pending; null if there are none, or some are only kept as index records.</summary>
    public UnindexedBlocks? FindUnindexed()
    {
        lock (_lock)
        {
            return _appends.Count > 0 && _batch is null && _appends.TrueForAll(append => append.Draft is not null)
                ? new UnindexedBlocks([.. _appends.Select(append => append.Draft!)])
                : null;
        }
    }

    /// <summary>Like <see cref="FindTransactionsAsync"/>, but does not wait for pending appends, so it may miss their blocks.</summary>
    public ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindIndexedAsync(
        IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken) =>
        UseAsync(() => index.FindTransactionsAsync(shard, ids, cancellationToken));

    /// <summary>
    /// Makes all reads fail, including those in progress. Call it before a deleted shard's records are dropped from the index, since reads
    /// could otherwise return incomplete results.
    /// </summary>
    public void PrepareDrop() => _isDropped = true;

    /// <summary>Waits until all writes have ended, and ignores their failures.</summary>
    public async ValueTask EndAsync()
    {
        Task? running;
        lock (_lock)
        {
            BeginBatch();
            running = _appends.Count > 0 ? _appends[^1].Running : null;
        }

        if (running is not null)
        {
            await running.ContinueWith(
                static task => _ = task.Exception,
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.HeightAsync(shard, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask AppendAsync(ShardKey shard, IndexedBlock block, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await index.AppendAsync(shard, block, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, TransactionPlace>> FindTransactionsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        await DrainForAsync(ids);
        return await UseAsync(() => index.FindTransactionsAsync(shard, ids, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyDictionary<TransactionId, ulong>> FindAbortsAsync(
        ShardKey shard, IReadOnlyCollection<TransactionId> ids, CancellationToken cancellationToken)
    {
        await DrainIfAnyAsync(draft => draft.HasAborts && ids.Any(draft.Concerns));
        return await UseAsync(() => index.FindAbortsAsync(shard, ids, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong before, int limit, CancellationToken cancellationToken) =>
        FindEntriesAsync(shard, term, 0, before, limit, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<FoundEntries> FindEntriesAsync(
        ShardKey shard, SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.FindEntriesAsync(shard, term, from, before, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await WriteAsync(() => index.EraseTermsAsync(shard, terms, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await WriteAsync(() => index.EraseOtherTermsAsync(shard, kept, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask DeleteUnusedCopyAsync(ShardKey shard, CancellationToken cancellationToken) =>
        index.DeleteUnusedCopyAsync(shard, cancellationToken);

    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await index.DropAsync(shard, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<StatementLine>> StatementAsync(
        ShardKey shard, AccountRef account, ulong before, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.StatementAsync(shard, account, before, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        ShardKey shard, IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.StatementsAsync(shard, queries, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<PastCorrections> CorrectionsAsync(
        ShardKey shard, AccountRef account, DatedPlace before, ulong size, int limit, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.CorrectionsAsync(shard, account, before, size, limit, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.SumCorrectionsAsync(shard, accounts, before, size, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        ShardKey shard, AccountRef account, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.SumCorrectionsByDateAsync(shard, account, dates, size, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> StatementEndAsync(
        ShardKey shard, AccountRef account, ulong from, int lines, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.StatementEndAsync(shard, account, from, lines, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Totals>> TotalsAsync(
        ShardKey shard, IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.TotalsAsync(shard, accounts, before, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAsync(ShardKey shard, ulong height, CancellationToken cancellationToken)
    {
        await DrainIfAnyAsync(draft => height >= draft.Height);
        return await UseAsync(() => index.BlockAsync(shard, height, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<BlockRow>> BlocksAsync(ShardKey shard, ulong first, int limit, CancellationToken cancellationToken) =>
        WhileOpenAsync(() => index.BlocksAsync(shard, first, limit, cancellationToken));

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockOfEntryAsync(ShardKey shard, ulong position, CancellationToken cancellationToken)
    {
        // Wait only if the entry may be in a pending append. Accounts, whose metadata is in older blocks, thus stay readable while appends
        // fail.
        await DrainIfAnyAsync(draft => position >= draft.FirstIndex);
        return await UseAsync(() => index.BlockOfEntryAsync(shard, position, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<BlockRow?> BlockAtAsync(ShardKey shard, Timestamp time, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.BlockAtAsync(shard, time, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Hash256>?> TileAsync(ShardKey shard, TileId tile, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.TileAsync(shard, tile, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        await DrainAsync();
        return await UseAsync(() => index.SnapshotAsync(shard, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        await DrainAsync();
        await NoteShortageOfAsync(() => index.SaveSnapshotAsync(shard, height, write, cancellationToken));
    }

    /// <summary>
    /// Waits for the pending appends if one of them may affect these transactions. For new transaction ids, there is usually no wait.
    /// </summary>
    /// <exception cref="StoreException">A pending append fails, also when it is retried.</exception>
    public ValueTask DrainForAsync(IReadOnlyCollection<TransactionId> ids) => DrainIfAnyAsync(draft => ids.Any(draft.Concerns));

    private bool HasReservedRoom()
    {
        lock (_lock)
        {
            return _hasReservedRoom && _appends.Count <= MaxAppends;
        }
    }

    private ValueTask DrainIfAnyAsync(Predicate<BlockDraft> matters)
    {
        BlockDraft?[] drafts;
        lock (_lock)
        {
            BeginBatch();
            if (_appends.Count == 0)
            {
                return default;
            }

            drafts = [.. _appends.Select(append => append.Draft)];
        }

        return Array.Exists(drafts, draft => draft is null || matters(draft)) ? DrainAsync() : default;
    }

    private async ValueTask<T> UseAsync<T>(Func<ValueTask<T>> read)
    {
        try
        {
            var found = await WhileOpenAsync(read);
            if (_isDropped)
            {
                throw UnavailableException.Deleted(_ledger);
            }

            return found;
        }
        catch (StoreException) when (_isDropped)
        {
            throw UnavailableException.Deleted(_ledger);
        }
        catch (CorruptRecordException e)
        {
            Damage.NoteIndex(e);
            throw;
        }
    }

    private async ValueTask WriteAsync(Func<ValueTask> write) => await WhileOpenAsync(async () =>
    {
        await NoteShortageOfAsync(write);
        return true;
    });

    private async ValueTask NoteShortageOfAsync(Func<ValueTask> write)
    {
        try
        {
            await write();
        }
        catch (Exception e) when (MemoryShortage.HasCaused(e))
        {
            Shortage.Note(e);
            throw Shortage.NewRefusal();
        }
    }

    private async ValueTask DrainAsync(int atMost)
    {
        try
        {
            await WaitForAppendsAsync(atMost);
        }
        catch (StoreException)
        {
            // Retry once: the failed append may have begun long ago, and only a new try shows whether the index can be written now.
            await WaitForAppendsAsync(atMost);
        }
    }

    private Task WaitForAppendsAsync(int atMost)
    {
        Shortage.ThrowIfNoted();
        lock (_lock)
        {
            RetryFailed();
            BeginBatch();
            return _appends.Count > atMost ? _appends[^(atMost + 1)].Running : Task.CompletedTask;
        }
    }

    private void BeginBatch()
    {
        if (_batch is { } batch)
        {
            Begin(new Append(null, async () => await index.AppendManyAsync(shard, batch.Blocks, batch.Cancellation)));
            _batch = null;
        }
    }

    private void Begin(Append append)
    {
        var before = _appends.Count > 0 ? _appends[^1].Running : Task.CompletedTask;
        _appends.Add(append);
        try
        {
            append.Running = RunAsync(append, before);
        }
        catch (OutOfMemoryException e)
        {
            // Record the lack of memory, which makes all later calls fail. Otherwise this append would look written although it has not
            // started, because its Running task is complete by default.
            Shortage.Note(e);
            throw;
        }
    }

    private void RetryFailed()
    {
        // The appends after a failed one fail too, at once or soon.
        var first = _appends.FindIndex(append => append.Running.IsFaulted);
        if (first < 0)
        {
            return;
        }

        var before = Task.CompletedTask;
        for (var i = first; i < _appends.Count; i++)
        {
            _appends[i].Running = RunAsync(_appends[i], before);
            before = _appends[i].Running;
        }
    }

    private async Task RunAsync(Append append, Task before)
    {
        // Yields first, since the caller holds the lock.
        await Task.Yield();
        if (TaskScheduler.Current != TaskScheduler.Default)
        {
            // On a grain's scheduler, tasks run one at a time. Yield again, so that the responses to the block's callers, which are queued
            // by now, do not wait for the block to be signed.
            await Task.Yield();
        }

        await before;
        Shortage.ThrowIfNoted();
        try
        {
            await append.Run();
        }
        catch (Exception e) when (MemoryShortage.HasCaused(e))
        {
            Shortage.Note(e);
            throw Shortage.NewRefusal();
        }
        catch (OperationCanceledException e)
        {
            // Report this as a store failure and not as a cancellation, since the readers' own tokens were not cancelled.
            throw new StoreException("The shard ended before its newest block was in the index.", e);
        }

        lock (_lock)
        {
            _appends.Remove(append);
        }
    }

    private sealed class Batch(CancellationToken cancellation)
    {
        public List<IndexedBlock> Blocks { get; } = [];

        public int Bytes { get; private set; }

        public CancellationToken Cancellation => cancellation;

        public void Add(IndexedBlock block, int bytes)
        {
            Blocks.Add(block);
            Bytes += bytes;
        }
    }

    private sealed class Append(BlockDraft? draft, Func<Task> run)
    {
        /// <summary>The block that is appended; null if this appends a batch of blocks. Every read waits for a batch.</summary>
        public BlockDraft? Draft => draft;

        public Func<Task> Run => run;

        public Task Running { get; set; } = Task.CompletedTask;
    }
}
