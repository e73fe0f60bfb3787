using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Synod.Gateway;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Puts the gateway into an application.</summary>
public static class GatewayApplication
{
    /// <summary>
    /// Maps the API of docs/reference/api/README.md and the health checks; without <see cref="GatewayOptions.IsGuest"/> also the OpenAPI
    /// document and the console. To be called once, and before the host adds anything that answers requests, since the gateway's errors are
    /// made by middleware around it.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Outside Development the routes refuse every caller until the application has decided who may call: with a policy on the result that
    /// asks for more than a login, with <c>AllowAnonymous()</c>, or in a silo with an API key. In Development they serve the application's
    /// own machine meanwhile (docs/guides/logins.md).
    /// </para>
    /// <para>
    /// In an Orleans silo with <c>AddSynodLedger().AddSynodClient()</c> it adds only endpoints, which check API keys. The console is then
    /// at <c>/synod/</c> (docs/reference/orleans.md).
    /// </para>
    /// </remarks>
    /// <exception cref="InvalidOperationException">The application has no ledger.</exception>
    /// <returns>A builder for all of these endpoints: <c>RequireAuthorization("staff")</c>, for example, protects them all.</returns>
    public static IEndpointConventionBuilder MapSynodGateway(this WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        if (app.Services.GetService<GatewayMediator>() is not null)
        {
            return MapOnOwnServices(app);
        }

        return app.Services.GetService<MapSiloGateway>()?.Invoke(app, callerOf: null) ?? throw new InvalidOperationException(
            "MapSynodGateway needs a ledger in this application. In an Orleans silo, call silo.AddSynodLedger().AddSynodClient(), "
            + "in that order. For an embedded ledger, call services.AddSynodLedger().");
    }

    /// <summary>
    /// Maps the API and the console in an Orleans silo, with the application's signed-in users as callers. API keys still work, the health
    /// checks stay public, and other anonymous requests are refused even if the store has no keys.
    /// </summary>
    /// <remarks>
    /// Outside Development, client apps and silos without the ledger are refused until the store has a key for them. Pages of other origins
    /// cannot use a login, not even with a token, unless <see cref="SynodLoginOptions"/> trusts them. See docs/guides/logins.md.
    /// </remarks>
    /// <param name="callerOf">
    /// Gets <see cref="HttpContext.User"/> for each request of a signed-in user who meets the application's fallback policy, if there is
    /// one. It returns null to refuse the user.
    /// </param>
    /// <exception cref="InvalidOperationException">The ledger is embedded, or the application has none.</exception>
    /// <returns>A builder for these endpoints. They need no <c>RequireAuthorization()</c>, which would turn away API keys.</returns>
    public static IEndpointConventionBuilder MapSynodGateway(this WebApplication app, Func<ClaimsPrincipal, SynodCaller?> callerOf)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(callerOf);
        if (app.Services.GetService<GatewayMediator>() is not null)
        {
            throw new InvalidOperationException(
                "Only an Orleans silo takes the application's users as callers: an embedded ledger has no access control, and would not "
                + "enforce their permissions. Call MapSynodGateway().RequireAuthorization(policy), which admits a user to everything.");
        }

