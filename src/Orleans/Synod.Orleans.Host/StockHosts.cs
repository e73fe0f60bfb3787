using Synod.Gateway;
using Synod.Grains;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>The hosts of a silo without an application. The gateway is a host of its own, and starts first.</summary>
internal sealed class StockHosts : ISiloHosts
{
    private readonly IHost _silo;
    private readonly Func<WebApplication> _buildGateway;

    // Null until the start, since metrics and traces are collected from its construction on.
    private WebApplication? _gateway;

    public StockHosts(SiloProgram.Stock program, SiloOptions options, IClusterKind kind, GatewayHost host)
    {
        _silo = BuildSilo(options, kind, host);
        _buildGateway = () => BuildGateway(program, options, kind.Store, host);
    }

    public IServiceProvider Services => _silo.Services;

    public IReadOnlyCollection<string> Addresses => [.. _gateway!.Urls];

    public string? ConsolePath => null;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _gateway = _buildGateway();

        // If either host stops, the other stops too.
        var silo = Services.GetRequiredService<IHostApplicationLifetime>();
        silo.ApplicationStopping.Register(_gateway.Lifetime.StopApplication);
        _gateway.Lifetime.ApplicationStopping.Register(silo.StopApplication);

        await _gateway.StartAsync(cancellationToken);
        await _silo.StartAsync(cancellationToken);
    }

    public Task DrainAsync() => _gateway!.StopAsync(CancellationToken.None);

    public Task LeaveAsync() => _silo.StopAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }

        _silo.Dispose();
    }

    private static IHost BuildSilo(SiloOptions options, IClusterKind kind, GatewayHost host)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        SiloLog.AddTo(builder, options.Log);
        var isTraced = builder.ExportTelemetry(SiloLog.ServiceName, hasTraces: false);
        builder.UseOrleans(silo =>
        {
            silo.AddSynod(options, kind, host.Access, host.Certificate);
            silo.AddApiGrain(_ => new GatewayPipeline());
            if (isTraced)
            {
                silo.AddActivityPropagation();
            }
        });
        return builder.Build();
    }

    private WebApplication BuildGateway(SiloProgram.Stock program, SiloOptions options, Store store, GatewayHost host)
    {
        var ledgers = Services.GetRequiredService<ILedgerService>();
        var subscriptions = Services.GetRequiredService<SubscriptionMonitor>();
        var gateway = host.Build(SiloLog.ServiceName, ledgers, new LastBackup(() => store.BackupNote), builder =>
        {
            // Saves each request two changes of thread: it runs on the pool thread that received it, and its answer is sent by the thread
            // that wrote it. So a request must never block a thread while it waits for its body.
            builder.WebHost.UseSockets(sockets => sockets.UnsafePreferInlineScheduling = true);
            builder.Services.Configure<HostOptions>(stop => stop.ShutdownTimeout = SiloCommand.MaxDrain);
            builder.Services.AddSingleton<IStartupFilter>(Services.GetRequiredService<GatewayPipeline>());
            builder.Services.AddSingleton<IClusterSubscriptions>(new ClusterSubscriptions(subscriptions));
            SiloLog.AddTo(builder, options.Log);
        });
        program.MapPreviews?.Invoke(gateway);
        return gateway;
    }
}
