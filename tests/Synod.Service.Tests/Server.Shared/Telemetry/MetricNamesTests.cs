using System.Diagnostics.Metrics;
using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Replicas;
using Synod.Engine.Shards;
using Synod.Hosting;
using Synod.Index;
using Synod.Ledger;
using Synod.Simulation;
using Synod.Storage.Memory;
using Synod.Storage.Sqlite;

namespace Synod.Server.Shared.Tests;

/// <summary>Alerts must name metrics that exist: an alert on a missing metric silently never fires.</summary>
[Collection(nameof(AloneInTheProcess))]
public sealed partial class MetricNamesTests : IDisposable
{
    // The terminal writes it to a file: see MirrorTests.
    private const string MirrorGauge = "synod_mirror_up_to_date_timestamp_seconds";

    // Only a shard that fails causes it: see CrossShardLimitTests.
    private const string MissedWarnings = "synod_limit_warnings_missed_total";

    // Only silos have them: see BackPressureTests, ShardLinkTests and SubscriptionWarningTests.
    private static readonly string[] OfSilos =
        ["synod_calls_waiting", "synod_calls_refused_total", "synod_link_declined_total", "synod_subscription_lag_seconds"];

    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;

    [Fact]
    public async Task Alerts_dashboard_and_docs_name_metrics_and_labels_that_there_are()
    {
        var metrics = await ReadMetricsAsync();
        var docs = Checkout.PathOf("docs");
        foreach (var file in new[] { "examples/alerts.yml", "examples/dashboard.json", "operate/monitoring.md" })
        {
            var text = await File.ReadAllTextAsync(Path.Combine(docs, file));
            Assert.NotEmpty(NamePattern().Matches(text));
            foreach (var name in NamePattern().Matches(text).Select(match => match.Value).Except([MirrorGauge, MissedWarnings, .. OfSilos]))
            {
                // The text may name a histogram, which is exported with suffixes such as _bucket.
                Assert.True(Regex.IsMatch(metrics, $"^{name}(_bucket)?{{", RegexOptions.Multiline), $"{file}: {name}");
            }

            foreach (Match selector in SelectorPattern().Matches(text))
            {
                var (name, label) = (selector.Groups[1].Value, selector.Groups[2].Value);
                Assert.True(Regex.IsMatch(metrics, $"^{name}{{[^}}]*\\b{label}=\"", RegexOptions.Multiline), $"{file}: {selector.Value}");
            }
        }

        // The latency alert excludes this route by its name.
        Assert.Contains("kind=\"read-events\"", metrics, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("alerts.yml")]
    [InlineData("dashboard.json")]
    public async Task Long_polls_do_not_count_as_slow_requests(string file)
    {
        var lines = await File.ReadAllLinesAsync(Checkout.PathOf($"docs/examples/{file}"));
        var queries = Array.FindAll(lines, line => line.Contains("request_duration_seconds_bucket", StringComparison.Ordinal));

        Assert.NotEmpty(queries);
        foreach (var kind in new[] { new AwaitEvents(new("", default), new([], [], []), default).Kind, new AwaitBlock(0, 1, default).Kind })
        {
            Assert.All(queries, query => Assert.Matches($"kind!~[^}}]*{kind}", query));
        }
    }

    [Fact]
    public async Task Each_work_in_the_background_has_a_row_a_gauge_and_an_alert_that_agree()
    {
        var (metrics, docs) = (await ReadMetricsAsync(), Checkout.PathOf("docs"));
        var alerts = (await File.ReadAllTextAsync(Path.Combine(docs, "examples/alerts.yml"))).Split("- alert: ").Skip(1)
            .ToDictionary(rule => rule.Split('\n')[0].Trim(), rule => rule.Split("annotations:")[0]);
        var rows = RowPattern().Matches(await File.ReadAllTextAsync(Path.Combine(docs, "operate/monitoring.md")))
            .Select(row => (Gauge: row.Groups[1].Value, Alert: row.Groups[2].Value)).ToArray();
        var works = Enum.GetNames<BackgroundWork>().Select(work => $"synod_background_trouble{{work=\"{work.ToLowerInvariant()}\"}}");

        Assert.Equal([.. works, "synod_webhooks", MirrorGauge], rows.Select(row => row.Gauge));
        Assert.All(rows, row => Assert.Contains(row.Gauge, alerts[row.Alert], StringComparison.Ordinal));
        Assert.All(
            Enum.GetNames<BackgroundWork>(),
            work => Assert.Matches($"(?m)^synod_background_trouble{{[^}}]*work=\"{work.ToLowerInvariant()}\"", metrics));
    }

    [Fact]
    public void A_warning_about_the_store_raises_its_gauge()
    {
        using var listener = new MeterListener();
        var values = new List<double>();
        using var monitor = new StoreMonitor(
            () => [], null, new WarningThresholds(), TimeProvider.System, NullLogger.Instance, () => ["It was set back."]);
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "synod.store.warning")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => values.Add(value));
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.Contains(1, values);
    }

    [Fact]
    public async Task The_gauges_of_a_certificate_count_seconds()
    {
        var lines = (await ReadMetricsAsync()).Split('\n');

        Assert.Equal(90 * 86_400, ValueOf("synod_certificate_lifetime_seconds"));
        Assert.InRange(ValueOf("synod_certificate_remaining_seconds"), 9 * 86_400, 10 * 86_400);

        double ValueOf(string name) => double.Parse(
            lines.Single(line => line.StartsWith(name + "{", StringComparison.Ordinal)).Split(' ')[1], CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Thousands_of_shards_have_a_series_each()
    {
        using var meter = new Meter(ShardTracing.Name);
        meter.CreateObservableGauge(
            "synod.shard.many",
            () => Enumerable.Range(0, 2_500).Select(shard => new Measurement<double>(1, KeyValuePair.Create("shard", (object?)shard))));

        var lines = (await ReadMetricsAsync()).Split('\n');

        Assert.Equal(2_500, lines.Count(line => line.StartsWith("synod_shard_many{", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Shards_that_have_gone_leave_their_room_to_others_in_a_compressed_OpenMetrics_answer()
    {
        var first = 0;
        using var meter = new Meter(ShardTracing.Name);
        meter.CreateObservableGauge(
            "synod.shard.passing",
            () => Enumerable.Range(first, 15_000).Select(n => new Measurement<double>(0.5, KeyValuePair.Create("shard", (object?)n))));
        await using var server = await SynodServer.StartAsync(new ServerOptions(_data, "http://127.0.0.1:0"), TextWriter.Null, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        await http.GetStringAsync("/metrics");
        first = 15_000;
        http.DefaultRequestHeaders.Add("Accept", "application/openmetrics-text");
        http.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");

        using var response = await http.GetAsync("/metrics");
        using var text = new StreamReader(new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        var lines = (await text.ReadToEndAsync()).TrimEnd().Split('\n');
        await server.StopAsync();

        Assert.Equal(["gzip"], response.Content.Headers.ContentEncoding);
        Assert.Equal(15_000, lines.Count(line => line.StartsWith("synod_shard_passing{", StringComparison.Ordinal)));
        Assert.Contains("synod_shard_passing{otel_scope_name=\"Synod.Runtime\",shard=\"29999\"} 0.5", lines);
        Assert.Single(lines, "# TYPE synod_shard_height gauge");
        Assert.Equal("# EOF", lines[^1]);
    }

    public void Dispose() => Directory.Delete(_data, recursive: true);

    /// <summary>The metrics of a server on which something happened, with those of a standby, a replica, tokens and blobs.</summary>
    private async Task<string> ReadMetricsAsync()
    {
        var (bank, key) = (LedgerName.Parse("bank"), new ShardKey(LedgerName.Parse("bank"), 0));
        using var signer = new TestSigner();
        var follower = new ShardStandby(
            key, new ShardPorts([], new MemoryShardIndex(), signer, new SeededEntropy(1), TimeProvider.System), new ShardOptions(),
            NullLogger.Instance);
        await using var server = await SynodServer.StartAsync(
            new ServerOptions(_data, "http://127.0.0.1:0") { SleepAfter = TimeSpan.FromHours(1) }, TextWriter.Null, default);
        await using var copy = await ReplicaDirectory.OpenOrCreateAsync(Path.Combine(_data, "copy"), TimeProvider.System);
        using var ofCopy = new ReplicaGauges(
            new ReadReplica(copy.PortsFor([], TimeProvider.System), [], new ShardOptions(), NullLoggerFactory.Instance));
        var note = new BackupNoteFile(_data);
        await note.WriteAsync(new Timestamp(1), default);
        using var backedUp = new StoreMonitor(() => [], note, new WarningThresholds(), TimeProvider.System, NullLogger.Instance);
        using var tokens = new TroubleGauge(BackgroundWork.Tokens, () => null);
        using var gauges = new ShardGauges(() => [], () => [follower], () => false);
        using var certificate = MonitorCertificate();
        await using var index = IndexDirectory.OpenCache(
            Path.Combine(_data, "cache"), new MemoryBlobs(), new BlobIndexOptions(new string('a', 32), new byte[32]));
        await index.HeightAsync(key, default);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        await Patient.Client(http).CreateLedgerAsync(bank);
        await http.GetStringAsync("/v1/ledgers/bank/events?wait=0");
        await http.GetByteArrayAsync("/v1/ledgers/bank/shards/0/blocks");
        await http.GetAsync("/v1/ledgers/none");
        var metrics = await http.GetStringAsync("/metrics");
        await server.StopAsync();
        return metrics;
    }

    private CertificateMonitor MonitorCertificate()
    {
        var (path, now) = (Path.Combine(_data, "tls.pem"), DateTimeOffset.UtcNow);
        File.WriteAllText(path, Certificates.CreatePem("ledger", now.AddDays(-80), now.AddDays(10)));
        return new CertificateMonitor(CertificateFile.Open(path, null, "https://*", _ => { })!, TimeProvider.System, NullLogger.Instance);
    }

    [GeneratedRegex(@"\| `(synod_[^`]+)` \| `(Synod\w+)` \|")]
    private static partial Regex RowPattern();

    [GeneratedRegex(@"\b(synod|dotnet)_[a-z_]*[a-z]\b")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"\b((?:synod|dotnet)_[a-z_]+)\{(\w+)[!=]")]
    private static partial Regex SelectorPattern();
}
