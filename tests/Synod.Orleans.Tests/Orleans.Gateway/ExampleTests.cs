using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Synod.Gateway;

namespace Synod.Orleans.Tests;

/// <summary>The code of docs/guides/orleans.md, "Let your users in".</summary>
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
}
