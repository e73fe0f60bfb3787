using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Gateway;
using Synod.Grains;

namespace Synod.Orleans.Tests;

/// <summary>The users of an application as Synod's callers, on two silos whose store has no keys.</summary>
[Trait("Tier", "Thorough")]
public sealed class ApplicationLoginTests(ApplicationLoginTests.Cluster cluster) : IClassFixture<ApplicationLoginTests.Cluster>
{
    private const string Till = "GET /v1/ledgers/bank/accounts/till";
    private const string Foreign = "Origin: https://other.example";
    private const string Trusted = "Origin: " + LoginHost.TrustedOrigin;

    private LoginHost Host => cluster.Hosts[0];

    [Fact]
    public async Task Strangers_other_tenants_and_other_origins_are_refused_whichever_silo_leads()
    {
        var leads = new List<bool>();
        foreach (var host in cluster.Hosts)
        {
            var (pay, staff) = (Pay("refused"), await host.CookieAsync("ann", "bank/write"));
            var form = "POST /v1/ledgers/bank/transactions/first/reverse id=refused";
            (string Outcome, string Request, string[] Headers)[] attempts =
            [
                ("401 unauthorized", pay, []),
                ("401 unauthorized", pay, ["Authorization: Bearer synod_unknown"]),
                ("401 unauthorized", pay, [staff, "Authorization: Bearer synod_unknown"]),
                ("403 forbidden", pay, [await host.CookieAsync("stranger", "administer")]),
                ("403 forbidden", pay, [await host.CookieAsync("blocked", "administer")]),
                ("403 forbidden", pay, [await host.CookieAsync("bob")]),
                ("403 forbidden", pay, [await host.CookieAsync("bob", "bank/read")]),
                ("403 forbidden", pay, [await host.CookieAsync("eve", "other/administer")]),
                ("403 forbidden", Till, [await host.CookieAsync("eve", "other/administer")]),
                ("403 other-site", form, [staff, Foreign]),
                ("403 other-site", form, [staff, "Origin: null"]),
                ("403 other-site", form, [staff, "Sec-Fetch-Site: same-site"]),
                ("403 other-site", pay, [staff, Foreign, "Authorization: Bearer any"]),
                ("403 other-site", Till, [staff, Foreign]),
                ("403 other-site", Till, [staff, "Sec-Fetch-Site: cross-site"]),
            ];
            foreach (var (i, (outcome, request, headers)) in attempts.Index())
            {
                Assert.Equal((i, outcome), (i, (await host.SendAsync(request, headers)).Outcome));
            }

            // A silo names the leader only once it has called it.
            var read = await Eventually.ReadAsync(
                () => host.SendAsync("GET /v1/ledgers/bank/transactions/refused", staff, "Origin: " + host.Url),
                reply => reply.Header("Synod-Leader") is not null);
            Assert.Equal(404, read.Status);
            leads.Add(read.Header("Synod-Leader") == read.Header("Synod-Silo"));
        }

        Assert.Equal([false, true], leads.Order());
    }

    [Fact]
    public async Task A_token_that_a_proxy_has_put_in_place_of_the_cookie_admits_no_other_origin()
    {
        var token = await Host.TokenAsync("ann", "bank/write");
        var reserve = Pay("held")[..^1] + ""","pending":{}}""";
        var post = "POST /v1/ledgers/bank/transactions/held/post";
        Assert.Equal("201", (await Host.SendAsync(reserve, token, "Sec-Fetch-Site: same-origin")).Outcome);

        // A browser sends a request without a body whatever the CORS policy.
        Assert.Equal("403 other-site", (await Host.SendAsync(post, token, Foreign)).Outcome);
        Assert.Equal("403 other-site", (await Host.SendAsync(Till, token, "Sec-Fetch-Site: same-site")).Outcome);
        Assert.Equal("201", (await Host.SendAsync(post, token)).Outcome);
    }

