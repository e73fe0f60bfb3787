using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>A ledger's chart of accounts.</summary>
public sealed record ReadChart : ILedgerQuery<ChartView>
{
    /// <inheritdoc/>
    public string Kind => "read-chart";

    async ValueTask<ChartView> ILedgerQuery<ChartView>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var charts = await ledger.RunOnEachAsync(new FindRecordedChart(), cancellationToken);
        var (first, declaration) = charts[0];
        return new ChartView(first, Array.TrueForAll(charts, other => other.Chart.Equals(first))) { Declaration = declaration };
    }
}
