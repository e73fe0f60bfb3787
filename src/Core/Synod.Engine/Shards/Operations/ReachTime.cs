namespace Synod.Engine.Shards;

/// <summary>
/// Ensures that every block made from now on, by this or any future leader, has a timestamp after <paramref name="Time"/>. Returns the
/// shard's height afterwards, and throws <see cref="NotYetException"/> if the time is in the future.
/// </summary>
[WireName("reach-time")]
public sealed record ReachTime([Field(1)] Timestamp Time) : ShardOperation<ulong>
{
    /// <inheritdoc/>
    public override bool ConfirmsHeight => true;

    internal override async ValueTask<ulong> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReachAsync(new AsOf(null, Time), cancellationToken);
        return shard.Chain.Observe(state => state.Height);
    }
}
