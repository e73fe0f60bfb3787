using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Synod.Engine.Ports;

namespace Synod.Server.Shared.Tests;

/// <summary>The names, types and labels of a scrape, which users' dashboards and alerts depend on.</summary>
[Collection(nameof(AloneInTheProcess))]
public sealed class ScrapeEndpointTests
{
    private const string Scope = "otel_scope_name=\"Synod.Runtime\"";

    [Theory]
    [InlineData("*/*")]
    [InlineData("application/openmetrics-text;q=0.1,text/plain;version=0.0.4")]
    public async Task The_format_of_Prometheus_is_the_default(string accept) => Assert.Equal(
        $$"""
        # TYPE sample_level gauge
        sample_level{{{Scope}}} -2
        # TYPE sample_sent_bytes_total counter
        # HELP sample_sent_bytes_total The "sent" bytes.\nAll of them.
        sample_sent_bytes_total{{{Scope}},is_late="true",to_whom="a\"b\\c\n"} 3
        # TYPE sample_wait_seconds histogram
        sample_wait_seconds_bucket{{{Scope}},le="0.5"} 1
        sample_wait_seconds_bucket{{{Scope}},le="1"} 1
        sample_wait_seconds_bucket{{{Scope}},le="+Inf"} 2
        sample_wait_seconds_sum{{{Scope}}} 2.25
        sample_wait_seconds_count{{{Scope}}} 2
        """.ReplaceLineEndings("\n"),
        await ScrapeSamplesAsync(accept));

    [Fact]
    public async Task OpenMetrics_has_units_and_start_times_and_names_a_counter_without_its_suffix() => Assert.Equal(
        $$"""
        # TYPE sample_level gauge
        sample_level{{{Scope}}} -2
        # TYPE sample_sent_bytes counter
        # UNIT sample_sent_bytes bytes
        # HELP sample_sent_bytes The \"sent\" bytes.\nAll of them.
        sample_sent_bytes_total{{{Scope}},is_late="true",to_whom="a\"b\\c\n"} 3
        sample_sent_bytes_created{{{Scope}},is_late="true",to_whom="a\"b\\c\n"} TIME
        # TYPE sample_wait_seconds histogram
        # UNIT sample_wait_seconds seconds
        sample_wait_seconds_bucket{{{Scope}},le="0.5"} 1
        sample_wait_seconds_bucket{{{Scope}},le="1.0"} 1
        sample_wait_seconds_bucket{{{Scope}},le="+Inf"} 2
        sample_wait_seconds_sum{{{Scope}}} 2.25
        sample_wait_seconds_count{{{Scope}}} 2
        sample_wait_seconds_created{{{Scope}}} TIME
        """.ReplaceLineEndings("\n"),
        await ScrapeSamplesAsync("application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.2,*/*;q=0.1"));

    private static async Task<string> ScrapeSamplesAsync(string accept)
    {
        using var scratch = new Scratch();
        await using var server = await SynodServer.StartAsync(new(scratch.Data, "http://127.0.0.1:0"), TextWriter.Null, default);
        using var meter = new Meter(ShardTracing.Name);
        meter.CreateUpDownCounter<long>("sample.level", "{item}").Add(-2);
        meter.CreateCounter<long>("sample-sent", "By", "The \"sent\" bytes.\nAll of them.")
            .Add(3, new("to.whom", "a\"b\\c\n"), new("is.late", true));
        var waits = meter.CreateHistogram<double>("sample.wait", "s", advice: new() { HistogramBucketBoundaries = [0.5, 1] });
        waits.Record(0.25);
        waits.Record(2);

        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        http.DefaultRequestHeaders.Add("Accept", accept);
        var lines = (await http.GetStringAsync("/metrics")).Split('\n').Where(line => line.Contains("sample_", StringComparison.Ordinal));
        await server.StopAsync();
        return Regex.Replace(string.Join('\n', lines), @" \d{10}(\.\d+)?$", " TIME", RegexOptions.Multiline);
    }
}
