namespace Synod.Engine.Shards;

/// <summary>Reads a shard's chart of accounts, with strong consistency.</summary>
internal sealed record FindChart : ShardQuery<Chart>
{
    internal override async ValueTask<Chart> AnswerAsync(ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Chart);
    }
}

/// <summary>Reads a shard's chart of accounts together with its declaration, which only shard 0 has. The consistency is strong.</summary>
internal sealed record FindRecordedChart : ShardQuery<(Chart Chart, ChartDeclaration? Declaration)>
{
    internal override async ValueTask<(Chart Chart, ChartDeclaration? Declaration)> AnswerAsync(
        ShardReads shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(
            state => (state.Chart, ChartDeclaration.FromText(state.Settings.GetValueOrDefault(ChartDeclaration.SettingName)?.Value)));
    }
}
