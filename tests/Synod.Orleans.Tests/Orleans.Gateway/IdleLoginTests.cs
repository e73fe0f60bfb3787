using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Synod.Gateway;

namespace Synod.Orleans.Tests;

/// <summary>The console's polls do not renew a cookie, whose idle timeout is ten minutes here.</summary>
[Trait("Tier", "Thorough")]
public sealed class IdleLoginTests : IDisposable
{
    private const string Read = "GET /synod/v1/ledgers";
    private const string Poll = SynodLoginOptions.PollHeader + ": true";

    private readonly Scratch _scratch = new();
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task A_login_with_only_polls_ends_and_one_with_activity_goes_on()
    {
        await using var host = await StartAsync(_ => Task.CompletedTask);
        var user = await host.CookieAsync("ann", "read");
        _clock.Advance(TimeSpan.FromMinutes(6));

        var polled = await host.SendAsync(Read, user, Poll);
        var renewed = (await host.SendAsync(Read, user)).Cookie!;
        _clock.Advance(TimeSpan.FromMinutes(6));

        Assert.Equal((200, null), (polled.Status, polled.Cookie));
        Assert.Equal("401 unauthorized", (await host.SendAsync(Read, user, Poll)).Outcome);
        Assert.Equal("200", (await host.SendAsync(Read, renewed, Poll)).Outcome);
    }

    [Fact]
    public async Task A_poll_is_validated_and_renews_the_cookie_only_to_store_new_properties()
    {
        var refreshToken = "first";
        var isLockedOut = false;
        await using var host = await StartAsync(context =>
        {
            context.ShouldRenew = true;
            context.Properties.Items["refresh-token"] = refreshToken;
            if (isLockedOut)
            {
                context.RejectPrincipal();
            }

            return Task.CompletedTask;
        });
        var user = (await host.SendAsync(Read, await host.CookieAsync("ann", "read"))).Cookie!;

        Assert.Null((await host.SendAsync(Read, user, Poll)).Cookie);
        Assert.NotNull((await host.SendAsync(Read, user)).Cookie);

        refreshToken = "second";
        Assert.NotNull((await host.SendAsync(Read, user, Poll)).Cookie);

        isLockedOut = true;
        Assert.Equal("401 unauthorized", (await host.SendAsync(Read, user, Poll)).Outcome);
    }

    public void Dispose() => _scratch.Dispose();

    private Task<LoginHost> StartAsync(Func<CookieValidatePrincipalContext, Task> validate) => LoginHost.StartAsync(
        _scratch.Data, addLogin: services => services.AddAuthentication(LoginHost.Cookies).AddCookie(cookie =>
        {
            cookie.TimeProvider = _clock;
            cookie.ExpireTimeSpan = TimeSpan.FromMinutes(10);
            cookie.Events = new CookieAuthenticationEvents { OnValidatePrincipal = validate };
        }));
}
