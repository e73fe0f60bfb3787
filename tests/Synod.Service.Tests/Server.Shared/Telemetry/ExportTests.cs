using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Logs;
using Synod.Ledger;

namespace Synod.Server.Shared.Tests;

/// <summary>What a collector gets of a server that the standard variables point to it.</summary>
[Collection(nameof(AloneInTheProcess))]
public sealed class ExportTests : IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private readonly string _data = Directory.CreateTempSubdirectory("synod-").FullName;

    [Fact]
    public async Task A_payment_is_one_trace_from_the_request_to_the_vote()
    {
        await using var collector = await Collector.StartAsync();
        using var caller = new Activity("buy") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        await PayAsync(collector.Url);

        var traces = collector.Traces;
        Assert.Contains("synod-server", traces, StringComparison.Ordinal);
        foreach (var name in new[] { "submit-transactions", "block", "vote" })
        {
            Assert.Contains(name, traces, StringComparison.Ordinal);
        }

        // Every span carries the trace's id, and the server makes at least four spans.
        Assert.True(traces.Split(Encoding.Latin1.GetString(Convert.FromHexString(caller.TraceId.ToHexString()))).Length > 4);
    }

    [Theory]
    [InlineData(null, "of-attributes")]
    [InlineData("of-its-variable", "of-its-variable")]
    public async Task The_environment_names_the_service(string? name, string expected)
    {
        await using var collector = await Collector.StartAsync();
        Environment.SetEnvironmentVariable("OTEL_RESOURCE_ATTRIBUTES", "service.name=of-attributes,service.instance.id=the-third");
        Environment.SetEnvironmentVariable("OTEL_SERVICE_NAME", name);
        using var caller = new Activity("buy") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        await PayAsync(collector.Url);

        Assert.Contains(expected, collector.Traces, StringComparison.Ordinal);
        Assert.Contains("the-third", collector.Traces, StringComparison.Ordinal);
        Assert.DoesNotContain("synod-server", collector.Traces, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_log_message_has_its_values()
    {
        await using var collector = await Collector.StartAsync();
        ExportTo(collector.Url);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ExportTelemetry("synod-server", hasTraces: false);
        using var host = builder.Build();

        var log = LoggerMessage.Define<int>(LogLevel.Warning, default, "Shard {Shard} is slow.");
        log(host.Services.GetRequiredService<ILogger<ExportTests>>(), 7, null);
        host.Services.GetRequiredService<LoggerProvider>().Shutdown();

        Assert.Contains("Shard 7 is slow.", collector.Logs, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_the_variable_nothing_is_traced()
    {
        await PayAsync("");

        using var source = new ActivitySource(Engine.Ports.ShardTracing.Name);
        Assert.False(source.HasListeners());
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", null);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", null);
        Environment.SetEnvironmentVariable("OTEL_RESOURCE_ATTRIBUTES", null);
        Environment.SetEnvironmentVariable("OTEL_SERVICE_NAME", null);
        Directory.Delete(_data, recursive: true);
    }

    private static void ExportTo(string collector)
    {
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", collector);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf");
    }

    private async Task PayAsync(string collector)
    {
        ExportTo(collector);
        await using var server = await SynodServer.StartAsync(
            new ServerOptions(_data, "http://127.0.0.1:0"), TextWriter.Null, CancellationToken.None);
        using var http = new HttpClient { BaseAddress = new Uri(server.Addresses.Single()) };
        var client = Patient.Client(http);
        var (bank, ada) = (AccountId.Parse("bank"), AccountId.Parse("wallets:ada"));
        await client.CreateLedgerAsync(Shop);
        await client.OpenAccountsAsync(Shop, [
            new OpenAccount(bank, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited }, new OpenAccount(ada, Asset.Parse("EUR/2"))]);
        await client.SubmitAsync(Shop, new SubmitTransaction(TransactionId.Parse("t-1"), new Transfer(bank, ada, new Amount(1))));
        await server.StopAsync();
    }
}
