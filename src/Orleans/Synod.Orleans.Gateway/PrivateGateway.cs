using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Grains;
using Synod.Runtime;

namespace Synod.Orleans;

/// <summary>The gateway of an application's own silo. It is built for the first request and never started, so it has no port.</summary>
internal sealed class PrivateGateway : IDisposable
{
    private static readonly string[] HostNameKeys = [WebHostDefaults.ServerUrlsKey, "AllowedHosts"];

    private readonly WebApplication _app;
    private readonly GatewayPipeline _pipeline = new();

    public PrivateGateway(
        ClusterLedgers ledgers, ClusterPorts ports, MemoryBudget memory, ILoggerFactory logs, IHostApplicationLifetime silo,
        IConfiguration configuration, PrefixDeclarations prefixes, AwaitDeclarations declarations, SubscriptionMonitor subscriptions,
        GatewayOptions? options = null, IGatewayAdditions? additions = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();

        // A store without keys answers only these host names. The "*" of ASP.NET's templates must not turn that guard off.
        builder.Configuration.AddInMemoryCollection(
            HostNameKeys.Where(key => configuration[key] != "*").ToDictionary(key => key, key => configuration[key]));

        // A store without keys has users too, whose author ids a search needs.
        var access = ports.Access ?? new AccessControl(entropy: null, TimeProvider.System);
        access.KnowAuthorsBy(ports.Signer);
        builder.Services.AddSingleton(access);

        // Not as a guest, which leaves access control to its host.
        builder.Services.AddRouting().AddSingleton(logs).AddSingleton(memory).AddSingleton<ILedgerService>(ledgers)
            .AddSingleton(new LastBackup(() => ports.BackupNote)).AddSingleton(prefixes)
            .AddSingleton<IClusterSubscriptions>(new ClusterSubscriptions(subscriptions))
            .AddSynodGateway((options ?? new GatewayOptions()) with { IsGuest = false, IsInOwnSilo = true });
        additions?.AddServices(builder.Services);
        _app = builder.Build();
        _pipeline.Attach(_app);
        _app.Use((http, next) => AfterDeclarationsAsync(http, next, declarations));
        _app.UseSynodFastPathInMemory();
        _app.MapSynodGateway();
        additions?.Map(_app);
        _app.UseEndpoints(_ => { }).Build();
        silo.ApplicationStopping.Register(_app.Lifetime.StopApplication);
    }

    public static void AddTo(ISiloBuilder silo)
    {
        silo.Services.TryAddSingleton<PrivateGateway>();
        SiloStart.AddTo(silo.Services);
        silo.Services.TryAddSingleton(new MapSiloGateway(SiloRoutes.Map));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IPostConfigureOptions<CookieAuthenticationOptions>, IdleCookies>());
        silo.AddApiGrain(services => services.GetRequiredService<PrivateGateway>()._pipeline);
        LedgerDeclarations.AddLastTo(silo.Services);
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, DeclaredChartFilter>());
        silo.Services.Replace(ServiceDescriptor.Singleton(DeclareOnce));
    }

    /// <summary>A client for the silo's own code. Without a key it may do everything, and with one only what that permits.</summary>
    public static SynodClient CreateClient(IServiceProvider services, SynodClientOptions? options) =>
        CreateClient(services, options, services.GetRequiredService<AwaitDeclarations>());

    public void Dispose() => ((IDisposable)_app).Dispose();

    // Grains take calls as soon as the silo has joined, before its host has started. So the first call may have to begin this.
    private static AwaitDeclarations DeclareOnce(IServiceProvider services)
    {
        var client = CreateClient(services, options: null, _ => Task.CompletedTask);
        var declarations = services.GetRequiredService<LedgerDeclarations>();
        return new SharedRun(ApplyAsync).WaitAsync;

        async Task ApplyAsync()
        {
            // The caller that happens to come first is not the author of the declarations.
            GrainCaller.Begin(null);
            await declarations.ApplyUntilStopAsync(client);
        }
    }

    private static SynodClient CreateClient(IServiceProvider services, SynodClientOptions? options, AwaitDeclarations declarations)
    {
        var sender = new BufferedRequest(IsTrusted: options?.ApiKey is null) { TakesModel = true };
        GatewayPipeline? gateway = null;
        return new SynodClient(new ApiCallTransport(SendAsync), ApiCallTransport.Address, options, declarations: null)
        {
            // The client only completes creations. The gateway sets the charts before writes.
            Prefixes = services.GetRequiredService<PrefixDeclarations>(),
        };

        async Task<ApiReply> SendAsync(ApiCall call, CancellationToken cancellationToken)
        {
            gateway ??= await AwaitGatewayAsync(services, cancellationToken);
            await declarations(cancellationToken);
            return await gateway.SendAsync(call, sender, cancellationToken).WaitAsync(cancellationToken);
        }
    }

    private static async Task<GatewayPipeline> AwaitGatewayAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var joined = services.GetRequiredService<SiloReadiness>().Joined;
        await services.GetRequiredService<SiloStart>().RequireAsync(cancellationToken);
        await joined.WaitAsync(cancellationToken);
        return services.GetRequiredService<GatewayPipeline>();
    }

    // A web server may start before the silo. Requests in memory have waited already, or are those of the declarations.
    private static async Task AfterDeclarationsAsync(HttpContext http, RequestDelegate next, AwaitDeclarations declarations)
    {
        if (http.Features.Get<BufferedRequest>() is null && http.Request.Path.StartsWithSegments("/v1/ledgers"))
        {
            try
            {
                await declarations(http.RequestAborted).WaitAsync(Timeouts.Submit, http.RequestAborted);
            }
            catch (TimeoutException)
            {
                var starting = new UnavailableException(UnavailableReason.Starting, "The declared ledgers are not set up yet. Try again.");
                await new ProblemAnswer(ProblemMapper.ProblemOf(starting)).ExecuteAsync(http);
                return;
            }
        }

        await next(http);
    }
}
