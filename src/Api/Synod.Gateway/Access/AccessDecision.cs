using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Synod.Gateway;

/// <summary>What an application has decided about the callers of the routes that <c>MapSynodGateway</c> gives it.</summary>
internal enum AccessDecision
{
    /// <summary>Nothing, or only that callers must sign in.</summary>
    None,

    /// <summary>The same, in the environment Development.</summary>
    NoneInDevelopment,

    /// <summary>It has called <c>AllowAnonymous()</c>.</summary>
    Anonymous,

    /// <summary>The routes have a policy that asks for more than a login. A request that reaches them has met it.</summary>
    Policy,
}

/// <summary>Reads the <see cref="AccessDecision"/> from the metadata of endpoints, and passes it on with their requests.</summary>
internal static class AccessDecisions
{
    /// <summary>The decision for a request's route; null if the route is not an application's.</summary>
    public static AccessDecision? Of(HttpContext http) => http.Features.Get<Noted>()?.Decision;

    /// <summary>Makes <see cref="Of"/> work for the requests of these endpoints.</summary>
    public static void NoteAccessDecision(this IEndpointConventionBuilder endpoints, IHostEnvironment environment) =>
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            Noted? noted = null;
            endpoint.RequestDelegate = async http =>
            {
                // At the first request, since a provider of policies is asynchronous.
                noted ??= new Noted(await ReadAsync(http, environment));
                http.Features.Set(noted);
                await next(http);
            };
        });

    /// <summary>Enforces the decision on the endpoints of an embedded ledger, which have no <see cref="AccessMiddleware"/>.</summary>
    public static void RequireAccessDecision(this IEndpointConventionBuilder endpoints) => endpoints.Finally(endpoint =>
    {
        var next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate =
            http => KeylessRequests.FindEmbeddedRefusal(http) is { } refusal ? new ProblemAnswer(refusal).ExecuteAsync(http) : next(http);
    });

    private static async Task<AccessDecision> ReadAsync(HttpContext http, IHostEnvironment environment)
    {
        // AllowAnonymous turns off every policy of the endpoint.
        var metadata = http.GetEndpoint()!.Metadata;
        if (metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            return AccessDecision.Anonymous;
        }

        if (await AsksForMoreThanLoginAsync(metadata, http.RequestServices))
        {
            return AccessDecision.Policy;
        }

        return environment.IsDevelopment() ? AccessDecision.NoneInDevelopment : AccessDecision.None;
    }

    // The default and the fallback policy do not count. They were written for the application's own routes, which its customers use.
    private static async Task<bool> AsksForMoreThanLoginAsync(EndpointMetadataCollection metadata, IServiceProvider services)
    {
        // ASP.NET Core fails a request that has bypassed its authorization middleware, but only if the endpoint has such an item.
        var demands = metadata.GetOrderedMetadata<IAuthorizeData>();
        if (demands.Count == 0)
        {
            return false;
        }

        var requirements = metadata.GetOrderedMetadata<AuthorizationPolicy>().SelectMany(policy => policy.Requirements).ToList();
        requirements.AddRange(metadata.GetOrderedMetadata<IAuthorizationRequirementData>().SelectMany(data => data.GetRequirements()));
        foreach (var name in demands.Select(demand => demand.Policy).Where(name => !string.IsNullOrWhiteSpace(name)))
        {
            var policy = await services.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(name!);
            requirements.AddRange(policy?.Requirements ?? []);
        }

        return demands.Any(demand => !string.IsNullOrWhiteSpace(demand.Roles))
            || requirements.Any(requirement => requirement is not DenyAnonymousAuthorizationRequirement);
    }

    private sealed record Noted(AccessDecision Decision);
}
