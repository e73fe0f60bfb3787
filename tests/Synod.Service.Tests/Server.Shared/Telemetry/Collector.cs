using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Synod.Server.Shared.Tests;

/// <summary>Takes what is sent by OpenTelemetry's protocol over HTTP.</summary>
internal sealed class Collector : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly ConcurrentQueue<(string Signal, string Text)> _messages = new();

    private Collector(WebApplication app) => _app = app;

    public string Url => _app.Urls.Single();

    /// <summary>The messages about traces, one character a byte: texts in them can be read.</summary>
    public string Traces => TextOf("traces");

    public string Logs => TextOf("logs");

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
        _messages.Enqueue((signal, await reader.ReadToEndAsync()));
    }

    private string TextOf(string signal) => string.Concat(_messages.Where(one => one.Signal == signal).Select(one => one.Text));
}
