using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Gateway;

namespace Synod.Server.Shared;

/// <summary>Metrics for scrapers such as Prometheus. They are also sent to the OpenTelemetry endpoint, if there is one.</summary>
public static class Metrics
{
    // OpenTelemetry merges all but 2,000 series of a metric, and allocates room for a higher limit in advance. So the gauges of shards
    // get room only for as many as the memory can hold.
    private const int MinShards = 2_000;
    private const int MaxShards = 20_000;
    private const int BytesPerShard = 64 << 10;
    private const int MinLibrarySeries = 256;
    private const int BytesPerLibrarySeries = 512 << 10;

    private static readonly string[] Meters =
        [GatewayTelemetry.Name, ShardTracing.Name, "Synod.Extensions.AI", "Microsoft.Orleans", "System.Runtime"];

    /// <summary>Collects the process's metrics.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="service">The service's name, unless the environment has another.</param>
    public static void CollectMetrics(this IServiceCollection services, string service)
    {
        // This provider collects nothing unless the host exports to an endpoint.
        services.AddOpenTelemetry()
            .ConfigureResource(resource => TelemetryExport.Name(resource, service))
            .WithMetrics(metrics => metrics.AddMeter(Meters).AddView(ViewOf));
        services.AddSingleton(_ => new ScrapeEndpoint(Sdk.CreateMeterProviderBuilder()
            .ConfigureResource(resource => TelemetryExport.Name(resource, service))
            .AddMeter(Meters)
            .AddView(instrument => ShardSeries.Has(instrument) ? MetricStreamConfiguration.Drop : ViewOfLibrary(instrument))));
    }

    private static MetricStreamConfiguration? ViewOf(Instrument instrument) => ShardSeries.Has(instrument)
        ? new() { CardinalityLimit = (int)Math.Clamp(new GatewayOptions().Memory / BytesPerShard, MinShards, MaxShards) }
        : ViewOfLibrary(instrument);

    // Room for 2,000 series of each of their metrics takes 20 MB in a silo. Most have a few, so a small heap gets less.
    private static MetricStreamConfiguration? ViewOfLibrary(Instrument instrument) =>
        instrument.Meter.Name is GatewayTelemetry.Name or ShardTracing.Name
            ? null
            : new() { CardinalityLimit = (int)Math.Clamp(MemoryBudget.Heap / BytesPerLibrarySeries, MinLibrarySeries, MinShards) };
}
