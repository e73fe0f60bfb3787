using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;
using Synod.Engine.Access;
using Synod.Gateway;

namespace Synod.Orleans;

/// <summary>The application's authentication schemes that count for one request.</summary>
/// <param name="names">The schemes that a policy or the options name.</param>
/// <param name="includesDefault">True if the application's default scheme counts too.</param>
internal sealed class LoginSchemes(HttpContext http, IReadOnlyList<string> names, bool includesDefault)
{
    /// <summary>The scheme by which <see cref="TryAuthenticateAsync"/> found the user; null if the middleware had found one.</summary>
    public string? Accepted { get; private set; }

    /// <summary>True if the schemes are those of the default policy, and not of a fallback policy.</summary>
    public bool AreOfDefaultPolicy => includesDefault;

    private bool IsSignedIn => http.User.Identities.Any(identity => identity.IsAuthenticated);

    /// <summary>
    /// True if the request has a user, who is then in <see cref="HttpContext.User"/>. The user that the application's middleware has found
    /// comes first.
    /// </summary>
    public async Task<bool> TryAuthenticateAsync()
    {
        // A scheme for tokens would log each API key as a failure.
        if (IsSignedIn || AccessMiddleware.SentBy(http)?.StartsWith(AccessKey.Prefix, StringComparison.Ordinal) == true)
        {
            return IsSignedIn;
        }

        foreach (var name in names)
        {
            if (await http.AuthenticateAsync(name) is { Succeeded: true } result)
            {
                http.User = result.Principal;
                Accepted = name;
                break;
            }
        }

        return IsSignedIn;
    }

    /// <summary>True if some scheme can ask for a login.</summary>
    public async Task<bool> CanChallengeAsync() => (await ListChallengersAsync()).Count > 0;

    /// <summary>
    /// Challenges a browser with one scheme after the other, until it has a redirect, a page, or a challenge that it answers by itself.
    /// </summary>
    /// <returns>False if no scheme has any of these: a browser cannot answer a challenge for a bearer token.</returns>
    public async Task<bool> TryChallengeBrowserAsync()
    {
        foreach (var name in await ListChallengersAsync())
        {
            await http.ChallengeAsync(name);
            var response = http.Response;
            if (response.HasStarted || response.StatusCode != StatusCodes.Status401Unauthorized
                || !response.Headers.WWWAuthenticate.All(ProblemAnswer.IsBearerChallenge))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The <c>WWW-Authenticate</c> values of all schemes. The schemes write to a scratch response, because the API answers with a problem,
    /// and never with a scheme's redirect, cookies or body.
    /// </summary>
    public async Task<StringValues> ReadChallengesAsync()
    {
        var features = http.Features;
        var response = features.Get<IHttpResponseFeature>();
        var body = features.Get<IHttpResponseBodyFeature>();
        var cookies = features.Get<IResponseCookiesFeature>();
        var challenges = StringValues.Empty;
        try
        {
            foreach (var name in await ListChallengersAsync())
            {
                if (await IsRemoteAsync(name))
                {
                    continue;
                }

                var scratch = new HttpResponseFeature();
                features.Set<IHttpResponseFeature>(scratch);
                features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
                features.Set<IResponseCookiesFeature>(new ResponseCookiesFeature(features));
                await http.ChallengeAsync(name);
                challenges = StringValues.Concat(challenges, scratch.Headers.WWWAuthenticate);
            }
        }
        finally
        {
            features.Set(response);
            features.Set(body);
            features.Set(cookies);
        }

        return challenges;
    }

    private async Task<IReadOnlyList<string>> ListChallengersAsync()
    {
        if (includesDefault && http.RequestServices.GetService<IAuthenticationSchemeProvider>() is { } schemes
            && await schemes.GetDefaultChallengeSchemeAsync() is { } first)
        {
            return [.. names.Prepend(first.Name).Distinct()];
        }

        return [.. names.Distinct()];
    }

    // A remote scheme, such as OpenID Connect, only redirects. It may call its provider for that, which an outage would turn into a 500.
    private async Task<bool> IsRemoteAsync(string name)
    {
        var scheme = await http.RequestServices.GetRequiredService<IAuthenticationSchemeProvider>().GetSchemeAsync(name);
        for (var type = scheme?.HandlerType; type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(RemoteAuthenticationHandler<>))
            {
                return true;
            }
        }

        return false;
    }
}
