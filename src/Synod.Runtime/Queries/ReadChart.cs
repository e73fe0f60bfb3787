namespace Synod.Runtime;

/// <summary>A ledger's chart of accounts.</summary>
public sealed record ReadChart : ILedgerQuestion<ChartView>
{
    /// <inheritdoc/>
    public string Kind => "read-chart";

    async ValueTask<ChartView> ILedgerQuestion<ChartView>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var charts = await ledger.AskEachAsync(new FindChart(), cancellationToken);
        return new ChartView(charts[0], Array.TrueForAll(charts, charts[0].Equals));
    }
}

/// <summary>A ledger's chart of accounts.</summary>
/// <param name="Chart">The chart of shard 0.</param>
/// <param name="IsComplete">True if all shards have this chart; false while a change has not reached every shard.</param>
public sealed record ChartView(Chart Chart, bool IsComplete);
