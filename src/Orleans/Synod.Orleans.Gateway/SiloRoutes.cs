using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Synod.Gateway;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>
/// The endpoints of an application's own silo. They pass their requests to the <see cref="PrivateGateway"/>, so its middleware and JSON
/// options never touch the application's routes.
/// </summary>
internal static class SiloRoutes
{
    // The whole gateway is below this path. At the root, the console would hide the application's start page and static files.
    public const string Home = "/synod";

    // These are also at the root, as on a server.
    private static readonly string[] ApiPaths =
    [
        "/v1/ledgers", "/v1/keys", "/v1/key-log", "/v1/authors", "/v1/caller", "/v1/status", "/v1/heads", "/v1/clock", "/v1/format",
        "/v1/subscriptions", "/health/live", "/health/ready", "/health/voting", "/health/whole", "/health/timeline", "/health/key-changes",
    ];

    /// <param name="callerOf">Makes callers of the application's users; null if only keys count.</param>
    public static IEndpointConventionBuilder Map(WebApplication app, Func<ClaimsPrincipal, SynodCaller?>? callerOf)
    {
        // Lazy, since the store opens when the host starts. This mode does not keep an exception.
        var gateway = new Lazy<GatewayPipeline>(app.Services.GetRequiredService<GatewayPipeline>, LazyThreadSafetyMode.PublicationOnly);
        var options = app.Services.GetRequiredService<IOptions<SynodLoginOptions>>().Value;
        var all = app.MapGroup("").ExcludeFromDescription();
        all.Trust(new TrustedOrigins(options.TrustedOrigins));

        ApplicationLogin? login = null;
        ConsoleSession? session = null;
        if (callerOf is null)
        {
            options.RequireOnlyOrigins();
            all.NoteAccessDecision(app.Environment);
        }
        else
        {
            app.Services.GetRequiredService<KeylessCalls>().HasLogin = !app.Environment.IsDevelopment();
            login = new ApplicationLogin(callerOf, [.. options.Schemes]);
            session = new ConsoleSession(login, new WebPageGuard(app.Configuration, new GatewayOptions()), options.SignOutPath);
            session.Map(all.MapGroup(Home));
            ((IEndpointConventionBuilder)all).Finally(ApplicationLogin.ReplaceFallbackPolicy);
        }

        RouteCallers.Use(app, login, all);
        foreach (var path in ApiPaths.Concat(app.Services.GetService<IGatewayAdditions>()?.RootPaths ?? []))
        {
            // The order lets a route of the application win.
            var route = all.Map(path + "/{**rest}", http => ForwardAsync(http, PathString.Empty)).WithOrder(1);
            if (login is not null && path is ("/health/live" or "/health/ready"))
            {
                route.AllowAnonymous();
            }
        }

        all.Map(Home + "/{**rest}", http => ForwardAsync(http, Home));
        foreach (var page in ConsoleFiles.Pages)
        {
            all.Map(Home + page, ShowPageAsync);
        }

        return all;

        async Task ShowPageAsync(HttpContext http)
        {
            // The console's page names its files relative to its address, which therefore ends with a slash.
            if (http.Request.Path == Home)
            {
                await TypedResults.Redirect($".{Home}/").ExecuteAsync(http);
            }
            else if (session is null || await session.PreparePageAsync(http))
            {
                await gateway.Value.ForwardAsync(http, Home);
            }
        }

        async Task ForwardAsync(HttpContext http, PathString prefix)
        {
            if (login is not null)
            {
                http.Features.Set(await login.IdentifyAsync(http));
            }

            await gateway.Value.ForwardAsync(http, prefix);
        }
    }
}
