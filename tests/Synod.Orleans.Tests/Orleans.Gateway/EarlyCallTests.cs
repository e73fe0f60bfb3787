using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Gateway.Tests;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>A call to the ledger before its host has started works, or fails with its cause.</summary>
[Trait("Tier", "Thorough")]
public sealed class EarlyCallTests : IDisposable
{
    private const string TooEarly = "before its silo has started";

    private static readonly SynodClientOptions Options = new() { Retry = Patient.Retry };

    private readonly Scratch _scratch = new();
    private readonly LogSink _log = new();
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    [Fact]
    public async Task A_call_before_the_start_fails_and_one_after_it_works()
    {
        _builder.Services.AddSingleton<IHostedService>(new Starter(() => Task.CompletedTask));
        _builder.Services.AddSingleton<IHostedService>(new Starter(() => Task.CompletedTask));
        using var host = BuildSilo();

        var early = await Assert.ThrowsAsync<InvalidOperationException>(() => CreateAsync(host.Services));

        Assert.Contains(TooEarly, early.Message, StringComparison.Ordinal);
        await host.StartAsync();
        await CreateAsync(host.Services);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_hosted_service_that_holds_up_the_silo_fails_the_start()
    {
        _builder.Services.AddHostedService(services => new Starter(() => CreateAsync(services)));
        using var host = BuildSilo();

        var early = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Contains(TooEarly, early.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_background_service_waits_for_a_silo_that_a_slow_service_holds_up()
    {
        _builder.Services.AddHostedService<Worker>().AddHostedService(_ => new Starter(() => Eventually.TrueAsync(HasWarned)));
        using var host = BuildSilo();

        await host.StartAsync();

        await host.Services.GetServices<IHostedService>().OfType<Worker>().Single().ExecuteTask!;
        await host.StopAsync();
    }

    [Fact]
    public async Task A_silo_with_a_declared_ledger_starts_although_it_doubts_its_clock()
    {
        var declared = new LedgerDeclaration(LedgerName.Parse("declared")) { Chart = [new("*") { Asset = Asset.Parse("EUR/2") }] };
        var past = new WallClock(_scratch["clock"]);
        past.SetAhead(TimeSpan.FromDays(-800));
        var first = Host.CreateEmptyApplicationBuilder(null);
        first.Services.AddSingleton<TimeProvider>(past).DeclareSynodLedger(declared);
        using (var before = BuildSilo(first))
        {
            await before.StartAsync();
            await before.StopAsync();
        }

        _builder.Services.DeclareSynodLedger(declared);
        using var host = BuildSilo();
        await host.StartAsync();

        Assert.Equal("clock", (await Assert.ThrowsAsync<SynodProblemException>(() => CreateAsync(host.Services))).Problem.Code);
        await host.Services.GetRequiredService<ISynodClient>().AcceptClockAsync();
        await CreateAsync(host.Services);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_background_service_waits_for_a_silo_that_its_own_slow_start_holds_up()
    {
        _builder.Services.AddHostedService(services => new Worker(services) { WarmUp = () => Eventually.TrueAsync(HasWarned) });
        using var host = BuildSilo();

        await host.StartAsync();

        await host.Services.GetServices<IHostedService>().OfType<Worker>().Single().ExecuteTask!;
        await host.StopAsync();
    }

    [Fact]
    public async Task A_task_of_a_hosted_service_waits_for_a_silo_that_a_slow_service_holds_up()
    {
        var call = Task.CompletedTask;
        _builder.Services.AddSingleton<IHostedService>(services => new Starter(() =>
        {
            call = CreateAsync(services);
            return Task.CompletedTask;
        }));
        _builder.Services.AddSingleton<IHostedService>(_ => new Starter(() => Eventually.TrueAsync(() => call.IsCompleted || HasWarned())));
        using var host = BuildSilo();

        await host.StartAsync();

        Assert.Null(await Record.ExceptionAsync(() => call));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_client_app_is_told_to_start_first()
    {
        _builder.UseOrleansClient(client => client.UseLocalhostClustering(FreePort()).AddSynodClient(Options));
        using var host = _builder.Build();

        var early = await Assert.ThrowsAsync<NotSupportedException>(() => CreateAsync(host.Services));

        Assert.Contains("only after it has started", early.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _log.Dispose();
        _scratch.Dispose();
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    private static async Task CreateAsync(IServiceProvider services) =>
        Assert.True((await services.GetRequiredService<ISynodClient>().CreateLedgerAsync(LedgerName.Parse("bank"))).IsNew);

    private bool HasWarned() => _log.Lines.Any(line => line.Text.Contains(TooEarly, StringComparison.Ordinal));

    private IHost BuildSilo() => BuildSilo(_builder);

    private IHost BuildSilo(HostApplicationBuilder builder)
    {
        builder.Logging.AddProvider(_log);
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(FreePort(), FreePort()).AddSynodLedger(ledger => ledger.Data = _scratch.Data).AddSynodClient(Options));
        return builder.Build();
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Worker(IServiceProvider services) : BackgroundService
    {
        public Func<Task> WarmUp { get; init; } = () => Task.CompletedTask;

        public override async Task StartAsync(CancellationToken cancellationToken)
        {
            await base.StartAsync(cancellationToken);
            await WarmUp();
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => CreateAsync(services);
    }
}
