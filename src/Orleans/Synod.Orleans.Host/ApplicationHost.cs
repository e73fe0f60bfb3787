using System.Security.Claims;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Storage;
using Synod.Gateway;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>The host of a silo with an application: one web application, so that grains and routes share its services.</summary>
/// <remarks>
/// The ledger's routes are endpoints of that application, as in an application's own silo. So its middleware sees every request, and may
/// block a thread: there is neither a fast path nor inline scheduling.
/// </remarks>
internal sealed class ApplicationHost : ISiloHosts
{
    private readonly SiloProgram.Application _program;
    private readonly IClusterKind _kind;
    private readonly TextWriter _output;
    private readonly StartingServer _starting;
    private readonly ReminderPause _reminders;
    private readonly WebApplication _app;

    // Null if the application has no grains, or a default storage of its own.
    private readonly IGrainStateStore? _grainState;
    private bool _isGatewayMapped;

    /// <exception cref="SiloStartException">The application's configuration fails, or does not fit this host.</exception>
    public ApplicationHost(SiloProgram.Application program, SiloOptions options, IClusterKind kind, GatewayHost host, TextWriter output)
    {
        _program = program;
        _kind = kind;
        _output = output;
        _starting = new StartingServer(host);
        _reminders = new ReminderPause(output.WriteLine);

        var builder = host.CreateBuilder();
        AddLedger(builder, options, kind, host);
        RunApplicationCode(() => program.ConfigureBuilder(builder));
        if (builder.Services.Any(service => service.ServiceType == typeof(HostedStore)))
        {
            throw new SiloStartException(
                "SynodHost adds the ledger itself. Remove the call of AddSynodLedger, and name the store with --store or SYNOD_STORE.");
        }

        // Orleans registers each storage under its name, and the default one without a name too.
        var hasDefaultStorage = builder.Services.Any(service => service.ServiceType == typeof(IGrainStorage) && !service.IsKeyedService);
        if (program.Grains.Count > 0 && !hasDefaultStorage)
        {
            _grainState = IGrainStateStore.Of(options.GrainStorage ?? throw new SiloStartException(
                "--grain-storage or SYNOD_GRAIN_STORAGE is missing. It names the place for the state of the application's grains."));
            builder.UseOrleans(_grainState.AddTo);
            AliasBinder.AddTo(builder.Services);
        }

        _starting.AddLastTo(builder.Services);
        _app = builder.Build();
    }

    public IServiceProvider Services => _app.Services;

    public IReadOnlyCollection<string> Addresses => [.. _app.Urls];

    public string ConsolePath => SiloRoutes.Home + "/";

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // Metrics are collected from here on, after the warm-up.
        Services.GetRequiredService<ScrapeEndpoint>();
        RunApplicationCode(() => _program.ConfigureApp?.Invoke(_app));
        if (!_isGatewayMapped)
        {
            // The gateway checks API keys. The application's fallback policy would turn them away, and the probes too.
            _app.MapSynodGateway().AllowAnonymous();
        }

        await _starting.ListenAsync(Services.GetRequiredService<ILedgerService>());
        var store = _kind.Store;
        await store.RunStartStepAsync(() => _reminders.LoadAsync(store.BackupNote!, cancellationToken), cancellationToken);
        if (_grainState is not null)
        {
            await _grainState.PrepareAsync(_kind.ServiceId, store.Origin, store.BackupNote!, _output.WriteLine, cancellationToken);
        }

        await _app.StartAsync(cancellationToken);
    }

    // The host's own stop has one deadline, which a slow request would use up before Orleans begins to leave.
    public async Task DrainAsync()
    {
        using var drain = new CancellationTokenSource(SiloCommand.MaxDrain);
        await Services.GetRequiredService<IServer>().StopAsync(drain.Token);
    }

    public Task LeaveAsync() => _app.StopAsync(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await _starting.DisposeAsync();
        await _app.DisposeAsync();
        if (_grainState is not null)
        {
            await _grainState.DisposeAsync();
        }
    }

    // The failure of a start is printed without a stack trace, but the application's developer needs one.
    private static void RunApplicationCode(Action configure)
    {
        try
        {
            configure();
        }
        catch (Exception e)
        {
            throw new SiloStartException($"The application's configuration has failed. {e}", e);
        }
    }

    private void AddLedger(WebApplicationBuilder builder, SiloOptions options, IClusterKind kind, GatewayHost host)
    {
        // The levels in the application's settings win over the silo's.
        SiloLog.AddTo(builder, options.Log);
        builder.Logging.AddConfiguration(builder.Configuration.GetSection("Logging"));

        var isTraced = host.AddServices(builder, SiloLog.ServiceName);
        builder.Services.AddSingleton(host.GatewayOptions).AddSingleton<IGatewayAdditions, ServiceRoutes>();
        builder.Services.AddSingleton<IStartupFilter, PublicAddress>();
        builder.UseOrleans(silo =>
        {
            silo.AddSynod(options, kind, host.Access, host.Certificate).AddSynodClient().AddOutgoingGrainCallFilter(_reminders);
            if (isTraced)
            {
                silo.AddActivityPropagation();
            }
        });
        builder.Services.Replace(ServiceDescriptor.Singleton(new MapSiloGateway(MapGateway)));
    }

    private IEndpointConventionBuilder MapGateway(WebApplication app, Func<ClaimsPrincipal, SynodCaller?>? callerOf)
    {
        _isGatewayMapped = true;
        return SiloRoutes.Map(app, callerOf);
    }
}
