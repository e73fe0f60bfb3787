using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using Synod.Engine.Ports;

namespace Synod.Server.Shared;

/// <summary>Writes the gauges of shards in the text format that Prometheus and OpenMetrics share.</summary>
/// <remarks>
/// OpenTelemetry never frees the room of a series that is scraped, so the ledgers that have fallen asleep would fill it. This class keeps
/// nothing between two scrapes.
/// </remarks>
internal static class ShardSeries
{
    /// <summary>True for a gauge that has a series for each shard.</summary>
    public static bool Has(Instrument instrument) =>
        instrument.Meter.Name == ShardTracing.Name && instrument.Name.Split('.') is ["synod", "shard" or "follower" or "copy", ..];

    /// <summary>Reads the gauges, and returns their lines.</summary>
    public static string Read()
    {
        // Two hosts in one process have gauges of the same name, which must be written as one.
        var gauges = new SortedDictionary<string, Gauge>(StringComparer.Ordinal);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.IsObservable && Has(instrument))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Add(instrument, value, tags));
        listener.Start();
        try
        {
            listener.RecordObservableInstruments();
        }
        catch (AggregateException)
        {
            // As in OpenTelemetry, a gauge that fails is left out. The others have been read.
        }

        var text = new StringBuilder();
        foreach (var (name, gauge) in gauges)
        {
            text.Append(CultureInfo.InvariantCulture, $"# TYPE {name} gauge\n# HELP {name} {gauge.Help}\n");
            foreach (var (labels, value) in gauge.Series)
            {
                text.Append(CultureInfo.InvariantCulture, $"{name}{{{labels}}} {value}\n");
            }
        }

        return text.ToString();

        void Add(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            var name = instrument.Name.Replace('.', '_') + (instrument.Unit == "s" ? "_seconds" : "");
            if (!gauges.TryGetValue(name, out var gauge))
            {
                gauge = new Gauge(instrument.Description, []);
                gauges.Add(name, gauge);
            }

            gauge.Series[LabelsOf(tags)] = value;
        }
    }

    // The values are shards and numbers, which have no character that needs an escape.
    private static string LabelsOf(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var labels = new StringBuilder($"otel_scope_name=\"{ShardTracing.Name}\"");
        foreach (var (label, value) in tags.ToArray().OrderBy(tag => tag.Key, StringComparer.Ordinal))
        {
            labels.Append(CultureInfo.InvariantCulture, $",{label}=\"{value}\"");
        }

        return labels.ToString();
    }

    private sealed record Gauge(string? Help, Dictionary<string, double> Series);
}
