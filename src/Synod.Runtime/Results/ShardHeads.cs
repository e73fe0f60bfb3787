namespace Synod.Runtime;

/// <summary>The newest blocks of a service's shards.</summary>
/// <param name="Now">The service's clock, before the shards were read.</param>
/// <param name="Led">The leaders' reports. A shard that is moving may have none, or two.</param>
public sealed record ShardHeads(Timestamp Now, IReadOnlyList<LedShard> Led)
{
    /// <summary>The heights of the shards whose newest block is later than a time; of all, for null.</summary>
    public ShardHeights Since(Timestamp? time) => new(Now, Led.Where(led => time is null || led.Timestamp > time)
        .GroupBy(led => led.Key, led => led.Height).ToDictionary(shard => shard.Key, heights => heights.Max()));
}
