using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Synod.Hosting;

namespace Synod.Orleans;

/// <summary>The store that a silo's options name: opened with the silo, and closed with its services.</summary>
internal sealed partial class HostedStore : IAsyncDisposable
{
    public HostedStore(
        IOptions<SynodSiloOptions> options, ILocalSiloDetails silo, IHostApplicationLifetime host, IHostEnvironment environment,
        ILogger<HostedStore> log)
    {
        options.Value.IsDevelopment = environment.IsDevelopment();
        options.Value.OnWait = warning => LogWaiting(log, warning);

        // Blocks: Orleans builds the silo's manifest, which names the store, in a constructor that runs before any hosted service.
        (SiloStore, Access) = Task.Run(() => OpenAsync(options.Value, silo.SiloAddress.Endpoint.Port, host.ApplicationStopping))
            .GetAwaiter().GetResult();
        if (Store.IsNew)
        {
            LogCreated(log, Store.Place);
        }

        foreach (var warning in Store.Warnings)
        {
            LogStoreWarning(log, warning);
        }
    }

    public SiloStore SiloStore { get; }

    public Store Store => SiloStore.Store;

    /// <summary>The keys of callers, and the rule for callers while the store has none.</summary>
    public AccessControl Access { get; }

    public ValueTask DisposeAsync() => SiloStore.DisposeAsync();

    private static async Task<(SiloStore, AccessControl)> OpenAsync(
        SynodSiloOptions options, int siloPort, CancellationToken cancellationToken)
    {
        var opened = await options.OpenAsync(siloPort, cancellationToken);
        var store = opened.Store;
        var keyless = options.Open ? KeylessCallers.Everyone : KeylessCallers.OwnMachine;
        if (store.Keys is not { } keys)
        {
            return (opened, new AccessControl(entropy: null, TimeProvider.System) { Keyless = keyless });
        }

        try
        {
            var access = new AccessControl(new CryptographicEntropy(), TimeProvider.System) { Keyless = keyless };
            await store.RunStartStepAsync(() => access.OpenAsync(keys, cancellationToken), cancellationToken);
            return (opened, access);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    /// <summary>Your own silo has found no store.</summary>
    [LoggerMessage(EventId = 2302, Level = LogLevel.Information, Message = Store.CreationNotice + " in {Place}")]
    private static partial void LogCreated(ILogger log, string place);

    /// <summary>The store of your own silo needs attention.</summary>
    /// <seealso href="docs/operate/runbooks.md#the-store-warns"/>
    [LoggerMessage(EventId = 2303, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogStoreWarning(ILogger log, string warning);

    /// <summary>The start of your own silo waits for the store.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2304, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWaiting(ILogger log, string warning);
}

/// <summary>Reloads the keys periodically, since other processes create and revoke keys.</summary>
internal sealed class KeyRefresh(HostedStore store, ILogger<KeyRefresh> log) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        store.Access.KeepRefreshingAsync(TimeProvider.System, log, stoppingToken);
}
