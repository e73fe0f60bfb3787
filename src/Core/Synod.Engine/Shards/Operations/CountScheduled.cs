namespace Synod.Engine.Shards;

/// <summary>Counts the open scheduled transactions that a shard coordinates, including those that a freeze holds back.</summary>
[WireName("count-scheduled")]
internal sealed record CountScheduled : ShardOperation<int>
{
    internal override async ValueTask<int> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.PendingIds.Count(id => state.TryGetPending(id, out var open) && open.PostsWhenDue));
    }
}
