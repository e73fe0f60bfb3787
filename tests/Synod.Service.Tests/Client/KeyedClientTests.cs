using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Synod.Embedded.Tests;
using Synod.Ledger;

namespace Synod.Client.Tests;

/// <summary>An application with clients of several services.</summary>
public sealed class KeyedClientTests
{
    private static readonly LedgerName Bank = Samples.Bank;
    private static readonly SynodClientOptions Options = new() { Retry = Patient.Retry };
    private static readonly ChartRule Any = new("*") { Asset = Asset.Parse("EUR/2"), Overdraft = Overdraft.Unlimited };

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    [Fact]
    public async Task Each_client_has_its_own_declarations_and_handlers()
    {
        using var folder = new Scratch();
        await using var service = await TestApplication.StartAsync(services => services.AddSynodLedger(folder.Root).AddSynodTestLedger());
        var handled = new ConcurrentQueue<string>();
        _builder.Services.AddKeyedSynodClient("eu", service.Url, Options);
        _builder.Services.AddSingleton(handled).AddSynodTestLedger()
            .DeclareSynodLedger(new(Bank) { Chart = [Any] })
            .DeclareSynodLedger(new(Bank) { Chart = [Any], Shards = 2, ClientKey = "eu" })
            .DeclareSynodLedgers("tenant-", new() { Shards = 3, ClientKey = "eu" })
            .AddSynodEvents<Handler>(Bank, new() { Types = [EventType.Posted], ClientKey = "eu" });
        using var host = _builder.Build();
        await host.StartAsync();
        var own = host.Services.GetRequiredService<ISynodClient>();
        var eu = host.Services.GetRequiredKeyedService<ISynodClient>("eu");
        var tenant = LedgerName.Parse("tenant-1");

        Assert.Equal(2, (await service.Ledger.ReadLedgerAsync(Bank)).Shards);
        Assert.Equal(1, (await own.ReadLedgerAsync(Bank)).Shards);
        Assert.Equal(3, (await eu.CreateLedgerAsync(tenant)).Value.Shards);
        Assert.Equal(1, (await own.CreateLedgerAsync(tenant)).Value.Shards);

        await own.SubmitAsync(Bank, Samples.Transaction("at-home", 1));
        await eu.SubmitAsync(Bank, Samples.Transaction("in-eu", 1));
        await host.Services.WaitForSynodEventsAsync();
        await host.StopAsync();

        Assert.Equal(["in-eu"], handled);
    }

    [Fact]
    public async Task Each_client_has_its_own_handlers_of_http_and_its_own_health_check()
    {
        using var eu = new ScriptedService().Answers(200, "{}");
        using var us = new ScriptedService().Refuses(503, "no-quorum");
        _builder.Services.AddKeyedSynodClient("eu", "http://eu.test", Options).ConfigurePrimaryHttpMessageHandler(() => eu);
        _builder.Services.AddKeyedSynodClient("us", "http://us.test", Options).ConfigurePrimaryHttpMessageHandler(() => us);
        _builder.Services.AddHealthChecks()
            .AddKeyedSynod("eu").AddKeyedSynod("us", failureStatus: HealthStatus.Degraded).AddKeyedSynod("uk");
        using var host = _builder.Build();

        var report = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;

        Assert.Equal(HealthStatus.Healthy, report["synod:eu"].Status);
        Assert.Equal(HealthStatus.Degraded, report["synod:us"].Status);
        Assert.Contains("no ISynodClient with the key 'uk'", report["synod:uk"].Description, StringComparison.Ordinal);
        Assert.Null(host.Services.GetService<ISynodClient>());
    }

    [Fact]
    public async Task A_test_ledger_replaces_a_keyed_client_and_gets_its_declarations()
    {
        using var unused = new ScriptedService();
        _builder.Services.AddKeyedSynodClient("eu", "http://eu.test", Options).ConfigurePrimaryHttpMessageHandler(() => unused);
        _builder.Services.DeclareSynodLedger(new(Bank) { Chart = [Any], ClientKey = "eu" }).AddKeyedSynodTestLedger("eu");
        using var host = _builder.Build();
        await host.StartAsync();

        var paid = await host.Services.GetRequiredKeyedService<ISynodClient>("eu").SubmitAsync(Bank, Samples.Payment);

        Assert.True(paid.IsNew);
        Assert.Empty(unused.Requests);
    }

    [Theory]
    [InlineData(null, false, "give its key as ClientKey")]
    [InlineData("ue", false, "no ISynodClient with the key 'ue'")]
    [InlineData("ue", true, "no ISynodClient with the key 'ue'")]
    public async Task A_declaration_without_its_client_fails_the_start(string? key, bool hasPrefix, string expected)
    {
        var declared = new LedgerDeclaration(Bank) { ClientKey = key };
        var services = _builder.Services.AddKeyedSynodTestLedger("eu");
        _ = hasPrefix ? services.DeclareSynodLedgers("tenant-", declared) : services.DeclareSynodLedger(declared);
        using var host = _builder.Build();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Wrong_registrations_are_refused()
    {
        var services = _builder.Services.DeclareSynodLedger(new(Bank) { ClientKey = "eu" })
            .AddSynodEvents<Handler>(Bank, new() { ClientKey = "eu" });

        Assert.Throws<ArgumentException>(() => services.AddKeyedSynodClient(" ", "http://eu.test"));
        Assert.Throws<ArgumentException>(() => services.AddKeyedSynodClient("eu", "eu.test"));
        Assert.Throws<InvalidOperationException>(() => services.DeclareSynodLedger(new(Bank) { ClientKey = "eu" }));

        // The handler would keep one position for both ledgers.
        Assert.Throws<InvalidOperationException>(() => services.AddSynodEvents<Handler>(Bank, new() { ClientKey = "us" }));
    }

    private sealed class Handler(ConcurrentQueue<string> handled) : ISynodEventHandler
    {
        public Task<string?> ReadPositionAsync(LedgerName ledger, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

        public Task HandleAsync(LedgerName ledger, LedgerEvent happened, CancellationToken cancellationToken)
        {
            handled.Enqueue(happened.Subject);
            return Task.CompletedTask;
        }
    }
}
