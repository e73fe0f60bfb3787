using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Synod.Gateway;

namespace Synod.Orleans;

/// <summary>
/// Keeps the console's polls from renewing an authentication cookie, so that an open tab does not defeat the application's idle timeout.
/// The application's own events still run, and requests without <see cref="SynodLoginOptions.PollHeader"/> are not affected.
/// </summary>
internal sealed class IdleCookies : IPostConfigureOptions<CookieAuthenticationOptions>
{
    public void PostConfigure(string? name, CookieAuthenticationOptions options)
    {
        var events = options.Events ??= new CookieAuthenticationEvents();
        var checkSliding = events.OnCheckSlidingExpiration;
        var validate = events.OnValidatePrincipal;
        events.OnCheckSlidingExpiration = context => CheckSlidingAsync(context, checkSliding);
        events.OnValidatePrincipal = context => ValidateAsync(context, validate);
    }

    private static async Task CheckSlidingAsync(CookieSlidingExpirationContext context, Func<CookieSlidingExpirationContext, Task> own)
    {
        await own(context);
        if (IsPoll(context.Request))
        {
            context.ShouldRenew = false;
        }
    }

    // ASP.NET Core Identity renews the cookie whenever it has checked the security stamp, and that extends the login too.
    private static async Task ValidateAsync(CookieValidatePrincipalContext context, Func<CookieValidatePrincipalContext, Task> own)
    {
        if (!IsPoll(context.Request))
        {
            await own(context);
            return;
        }

        var before = context.Properties.Items.ToHashSet();
        await own(context);

        // Changed properties must reach the browser: they may have a refresh token that has replaced the former one.
        if (before.SetEquals(context.Properties.Items))
        {
            context.ShouldRenew = false;
        }
    }

    private static bool IsPoll(HttpRequest request) => request.Headers.ContainsKey(SynodLoginOptions.PollHeader);
}
