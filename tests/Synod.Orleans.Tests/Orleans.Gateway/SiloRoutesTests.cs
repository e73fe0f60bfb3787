using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Synod.Gateway;

namespace Synod.Orleans.Tests;

/// <summary><c>MapSynodGateway</c> in a web application that is a silo.</summary>
[Trait("Tier", "Thorough")]
public sealed class SiloRoutesTests : IDisposable
{
    private const string Theirs = "theirs";

    private readonly Scratch _scratch = new();
    private readonly HttpClient _http = new();

    [Fact]
    public async Task Keys_guard_the_API_and_the_routes_of_the_application_stay_its_own()
    {
        await using var app = Build(silo => silo.AddSynodClient());
        app.MapSynodGateway().AllowAnonymous();
        app.MapGet("/health/live", () => Theirs);
        app.MapFallback(() => Theirs);
        await StartAsync(app);
        await Bank.OpenAsync(app.Services.GetRequiredService<IGrainFactory>());
        using var foreign = new HttpRequestMessage(HttpMethod.Get, "/v1/ledgers") { Headers = { Host = "other.example" } };
        using var refused = await _http.SendAsync(foreign);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Contains("setting AllowedHosts", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        var created = await CliRun.Of(["key", "create", "ops", "--may", "administer", "--data", _scratch.Data]);
        while (await StatusAsync("/v1/caller") == HttpStatusCode.OK)
        {
            // The silo reads the keys once a second.
        }

        foreach (var path in new[] { "/v1/ledgers", "/V1/Ledgers/bank", "/v1/status", "/v1/keys", "/synod/v1/ledgers/bank/accounts/till" })
        {
            Assert.Equal((path, HttpStatusCode.Unauthorized), (path, await StatusAsync(path)));
        }

        foreach (var path in new[] { "/", "/status", "/ledgers/bank", "/v1/orders", "/health/live" })
        {
            Assert.Equal((path, Theirs), (path, await _http.GetStringAsync(path)));
        }

        using var console = await _http.GetAsync("/synod");
        Assert.Equal("/synod/", console.RequestMessage!.RequestUri!.AbsolutePath);
        Assert.Contains("<title>Synod</title>", await console.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        _http.DefaultRequestHeaders.Authorization = new(
            "Bearer", created.Out.Split().First(word => word.StartsWith("synod_", StringComparison.Ordinal)));
        using var payment = new StringContent(
            """{"id":"a/b","transfers":[{"debit":"world","credit":"till","amount":"1"}]}""", Encoding.UTF8, "application/json");
        using var paid = await _http.PostAsync("/synod/v1/ledgers/bank/transactions", payment);
        Assert.Equal("/synod/v1/ledgers/bank/transactions/a%2Fb", paid.Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(paid.Headers.Location!.OriginalString));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync("/v1/status"));
        await app.StopAsync();
    }

    [Fact]
    public async Task Every_route_of_the_API_is_at_the_root_and_takes_the_conventions_of_the_application()
    {
        await using var app = Build(silo => silo.AddSynodClient());
        app.MapSynodGateway().AllowAnonymous().AddEndpointFilter(async (call, next) =>
            call.HttpContext.Request.Path == "/synod/openapi/v1.json" ? await next(call) : Theirs);
        await StartAsync(app);

        var paths = JsonNode.Parse(await _http.GetStringAsync("/synod/openapi/v1.json"))!["paths"]!.AsObject();

        // The application may have its own provider of tokens.
        Assert.True(paths.Remove("/.well-known/oauth-protected-resource"));
        foreach (var (path, _) in paths)
        {
            using var response = await _http.GetAsync(path);
            Assert.Equal((path, Theirs), (path, await response.Content.ReadAsStringAsync()));
        }

        await app.StopAsync();
    }

    [Fact]
    public async Task A_callback_of_the_application_finds_its_services_and_options_while_the_gateway_answers()
    {
        await using var app = Build(silo => silo.AddSynodClient().Services
            .AddKeyedScoped("branch", (_, _) => "north").Configure<CookieOptions>(own => own.Domain = "shop"));
        app.Use((http, next) =>
        {
            http.Response.OnStarting(() =>
            {
                var own = http.RequestServices;
                http.Response.Headers["Branch"] =
                    own.GetRequiredKeyedService<string>("branch") + own.GetRequiredService<IOptions<CookieOptions>>().Value.Domain;
                return Task.CompletedTask;
            });
            return next(http);
        });
        app.MapSynodGateway().AllowAnonymous();
        await StartAsync(app);

        using var created = await _http.PutAsync("/v1/ledgers/bank", null);

        Assert.Equal((HttpStatusCode.Created, "northshop"), (created.StatusCode, created.Headers.GetValues("Branch").Single()));
        await app.StopAsync();
    }

    [Fact]
    public async Task A_silo_without_the_client_is_told_to_add_it()
    {
        await using var app = Build(_ => { });

        Assert.Contains("AddSynodClient", Assert.Throws<InvalidOperationException>(app.MapSynodGateway).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*", null, "is not an origin")]
    [InlineData("null", null, "is not an origin")]
    [InlineData("app.example", null, "is not an origin")]
    [InlineData("https://*.example", null, "is not an origin")]
    [InlineData("https://app.example/shop", null, "is not an origin")]
    [InlineData("https://app.example", "https://other.example/logout", "must be a path")]
    [InlineData("https://app.example", "//other.example", "must be a path")]
    public async Task A_wrong_option_of_the_login_is_refused_when_the_routes_are_mapped(string origin, string? signOut, string message)
    {
        await using var app = Build(silo => silo.AddSynodClient().Services.Configure<SynodLoginOptions>(login =>
        {
            login.TrustedOrigins.Add(origin);
            login.SignOutPath = signOut;
        }));

        var refusal = Assert.Throws<InvalidOperationException>(() => app.MapSynodGateway(_ => null));

        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Schemes_are_refused_where_users_are_not_callers()
    {
        await using var app = Build(silo => silo.AddSynodClient().Services.Configure<SynodLoginOptions>(login => login.Schemes.Add("A")));

        Assert.Contains("Schemes", Assert.Throws<InvalidOperationException>(app.MapSynodGateway).Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _http.Dispose();
        _scratch.Dispose();
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    private WebApplication Build(Action<ISiloBuilder> configure)
    {
        var builder = WebApplication.CreateSlimBuilder(["--AllowedHosts=*"]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo => configure(
            silo.UseLocalhostClustering(FreePort(), FreePort()).AddSynodLedger(options => options.Data = _scratch.Data)));
        return builder.Build();
    }

    private async Task StartAsync(WebApplication app)
    {
        await app.StartAsync();
        _http.BaseAddress = new Uri(app.Urls.Single());
    }

    private async Task<HttpStatusCode> StatusAsync(string path)
    {
        using var response = await _http.GetAsync(path);
        return response.StatusCode;
    }
}
