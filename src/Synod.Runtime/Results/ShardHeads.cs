namespace Synod.Runtime;

/// <summary>The newest blocks of a service's shards.</summary>
/// <param name="Now">The service's clock, before the shards were read.</param>
/// <param name="Led">The leaders' reports. A shard that is moving may have none, or two.</param>
public sealed record ShardHeads(Timestamp Now, IReadOnlyList<LedShard> Led)
{
    /// <summary>Sleeping shards whose newest block is not after this time may be missing; null if none is.</summary>
    public Timestamp? CompleteAfter { get; init; }

    /// <summary>True if <see cref="Since"/> misses no sleeping shard for this time.</summary>
    public bool Covers(Timestamp? time) => CompleteAfter is null || time >= CompleteAfter;

    /// <summary>The heights of the shards whose newest block is later than a time; of all, for null.</summary>
    public ShardHeights Since(Timestamp? time) => new(Now, Led.Where(led => time is null || led.Timestamp > time)
        .GroupBy(led => led.Key, led => led.Height).ToDictionary(shard => shard.Key, heights => heights.Max()));
}
