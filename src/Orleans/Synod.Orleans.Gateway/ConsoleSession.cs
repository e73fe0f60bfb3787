using System.Text;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Synod.Gateway;

namespace Synod.Orleans;

/// <summary>How a visitor enters and leaves the console of an application with a login: by that login, or with an API key.</summary>
internal sealed class ConsoleSession
{
    // A request for a page cannot carry the API key, so this cookie says that the visitor has one. It grants nothing: the page is public.
    private const string KeyCookie = "Synod.UsesKey";

    private readonly ApplicationLogin _login;
    private readonly WebPageGuard _guard;
    private readonly string? _signOutPath;

    /// <param name="signOutPath">The <see cref="SynodLoginOptions.SignOutPath"/>.</param>
    /// <exception cref="InvalidOperationException">That is not a path.</exception>
    public ConsoleSession(ApplicationLogin login, WebPageGuard guard, string? signOutPath)
    {
        if (signOutPath is not null && !(signOutPath.StartsWith('/') && IsLocal(signOutPath)))
        {
            throw new InvalidOperationException(
                $"SynodLoginOptions.SignOutPath must be a path of this application, such as /logout, not '{signOutPath}'.");
        }

        _login = login;
        _guard = guard;
        _signOutPath = signOutPath;
    }

    /// <param name="console">The group of the console's address.</param>
    public void Map(IEndpointRouteBuilder console)
    {
        console.MapGet("/use-key", UseKeyAsync);
        console.MapGet("/sign-in", UseLoginAsync);
        console.MapPost("/sign-out", SignOutAsync);
    }

    /// <summary>Sends an anonymous visitor to the application's sign-in, or tells the console's page what it can offer.</summary>
    /// <returns>True if the page is still to be written. Its status may be 401.</returns>
    public async Task<bool> PreparePageAsync(HttpContext http)
    {
        var schemes = await _login.FindSchemesAsync(http);
        if (await schemes.TryAuthenticateAsync())
        {
            http.Features.Set(new ConsoleLogin(await schemes.CanChallengeAsync(), await FindSignOutAsync(http)));
            return true;
        }

        if (http.Request.Cookies.ContainsKey(KeyCookie))
        {
            http.Features.Set(new ConsoleLogin(await schemes.CanChallengeAsync(), SignOut: null));
            return true;
        }

        // A 401 has the console as its body, which asks for a key if the browser has no answer to the challenge.
        http.Features.Set(new ConsoleLogin(HasSignIn: await schemes.TryChallengeBrowserAsync(), SignOut: null));
        return !http.Response.HasStarted && http.Response.StatusCode is StatusCodes.Status200OK or StatusCodes.Status401Unauthorized;
    }

    private static Task UseKeyAsync(HttpContext http)
    {
        http.Response.Cookies.Append(KeyCookie, "true", OptionsOfKeyCookie(http));
        return ReturnToConsoleAsync(http);
    }

    // The console's page then challenges the visitor.
    private static Task UseLoginAsync(HttpContext http)
    {
        http.Response.Cookies.Delete(KeyCookie, OptionsOfKeyCookie(http));
        return ReturnToConsoleAsync(http);
    }

    // Without a path, a browser takes the folder of the address. That is the console's, also below a proxy's prefix.
    private static CookieOptions OptionsOfKeyCookie(HttpContext http) =>
        new() { Path = null, HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = http.Request.IsHttps, IsEssential = true };

    private static Task ReturnToConsoleAsync(HttpContext http)
    {
        var wanted = http.Request.Query["returnUrl"].ToString();
        http.Response.Headers.CacheControl = "no-store";
        return TypedResults.Redirect(IsLocal(wanted) ? wanted : "./").ExecuteAsync(http);
    }

    private static bool IsLocal(string url) => Ascii.IsValid(url) && RedirectHttpResult.IsLocalUrl(url);

    // The cookies that have this user's identity. Others stay, such as the one that remembers a browser's second factor.
    private static async Task<List<string>> FindCookieSchemesAsync(HttpContext http)
    {
        List<string> found = [];
        if (http.RequestServices.GetService<IAuthenticationSchemeProvider>() is not { } schemes)
        {
            return found;
        }

        foreach (var scheme in await schemes.GetAllSchemesAsync())
        {
            if (scheme.HandlerType.IsAssignableTo(typeof(CookieAuthenticationHandler))
                && await http.AuthenticateAsync(scheme.Name) is { Principal.Identity: { } identity }
                && http.User.Identities.Any(own => own.AuthenticationType == identity.AuthenticationType))
            {
                found.Add(scheme.Name);
            }
        }

        return found;
    }

    private async Task<string?> FindSignOutAsync(HttpContext http)
    {
        if (_signOutPath is not null)
        {
            return http.Request.PathBase.ToUriComponent() + _signOutPath;
        }

        return (await FindCookieSchemesAsync(http)).Count > 0 ? ConsoleLogin.ByCookie : null;
    }

    private async Task SignOutAsync(HttpContext http)
    {
        if (_guard.RefusalOfUser(http.Request) is { } foreign)
        {
            await new ProblemAnswer(foreign).ExecuteAsync(http);
            return;
        }

        http.Response.StatusCode = StatusCodes.Status204NoContent;
        var schemes = await _login.FindSchemesAsync(http);
        if (!await schemes.TryAuthenticateAsync())
        {
            return;
        }

        foreach (var scheme in await FindCookieSchemesAsync(http))
        {
            await http.SignOutAsync(scheme);
        }
    }
}
