namespace Synod.Runtime;

/// <summary>One chain's part of a <see cref="StateMemory"/>, or that of the API keys. One thread at a time may change it.</summary>
internal sealed class CountedState(StateMemory memory, ShardKey shard) : IStateLimit
{
    private StateSize _size;
    private long _loadedBytes;
    private bool _isReleased;

    /// <summary>True until the state has been read from the store.</summary>
    public bool IsLoading { get; set; } = true;

    /// <summary>The bytes that loading the state needs at least: its size, or the most that it has reached while it loads.</summary>
    public long NeededBytes { get; private set; }

    /// <summary>Notes the present size. A block of payments leaves it unchanged, and takes no lock.</summary>
    public void Count(StateSize size)
    {
        if (size != _size && !_isReleased)
        {
            NeededBytes = IsLoading ? Math.Max(NeededBytes, size.Bytes) : size.Bytes;
            Replace(size, IsLoading ? size.Bytes : _loadedBytes);
        }
    }

    /// <summary>Ends the counting permanently.</summary>
    public void Release()
    {
        Replace(default, 0);
        _isReleased = true;
    }

    /// <exception cref="InsufficientMemoryException">The ledger must not be read on.</exception>
    public void RequireHeap()
    {
        if (memory.MustStopLoading(shard.Ledger))
        {
            throw new InsufficientMemoryException(StateMemory.DoesNotFit(shard.Ledger));
        }
    }

    public long FindRoom() => memory.FindRoom(shard, _size.Bytes);

    // Version 1.8 knows this code, so its gateways and clients pass it on.
    public Refusal Refuse() => new(RefusalCode.ShardFull, memory.ExplainRefusal(shard, _size.Bytes));

    private void Replace(StateSize size, long loadedBytes)
    {
        memory.Replace(shard.Ledger, _size, size, loadedBytes - _loadedBytes);
        _size = size;
        _loadedBytes = loadedBytes;
    }
}
