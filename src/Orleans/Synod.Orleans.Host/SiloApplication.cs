using System.Security.Claims;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Storage;
using Synod.Gateway;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Puts the ledger and an application into one web application, so that grains and routes share its services.</summary>
/// <remarks>
/// The ledger's routes are endpoints of that application, as in an application's own silo. So its middleware sees every request, and may
/// block a thread: there is neither a fast path nor inline scheduling.
/// </remarks>
internal sealed class SiloApplication
{
    private readonly SiloProgram.Application _program;
    private bool _isGatewayMapped;

    /// <summary>Begins the web application, with the ledger. It runs no code of the application.</summary>
    public SiloApplication(SiloProgram.Application program, SiloOptions options, IClusterKind kind, GatewayHost host)
    {
        _program = program;
        Builder = host.CreateBuilder(program.Settings);

        // The levels in the application's settings win over the silo's.
        SiloLog.AddTo(Builder, options.Log);
        Builder.Logging.AddConfiguration(Builder.Configuration.GetSection("Logging"));

        var isTraced = host.AddServices(Builder, SiloLog.ServiceName);
        Builder.Services.AddSingleton(host.GatewayOptions).AddSingleton<IGatewayAdditions, ServiceRoutes>();
        Builder.Services.AddSingleton<IStartupFilter, PublicAddress>();
        Builder.UseOrleans(silo =>
        {
            silo.AddSynod(options, kind, host.Access, host.Certificate).AddSynodClient();
            if (isTraced)
            {
                silo.AddActivityPropagation();
            }
        });
        Builder.Services.Replace(ServiceDescriptor.Singleton(new MapSiloGateway(MapGateway)));
    }

    public WebApplicationBuilder Builder { get; }

    /// <summary>True if the application has grains, and has added no default storage for them.</summary>
    /// <remarks>Orleans registers each storage under its name, and the default one without a name too.</remarks>
    public bool NeedsGrainStorage => _program.Grains.Count > 0
        && !Builder.Services.Any(service => service.ServiceType == typeof(IGrainStorage) && !service.IsKeyedService);

    /// <summary>Lets the application add its services.</summary>
    /// <exception cref="SiloStartException">They do not fit this host.</exception>
    public void AddServices()
    {
        _program.ConfigureBuilder(Builder);
        if (Builder.Services.Any(service => service.ServiceType == typeof(HostedStore)))
        {
            throw new SiloStartException(
                "SynodHost adds the ledger itself. Remove the call of AddSynodLedger, and name the store with --store or SYNOD_STORE.");
        }
    }

    /// <summary>Lets the application add its middleware and routes, and maps the ledger's if it has not. Metrics begin here.</summary>
    public void MapRoutes(WebApplication app)
    {
        app.Services.GetRequiredService<ScrapeEndpoint>();
        _program.ConfigureApp?.Invoke(app);
        if (!_isGatewayMapped)
        {
            // The gateway checks API keys. The application's fallback policy would turn them away, and the probes too.
            app.MapSynodGateway().AllowAnonymous();
        }
    }

    private IEndpointConventionBuilder MapGateway(WebApplication app, Func<ClaimsPrincipal, SynodCaller?>? callerOf)
    {
        _isGatewayMapped = true;
        return SiloRoutes.Map(app, callerOf);
    }
}
