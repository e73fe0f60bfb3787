namespace Synod.Runtime;

/// <summary>Reads a shard's chart of accounts, with strong consistency.</summary>
internal sealed record FindChart : ShardQuestion<Chart>
{
    internal override async ValueTask<Chart> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Chart);
    }
}
