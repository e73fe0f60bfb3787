using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Synod.Client.Tests;
using Synod.Embedded.Tests;
using Synod.Ledger;
using Synod.Server.Shared.Tests;

namespace Synod.Client.Connections.Tests;

/// <summary>Clients that are registered by the names of their connections. The manual quotes this file.</summary>
[Collection(nameof(AloneInTheProcess))]
public sealed class ExampleTests
{
    [Fact]
    public async Task A_connection_gives_its_client_an_address_a_key_and_a_health_check()
    {
        var sent = new ConcurrentQueue<string>();
        var builder = CreateBuilder(
            ("ConnectionStrings:ledger", "http://ledger.test"), ("ConnectionStrings:archive", "http://archive.test"),
            ("Aspire:Synod:Client:ApiKey", "shared"), ("Aspire:Synod:archive:Client:ApiKey", "own"));
        builder.Services.ConfigureHttpClientDefaults(http => http.ConfigurePrimaryHttpMessageHandler(() => new ReadyService(sent)));

        builder.AddSynodClient("ledger");
        builder.AddKeyedSynodClient("archive");
        builder.AddKeyedSynodClient("ledger");
        builder.AddKeyedSynodClient("unchecked", settings => settings.DisableHealthChecks = true);

        var report = await CheckAsync(builder);
        Assert.Equal(HealthStatus.Healthy, report.Status);
        Assert.Equal(["synod:archive", "synod:ledger"], report.Entries.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(["archive.test Bearer own", "ledger.test Bearer shared"], sent.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(null, "The connection 'ledger' has no address.")]
    [InlineData("Endpoint=http://ledger.test;Key=secret", "ConnectionStrings:ledger must be a URL")]
    public async Task A_missing_or_wrong_address_shows_in_the_health_check_without_its_value(string? address, string expected)
    {
        var builder = CreateBuilder(("ConnectionStrings:ledger", address));
        builder.AddSynodClient("ledger");

        var check = (await CheckAsync(builder)).Entries["synod:ledger"];

        Assert.Equal(HealthStatus.Unhealthy, check.Status);
        Assert.StartsWith(expected, check.Description, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", check.Exception!.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Aspire:Synod:ledger:ApiKey", "'ApiKey'")]
    [InlineData("Aspire:Synod:ConnectionString", "set ConnectionStrings:ledger")]
    [InlineData("Aspire:Synod:Client:Addresses:0", "set ConnectionStrings:ledger")]
    public void A_misspelled_setting_and_an_address_for_all_connections_are_refused(string setting, string expected)
    {
        var builder = CreateBuilder((setting, "http://ledger.test"));

        var refusal = Assert.Throws<InvalidOperationException>(() => builder.AddSynodClient("ledger"));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_and_deliveries_are_traced_and_polls_are_not_though_the_sampler_takes_all(bool disablesTracing)
    {
        using var folder = new Scratch();
        await using var service = await TestApplication.StartAsync(services => services.AddSynodLedger(folder.Root).AddSynodTestLedger());
        using var exported = new ExportedSpans();
        var delivered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var builder = CreateBuilder(("ConnectionStrings:archive", service.Url));
        builder.Services.AddSingleton(delivered).AddOpenTelemetry()
            .WithTracing(traces => traces.SetSampler(new AlwaysOnSampler()).AddSource("System.Net.Http").AddProcessor(exported));

        builder.AddKeyedSynodClient("archive", settings =>
        {
            settings.Client = new SynodClientOptions { Retry = Patient.Retry };
            settings.DisableTracing = disablesTracing;
        });
        builder.Services.DeclareSynodLedger(Books.Ledger with { ClientKey = "archive" });
        builder.Services.AddSynodEvents<ArchiveEvents>(Books.Name, new() { ClientKey = "archive" });

        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredKeyedService<ISynodClient>("archive").SubmitAsync(Books.Name, Samples.Payment);
        await delivered.Task;
        await host.StopAsync();

        string[] urls = [.. exported.All.Select(span => span.GetTagItem("url.full")).OfType<string>()];
        Assert.Contains(urls, url => url.EndsWith("/transactions", StringComparison.Ordinal));
        Assert.Equal(disablesTracing, urls.Any(url => url.Contains("/events", StringComparison.Ordinal)));
        Assert.Equal(!disablesTracing, exported.All.Any(span => span.OperationName == "Synod SubmitAsync"));
        Assert.Equal(!disablesTracing, exported.All.Any(span => span.OperationName == "Synod events for ArchiveEvents"));
    }

    [Theory]
    [InlineData(ActivityTraceFlags.None)]
    [InlineData(ActivityTraceFlags.Recorded)]
    public async Task A_request_to_the_application_is_traced_though_it_claims_to_be_background_work(ActivityTraceFlags flags)
    {
        using var exported = new ExportedSpans();
        using var source = new ActivitySource("Shop");
        var builder = CreateBuilder();
        builder.Services.AddOpenTelemetry().WithTracing(traces =>
            traces.SetSampler(new AlwaysOnSampler()).AddSource(source.Name).AddSynodInstrumentation().AddProcessor(exported));
        using var host = builder.Build();
        await host.StartAsync();
        var caller = new ActivityContext(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), flags, isRemote: true);

        using (var request = source.CreateActivity("request", ActivityKind.Server, caller)!)
        {
            request.TraceStateString = "synod=background";
            request.Start();
            using var query = source.StartActivity("query", ActivityKind.Client);
            Assert.False(BackgroundTrace.Contains(query));
        }

        Assert.Equal(["query", "request"], exported.All.Where(span => span.Source == source).Select(span => span.OperationName));
    }

    private static HostApplicationBuilder CreateBuilder(params (string Key, string? Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(settings.Select(one => KeyValuePair.Create(one.Key, one.Value)));
        return builder;
    }

    private static async Task<HealthReport> CheckAsync(HostApplicationBuilder builder)
    {
        using var host = builder.Build();
        return await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
    }

    private static class Books
    {
        public static readonly LedgerName Name = LedgerName.Parse("shop");

        public static readonly LedgerDeclaration Ledger = new(Name)
        {
            Chart = [new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited }],
        };
    }

    private sealed class ArchiveEvents(TaskCompletionSource delivered) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

        public Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            delivered.TrySetResult();
            return Task.CompletedTask;
        }
    }

    private sealed class ExportedSpans : BaseProcessor<Activity>
    {
        public ConcurrentQueue<Activity> All { get; } = new();

        public override void OnEnd(Activity data) => All.Enqueue(data);
    }

    private sealed class ReadyService(ConcurrentQueue<string> sent) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            sent.Enqueue($"{request.RequestUri!.Host} {request.Headers.Authorization}");
            return Task.FromResult(new HttpResponseMessage());
        }
    }
}
