namespace Synod.Engine.Ports;

/// <summary>
/// Reports the memory of one shard's state, or of the API keys, to the process's <see cref="StateMemory"/>. Only one thread at a time may
/// change it.
/// </summary>
internal sealed class CountedState(StateMemory memory, ShardKey shard) : IStateLimit
{
    private StateSize _size;
    private long _loadedBytes;
    private bool _isReleased;

    /// <summary>True until the state has been read from the store.</summary>
    public bool IsLoading { get; set; } = true;

    /// <summary>
    /// A lower bound for the memory that loading this state takes. During a load it is the largest size seen so far, and afterwards the
    /// current size.
    /// </summary>
    public long NeededBytes { get; private set; }

    /// <summary>Records the state's current size. If the size is unchanged, as after a block of plain payments, no lock is taken.</summary>
    public void Count(StateSize size)
    {
        if (size != _size && !_isReleased)
        {
            NeededBytes = IsLoading ? Math.Max(NeededBytes, size.Bytes) : size.Bytes;
            Replace(size, IsLoading ? size.Bytes : _loadedBytes);
        }
    }

    /// <summary>Subtracts this state from the process's total. Later calls of <see cref="Count"/> are ignored.</summary>
    public void Release()
    {
        Replace(default, 0);
        _isReleased = true;
    }

    /// <exception cref="InsufficientMemoryException">The heap is nearly full, so loading the ledger must stop.</exception>
    public void RequireHeap()
    {
        if (memory.MustStopLoading(shard.Ledger))
        {
            throw new InsufficientMemoryException(StateMemory.DoesNotFit(shard.Ledger));
        }
    }

    public long FindRoom() => memory.FindRoom(shard, _size.Bytes);

    // Refuses a command because the state may not grow.
    public Refusal Refuse() => new(RefusalCode.ShardFull, memory.ExplainRefusal(shard, _size.Bytes));

    private void Replace(StateSize size, long loadedBytes)
    {
        memory.Replace(shard.Ledger, _size, size, loadedBytes - _loadedBytes);
        _size = size;
        _loadedBytes = loadedBytes;
    }
}
