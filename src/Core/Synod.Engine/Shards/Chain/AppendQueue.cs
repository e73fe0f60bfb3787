using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Appends a shard's blocks to its index in the background, in order and one append at a time. It is thread-safe.</summary>
/// <remarks>
/// Two appends may be in flight, so that one long write does not hold up the loop. A failed append is retried by the next user of the
/// index, which may be the loop. If it fails again, that user gets the exception.
/// A write that runs out of memory is never retried: it is noted in <paramref name="shortage"/>, and all later calls fail.
/// A catch-up collects its small blocks in a batch, which is appended when it is full, or when any later call needs it.
/// A leader may hold small blocks back in a group (<see cref="AppendGroups"/>), which counts as one append.
/// </remarks>
internal sealed class AppendQueue(ShardKey shard, IShardIndex index, MemoryShortage shortage)
{
    /// <summary>How many appends may be in flight.</summary>
    private const int MaxAppends = 2;

    // A batch of blocks is appended once it reaches either limit.
    internal const int BatchBlocks = 512;
    private const int BatchBytes = 512 << 10;

    private readonly Lock _lock = new();

    // Guarded by _lock: the appends in flight, in order. Empty when everything is written.
    private readonly List<Append> _appends = [];

    // Guarded by _lock: the batch that is still being collected. Its blocks follow those of _appends.
    private Batch? _batch;

    // Guarded by _lock: the last of _appends while it is held back and takes more blocks. There is never both a group and a batch.
    private Append? _group;

    // Guarded by _lock.
    private bool _hasReservedRoom;

    /// <summary>Decides which blocks are held back; null to hold none. A leader sets it once, before its first block.</summary>
    public AppendGroups? Groups { get; set; }

    /// <summary>Appends a block in the background, after the earlier ones.</summary>
    /// <param name="draft">The block.</param>
    /// <param name="append">Appends it to the index; it is called again after it failed.</param>
    /// <param name="mayHold">True if the append may wait for later blocks.</param>
    /// <exception cref="StoreException">An earlier block could not be written. Nothing was begun.</exception>
    public async ValueTask AddAsync(BlockDraft draft, Func<Task> append, bool mayHold)
    {
        if (TryAddToGroup(draft, append, mayHold))
        {
            return;
        }

        try
        {
            await DrainAsync(atMost: MaxAppends - 1);
        }
        catch (StoreException e) when (e is not CorruptRecordException && HasReservedRoom())
        {
            // The next reservation reports the failure, before its block is proposed.
            mayHold = false;
        }

        lock (_lock)
        {
            _hasReservedRoom = false;
            var next = new Append(draft, append);
            Begin(next, isHeld: mayHold && TryHold(next, draft));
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
            ReleaseGroup(isEarly: false);
            _batch = new Batch(cancellationToken);
            _batch.Add(block, bytes);
        }
    }

