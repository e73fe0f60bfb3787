using System.Text.Json.Serialization;

namespace Synod.Runtime;

/// <summary>A ledger's chart of accounts.</summary>
public sealed record ReadChart : ILedgerQuestion<ChartView>
{
    /// <inheritdoc/>
    public string Kind => "read-chart";

    async ValueTask<ChartView> ILedgerQuestion<ChartView>.AnswerAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        var charts = await ledger.AskEachAsync(new FindRecordedChart(), cancellationToken);
        var (first, declaration) = charts[0];
        return new ChartView(first, Array.TrueForAll(charts, other => other.Chart.Equals(first))) { Declaration = declaration };
    }
}

/// <summary>A ledger's chart of accounts.</summary>
/// <param name="Chart">The chart of shard 0.</param>
/// <param name="IsComplete">True if all shards have this chart; false while a change has not reached every shard.</param>
public sealed record ChartView(Chart Chart, bool IsComplete)
{
    /// <summary>The declaration that has set the chart; null if no application declares it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ChartDeclaration? Declaration { get; init; }
}
