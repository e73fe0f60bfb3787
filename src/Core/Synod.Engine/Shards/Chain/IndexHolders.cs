using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Reference counting for the shards of an index. It counts the <see cref="ShardChain"/> objects that use each shard, and closes the
/// shard's part of the index when the last of them has ended.
/// </summary>
/// <remarks>
/// Two chains of one shard overlap when a leader or standby is still stopping while its successor starts. The old chain must not close the
/// index under the new one: closing may discard the index's newest blocks, and a chain that had already read the index's height would then
/// treat used transaction ids as new.
/// </remarks>
internal sealed class IndexHolders(IShardIndex index)
{
    // One instance for each index object, so all chains that share an index also share its counts, whichever host created them.
    private static readonly ConditionalWeakTable<IShardIndex, IndexHolders> All = [];

    private readonly Lock _lock = new();

    // Both guarded by _lock. A shard is in one of them at most.
    private readonly Dictionary<ShardKey, int> _counts = [];
    private readonly Dictionary<ShardKey, TaskCompletionSource> _closing = [];

    public static IndexHolders Of(IShardIndex index) => All.GetValue(index, one => new(one));

    /// <summary>
    /// Registers a chain as a user of the shard's index. If that index is being closed, waits for the close to finish first.
    /// </summary>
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

    /// <summary>
    /// Unregisters a chain, and closes the shard's index if that was its last user. The chain must have no index call in progress.
    /// </summary>
    /// <exception cref="StoreException">See <see cref="IShardIndex.CloseAsync"/>.</exception>
    public async ValueTask LeaveAsync(ShardKey shard)
    {
        TaskCompletionSource closing;
        lock (_lock)
        {
            // Decrement before anything is allocated. Otherwise an OutOfMemoryException could leave the count too high, and the shard's
            // index would never be closed.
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
