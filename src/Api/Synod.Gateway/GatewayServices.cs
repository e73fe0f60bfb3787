using System.ComponentModel;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Synod.Gateway;

/// <summary>Registers what the gateway needs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GatewayServices
{
    /// <summary>
    /// Adds the gateway. The host also registers an <see cref="ILedgerService"/>, and calls
    /// <see cref="GatewayApplication.MapSynodGateway(WebApplication)"/> on its application.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="options">The limits; null for those of docs/reference/api/README.md.</param>
    /// <exception cref="ArgumentOutOfRangeException">A limit is not positive (the queue's may be zero).</exception>
    public static IServiceCollection AddSynodGateway(this IServiceCollection services, GatewayOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        options ??= new GatewayOptions();
        options.Check();
        services.AddSingleton(options);
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<BodyLimits>();
        services.TryAddSingleton(provider =>
            MemoryBudget.ForWrites(provider.GetRequiredService<GatewayOptions>().Memory, provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<AnswerTurns>();
        services.AddSingleton<RequestLimits>();
        services.AddSingleton<RequestRates>();
        services.AddSingleton<ReaderPermits>();
        services.TryAddSingleton(new AccessControl(entropy: null, TimeProvider.System));
        services.AddHostedService<WebhookService>();
        services.AddSingleton<GatewayMediator>();
        return services;
    }

    /// <summary>Makes the gateway require keys as soon as any exist.  To be called before <see cref="AddSynodGateway"/>.</summary>
    public static IServiceCollection AddSynodAccess(this IServiceCollection services, AccessControl access) =>
        services.AddSingleton(access).AddHostedService<AccessRefresh>();
}

/// <summary>Maps the routes of a silo whose gateway has services of its own.</summary>
internal delegate IEndpointConventionBuilder MapSiloGateway(WebApplication app, Func<ClaimsPrincipal, SynodCaller?>? callerOf);
