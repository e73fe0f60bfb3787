using Synod.OverloadApp;

namespace Synod.Benchmarks;

/// <summary>The measurements of one offer.</summary>
/// <param name="Way">How the application called.</param>
/// <param name="OutageSeconds">For how long the database was frozen first.</param>
/// <param name="CalmRate">The payments a second that the cluster serves in that way.</param>
/// <param name="CalmMs">The latency of a lone payment.</param>
internal sealed record OverloadResult(CallWay Way, double OutageSeconds, double CalmRate, double CalmMs)
{
    public const string Header =
        "| Way | Calm rate | Offered | Served | Acknowledged | Refused | Unknown | Largest silo | Demotions | Latency before, after |\n"
        + "|---|---|---|---|---|---|---|---|---|---|";

    private const double LeastServed = 0.7;
    private const double MostLatency = 1.5;

    /// <summary>The rate at which payments really started, as a multiple of the calm rate.</summary>
    public double Offered { get; init; }

    /// <summary>The rate of acknowledgements while payments arrived, after any outage, as a share of the calm rate.</summary>
    public double Served { get; init; }

    public long Acknowledged { get; init; }

    public long Refused { get; init; }

    public long Unknown { get; init; }

    /// <summary>The most resident memory of a silo.</summary>
    public long SiloMib { get; init; }

    /// <summary>The log's line for each demotion.</summary>
    public IReadOnlyList<string> Demotions { get; init; } = [];

    /// <summary>The latency of a lone payment, <see cref="OverloadPlan.Recovery"/> after the last call has ended.</summary>
    public double LaterMs { get; init; }

    /// <summary>The goals that were missed.</summary>
    public IEnumerable<string> FindMisses()
    {
        if (Served < LeastServed * Math.Min(Offered, 1))
        {
            yield return $"{Name} served {Served:0%} of the calm rate.";
        }

        foreach (var demotion in Demotions)
        {
            yield return $"{Name} demoted a silo: {demotion.Trim()}";
        }

        if (LaterMs > MostLatency * CalmMs)
        {
            yield return $"{Name} left a latency of {LaterMs:N0} ms.";
        }
    }

    public override string ToString() =>
        $"| {Way}{(OutageSeconds > 0 ? $", outage of {OutageSeconds} s" : "")} | {CalmRate:N0}/s | {Offered:0.0}x | {Served:0%} "
        + $"| {Acknowledged:N0} | {Refused:N0} | {Unknown:N0} | {SiloMib:N0} MiB "
        + $"| {Demotions.Count} | {CalmMs:N0}, {LaterMs:N0} ms |";

    private string Name => $"{Way} at {Offered:0.0} times the calm rate";
}
