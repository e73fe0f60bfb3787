using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Synod.Engine.Access;
using Synod.Gateway;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans;

/// <summary>
/// Finds the caller of a request with the application's own login. It runs before the request enters the gateway, so the application's
/// code sees its own services, and handles its own exceptions. The gateway then admits or refuses the request.
/// </summary>
/// <param name="namedSchemes">The <see cref="SynodLoginOptions.Schemes"/>.</param>
internal sealed class ApplicationLogin(Func<ClaimsPrincipal, SynodCaller?> callerOf, IReadOnlyList<string> namedSchemes)
{
    /// <summary>
    /// Exempts an endpoint from the fallback policy, which would turn away API keys. <see cref="IdentifyAsync"/> applies that policy to
    /// users instead. A policy that the application has put on the endpoint stays in force.
    /// </summary>
    public static void ReplaceFallbackPolicy(EndpointBuilder endpoint)
    {
        if (!endpoint.Metadata.Any(one => one is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous))
        {
            endpoint.Metadata.Add(new InPlaceOfFallback());
        }
    }

    public async Task<HostLogin> IdentifyAsync(HttpContext http)
    {
        var schemes = await FindSchemesAsync(http);
        if (!await schemes.TryAuthenticateAsync())
        {
            return new HostLogin(IsSignedIn: false) { ReadChallengesAsync = schemes.ReadChallengesAsync };
        }

        var meetsPolicies = await MeetsFallbackPolicyAsync(http) && await MeetsDefaultPolicyAsync(http, schemes);
        if (!meetsPolicies || callerOf(http.User)?.Caller is not { Permissions.Count: > 0 } user)
        {
            return new HostLogin(IsSignedIn: true);
        }

        return new HostLogin(IsSignedIn: true, user, AuthorOf(http, user));
    }

    /// <summary>The caller that grains see behind one of the application's own routes, which has authenticated its user.</summary>
    public async Task<GrainCaller> IdentifyForGrainsAsync(HttpContext http)
    {
        if (!await CountsForSynodAsync(http) || callerOf(http.User)?.Caller is not { } user)
        {
            return GrainCaller.UnknownUser;
        }

        return GrainCaller.OfUser(user.Name, user.Permissions, AuthorOf(http, user));
    }

    /// <summary>The schemes that the application's own routes would take for this request.</summary>
    public async Task<LoginSchemes> FindSchemesAsync(HttpContext http)
    {
        // A fallback policy that names schemes refuses the users of all others, even those of the default scheme.
        if (await FindFallbackPolicyAsync(http) is { AuthenticationSchemes.Count: > 0 } fallback)
        {
            return new LoginSchemes(http, [.. fallback.AuthenticationSchemes, .. namedSchemes], includesDefault: false);
        }

        if (http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies)
        {
            return new LoginSchemes(http, namedSchemes, includesDefault: true);
        }

        var policy = await policies.GetDefaultPolicyAsync();
        return new LoginSchemes(http, [.. policy.AuthenticationSchemes, .. namedSchemes], includesDefault: true);
    }

    // With the current signing key: after a rotation, the silos then agree without a restart.
    private static AuthorId AuthorOf(HttpContext http, Caller user) =>
        AccessControl.AuthorOfUser(http.RequestServices.GetRequiredService<ClusterPorts>().Signer, user.Name);

    // The schemes that a route's policies name. The authorization middleware has replaced the user with theirs.
    private static async Task<IReadOnlyList<string>> FindSchemesOfRouteAsync(HttpContext http, IAuthorizationPolicyProvider policies)
    {
        var metadata = http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty;
        var policy = await AuthorizationPolicy.CombineAsync(
            policies, metadata.GetOrderedMetadata<IAuthorizeData>(), metadata.GetOrderedMetadata<AuthorizationPolicy>());
        return policy?.AuthenticationSchemes ?? [];
    }

    private static async Task<string[]> FindDefaultSchemeAsync(HttpContext http) =>
        http.RequestServices.GetService<IAuthenticationSchemeProvider>() is { } schemes
        && await schemes.GetDefaultAuthenticateSchemeAsync() is { } scheme
            ? [scheme.Name]
            : [];

    private static async Task<AuthorizationPolicy?> FindFallbackPolicyAsync(HttpContext http)
    {
        if (http.GetEndpoint()?.Metadata.GetMetadata<InPlaceOfFallback>() is null
            || http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies)
        {
            return null;
        }

        return await policies.GetFallbackPolicyAsync();
    }

    private static async Task<bool> MeetsFallbackPolicyAsync(HttpContext http) =>
        await FindFallbackPolicyAsync(http) is not { } policy || await MeetsAsync(http, policy);

    private static async Task<bool> MeetsAsync(HttpContext http, AuthorizationPolicy policy)
    {
        var result = await http.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(http.User, http, policy);
        return result.Succeeded;
    }

    // True if Synod's routes would pass this user to the application's function. The application's own route may admit more users: those
    // who fail the fallback policy, and those of other schemes, which may stand for half a login.
    private async Task<bool> CountsForSynodAsync(HttpContext http)
    {
        if (http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies)
        {
            return true;
        }

        var fallback = await policies.GetFallbackPolicyAsync();
        if (fallback is not null && !await MeetsAsync(http, fallback))
        {
            return false;
        }

        var defaultScheme = await FindDefaultSchemeAsync(http);
        var ofRoute = await FindSchemesOfRouteAsync(http, policies);
        var unnamed = (ofRoute.Count > 0 ? ofRoute : defaultScheme).Except(namedSchemes);
        if (fallback is { AuthenticationSchemes.Count: > 0 })
        {
            return !unnamed.Except(fallback.AuthenticationSchemes).Any();
        }

        var others = unnamed.Except(defaultScheme).ToList();
        var policy = await policies.GetDefaultPolicyAsync();
        return others.Count == 0 || (others.All(policy.AuthenticationSchemes.Contains) && await MeetsAsync(http, policy));
    }

    // A scheme that counts only because the default policy names it comes with that policy's requirements, such as the token's tenant.
    private async Task<bool> MeetsDefaultPolicyAsync(HttpContext http, LoginSchemes schemes)
    {
        if (schemes is not { AreOfDefaultPolicy: true, Accepted: { } scheme } || namedSchemes.Contains(scheme))
        {
            return true;
        }

        var policies = http.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>();
        return await MeetsAsync(http, await policies.GetDefaultPolicyAsync());
    }

    private sealed class InPlaceOfFallback : IAllowAnonymous;
}
