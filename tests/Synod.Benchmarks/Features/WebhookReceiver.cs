using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Synod.Benchmarks.Features;

/// <summary>Accepts and counts the deliveries of webhooks, on loopback.</summary>
internal sealed class WebhookReceiver : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly SemaphoreSlim _deliveries = new(0);

    public WebhookReceiver()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(ReceiveAsync);
    }

    public string Url => _app.Urls.First();

    public Task StartAsync(CancellationToken stop) => _app.StartAsync(stop);

    /// <summary>Waits for so many deliveries that no earlier call has counted.</summary>
    public async Task ReceiveAsync(int deliveries)
    {
        for (var received = 0; received < deliveries; received++)
        {
            if (!await _deliveries.WaitAsync(TimeSpan.FromSeconds(30)))
            {
                throw new BenchmarkException($"The webhook got {received} of {deliveries} events.");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _deliveries.Dispose();
    }

    private Task ReceiveAsync(HttpContext context)
    {
        _deliveries.Release();
        return context.Request.Body.CopyToAsync(Stream.Null);
    }
}