        return app.Services.GetService<MapSiloGateway>()?.Invoke(app, callerOf) ?? throw new InvalidOperationException(
            "MapSynodGateway needs a ledger in this application. Call silo.AddSynodLedger().AddSynodClient(), in that order.");
    }

    /// <summary>
    /// Answers single transactions ahead of routing, which saves processor time. These requests bypass all later middleware and the
    /// conventions of endpoints, such as <c>RequireAuthorization()</c>: so it is only for a host whose access control is the gateway's own.
    /// To be called before <see cref="MapSynodGateway(WebApplication)"/>.
    /// </summary>
    internal static void UseSynodFastPath(this WebApplication app) => app.UseMiddleware<FastPath>(GatewayParts.From(app.Services));

    /// <summary>The same only for the requests of <c>ISynodClient</c> in a silo, to which no login of the application applies.</summary>
    internal static void UseSynodFastPathInMemory(this WebApplication app) => app.UseWhen(
        httpContext => httpContext.Features.Get<BufferedRequest>() is not null,
        inMemory => inMemory.UseMiddleware<FastPath>(GatewayParts.From(app.Services)));

    /// <summary>Maps the routes that every host has, and that an embedded client calls in memory.</summary>
    internal static void MapLedgerRoutes(IEndpointRouteBuilder api, bool mapsDeletion)
    {
        LedgerEndpoints.Map(api);
        if (mapsDeletion)
        {
            DeletionEndpoints.Map(api);
        }

        AccountEndpoints.Map(api);
        TransactionEndpoints.Map(api);
        JournalEndpoints.Map(api);
        PendingEndpoints.Map(api);
        BillingEndpoints.Map(api);
        BatchEndpoints.Map(api);
        ChartEndpoints.Map(api);
        MetadataEndpoints.Map(api);
        GrantEndpoints.Map(api);
        ErasureEndpoints.Map(api);
        EventEndpoints.Map(api);
        WebhookEndpoints.Map(api);
        BlockEndpoints.Map(api);
        TileEndpoints.Map(api);
        ReplicaEndpoints.MapBlocks(api);
    }

    private static RouteGroupBuilder MapOnOwnServices(WebApplication app)
    {
        var isGuest = app.Services.GetRequiredService<GatewayOptions>().IsGuest;
        if (isGuest)
        {
            // The application has routing, errors and documents of its own.
            app.UseWhen(
                httpContext => httpContext.Request.Path.StartsWithSegments("/v1/ledgers", StringComparison.Ordinal)
                    || httpContext.Request.Path == "/v1/clock/accept",
                own => own.UseMiddleware<ProblemMiddleware>().UseMiddleware<ConcurrencyMiddleware>());
        }
        else
        {
            app.UseMiddleware<ProblemMiddleware>();

            // Explicit, so that routing runs after the problem middleware and before the limiter, which reads the endpoint.
            app.UseRouting();
            app.UseMiddleware<AccessMiddleware>();
            app.UseMiddleware<ConcurrencyMiddleware>();
        }

        var all = app.MapGroup("");
        ((IEndpointConventionBuilder)all).Finally(AnswerHead);
        var parts = GatewayParts.From(app.Services);
        var api = all.MapGroup("").WithMetadata(parts);
        MapLedgerRoutes(api, mapsDeletion: !isGuest || parts.Options.MapsDeletion);
        if (!isGuest)
        {
            KeyEndpoints.Map(api);
            HeadEndpoints.Map(api, parts);
            SubscriptionEndpoints.Map(api);
        }

        HealthEndpoints.Map(all);
        if (isGuest)
        {
            AddGuestConventions(all, api, app);
        }
        else
        {
            StatusEndpoints.Map(all);
            StatusEndpoints.MapFormat(api);
            ReplicaEndpoints.MapSuccession(all);
            CallerEndpoints.Map(all);
            MapPages(all, app.Services);
            DocumentEndpoint.Map(all);
        }

        return all;
    }

    private static void AddGuestConventions(IEndpointConventionBuilder all, IEndpointConventionBuilder api, WebApplication app)
    {
        GuardOrigins(api, app);
        api.RequireAccessDecision();
        all.NoteAccessDecision(app.Environment);
        all.ExcludeFromDescription();
        all.Finally(YieldToOthers);
    }

    // Without trusted origins, the application's own CORS policy and cookies decide.
    private static void GuardOrigins(IEndpointConventionBuilder api, WebApplication app)
    {
        var login = app.Services.GetRequiredService<IOptions<SynodLoginOptions>>().Value;
        login.RequireOnlyOrigins();
        if (login.TrustedOrigins.Count > 0)
        {
            var guard = new WebPageGuard(app.Configuration, app.Services.GetRequiredService<GatewayOptions>());
            api.AdmitOnly(new TrustedOrigins(login.TrustedOrigins), guard);
        }
    }

    private static void MapPages(IEndpointRouteBuilder routes, IServiceProvider services)
    {
        if (services.GetRequiredService<GatewayOptions>().HasConsole)
        {
            routes.MapSynodConsole(services.GetService<SignIn>() is { ClientId: not null, Issuer: var issuer } ? new Uri(issuer) : null);
        }
        else
        {
            LandingPage.Map(routes);
        }
    }

    // Every route that answers GET answers HEAD (RFC 9110, section 9.3.2). The server leaves the body out.
    private static void AnswerHead(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault() is { HttpMethods: ["GET"] })
        {
            endpoint.Metadata.Add(new HttpMethodMetadata([HttpMethods.Get, HttpMethods.Head]));
        }
    }

    // The application may have health checks at the same paths.
    private static void YieldToOthers(EndpointBuilder endpoint) => ((RouteEndpointBuilder)endpoint).Order = 1;
}