    [Fact]
    public async Task A_trusted_origin_uses_the_login_and_no_origin_that_resembles_it_does()
    {
        var staff = await Host.CookieAsync("ann", "bank/write");

        var paid = await Host.SendAsync(Pay("from-the-app"), staff, Trusted, "Sec-Fetch-Site: cross-site");

        Assert.Equal(("201", LoginHost.TrustedOrigin), (paid.Outcome, paid.Header("Access-Control-Allow-Origin")));
        Assert.Equal("200", (await Host.SendAsync(Till, await Host.TokenAsync("ann", "bank/read"), Trusted)).Outcome);
        string[] similar = ["http://app.example", "https://app.example:8443", "https://a.app.example", "https://app.example.test"];
        foreach (var origin in similar)
        {
            var refused = await Host.SendAsync(Till, staff, "Origin: " + origin);
            Assert.Equal((origin, "403 other-site"), (origin, refused.Outcome));
            Assert.Contains("TrustedOrigins", refused.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_proxy_that_replaces_the_host_is_named_and_not_believed()
    {
        var staff = await Host.CookieAsync("ann", "bank/write");

        var refused = await Host.SendAsync(Pay("proxied"), staff, "Origin: http://shop.example", "X-Forwarded-Host: shop.example");

        Assert.Equal("403 other-site", refused.Outcome);
        Assert.Contains("UseForwardedHeaders", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_route_but_the_health_checks_admits_an_anonymous_caller_another_tenant_or_another_origin()
    {
        string[] administrators = [await Host.CookieAsync("ann", "administer"), await Host.TokenAsync("ann", "administer")];
        var tenant = await Host.CookieAsync("eve", "other/administer");
        var paths = (await Host.SendAsync("GET /synod/openapi/v1.json", tenant)).Json["paths"]!.AsObject();
        var routes = paths.Where(path => path.Key.StartsWith("/v1/", StringComparison.Ordinal))
            .SelectMany(path => path.Value!.AsObject().Select(operation => (operation.Key.ToUpperInvariant(), Filled(path.Key)))).ToList();

        Assert.True(routes.Count > 50);
        foreach (var line in routes.SelectMany(route => new[] { $"{route.Item1} {route.Item2}", $"{route.Item1} /synod{route.Item2}" }))
        {
            Assert.Equal((line, "401 unauthorized"), (line, (await Host.SendAsync(line)).Outcome));
            Assert.Equal((line, "401 unauthorized"), (line, (await Host.SendAsync(line, Trusted)).Outcome));
            foreach (var login in administrators)
            {
                Assert.Equal((line, "403 other-site"), (line, (await Host.SendAsync(line, login, Foreign)).Outcome));
                Assert.Equal((line, "403 other-site"), (line, (await Host.SendAsync(line, login, "Sec-Fetch-Site: same-site")).Outcome));
            }

            var isForAll = line.EndsWith("/v1/caller", StringComparison.Ordinal) || line.EndsWith("/v1/ledgers", StringComparison.Ordinal);
            var reply = await Host.SendAsync(line, tenant);
            Assert.Equal((line, isForAll ? "200" : "403 forbidden"), (line, reply.Outcome));
            Assert.Equal((line, reply.Outcome), (line, (await Host.SendAsync(line, tenant, Trusted)).Outcome));
            Assert.False(isForAll && reply.Text.Contains("bank", StringComparison.Ordinal));
        }

        foreach (var path in new[] { "/health/live", "/health/ready", "/synod/health/ready" })
        {
            Assert.Equal((path, 200), (path, (await Host.SendAsync("GET " + path)).Status));
        }

        static string Filled(string path) => Regex.Replace(path.Replace("{ledger}", "bank", StringComparison.Ordinal), "{[^}]+}", "1");
    }

    [Fact]
    public async Task A_user_is_the_same_author_on_every_silo_and_with_every_login()
    {
        var tokens = new AccessControl(entropy: null, TimeProvider.System);
        tokens.KnowAuthorsBy(Host.Services.GetRequiredService<ClusterPorts>().Signer);
        var (author, reader) = (tokens.AuthorOf("carol").ToString(), await Host.CookieAsync("bob", "read"));

        foreach (var (i, host) in cluster.Hosts.Index())
        {
            foreach (var ledger in new[] { "bank", "wide" })
            {
                Assert.Equal("201", (await host.SendAsync(Pay($"c{i}", ledger), await host.CookieAsync("carol", "write"))).Outcome);
                var token = await host.TokenAsync("carol", "write");
                Assert.Equal("201", (await host.SendAsync(Pay($"t{i}", ledger), token)).Outcome);
            }
        }

        foreach (var ledger in new[] { "bank", "wide" })
        {
            var found = await Host.SendAsync($"GET /v1/ledgers/{ledger}/transactions?author={author}", reader);
            Assert.Equal(["c0", "c1", "t0", "t1"], found.Json["transactions"]!.AsArray().Select(one => one!["id"]!.ToString()).Order());
            var named = (await Host.SendAsync($"GET /v1/ledgers/{ledger}/transactions/c1/author", reader)).Json;
            Assert.Equal((author, null), (named["author"]?.ToString(), named["name"]?.ToString()));
        }
    }

    [Theory]
    [InlineData("staff-7")]
    [InlineData("auth0|Ann+Åberg@shop.example")]
    public async Task An_auditor_finds_the_entries_of_a_user_by_the_id_of_that_user(string user)
    {
        var staff = await Host.CookieAsync(Uri.EscapeDataString(user), "bank/write");
        var id = $"refund-{user.Length}";
        Assert.Equal("201", (await Host.SendAsync(Pay(id), staff)).Outcome);

        var own = (await Host.SendAsync("GET /v1/caller", staff)).Json["author"]!.ToString();
        foreach (var ledger in cluster.Hosts.Select(host => host.Services.GetRequiredService<ISynodClient>()))
        {
            var found = await ledger.ListTransactionsAsync(Bank.Name, new() { Author = user }).ToListAsync();
            Assert.Equal([id], found.Select(one => one.Id.Value));
            Assert.Equal(new AuthorDetails(own, Name: null), await ledger.ReadAuthorAsync(Bank.Name, found[0].Id));
            Assert.Empty(await ledger.ListTransactionsAsync(Bank.Name, new() { Author = user.ToUpperInvariant() }).ToListAsync());
        }
    }

    [Fact]
    public async Task The_console_leads_to_the_sign_in_and_knows_what_its_host_lacks()
    {
        var anonymous = await Host.SendAsync("GET /synod/ledgers/bank/accounts?prefix=t");
        Assert.Equal($"{Host.Url}/Account/Login?ReturnUrl=%2Fsynod%2Fledgers%2Fbank%2Faccounts%3Fprefix%3Dt", anonymous.Header("Location"));

        // The sign-in at a provider returns from another site.
        var staff = await Host.CookieAsync("ann", "bank/write");
        var page = await Host.SendAsync("GET /synod/", staff, "Sec-Fetch-Site: cross-site");
        Assert.Contains("""<meta name="synod-lacks" content="previews">""", page.Text, StringComparison.Ordinal);
        var caller = await Host.SendAsync("GET /synod/v1/caller", staff);
        Assert.StartsWith("""{"kind":"user","name":"ann","may":["bank/write"],""", caller.Text, StringComparison.Ordinal);

        // Bearer tokens have no sign-in page.
        var withoutPage = await Host.SendAsync("GET /synod/", "Authorization: Bearer none");
        Assert.Equal((401, "previews", ""), (withoutPage.Status, withoutPage.Meta("lacks"), withoutPage.Meta("sign-in")));
    }

    [Fact]
    public async Task A_visitor_with_a_key_gets_the_console_in_place_of_the_sign_in_and_no_access_by_that()
    {
        var chosen = await Host.SendAsync("GET /synod/use-key?returnUrl=/synod/status");
        Assert.Equal((302, "/synod/status"), (chosen.Status, chosen.Header("Location")));
        Assert.DoesNotContain("path=", chosen.Header("Set-Cookie"), StringComparison.OrdinalIgnoreCase);

        var page = await Host.SendAsync("GET /synod/ledgers/bank", chosen.Cookie!);
        Assert.Equal((200, "true", ""), (page.Status, page.Meta("sign-in"), page.Meta("sign-out")));
        Assert.Equal("401 unauthorized", (await Host.SendAsync(Till, chosen.Cookie!)).Outcome);

        var back = await Host.SendAsync("GET /synod/sign-in", chosen.Cookie!);
        Assert.Equal(("./", "Cookie: Synod.UsesKey="), (back.Header("Location"), back.Cookie));
    }

    [Theory]
    [InlineData("https://other.example/")]
    [InlineData("//other.example/")]
    [InlineData("/%5Cother.example/")]
    [InlineData("/%C3%A4")]
    public async Task The_console_returns_only_to_an_address_of_the_application(string address) =>
        Assert.Equal("./", (await Host.SendAsync("GET /synod/use-key?returnUrl=" + address)).Header("Location"));

    [Fact]
    public async Task The_console_signs_its_user_out_and_another_origin_cannot()
    {
        // Also a user without any permission.
        var user = await Host.CookieAsync("bob");
        Assert.Equal("cookie", (await Host.SendAsync("GET /synod/", user)).Meta("sign-out"));

        var forged = await Host.SendAsync("POST /synod/sign-out", user, Foreign);
        var done = await Host.SendAsync("POST /synod/sign-out", user, "Sec-Fetch-Site: same-origin");

        Assert.Equal(("403 other-site", null), (forged.Outcome, forged.Cookie));
        Assert.Equal(("204", "Cookie: .AspNetCore.Cookies="), (done.Outcome, done.Cookie));
        Assert.Null((await Host.SendAsync("GET /synod/sign-out", user)).Cookie);
        Assert.Equal("204", (await Host.SendAsync("POST /synod/sign-out")).Outcome);
    }

    [Theory]
    [InlineData("/v1/ledgers/bank/transactions", "no-store")]
    [InlineData("/v1/ledgers/bank/shards/0/log/tile/0/000.p/1", "private")]
    public async Task No_shared_cache_may_keep_what_a_user_reads(string path, string directive)
    {
        var reply = await Host.SendAsync("GET " + path, await Host.CookieAsync("bob", "read"));

        Assert.Equal(200, reply.Status);
        Assert.Contains(directive, reply.Header("Cache-Control"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_administrator_creates_the_first_key_which_then_works_beside_the_login()
    {
        using var scratch = new Scratch();
        await using var host = await LoginHost.StartAsync(scratch.Data, options: new() { UserStreamLife = TimeSpan.FromSeconds(1) });
        await Bank.OpenAsync(host.Services.GetRequiredService<IGrainFactory>());
        var (admin, create) = (await host.CookieAsync("ann", "administer"), """PUT /v1/keys/ops {"may":["bank/write"]}""");
        Assert.Equal("403 forbidden", (await host.SendAsync(create, await host.CookieAsync("bob", "write"))).Outcome);

        var key = "Authorization: Bearer " + (await host.SendAsync(create, admin)).Json["secret"];

        Assert.Equal("201", (await host.SendAsync(Pay("by-key"), key, Foreign)).Outcome);
        Assert.Equal("201", (await host.SendAsync(Pay("by-user"), admin)).Outcome);
        Assert.Equal("403 other-site", (await host.SendAsync(Pay("forged"), admin, Foreign)).Outcome);
        Assert.Equal("401 unauthorized", (await host.SendAsync(Till)).Outcome);
        Assert.Equal("403 forbidden", (await host.SendAsync("GET /v1/keys", key, admin)).Outcome);

        // A stream does not outlive a login. On a slow machine its time may be over before its response begins.
        var stream = host.SendAsync("GET /v1/ledgers/bank/events", admin, "Accept: text/event-stream");
        Assert.True(await Record.ExceptionAsync(() => stream) is HttpRequestException || (await stream).Status == 401);
    }

    [Fact]
    public async Task A_policy_on_the_routes_stays_in_force_except_for_liveness_and_readiness()
    {
        using var scratch = new Scratch();
        await using var host = await LoginHost.StartAsync(
            scratch.Data, map: app => app.MapSynodGateway(LoginHost.CallerOf).RequireAuthorization(policy => policy.RequireRole("read")));

        Assert.Equal(302, (await host.SendAsync("GET /v1/caller", await host.CookieAsync("bob", "administer"))).Status);
        Assert.Equal(200, (await host.SendAsync("GET /v1/caller", await host.CookieAsync("ann", "read"))).Status);
        Assert.Equal(200, (await host.SendAsync("GET /health/live")).Status);
    }

    [Fact]
    public async Task A_wrong_permission_admits_nobody_and_says_what_is_wrong()
    {
        Assert.Equal(500, (await Host.SendAsync(Till, await Host.CookieAsync("bob", "read,/write"))).Status);
        var wrong = Assert.Throws<ArgumentException>(() => new SynodCaller("bob", "shop/admin"));
        Assert.Contains("Did you mean shop/administer?", wrong.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => new SynodCaller("", "read"));
    }

    private static string Pay(string id, string ledger = "bank") =>
        $$"""POST /v1/ledgers/{{ledger}}/transactions {"id":"{{id}}","transfers":[{"debit":"world","credit":"till","amount":"1"}]}""";

    public sealed class Cluster : IAsyncLifetime, IDisposable
    {
        private readonly Scratch _scratch = new();

        internal List<LoginHost> Hosts { get; } = [];

        public async Task InitializeAsync()
        {
            Hosts.Add(await LoginHost.StartAsync(_scratch.Data));
            Hosts.Add(await LoginHost.StartAsync(_scratch.Data, Hosts[0]));
            var grains = Hosts[0].Services.GetRequiredService<IGrainFactory>();
            await Bank.OpenAsync(grains);
            await Bank.OpenAsync(grains.GetGrain<ILedgerGrain>("wide"), shards: 4);
            await Bank.SubmitAsync(grains, Bank.Pay("first"));
        }

        public async Task DisposeAsync()
        {
            foreach (var host in Enumerable.Reverse(Hosts))
            {
                await host.DisposeAsync();
            }
        }

        public void Dispose() => _scratch.Dispose();
    }
}
