namespace Synod.Runtime;

/// <content>The chain's part in the <see cref="StateMemory"/> of its process.</content>
internal sealed partial class ShardChain
{
    private volatile bool _isDropped;

    /// <summary>Null for a chain that is not counted, such as that of a command.</summary>
    public CountedState? Counted { get; init; }

    /// <summary>True if the state did not fit into memory, and is empty now.</summary>
    public bool IsDropped => _isDropped;

    /// <summary>Frees a state that does not fit, so that other ledgers have its memory. No query may be reading it.</summary>
    public void Drop()
    {
        _isDropped = true;
        lock (_lock)
        {
            _state = new ShardState(shard);
        }

        _snapshots.ForgetCopy();
        Counted?.Release();
    }

    // A leader is limited by refusing commands, and must apply every block that is chosen.
    private void RequireHeap()
    {
        if (_isDropped)
        {
            throw new InsufficientMemoryException(StateMemory.DoesNotFit(shard.Ledger));
        }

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
