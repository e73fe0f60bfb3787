using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// The shards that stay awake for a moment after their timed work. A read replica learns of the resulting block a second or two later, and
/// its request for that block would otherwise wake the ledger again. Any thread may use it.
/// </summary>
internal sealed class LingeringShards(TimeProvider time)
{
    public const int Max = 500;

    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly Queue<(Shard Shard, long Since)> _shards = [];

    /// <summary>Adds a shard that is to stay awake for <see cref="Period"/>.</summary>
    /// <returns>The oldest shard, if it must make room.</returns>
    public Shard? Add(Shard shard)
    {
        lock (_lock)
        {
            _shards.Enqueue((shard, time.GetTimestamp()));
            return _shards.Count > Max ? _shards.Dequeue().Shard : null;
        }
    }

    /// <summary>Returns the shards that were added less than <see cref="Period"/> ago, and forgets the others.</summary>
    public Shard[] List()
    {
        lock (_lock)
        {
            while (_shards.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Since) >= Period)
            {
                _shards.Dequeue();
            }

            return [.. _shards.Select(one => one.Shard)];
        }
    }
}
