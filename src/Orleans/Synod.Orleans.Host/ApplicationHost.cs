using Microsoft.AspNetCore.Hosting.Server;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>The host of a deployed silo with an application. It adds the grain storage, and answers probes during the start.</summary>
internal sealed class ApplicationHost : ISiloHosts
{
    private readonly SiloApplication _application;
    private readonly IClusterKind _kind;
    private readonly TextWriter _output;
    private readonly StartingServer _starting;
    private readonly ReminderPause _reminders;
    private readonly WebApplication _app;

    // Null if the application has no grains, or a default storage of its own.
    private readonly IGrainStateStore? _grainState;

    /// <exception cref="SiloStartException">The application's configuration fails, or does not fit this host.</exception>
    public ApplicationHost(SiloProgram.Application program, SiloOptions options, IClusterKind kind, GatewayHost host, TextWriter output)
    {
        _kind = kind;
        _output = output;
        _starting = new StartingServer(host);
        _reminders = new ReminderPause(output.WriteLine);

        _application = new SiloApplication(program, options, kind, host);
        var builder = _application.Builder;
        builder.UseOrleans(silo => silo.AddOutgoingGrainCallFilter(_reminders));
        RunApplicationCode(_application.AddServices);
        if (_application.NeedsGrainStorage)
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
        RunApplicationCode(() => _application.MapRoutes(_app));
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
        catch (Exception e) when (e is not SiloStartException)
        {
            throw new SiloStartException($"The application's configuration has failed. {e}", e);
        }
    }
}
