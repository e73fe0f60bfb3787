using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Synod.Scenarios;

/// <summary>
/// Makes the emulator behave as Azure's tables do: a request takes 5 to 20 ms, one in 100 takes 200 ms, and one in 100 is throttled.
/// </summary>
internal sealed class TablesProxy : IAsyncDisposable
{
    private const string Busy = """{"odata.error":{"code":"ServerBusy","message":{"lang":"en-US","value":"The server is busy."}}}""";

    // The emulator closes idle connections after five seconds, and is slow to accept new ones under load. Only the delayed requests
    // wait for these connections, so any number of delays can overlap.
    private readonly HttpClient _http = new(
        new SocketsHttpHandler { UseProxy = false, PooledConnectionIdleTimeout = new(0, 0, 1), MaxConnectionsPerServer = 24 });

    private readonly WebApplication _app;
    private readonly string _emulator;
    private int _requests;

    public TablesProxy(Uri emulator)
    {
        _emulator = emulator.GetLeftPart(UriPartial.Authority);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    /// <summary>The path and query of each read that was passed on.</summary>
    public ConcurrentQueue<string> Reads { get; } = new();

    /// <summary>Delays a request until the task for its path and query completes.</summary>
    public Func<string, Task> Hold { get; set; } = _ => Task.CompletedTask;

    /// <summary>Gets the method, the path and query, and the body of each request that is passed on.</summary>
    public Action<string, string, string>? Observe { get; init; }

    /// <summary>Chooses further requests to throttle, by their method, path and query, and body.</summary>
    public Func<string, string, string, bool> IsBusy { get; set; } = (_, _, _) => false;

    /// <summary>Starts it, and returns the emulator's connection string with the proxy's address.</summary>
    public async Task<string> StartAsync(string connection)
    {
        await _app.StartAsync();
        return connection.Replace(_emulator, _app.Urls.Single(), StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private static Task AnswerBusyAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "application/json";
        http.Response.Headers["x-ms-error-code"] = "ServerBusy";
        return http.Response.WriteAsync(Busy);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var number = Interlocked.Increment(ref _requests);
        using var latency = new PeriodicTimer(TimeSpan.FromMilliseconds(number % 100 == 50 ? 200 : 5 + (number * 7 % 16)));
        await latency.WaitForNextTickAsync();
        if (number % 100 == 0)
        {
            await AnswerBusyAsync(http);
            return;
        }

        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        await Hold(target);
        if (HttpMethods.IsGet(http.Request.Method))
        {
            Reads.Enqueue(target);
        }

        using var sent = new MemoryStream();
        await http.Request.Body.CopyToAsync(sent);
        var text = Encoding.UTF8.GetString(sent.ToArray());
        if (IsBusy(http.Request.Method, target, text))
        {
            http.Response.Headers.RetryAfter = "0";
            await AnswerBusyAsync(http);
            return;
        }

        Observe?.Invoke(http.Request.Method, target, text);
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), _emulator + target);
        request.Content = sent.Length > 0 ? new ByteArrayContent(sent.ToArray()) : null;
        foreach (var (name, values) in http.Request.Headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, values.ToString()))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, values.ToString());
            }
        }

        using var response = await _http.SendAsync(request);
        http.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .Where(header => header.Key is not ("Transfer-Encoding" or "Connection" or "Keep-Alive")))
        {
            http.Response.Headers[name] = values.ToString();
        }

        if (await response.Content.ReadAsByteArrayAsync() is { Length: > 0 } body)
        {
            await http.Response.Body.WriteAsync(body);
        }
    }
}
