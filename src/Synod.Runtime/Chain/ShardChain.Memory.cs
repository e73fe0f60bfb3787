namespace Synod.Runtime;

/// <content>The chain's part in the <see cref="StateMemory"/> of its process, and its end when the heap is full.</content>
internal sealed partial class ShardChain
{
    // All guarded by _lock. The outline is that of an earlier chain, until this one has reached its height.
    private ShardState? _outline;
    private bool _isDropped;
    private bool _isReplaced;

    /// <summary>Null for a chain that is not counted, such as that of a command.</summary>
    public CountedState? Counted { get; init; }

    /// <inheritdoc cref="TrailingIndex.Shortage"/>
    public MemoryShortage Shortage => Index.Shortage;

    /// <summary>True if the chain has run out of memory. It then answers no query and takes no block.</summary>
    public bool IsOutOfMemory => Shortage.Cause is not null;

    /// <summary>The height of the state. Any thread may ask.</summary>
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
    /// Reads the state for the status and for background work. From a shortage until the next chain has caught up, that is the
    /// <see cref="ShardState.Outline"/> of the dropped state. So heads, settings and the list of ledgers never go back.
    /// </summary>
    public T Observe<T>(Func<ShardState, T> read)
    {
        lock (_lock)
        {
            return read(_outline ?? _state);
        }
    }

    /// <summary>True if a failure is to be handled as a full heap. A chain that has run out of memory may fail in any way.</summary>
    public bool IsShortage(Exception failure) => IsOutOfMemory || MemoryShortage.HasCaused(failure);

    /// <summary>Frees the state after a shortage, so that other ledgers have its memory. The loop must have ended.</summary>
    /// <returns>False if that was done before.</returns>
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

    /// <summary>Takes the place of a dropped chain, before the first load. That chain's waiting readers wake, and find this one.</summary>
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

    private void CommitToState(BlockDraft draft)
    {
        lock (_lock)
        {
            try
            {
                options.CommitToState(_state, draft);
            }
            catch (Exception e) when (MemoryShortage.HasCaused(e))
            {
                // Noted under the lock, so that no query reads half of the block.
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

    // A leader is limited by refusing commands, and must apply every block that is chosen.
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
            // The new state counts once it replaces this one.
            Counted?.Count(_state.Size);
        }
    }
}
