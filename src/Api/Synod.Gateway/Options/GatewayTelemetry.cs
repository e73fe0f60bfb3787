using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Synod.Gateway;

/// <summary>The gateway's traces and metrics, and the name by which a host exports them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GatewayTelemetry
{
    /// <summary>The name of the <see cref="ActivitySource"/> and of the <see cref="Meter"/>.</summary>
    public const string Name = "Synod.Gateway";

    private static readonly Meter Meter = new(Name);

    private static readonly Counter<long> Requests = Meter.CreateCounter<long>(
        "synod.gateway.requests", "{request}", "Requests that reached the ledger, by kind and outcome.");

    private static readonly Histogram<double> Durations = Meter.CreateHistogram(
        "synod.gateway.request.duration", "s", "The ledger's response time, by kind and outcome.", tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30],
        });

    private static readonly Counter<long> Problems = Meter.CreateCounter<long>(
        "synod.gateway.problems", "{problem}", "Error responses, by problem type.");

    private static readonly UpDownCounter<long> Readers = Meter.CreateUpDownCounter<long>(
        "synod.gateway.readers", "{request}", "Requests that wait for events, blocks or witnesses.");

    internal static ActivitySource Source { get; } = new(Name);

    /// <summary>True if a listener collects the metrics of requests.</summary>
    internal static bool IsCounting => Requests.Enabled || Durations.Enabled;

    internal static void CountRequest(string kind, string outcome, TimeSpan duration)
    {
        var tags = new TagList { { "kind", kind }, { "outcome", outcome } };
        Requests.Add(1, tags);
        Durations.Record(duration.TotalSeconds, tags);
    }

    internal static void CountReaders(int change) => Readers.Add(change);

    internal static void CountProblem(string type) => Problems.Add(1, new KeyValuePair<string, object?>("type", type));
}
