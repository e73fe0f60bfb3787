using System.Text.Json.Serialization;

namespace Synod.Runtime;

/// <summary>A ledger's chart of accounts.</summary>
/// <param name="Chart">The chart of shard 0.</param>
/// <param name="IsComplete">True if all shards have this chart; false while a change has not reached every shard.</param>
public sealed record ChartView(Chart Chart, bool IsComplete)
{
    /// <summary>The declaration that has set the chart; null if no application declares it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ChartDeclaration? Declaration { get; init; }
}
