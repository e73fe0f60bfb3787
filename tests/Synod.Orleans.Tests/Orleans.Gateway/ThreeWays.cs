using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Embedded;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Gateway;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>The ledgers of one silo: over HTTP, embedded, and over the grains of a client app.</summary>
public abstract class ThreeWays : IAsyncLifetime, IDisposable
{
    private static readonly GatewayOptions Options = new() { AllowsPrivateWebhooks = true };

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new();
    private WebApplication _web = null!;

    private protected TheirSilo Silo { get; private set; } = null!;

    protected IHost App { get; private set; } = null!;

    protected AccessControl Access => Silo.Services.GetRequiredService<ClusterPorts>().Access!;

    protected ISynodClient InProcess => EmbeddedClient.Create(new OpenLedgers(Silo.Ledgers), new(), Options);

    public async Task InitializeAsync()
    {
        Silo = await TheirSilo.StartAsync(null, silo => SendNoWebhooks(
            silo.AddSynodLedger(options => (options.Data, options.DeletionGrace) = (_scratch.Data, TimeSpan.Zero))
                .AddSynodClient().Services.AddSingleton(Options)));
        App = await Silo.ConnectAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        SendNoWebhooks(builder.Services.AddSingleton(Silo.Ledgers).AddSingleton(Access).AddSynodGateway(Options));
        _web = builder.Build();
        _web.MapSynodGateway();
        await _web.StartAsync();
        _http.BaseAddress = new Uri(_web.Urls.Single());
    }

    public async Task DisposeAsync()
    {
        await _web.DisposeAsync();
        await App.StopAsync();
        App.Dispose();
        await Silo.DisposeAsync();
    }

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
        GC.SuppressFinalize(this);
    }

    protected ISynodClient OverHttp(string? key = null) => new SynodClient(_http, new() { ApiKey = key });

    protected ISynodClient OverGrains(string? key = null) => new ApiConnection().CreateClient(App.Services, new() { ApiKey = key });

    // A delivery records its progress in the chain, between two calls that are compared.
    private static void SendNoWebhooks(IServiceCollection services) =>
        services.Remove(services.Single(service => service.ImplementationType == typeof(WebhookService)));

    private sealed record OpenLedgers(ILedgerService Ledgers) : ILedgerHost
    {
        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) => new(Ledgers);
    }
}
