using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Synod.Server.Shared.Tests;

/// <summary>Takes what is sent by OpenTelemetry's protocol over HTTP.</summary>
internal sealed class Collector : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly StringBuilder _traces = new();

    private Collector(WebApplication app) => _app = app;

    public string Url => _app.Urls.Single();

    /// <summary>The messages about traces, one character a byte: texts in them can be read.</summary>
    public string Traces
    {
        get
        {
            lock (_traces)
            {
                return _traces.ToString();
            }
        }
    }

    public static async Task<Collector> StartAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        var collector = new Collector(builder.Build());
        collector._app.Urls.Add("http://127.0.0.1:0");
        collector._app.MapPost("/v1/{signal}", collector.TakeAsync);
        await collector._app.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task TakeAsync(string signal, HttpRequest request)
    {
        using var reader = new StreamReader(request.Body, Encoding.Latin1);
        var message = await reader.ReadToEndAsync();
        if (signal == "traces")
        {
            lock (_traces)
            {
                _traces.Append(message);
            }
        }
    }
}
