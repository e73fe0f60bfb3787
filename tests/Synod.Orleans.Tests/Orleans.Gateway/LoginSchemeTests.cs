using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static Synod.Orleans.Tests.LoginHost;

namespace Synod.Orleans.Tests;

/// <summary>Synod's routes take the logins that the application's routes take, and ask for them in the same way.</summary>
[Trait("Tier", "Thorough")]
public sealed class LoginSchemeTests : IDisposable
{
    private const string Caller = "GET /v1/caller";
    private const string Challenge = "WWW-Authenticate";
    private const string Negotiate = "Negotiate";

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData(Cookies)]
    [InlineData(Tokens)]
    public async Task Each_scheme_of_the_default_policy_counts_and_no_other(string defaultScheme)
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(defaultScheme).AddCookie().AddBearerToken().AddCookie("FirstFactor");
            services.AddAuthorizationBuilder().SetDefaultPolicy(PolicyOf(Cookies, Tokens));
        });

        foreach (var login in new[] { await host.CookieAsync("ann", "read"), await host.TokenAsync("ann", "read") })
        {
            Assert.Equal(200, (await host.SendAsync("GET /own", login)).Status);
            Assert.Equal("ann", (await host.SendAsync(Caller, login)).Json["name"]?.ToString());
            Assert.Equal(200, (await host.SendAsync("GET /synod/", login)).Status);
        }

        var halfway = await host.CookieAsync("ann", "read", "FirstFactor");
        Assert.Equal("401 unauthorized", (await host.SendAsync(Caller, halfway)).Outcome);
        Assert.Contains("/Account/Login", (await host.SendAsync("GET /synod/")).Header("Location"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_that_fails_the_default_policy_is_refused_as_on_the_applications_routes()
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(Cookies).AddCookie().AddBearerToken();
            var policy = new AuthorizationPolicyBuilder(Cookies, Tokens).RequireClaim(ClaimTypes.NameIdentifier, "ann").Build();
            services.AddAuthorizationBuilder().SetDefaultPolicy(policy);
        });

        Assert.Equal(200, (await host.SendAsync(Caller, await host.TokenAsync("ann", "read"))).Status);
        Assert.Equal(403, (await host.SendAsync(Caller, await host.TokenAsync("bob", "read"))).Status);
    }

    [Fact]
    public async Task A_fallback_policy_that_names_schemes_keeps_the_users_of_all_others_out()
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(Cookies).AddCookie().AddBearerToken().AddCookie("Staff", staff => staff.LoginPath = "/staff");
            services.AddAuthorizationBuilder().SetDefaultPolicy(PolicyOf(Cookies, Tokens)).SetFallbackPolicy(PolicyOf("Staff"));
        });

        Assert.Equal("200", (await host.SendAsync(Caller, await host.CookieAsync("ann", "read", "Staff"))).Outcome);
        Assert.Equal("401 unauthorized", (await host.SendAsync(Caller, await host.CookieAsync("bob", "read"))).Outcome);
        Assert.StartsWith(host.Url + "/staff?", (await host.SendAsync("GET /synod/")).Header("Location"), StringComparison.Ordinal);

        var refused = await host.SendAsync(Caller, await host.TokenAsync("bob", "read"));
        Assert.Equal("401 unauthorized", refused.Outcome);
        Assert.Contains("authentication scheme", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_that_the_browser_answers_by_itself_is_asked_for_with_each_request()
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(Negotiate).AddScheme<AuthenticationSchemeOptions, Windows>(Negotiate, null);
            services.AddAuthorization(options => options.FallbackPolicy = options.DefaultPolicy);
        });
        Assert.Equal(Negotiate, (await host.SendAsync("GET /own")).Header(Challenge));

        var api = await host.SendAsync("GET /synod/v1/caller");
        Assert.Equal(("401 unauthorized", "Negotiate, Bearer"), (api.Outcome, api.Header(Challenge)));
        Assert.Equal("200", (await host.SendAsync(Caller, "Authorization: Negotiate ann")).Outcome);

        var page = await host.SendAsync("GET /synod/");
        var cached = await host.SendAsync("GET /synod/", "If-None-Match: " + page.Header("ETag"));
        Assert.Equal((401, Negotiate, page.Text), (cached.Status, cached.Header(Challenge), cached.Text));

        // Nothing can end such a login, and the browser must not answer for a refused key.
        Assert.Equal("", (await host.SendAsync("GET /synod/", "Authorization: Negotiate ann")).Meta("sign-out"));
        Assert.Equal("Bearer", (await host.SendAsync(Caller, "Authorization: Bearer synod_revoked")).Header(Challenge));
    }

    [Fact]
    public async Task The_API_answers_with_its_problem_whatever_a_challenge_writes()
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: services =>
        {
            services.AddAuthentication(Cookies).AddBearerToken().AddCookie(cookie => cookie.Events.OnRedirectToLogin = context =>
            {
                context.Response.Cookies.Append("nonce", "1");
                context.Response.Redirect(context.RedirectUri);
                return context.Response.WriteAsync("Please sign in.");
            });
            services.AddAuthorizationBuilder().SetDefaultPolicy(PolicyOf(Cookies, Tokens));
        });

        var refused = await host.SendAsync(Caller);

        Assert.Equal(("401 unauthorized", "Bearer"), (refused.Outcome, refused.Header(Challenge)));
        Assert.Equal((null, null), (refused.Header("Location"), refused.Cookie));
    }

    [Fact]
    public async Task Without_any_scheme_the_console_asks_for_a_key()
    {
        await using var host = await StartAsync(_scratch.Data, addLogin: _ => { });

        var page = await host.SendAsync("GET /synod/");

        Assert.Equal((200, "previews", ""), (page.Status, page.Meta("lacks"), page.Meta("sign-in")));
        Assert.Equal("401 unauthorized", (await host.SendAsync(Caller)).Outcome);
    }

    [Fact]
    public async Task Signing_out_leaves_the_cookies_that_are_not_the_login()
    {
        await using var host = await StartAsync(
            _scratch.Data, addLogin: services => services.AddAuthentication(Cookies).AddCookie().AddCookie("KnownBrowser"));
        var browser = await host.CookieAsync("ann", scheme: "KnownBrowser");
        var both = await host.CookieAsync("ann") + "; " + browser["Cookie: ".Length..];

        var deleted = (await host.SendAsync("POST /synod/sign-out", both)).Header("Set-Cookie");

        Assert.StartsWith(".AspNetCore.Cookies=;", deleted, StringComparison.Ordinal);
        Assert.DoesNotContain("KnownBrowser", deleted, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    private static AuthorizationPolicy PolicyOf(params string[] schemes) =>
        new AuthorizationPolicyBuilder(schemes).RequireAuthenticatedUser().Build();

    /// <summary>Has the headers of Windows authentication, with a user's name in place of a Kerberos ticket.</summary>
    private sealed class Windows(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if (Request.Headers.Authorization.ToString().Split(' ') is not [Negotiate, var name])
            {
                return Task.FromResult(AuthenticateResult.NoResult());
            }

            var identity = new ClaimsIdentity([new(ClaimTypes.NameIdentifier, name), new(ClaimTypes.Role, "read")], Negotiate);
            return Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(identity), Negotiate)));
        }

        protected override Task HandleChallengeAsync(AuthenticationProperties properties)
        {
            Response.StatusCode = StatusCodes.Status401Unauthorized;
            Response.Headers.Append(Challenge, Negotiate);
            return Task.CompletedTask;
        }
    }
}
