using System.Security.Claims;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Synod.Gateway;

namespace Synod.Orleans.Tests;

/// <summary>The code of docs/guides/logins.md.</summary>
[Trait("Tier", "Thorough")]
public sealed class LoginExampleTests
{
    [Fact]
    public async Task Only_staff_are_callers()
    {
        using var scratch = new Scratch();
        await using var host = await LoginHost.StartAsync(scratch.Data, map: app =>
        {
            app.MapSynodGateway(user => user.IsInRole("staff")
                ? new SynodCaller(user.FindFirstValue(ClaimTypes.NameIdentifier)!, "shop/write")
                : null);
        });

        var staff = await host.SendAsync("GET /v1/caller", await host.CookieAsync("ann", "staff"));
        Assert.Equal("shop/write", staff.Json["may"]![0]!.ToString());
        Assert.Equal("403 forbidden", (await host.SendAsync("GET /v1/caller", await host.CookieAsync("bob", "customer"))).Outcome);
    }

    [Fact]
    public async Task The_options_add_a_scheme_an_origin_and_a_page_for_signing_out()
    {
        using var scratch = new Scratch();
        await using var host = await LoginHost.StartAsync(scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie().AddBearerToken();
            services.Configure<SynodLoginOptions>(login =>
            {
                login.Schemes.Add("BearerToken");
                login.TrustedOrigins.Add("https://app.example.com");
                login.SignOutPath = "/logout";
            });
        });

        var caller = await host.SendAsync("GET /v1/caller", await host.TokenAsync("ann", "read"), "Origin: https://app.example.com");
        Assert.Equal("ann", caller.Json["name"]!.ToString());
        Assert.Equal("/logout", (await host.SendAsync("GET /synod/", await host.CookieAsync("ann", "read"))).Meta("sign-out"));
    }
}
