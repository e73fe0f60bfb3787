using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <summary>Counts the chains that use each shard of an index, and closes the shard when the last of them has ended.</summary>
/// <remarks>
/// A closed shard may lose its newest blocks. A chain that had already read its height would then take known ids for new. Two chains of one
/// shard overlap while a leader or a standby that is ending has not finished, and its successor starts.
/// </remarks>
internal sealed class IndexHolders(IShardIndex index)
{
    // Found by the index, so that no host can give two chains different counts.
    private static readonly ConditionalWeakTable<IShardIndex, IndexHolders> All = [];

    private readonly Lock _lock = new();

    // Both guarded by _lock. A shard is in one of them at most.
    private readonly Dictionary<ShardKey, int> _counts = [];
    private readonly Dictionary<ShardKey, TaskCompletionSource> _closing = [];

    public static IndexHolders Of(IShardIndex index) => All.GetValue(index, one => new(one));

    /// <summary>Counts a chain, once the shard is not being closed.</summary>
    public async ValueTask EnterAsync(ShardKey shard)
    {
        while (true)
        {
            TaskCompletionSource? closing;
            lock (_lock)
            {
                if (!_closing.TryGetValue(shard, out closing))
                {
                    _counts[shard] = _counts.GetValueOrDefault(shard) + 1;
                    return;
                }
            }

            await closing.Task;
        }
    }

    /// <summary>Ends the count of a chain that has no call running.</summary>
    /// <exception cref="StoreException">See <see cref="IShardIndex.CloseAsync"/>.</exception>
    public async ValueTask LeaveAsync(ShardKey shard)
    {
        TaskCompletionSource closing;
        lock (_lock)
        {
            // Before any allocation: a count that a full heap has left too high would keep the shard open permanently.
            _counts[shard]--;
            if (_counts[shard] > 0)
            {
                return;
            }

            _counts.Remove(shard);
            closing = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _closing.Add(shard, closing);
        }

        try
        {
            await index.CloseAsync(shard, CancellationToken.None);
        }
        finally
        {
            lock (_lock)
            {
                _closing.Remove(shard);
            }

            closing.SetResult();
        }
    }
}
