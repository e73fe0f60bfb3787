namespace Synod.Silo;

/// <summary>
/// Answers for an application's silo until its own web server starts, which is after Orleans and the application's hosted services. It is
/// live, and answers all other requests with 503 <c>starting</c> and the silo's progress.
/// </summary>
internal sealed class StartingServer(GatewayHost host) : IHostedService, IAsyncDisposable
{
    private BareServer? _server;

    /// <summary>Makes this the last service that starts before the web server.</summary>
    public void AddLastTo(IServiceCollection services)
    {
        services.AddSingleton<IHostedService>(this);
        services.PostConfigure<HostOptions>(options => options.ServicesStartConcurrently = false);
    }

    public async Task ListenAsync(ILedgerService ledgers) => _server = await WaitingGateway.ListenAsync(
        host.Urls, host.Certificate, () => ledgers.Health.Unavailable?.Message ?? "The application is starting.");

    /// <summary>Leaves the addresses to the web server.</summary>
    public async Task StartAsync(CancellationToken cancellationToken) => await DisposeAsync();

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            await server.DisposeAsync();
        }
    }
}
