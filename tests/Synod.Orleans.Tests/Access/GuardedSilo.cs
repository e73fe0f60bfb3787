using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Client;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>A web silo with the API, Synod's grains, subscriptions and the application's grains, and its client app.</summary>
internal sealed class GuardedSilo : IGatewayAdditions, IAsyncDisposable
{
    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private WebApplication _app = null!;
    private IEndpointRouteBuilder _gateway = null!;
    private IHost _client = null!;

    public IServiceProvider Services => _app.Services;

    /// <summary>The silo's own client, which may do everything.</summary>
    public ISynodClient Ledger => Services.GetRequiredService<ISynodClient>();

    public IReadOnlyList<string> RootPaths => [];

    /// <summary>The routes, over HTTP.</summary>
    public IEnumerable<WayIn> Routes => WaysIn.OfRoutes(Endpoints, _http);

    /// <summary>The routes, as a client app reaches them through <see cref="IApiGrain"/>.</summary>
    public IEnumerable<WayIn> RoutesOverGrains => WaysIn.OfRoutes(
        Endpoints, new ApiConnection().CreateTransport(_client.Services), ApiCallTransport.Address);

    private IEnumerable<Endpoint> Endpoints => _gateway.DataSources.SelectMany(one => one.Endpoints);

    public static async Task<GuardedSilo> StartAsync(Action<ISiloBuilder> addLedger)
    {
        var silo = new GuardedSilo();
        var gatewayPort = FreePort();
        silo._app = silo.Build(addLedger, gatewayPort);
        await silo._app.StartAsync();
        silo._http.BaseAddress = new Uri(silo._app.Urls.Single());

        var client = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        client.UseOrleansClient(orleans => orleans.UseLocalhostClustering(gatewayPort));
        client.Services.LiftOrleansTimeouts();
        silo._client = client.Build();
        await silo._client.StartAsync();

        // The first request builds the gateway.
        await silo.Ledger.ReadCallerAsync();
        return silo;
    }

    /// <summary>The methods of a grain interface, as a client app calls them.</summary>
    public IEnumerable<WayIn> MethodsOf(Type contract)
    {
        var grains = _client.Services.GetRequiredService<IGrainFactory>();
        var silo = Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        IAddressable grain = contract.Name switch
        {
            nameof(ILedgerGrain) => grains.GetGrain<ILedgerGrain>("bank"),
            nameof(IShardGrain) or nameof(IStandbyGrain) => grains.GetGrain(contract, "bank/0"),
            nameof(ISlotGrain) => grains.GetGrain<ISlotGrain>("bank/0/1/99"),
            nameof(ISiloGrain) => grains.GetGrain<ISiloGrain>(silo.ToParsableString()),
            nameof(ILinkGrain) => grains.GetGrain<ILinkGrain>(LinkKey.Of(silo, silo)),
            nameof(ISubscriptionGrain) => grains.GetGrain<ISubscriptionGrain>("bank:IWatcher"),
            nameof(IEventSender) => grains.GetGrain<ISubscriptionGrain>("bank:IWatcher").AsReference<IEventSender>(),
            nameof(IPrefixSubscriptionGrain) => grains.GetGrain<IPrefixSubscriptionGrain>("bank*:IClerk"),
            nameof(IWatchGrain) => grains.GetGrain<IWatchGrain>(WatchGrain.KeyOf(Services.GetServices<Subscription>())),
            nameof(IClerk) or nameof(ISynodSubscriber) => grains.GetGrain<IClerk>("bank/till"),
            nameof(ISynodBatchSubscriber) => grains.GetGrain<IBatchWatcher>("bank/till"),
            _ => grains.GetGrain(contract, 0),
        };
        return WaysIn.OfGrain(contract, grain);
    }

    public void AddServices(IServiceCollection gateway)
    {
    }

    public void Map(WebApplication gateway) => _gateway = gateway;

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _client.StopAsync();
        _client.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    private WebApplication Build(Action<ISiloBuilder> addLedger, int gatewayPort)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IGatewayAdditions>(this);
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo =>
        {
            addLedger(silo.UseLocalhostClustering(FreePort(), gatewayPort));
            new Subscribers().AddTo(silo.AddSynodClient().CheckSynodCallers());
            silo.AddSynodSubscription<IWatcher>("bank").AddSynodSubscriptions<IClerk>("bank");
        });
        var app = builder.Build();

        // Only some routes are at the root too, but all are below /synod.
        app.Use((http, next) =>
        {
            http.Request.Path = SiloRoutes.Home + http.Request.Path;
            return next(http);
        });
        app.UseRouting();
        app.MapSynodGateway().AllowAnonymous();
        return app;
    }
}
