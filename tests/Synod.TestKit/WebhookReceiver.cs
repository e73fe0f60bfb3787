using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Synod.TestKit;

/// <summary>An address on this machine that takes webhooks, and answers as it is told.</summary>
internal sealed class WebhookReceiver : IAsyncDisposable
{
    private const string Path = "/hook";
    private readonly Channel<ReceivedWebhook> _received = Channel.CreateUnbounded<ReceivedWebhook>();
    private WebApplication? _app;

    private WebhookReceiver()
    {
    }

    public string Url { get; private set; } = "";

    /// <summary>The statuses of the next answers; 204 when there are none.</summary>
    public Queue<int> Statuses { get; } = new();

    /// <summary>The subject whose events get 500 every time; null for none.</summary>
    public string? RefusedSubject { get; set; }

    public static async Task<WebhookReceiver> StartAsync(string address = "127.0.0.1")
    {
        // Not a port of the system's choice, which an outgoing connection could take while the receiver is stopped.
        var receiver = new WebhookReceiver();
        await receiver.ListenAsync($"http://{address}:{Ports.Free()}");
        return receiver;
    }

    /// <summary>Breaks all connections off, and takes no more until <see cref="ListenAgainAsync"/>.</summary>
    public ValueTask StopAsync() => _app!.DisposeAsync();

    /// <summary>Listens again at the same address.</summary>
    public Task ListenAgainAsync() => ListenAsync(Url[..^Path.Length]);

    /// <summary>The next one that comes, or came.</summary>
    public Task<ReceivedWebhook> NextAsync() => _received.Reader.ReadAsync().AsTask();

    public ValueTask DisposeAsync() => StopAsync();

    private async Task ListenAsync(string address)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(address);
        _app = builder.Build();
        _app.MapPost(Path, TakeAsync);
        await _app.StartAsync();
        Url = _app.Urls.Single() + Path;
    }

    private async Task TakeAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body, Encoding.UTF8);
        var headers = context.Request.Headers;
        var received = new ReceivedWebhook(
            headers["webhook-id"].ToString(), headers["webhook-timestamp"].ToString(), headers["webhook-signature"].ToString(),
            await reader.ReadToEndAsync());
        lock (Statuses)
        {
            context.Response.StatusCode = Statuses.TryDequeue(out var status) ? status
                : RefusedSubject is not null && received.Json.GetProperty("subject").GetString() == RefusedSubject ? 500
                : StatusCodes.Status204NoContent;
        }

        _received.Writer.TryWrite(received);
    }
}

/// <summary>A webhook request as it arrived.</summary>
internal sealed record ReceivedWebhook(string Id, string Time, string Signature, string Body)
{
    public JsonElement Json => JsonDocument.Parse(Body).RootElement;

    /// <summary>Verifies it as the specification says.</summary>
    public bool IsSignedWith(string secret) => Signature == "v1," + Convert.ToBase64String(HMACSHA256.HashData(
        Convert.FromBase64String(secret["whsec_".Length..]), Encoding.UTF8.GetBytes($"{Id}.{Time}.{Body}")));
}
