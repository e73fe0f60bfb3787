using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// Gives each request to the application's own routes a <see cref="GrainCaller"/>. An anonymous request gets one too, since a grain takes a
/// call without a caller for one of the application's own.
/// </summary>
internal static class RouteCallers
{
    /// <summary>Adds the middleware, if the silo's grains know their callers. It must run after the application's authentication.</summary>
    /// <param name="login">Describes the application's users; null if it describes none.</param>
    /// <param name="synodRoutes">Synod's own routes, which identify their callers themselves.</param>
    public static void Use(WebApplication app, ApplicationLogin? login, IEndpointConventionBuilder synodRoutes)
    {
        if (!app.Services.GetRequiredService<IOptions<GrainAccessOptions>>().Value.KnowsCallers)
        {
            return;
        }

        synodRoutes.WithMetadata(new WithoutCaller());
        app.Use((http, next) => IsWithoutCaller(http) ? next(http) : RunAsUserAsync(http, next, login));
    }

    private static bool IsWithoutCaller(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<WithoutCaller>() is not null;

    private static async Task RunAsUserAsync(HttpContext http, RequestDelegate next, ApplicationLogin? login)
    {
        var isSignedIn = http.User.Identities.Any(identity => identity.IsAuthenticated);
        GrainCaller.Begin(isSignedIn && login is not null ? await login.IdentifyForGrainsAsync(http) : GrainCaller.UnknownUser);
        await next(http);
    }

    /// <summary>Marks an endpoint whose requests get no caller.</summary>
    internal sealed class WithoutCaller;
}
