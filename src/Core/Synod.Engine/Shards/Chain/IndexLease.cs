using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>One chain's use of a shard's index. It keeps the index open while calls run, and refuses calls after its end.</summary>
internal sealed class IndexLease(ShardKey shard, IShardIndex index, MemoryShortage shortage)
{
    private readonly Lock _lock = new();
    private readonly WorkCount _calls = new();

    // Both guarded by _lock.
    private bool _isHeld;
    private bool _isClosed;

    private volatile bool _isDropped;

    /// <summary>True after <see cref="PrepareDrop"/>.</summary>
    public bool IsDropped => _isDropped;

    /// <summary>
    /// Registers this object as a user of the shard's index, which then stays open until <see cref="EndAsync"/>. The shard's loop calls
    /// it before its first read.
    /// </summary>
    public async ValueTask BeginAsync()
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
    /// Refuses new calls, and waits for the running ones. Then closes the shard's index, unless another chain still uses it.
    /// </summary>
    /// <exception cref="StoreException">See <see cref="IShardIndex.CloseAsync"/>.</exception>
    public async ValueTask EndAsync()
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
        }

        if (wasHeld)
        {
            await IndexHolders.Of(index).LeaveAsync(shard);
        }
    }

    /// <summary>
    /// Runs a call on the underlying index, or throws if the lease has ended. A call after that would reopen the shard's index,
    /// which might then lack its newest blocks.
    /// </summary>
    /// <exception cref="UnavailableException">The shard is closed, or has run out of memory.</exception>
    public async ValueTask<T> WhileOpenAsync<T>(Func<ValueTask<T>> call)
    {
        shortage.ThrowIfNoted();
        lock (_lock)
        {
            if (_isClosed)
            {
                throw _isDropped
                    ? UnavailableException.Deleted(shard.Ledger)
                    : new(UnavailableReason.Draining, "The shard has stopped here.");
            }

            _calls.Begin();
        }

        try
        {
            var result = await call();

            // Check again: if an append ran out of memory meanwhile, the call may have seen half of a block.
            shortage.ThrowIfNoted();
            return result;
        }
        catch (InsufficientMemoryException e)
        {
            // The index's own background work has run out of memory, or another chain of the shard has.
            shortage.Note(e);
            throw shortage.NewRefusal();
        }
        finally
        {
            _calls.End();
        }
    }

    /// <summary>
    /// Makes all reads fail, including those in progress. Call it before a deleted shard's records are dropped from the index, since reads
    /// could otherwise return incomplete results.
    /// </summary>
    public void PrepareDrop() => _isDropped = true;
}
