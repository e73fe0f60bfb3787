using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Synod.Gateway;
using Synod.Grains;
using Synod.Runtime;

namespace Synod.Orleans;

/// <summary>
/// Finds the caller of a request with the application's own login. It runs before the request enters the gateway, so the application's
/// code sees its own services, and handles its own exceptions. The gateway then admits or refuses the request.
/// </summary>
internal sealed class ApplicationLogin(Func<ClaimsPrincipal, SynodCaller?> callerOf)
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

    /// <summary>Sends an anonymous visitor to the application's sign-in; false if the response is still to be written.</summary>
    public static async Task<bool> TryChallengeAsync(HttpContext http)
    {
        if (IsSignedIn(http.User) || http.RequestServices.GetService<IAuthenticationSchemeProvider>() is not { } schemes
            || await schemes.GetDefaultChallengeSchemeAsync() is null)
        {
            return false;
        }

        // A scheme without a sign-in page, such as that of bearer tokens, only sets 401. The console is then the body, and asks for a key.
        await http.ChallengeAsync();
        return http.Response.HasStarted || http.Response.StatusCode != StatusCodes.Status401Unauthorized;
    }

    public async Task<HostLogin> IdentifyAsync(HttpContext http)
    {
        if (!IsSignedIn(http.User))
        {
            return new HostLogin(IsSignedIn: false);
        }

        if (!await MeetsFallbackPolicyAsync(http) || callerOf(http.User)?.Caller is not { Permissions.Count: > 0 } user)
        {
            return new HostLogin(IsSignedIn: true);
        }

        // With the current signing key: after a rotation, the silos then agree without a restart.
        var signer = http.RequestServices.GetRequiredService<ClusterPorts>().Signer;
        return new HostLogin(IsSignedIn: true, user, AccessControl.AuthorOfUser(signer, user.Name));
    }

    private static bool IsSignedIn(ClaimsPrincipal user) => user.Identities.Any(identity => identity.IsAuthenticated);

    private static async Task<bool> MeetsFallbackPolicyAsync(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetMetadata<InPlaceOfFallback>() is null
        || http.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies
        || await policies.GetFallbackPolicyAsync() is not { } policy
        || (await http.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(http.User, http, policy)).Succeeded;

    private sealed class InPlaceOfFallback : IAllowAnonymous;
}
