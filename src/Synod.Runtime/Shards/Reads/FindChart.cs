namespace Synod.Runtime;

/// <summary>A shard's chart of accounts; no older than the question.</summary>
internal sealed record FindChart : ShardQuestion<Chart>
{
    internal override async ValueTask<Chart> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Chart);
    }
}
