namespace Synod.Engine.Shards;

/// <summary>Reads a shard's chart of accounts, with strong consistency.</summary>
[WireName("find-chart")]
internal sealed record FindChart : ShardOperation<Chart>
{
    internal override async ValueTask<Chart> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => state.Chart);
    }
}

/// <summary>Reads a shard's chart of accounts together with its declaration, which only shard 0 has. The consistency is strong.</summary>
[WireName("find-recorded-chart")]
internal sealed record FindRecordedChart : ShardOperation<(Chart Chart, ChartDeclaration? Declaration)>
{
    internal override async ValueTask<(Chart Chart, ChartDeclaration? Declaration)> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(
            state => (state.Chart, ChartDeclaration.FromText(state.Settings.GetValueOrDefault(ChartDeclaration.SettingName)?.Value)));
    }
}
