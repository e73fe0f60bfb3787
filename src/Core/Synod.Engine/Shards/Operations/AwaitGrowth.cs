namespace Synod.Engine.Shards;

/// <summary>Waits until a shard has more than <paramref name="Size"/> entries. The result is false if the wait times out.</summary>
/// <param name="Size">The number of entries that the caller already knows.</param>
/// <param name="Wait">How long to wait.</param>
[WireName("await-growth")]
internal sealed record AwaitGrowth([Field(1)] ulong Size, [Field(2)] TimeSpan Wait) : ShardOperation<bool>
{
    // A single wait is limited, because a call to another silo would time out if it took much longer.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    /// <summary>Limits a wait to the maximum that one query to a shard may take.</summary>
    public static TimeSpan Shorten(TimeSpan wait) => wait < MaxWait ? wait : MaxWait;

    internal override ValueTask<bool> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken) =>
        shard.Reads.GrowthAsync(Size, Wait, cancellationToken);
}