    /// <summary>
    /// Call it before proposing a block. <see cref="AddAsync"/> then takes that block even if earlier appends fail. A chosen block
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
            var drafts = PendingDrafts();
            return drafts.Count > 0 && _batch is null && !drafts.Contains(null) ? new UnindexedBlocks(drafts!) : null;
        }
    }

    /// <summary>Begins to write the blocks that are held back.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            ReleaseGroup(isEarly: true);
        }
    }

    /// <summary>Waits until all pending blocks are appended to the index.</summary>
    /// <exception cref="StoreException">A pending append fails, also when it is retried.</exception>
    public ValueTask DrainAsync() => DrainAsync(atMost: 0);

    /// <summary>Like <see cref="DrainAsync()"/>, but only if a pending block may matter to the caller.</summary>
    public ValueTask DrainIfAnyAsync(Predicate<BlockDraft> matters)
    {
        List<BlockDraft?> drafts;
        lock (_lock)
        {
            BeginBatch();
            if (_appends.Count == 0)
            {
                return default;
            }

            drafts = PendingDrafts();
        }

        return drafts.Exists(draft => draft is null || matters(draft)) ? DrainAsync() : default;
    }

    /// <summary>Waits until all writes have ended, and ignores their failures.</summary>
    public async ValueTask EndAsync()
    {
        Task? running;
        lock (_lock)
        {
            ReleaseGroup(isEarly: true);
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

    /// <summary>Call it when nothing uses the index any more.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _appends.ForEach(FreeMemory);

            // After running out of memory, discard the failed appends. Their blocks refer to the shard's state, and would keep that state
            // in memory.
            if (shortage.Cause is not null)
            {
                _appends.Clear();
            }
        }
    }

    // A block that may not be held joins the group too, and ends it. So the group needs no further room in the queue.
    private bool TryAddToGroup(BlockDraft draft, Func<Task> append, bool mayHold)
    {
        lock (_lock)
        {
            if (_group is not { } group)
            {
                return false;
            }

            _hasReservedRoom = false;
            group.Add(draft, append);
            if (!mayHold || group.Drafts.Count == AppendGroups.MaxBlocks || !TryHold(group, draft))
            {
                ReleaseGroup(isEarly: false);
            }

            return true;
        }
    }

    private bool TryHold(Append append, BlockDraft draft)
    {
        var bytes = Groups?.TryHold(draft) ?? 0;
        append.HeldBytes += bytes;
        return bytes > 0;
    }

    private void ReleaseGroup(bool isEarly)
    {
        if (_group is { } group)
        {
            _group = null;
            Groups!.EndGroup(isEarly);
            group.Released!.SetResult();
        }
    }

    private void FreeMemory(Append append)
    {
        if (append.HeldBytes > 0)
        {
            Groups!.Free(append.HeldBytes);
            append.HeldBytes = 0;
        }
    }

    private List<BlockDraft?> PendingDrafts()
    {
        var drafts = new List<BlockDraft?>();
        foreach (var append in _appends)
        {
            drafts.AddRange(append.Drafts);
        }

        return drafts;
    }

    private bool HasReservedRoom()
    {
        lock (_lock)
        {
            return _hasReservedRoom && _appends.Count <= MaxAppends;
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
        shortage.ThrowIfNoted();
        lock (_lock)
        {
            RetryFailed();
            BeginBatch();

            // A group is the last append, so no other wait depends on it.
            if (atMost == 0)
            {
                ReleaseGroup(isEarly: true);
            }

            return _appends.Count > atMost ? _appends[^(atMost + 1)].Running : Task.CompletedTask;
        }
    }

    private void BeginBatch()
    {
        if (_batch is { } batch)
        {
            Begin(new Append(null, async () => await index.AppendManyAsync(shard, batch.Blocks, batch.Cancellation)), isHeld: false);
            _batch = null;
        }
    }

    private void Begin(Append append, bool isHeld)
    {
        var before = _appends.Count > 0 ? _appends[^1].Running : Task.CompletedTask;
        _appends.Add(append);
        try
        {
            if (isHeld)
            {
                append.Released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _group = append;
                Groups!.BeginGroup(this);
            }

            append.Running = RunAsync(append, before);
        }
        catch (OutOfMemoryException e)
        {
            // Record the lack of memory, which makes all later calls fail. Otherwise this append would look written although it has not
            // started, because its Running task is complete by default.
            shortage.Note(e);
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
        if (append.Released is { } released)
        {
            await released.Task;
        }

        // Always yields, since the caller holds the lock.
        await Task.Yield();
        await before;
        shortage.ThrowIfNoted();
        try
        {
            await append.WriteAsync();
        }
        catch (Exception e) when (MemoryShortage.HasCaused(e))
        {
            shortage.Note(e);
            throw shortage.NewRefusal();
        }
        catch (OperationCanceledException e)
        {
            // Report this as a store failure and not as a cancellation, since the readers' own tokens were not cancelled.
            throw new StoreException("The shard ended before its newest block was in the index.", e);
        }

        lock (_lock)
        {
            _appends.Remove(append);
            FreeMemory(append);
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

    /// <summary>The write of one block, of a group, or of a batch.</summary>
    private sealed class Append(BlockDraft? firstDraft, Func<Task> firstWrite)
    {
        private readonly List<Func<Task>> _writes = [firstWrite];
        private int _written;

        /// <summary>The blocks that are appended. A batch has a single null instead, and every read waits for it.</summary>
        public List<BlockDraft?> Drafts { get; } = [firstDraft];

        /// <summary>Completes when a group takes no more blocks; null if this append was never held back.</summary>
        public TaskCompletionSource? Released { get; set; }

        /// <summary>The bytes that it has taken from the budget for held blocks.</summary>
        public long HeldBytes { get; set; }

        public Task Running { get; set; } = Task.CompletedTask;

        public void Add(BlockDraft draft, Func<Task> write)
        {
            Drafts.Add(draft);
            _writes.Add(write);
        }

        /// <summary>Writes the blocks. After a failure, the next call continues with the block that failed.</summary>
        public async ValueTask WriteAsync()
        {
            for (; _written < _writes.Count; _written++)
            {
                await _writes[_written]();
            }
        }
    }
}
