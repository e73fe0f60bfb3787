using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Gateway;
using Synod.Server.Previews;

namespace Synod.Cli;

/// <summary>
/// Serves the console on this machine, and passes its requests on to a service. The service is not trusted: its answers arrive under the
/// address at which the browser keeps its keys, so they must be data and nothing else.
/// </summary>
internal sealed partial class ConsoleRelay(Uri address, TimeProvider time) : IDisposable
{
    private const string Provider = "/.well-known/oauth-protected-resource";

    // A page of another site cannot send this header. Its value also stops a tab that was opened for another service on this port.
    private const string ServerHeader = "Synod-Server";

    private readonly string _server = address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
        .TrimEnd('/');

    // A redirect would let the service send requests to other addresses of this machine.
    private readonly SocketsHttpHandler _transport = new() { AllowAutoRedirect = false, UseCookies = false };

    /// <summary>The application, not yet started.</summary>
    /// <param name="port">The port on the loopback address; 0 for any.</param>
    /// <param name="issuer">The service's provider of tokens; null for none.</param>
    public WebApplication Build(int port, Uri? issuer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureSynodKestrel().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        builder.Services.AddRoutingCore();
        var app = builder.Build();
        app.Use(GuardAsync);
        app.MapSynodConsole(issuer, _server);
        app.MapPost(PreviewWork.OfImport.Route, http => PreviewAsync(http, PreviewWork.OfImport));
        app.MapPost(PreviewWork.OfReconciliation.Route, http => PreviewAsync(http, PreviewWork.OfReconciliation));
        app.Map("/v1/{**path}", PassOnAsync);
        app.MapGet(Provider, PassOnAsync);
        return app;
    }

    public void Dispose() => _transport.Dispose();

    private Task GuardAsync(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        var isApi = request.Path.StartsWithSegments("/v1") || request.Path.StartsWithSegments(Provider);
        http.Response.Headers.XContentTypeOptions = "nosniff";

        // Any other host name may belong to a web site that resolves it to this machine (DNS rebinding).
        return request.Host.Host is not ("127.0.0.1" or "localhost") ? RefuseAsync(http, 403,
            "Open synod console at 127.0.0.1. It refuses other host names.")
            : isApi && request.Headers[ServerHeader] != _server
                ? RefuseAsync(http, 403, $"synod console forwards only requests from its own page for {_server}. Reload the page.")
            : next(http);
    }

    private async Task PassOnAsync(HttpContext http)
    {
        // The raw target keeps %2F in an id apart from a slash.
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        using var request = new HttpRequestMessage(HttpMethod.Parse(http.Request.Method), $"{_server}/{target.TrimStart('/')}");
        request.Headers.TryAddWithoutValidation("Authorization", http.Request.Headers.Authorization.AsEnumerable());
        request.Headers.TryAddWithoutValidation("Accept", http.Request.Headers.Accept.AsEnumerable());
        MarkIfOfOtherUser(http, request.Headers);
        if (http.Request.ContentType is { } type)
        {
            request.Content = new StreamContent(http.Request.Body) { Headers = { ContentLength = http.Request.ContentLength } };
            request.Content.Headers.TryAddWithoutValidation("Content-Type", type);
        }

        try
        {
            using var invoker = new HttpMessageInvoker(_transport, disposeHandler: false);
            using var answer = await invoker.SendAsync(request, http.RequestAborted);

            // Only the next page's query is passed on. Other headers could clear the browser's memory, or make it load a script.
            http.Response.Headers.Link =
                answer.Headers.TryGetValues("Link", out var links) ? links.FirstOrDefault(NextPage().IsMatch) : null;
            http.Response.StatusCode = (int)answer.StatusCode;
            http.Response.ContentType = "text/plain; charset=utf-8";
            await answer.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
        }
        catch (HttpRequestException e) when (!http.Response.HasStarted)
        {
            await RefuseAsync(http, 502, $"{_server} cannot be reached: {e.Message}");
        }
    }

    // The file stays on this machine. The service sees only reads: of accounts, days and ids.
    private async Task PreviewAsync(HttpContext http, PreviewKind kind)
    {
        using var transport = new HttpClient(_transport, disposeHandler: false) { BaseAddress = new Uri(_server + "/") };
        MarkIfOfOtherUser(http, transport.DefaultRequestHeaders);
        var key = http.Request.Headers.Authorization.ToString().Split(' ') is [_, var sent] ? sent : null;
        try
        {
            var client = new SynodClient(transport, new SynodClientOptions { ApiKey = key, Retry = new() { MaxAttempts = 3 } });
            var found = LedgerName.TryParse(http.Request.RouteValues["ledger"] as string, out var name)
                ? await client.FindListedLedgerAsync(name, http.RequestAborted)
                : null;
            await (found is null ? RefuseAsync(http, 404, "There is no such ledger.")
                : LedgerCalendar.TryFind(found.TimeZone, out var calendar)
                    ? PreviewEndpoint.AnswerLocallyAsync(http, kind, client, new ImportLedger(found.Name, calendar), time)
                : RefuseAsync(http, 503, $"This version does not know the ledger's time zone, {found.TimeZone}. Upgrade synod."));
        }
        catch (Exception e) when (e is SynodException or ScratchException)
        {
            await RefuseAsync(http, (e as SynodProblemException)?.Status ?? 503, e.Message);
        }
    }

    // A service without keys would otherwise serve every user of this machine as the one who runs this relay.
    private static void MarkIfOfOtherUser(HttpContext http, HttpRequestHeaders passedOn)
    {
        if (!KeylessRequests.IsFromOwnUser(http))
        {
            passedOn.Via.Add(new ViaHeaderValue("1.1", "synod-console"));
        }
    }

    [GeneratedRegex("""^<\?[!-~-[<>"]]*>; rel="next"\z""")]
    private static partial Regex NextPage();

    private static Task RefuseAsync(HttpContext http, int status, string detail)
    {
        http.Response.StatusCode = status;
        return http.Response.WriteAsJsonAsync(
            new Client.Problem(null, null, status, detail, null), SynodJson.Default.Problem, "application/problem+json");
    }
}
