using System.Globalization;
using System.Text;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Synod.Server.Shared;

/// <summary>Writes OpenTelemetry's metrics as text for a scraper, in the format of Prometheus or of OpenMetrics.</summary>
/// <remarks>
/// Names and labels follow OpenTelemetry's "Prometheus and OpenMetrics Compatibility". Its own exporter exists only as a prerelease, which
/// a package must not force on applications.
/// </remarks>
internal sealed class PrometheusPage(bool isOpenMetrics)
{
    private const string Total = "_total";

    // Instruments of several meters may have the same name, and must be written as one family.
    private readonly SortedDictionary<string, StringBuilder> _families = new(StringComparer.Ordinal);

    public string ContentType => isOpenMetrics
        ? "application/openmetrics-text; version=1.0.0; charset=utf-8; escaping=underscores"
        : "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>Adds the series that describes the process.</summary>
    public void Add(Resource resource)
    {
        var family = isOpenMetrics
            ? FamilyOf("target", "info", unit: null, "Target metadata")
            : FamilyOf("target_info", "gauge", unit: null, "Target metadata");
        var labels = resource.Attributes.Select(attribute => Label(attribute.Key, attribute.Value));
        AppendSample(family, "target_info", string.Join(',', labels), 1);
    }

    /// <summary>Adds a counter, a gauge or a histogram with explicit buckets.</summary>
    public void Add(Metric metric)
    {
        var type = metric.MetricType switch
        {
            MetricType.LongSum or MetricType.DoubleSum => "counter",
            MetricType.Histogram => "histogram",
            _ => "gauge",
        };
        var unit = UnitOf(metric.Unit);
        var name = NameOf(metric.Name, unit, isCounter: type == "counter");
        var family = FamilyOf(type == "counter" && !isOpenMetrics ? name + Total : name, type, unit, metric.Description);
        foreach (ref readonly var point in metric.GetMetricPoints())
        {
            var labels = LabelsOf(metric.MeterName, point);
            if (type == "histogram")
            {
                AppendHistogram(family, name, labels, point);
            }
            else
            {
                AppendSample(family, type == "counter" ? name + Total : name, labels, ValueOf(metric.MetricType, point));
            }

            if (isOpenMetrics && type != "gauge")
            {
                AppendSample(family, name + "_created", labels, (point.StartTime - DateTimeOffset.UnixEpoch).TotalSeconds);
            }
        }
    }

    public override string ToString() => string.Concat(_families.Values) + (isOpenMetrics ? "# EOF\n" : "");

    // A count, such as {request}, and a ratio have no suffix.
    private static string? UnitOf(string unit) => unit switch
    {
        "" or "1" or ['{', .., '}'] => null,
        "s" => "seconds",
        "ms" => "milliseconds",
        "By" => "bytes",
        "MB" => "megabytes",
        "%" => "percent",
        _ => Sanitize(unit),
    };

    // Without the suffix of a counter.
    private static string NameOf(string instrument, string? unit, bool isCounter)
    {
        var name = Sanitize(instrument);
        if (isCounter && name.EndsWith(Total, StringComparison.Ordinal))
        {
            name = name[..^Total.Length];
        }

        return unit is null || name.EndsWith("_" + unit, StringComparison.Ordinal) ? name : $"{name}_{unit}";
    }

    private static string Sanitize(string name) => string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));

    private static double ValueOf(MetricType type, in MetricPoint point) => type switch
    {
        MetricType.LongSum or MetricType.LongSumNonMonotonic => point.GetSumLong(),
        MetricType.DoubleSum or MetricType.DoubleSumNonMonotonic => point.GetSumDouble(),
        MetricType.LongGauge => point.GetGaugeLastValueLong(),
        _ => point.GetGaugeLastValueDouble(),
    };

    private static string LabelsOf(string meter, in MetricPoint point)
    {
        var labels = new StringBuilder(Label("otel_scope_name", meter));
        foreach (var (name, value) in point.Tags)
        {
            labels.Append(',').Append(Label(name, value));
        }

        return labels.ToString();
    }

    private static string Label(string name, object? value)
    {
        var text = value is bool flag ? (flag ? "true" : "false") : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
        return $"{Sanitize(name)}=\"{Escape(text, withQuotes: true)}\"";
    }

    private static string Escape(string text, bool withQuotes)
    {
        var escaped = text.Replace("\\", @"\\", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);
        return withQuotes ? escaped.Replace("\"", "\\\"", StringComparison.Ordinal) : escaped;
    }

    private static string Number(double value) => value switch
    {
        double.PositiveInfinity => "+Inf",
        double.NegativeInfinity => "-Inf",
        _ => value.ToString(CultureInfo.InvariantCulture),
    };

    private static void AppendSample(StringBuilder family, string name, string labels, double value) =>
        family.Append(CultureInfo.InvariantCulture, $"{name}{{{labels}}} {Number(value)}\n");

    private void AppendHistogram(StringBuilder family, string name, string labels, in MetricPoint point)
    {
        long count = 0;
        foreach (var bucket in point.GetHistogramBuckets())
        {
            count += bucket.BucketCount;

            // OpenMetrics writes a whole bound as 1.0. The label is part of the series' identity.
            var bound = Number(bucket.ExplicitBound);
            var fraction = isOpenMetrics && bound.All(char.IsAsciiDigit) ? ".0" : "";
            AppendSample(family, name + "_bucket", $"{labels},le=\"{bound}{fraction}\"", count);
        }

        AppendSample(family, name + "_sum", labels, point.GetHistogramSum());
        AppendSample(family, name + "_count", labels, point.GetHistogramCount());
    }

    private StringBuilder FamilyOf(string name, string type, string? unit, string help)
    {
        if (_families.TryGetValue(name, out var family))
        {
            return family;
        }

        family = new StringBuilder($"# TYPE {name} {type}\n");
        if (isOpenMetrics && unit is not null)
        {
            family.Append(CultureInfo.InvariantCulture, $"# UNIT {name} {unit}\n");
        }

        if (help.Length > 0)
        {
            family.Append(CultureInfo.InvariantCulture, $"# HELP {name} {Escape(help, withQuotes: isOpenMetrics)}\n");
        }

        _families.Add(name, family);
        return family;
    }
}
