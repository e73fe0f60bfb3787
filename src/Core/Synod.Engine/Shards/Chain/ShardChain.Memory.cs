using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Reports the chain's memory to the process's <see cref="StateMemory"/>, and frees the state when the heap is full
/// (docs/internals/out-of-memory.md).
/// </content>
internal sealed partial class ShardChain
{
    // All guarded by _lock. _outline is a summary, without accounts, of the state of a previous chain that ran out of memory. Observe
    // returns that summary until this chain has reached the same height.
    private ShardState? _outline;
    private bool _isDropped;
    private bool _isReplaced;

    /// <summary>
    /// Reports the state's size to the process's memory budget. Null for a chain whose memory is not tracked, such as one that a CLI
    /// command replays.
    /// </summary>
    public CountedState? Counted { get; init; }

    /// <inheritdoc cref="TrailingIndex.Shortage"/>
    public MemoryShortage Shortage => Index.Shortage;

    /// <summary>True if the chain has run out of memory. It then answers no query and takes no block.</summary>
    public bool IsOutOfMemory => Shortage.Cause is not null;

    /// <summary>The height of the newest block that the state has applied. Any thread may read it.</summary>
    public ulong Height
    {
        get
        {
            lock (_lock)
            {
                return _state.Height;
            }
        }
    }

    /// <summary>
    /// Reads the state for the status and for background work. Unlike <see cref="Read"/>, it also works after the chain has run out of
    /// memory. It then reads a summary of the freed state (<see cref="ShardState.Outline"/>), until the replacement chain has caught up. So
    /// callers never see the newest block, the configuration entries or the list of ledgers move backwards.
    /// </summary>
    public T Observe<T>(Func<ShardState, T> read)
    {
        lock (_lock)
        {
            return read(_outline ?? _state);
        }
    }

    /// <summary>
    /// True if a failure should be handled as running out of memory. Once the chain has run out of memory, that holds for every failure,
    /// since the chain may then fail in any way.
    /// </summary>
    public bool IsShortage(Exception failure) => IsOutOfMemory || MemoryShortage.HasCaused(failure);

    /// <summary>
    /// Frees the state after the chain has run out of memory, so that other ledgers can use that memory. The shard's loop must have ended.
    /// </summary>
    /// <returns>False if the state was already freed.</returns>
    public bool TryDrop()
    {
        _snapshots.ForgetCopy();
        lock (_lock)
        {
            if (_isDropped)
            {
                return false;
            }

            _state = _state.Outline();
            _isDropped = true;
            return true;
        }
    }

    /// <summary>
    /// Makes this chain the replacement of one that ran out of memory. Call it before the first load. Readers that wait on the old chain
    /// are woken, and then find this one.
    /// </summary>
    /// <param name="dropped">The chain that has run out of memory.</param>
    /// <param name="publish">Makes this chain the one that readers find.</param>
    public void Replace(ShardChain dropped, Action publish)
    {
        _outline = dropped.Observe(state => state.Height > 0 ? state : null);
        publish();
        lock (dropped._lock)
        {
            dropped._isReplaced = true;
            dropped.WakeReaders();
        }
    }

    /// <summary>Changes the marks of the prepared legs between two blocks.</summary>
    /// <exception cref="UnavailableException">The chain has run out of memory, now or earlier.</exception>
    public void ChangeMarks(Action<PreparedLegs> change)
    {
        lock (_lock)
        {
            Shortage.ThrowIfNoted();
            try
            {
                change(_state.Legs);
            }
            catch (Exception e) when (MemoryShortage.HasCaused(e))
            {
                // A leg may now be in no list, or in no sum. Note that under the lock, so that no query or commit uses the lists.
                Shortage.Note(e);
                throw Shortage.NewRefusal();
            }
        }
    }

    private void CommitToState(BlockDraft draft)
    {
        lock (_lock)
        {
            Shortage.ThrowIfNoted();
            try
            {
                options.CommitToState(_state, draft);
            }
            catch (Exception e) when (MemoryShortage.HasCaused(e))
            {
                // Record the lack of memory while the lock is still held, so that no query can read a state with half of the block applied.
                Shortage.Note(e);
                throw;
            }

            NoteGrowth();
        }
    }

    // The caller holds the lock.
    private void NoteGrowth()
    {
        if (_outline?.Height <= _state.Height)
        {
            _outline = null;
        }

        WakeReaders();
    }

    // Throws if the chain has run out of memory. While the chain is loading or is a standby's, it also throws if the heap is nearly full. A
    // leader's chain does not throw then: it must apply every chosen block, and limits its growth by refusing commands instead.
    private void RequireHeap()
    {
        Shortage.ThrowIfNoted();
        if (Counted is { } counted && (counted.IsLoading || IsStandby))
        {
            counted.RequireHeap();
        }
    }

    private ShardState Decode(Stream snapshot)
    {
        try
        {
            return SnapshotCodec.Decode(snapshot, size =>
            {
                Counted?.Count(size);
                RequireHeap();
            });
        }
        finally
        {
            // Report the current state's size again. The decoded state is counted only once it replaces the current one.
            Counted?.Count(_state.Size);
        }
    }
}
