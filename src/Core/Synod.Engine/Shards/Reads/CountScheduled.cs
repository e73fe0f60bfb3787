namespace Synod.Engine.Shards;

/// <summary>Counts the open scheduled transactions that a shard coordinates.</summary>
internal sealed record CountScheduled : ShardQuery<int>
{
    internal override async ValueTask<int> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.PendingByExpiry.Count(reservation => reservation.PostsWhenDue));
    }
}
