using System.Globalization;
using System.Net;
using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Synod.Gateway;

namespace Synod.Orleans.Tests;

/// <summary>
/// A web silo whose users are Synod's callers. It takes cookies and bearer tokens, its CORS policy allows everything, and its fallback
/// policy refuses the user "blocked". A user's roles are its permissions. It trusts one other origin.
/// </summary>
internal sealed class LoginHost(WebApplication app, int siloPort) : IAsyncDisposable
{
    public const string Cookies = CookieAuthenticationDefaults.AuthenticationScheme;
    public const string Tokens = BearerTokenDefaults.AuthenticationScheme;
    public const string TrustedOrigin = "https://app.example";

    private const string Id = ClaimTypes.NameIdentifier;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false })
    {
        BaseAddress = new Uri(app.Urls.Single()),
        Timeout = TimeSpan.FromMinutes(4),
    };

    public IServiceProvider Services => app.Services;

    public string Url => app.Urls.Single();

    private int SiloPort => siloPort;

    /// <param name="first">The silo whose cluster it joins.</param>
    /// <param name="map">Maps Synod's routes in another way.</param>
    /// <param name="addLogin">Adds another login.</param>
    /// <param name="configure">Adds to the silo.</param>
    public static async Task<LoginHost> StartAsync(
        string data, LoginHost? first = null, GatewayOptions? options = null, Action<WebApplication>? map = null,
        Action<IServiceCollection>? addLogin = null, Action<ISiloBuilder>? configure = null)
    {
        var (builder, port) = (WebApplication.CreateSlimBuilder(), FreePort());
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(options ?? new GatewayOptions()).AddCors().AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthorization().AddAuthentication();
        (addLogin ?? AddLogin)(builder.Services);
        builder.Services.ShrinkDirectoryCaches();
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(port, FreePort(), new IPEndPoint(IPAddress.Loopback, first?.SiloPort ?? port))
            .AddSynodLedger(ledger => ledger.Data = data).AddSynodClient());
        builder.UseOrleans(silo => configure?.Invoke(silo));
        var app = builder.Build();
        app.UseCors(cors => cors.SetIsOriginAllowed(_ => true).AllowAnyHeader().AllowAnyMethod().AllowCredentials());
        app.UseAuthentication().UseAuthorization();
        app.MapGet("/login", SignInAsync).AllowAnonymous();
        app.MapGet("/own", () => "The application's own route.").RequireAuthorization();
        (map ?? (one => one.MapSynodGateway(CallerOf)))(app);
        await app.StartAsync();
        return new LoginHost(app, port);
    }

    public static SynodCaller? CallerOf(ClaimsPrincipal user) =>
        user.HasClaim(Id, "stranger") ? null : new(user.FindFirstValue(Id)!, user.FindAll(ClaimTypes.Role).Select(role => role.Value));

    /// <summary>Signs a user in, and returns the header with the cookie.</summary>
    public async Task<string> CookieAsync(string user, string may = "", string scheme = Cookies) =>
        (await SendAsync($"GET /login?as={scheme}&user={user}&may={may}")).Cookie!;

    /// <summary>Signs a user in, and returns the header with the token.</summary>
    public async Task<string> TokenAsync(string user, string may) =>
        "Authorization: Bearer " + (await SendAsync($"GET /login?as={Tokens}&user={user}&may={may}")).Json["accessToken"];

    /// <param name="line">The method, the path, and the body if there is one.</param>
    /// <param name="headers">Each as <c>Name: value</c>.</param>
    public async Task<Reply> SendAsync(string line, params string[] headers)
    {
        var parts = line.Split(' ', 3);
        using var request = new HttpRequestMessage(HttpMethod.Parse(parts[0]), parts[1]);
        request.Content = parts is [_, _, var body]
            ? new StringContent(body, Encoding.UTF8, body[0] == '{' ? "application/json" : "application/x-www-form-urlencoded")
            : null;
        foreach (var header in headers.Select(header => header.Split(": ", 2)))
        {
            request.Headers.Add(header[0], header[1]);
        }

        using var response = await _http.SendAsync(request);
        return new Reply((int)response.StatusCode, await response.Content.ReadAsStringAsync(), response);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }

    private static void AddLogin(IServiceCollection services)
    {
        services.AddAuthentication(Cookies).AddBearerToken().AddCookie(cookie => cookie.ForwardDefaultSelector =
            http => http.Request.Headers is { Cookie.Count: 0, Authorization.Count: > 0 } ? Tokens : null);
        services.AddAuthorizationBuilder().AddFallbackPolicy(
            "users", users => users.RequireAuthenticatedUser().RequireAssertion(check => !check.User.HasClaim(Id, "blocked")));
        services.Configure<SynodLoginOptions>(login => login.TrustedOrigins.Add("https://App.example:443/"));
    }

    private static int FreePort() => int.Parse(Ports.Free(), CultureInfo.InvariantCulture);

    private static Task SignInAsync(HttpContext http)
    {
        var (query, scheme) = (http.Request.Query, http.Request.Query["as"].ToString());
        var may = query["may"].ToString().Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(role => new Claim(ClaimTypes.Role, role));
        return http.SignInAsync(scheme, new ClaimsPrincipal(new ClaimsIdentity([new(Id, query["user"].ToString()), .. may], scheme)));
    }

    public sealed class Reply(int status, string text, HttpResponseMessage response)
    {
        public int Status => status;

        public string Text => text;

        public JsonNode Json => JsonNode.Parse(text)!;

        /// <summary>The status, with the name of the problem if it is one.</summary>
        public string Outcome => response.Content.Headers.ContentType?.MediaType == "application/problem+json"
            ? $"{status} {Json["type"]!.ToString().Split(':')[^1]}"
            : $"{status}";

        /// <summary>The request header with the cookie that the response sets; null if it sets none.</summary>
        public string? Cookie => Header("Set-Cookie") is { } cookie ? "Cookie: " + cookie.Split(';')[0] : null;

        /// <summary>The header's values, with commas between them.</summary>
        public string? Header(string name) =>
            response.Headers.NonValidated.TryGetValues(name, out var values) ? string.Join(", ", values) : null;

        /// <summary>A value that the console's page gets from its host.</summary>
        public string Meta(string name) => Regex.Match(text, $"<meta name=\"synod-{name}\" content=\"([^\"]*)\">").Groups[1].Value;
    }
}
