using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Synod.Benchmarks;

/// <summary>A collector of OpenTelemetry that drops what it gets. Programs that are started after it send their traces there.</summary>
internal sealed class TraceSink : IAsyncDisposable
{
    private readonly WebApplication _app;
    private volatile bool _hasTraces;

    private TraceSink()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(http =>
        {
            if (http.Request.Path == "/v1/traces")
            {
                _hasTraces = true;
            }

            return http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
        });
    }

    public static async Task<TraceSink> StartAsync(CancellationToken cancellationToken)
    {
        var sink = new TraceSink();
        await sink._app.StartAsync(cancellationToken);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", sink._app.Urls.Single());
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf");
        return sink;
    }

    /// <exception cref="BenchmarkException">No trace has arrived.</exception>
    public void RequireTraces()
    {
        if (!_hasTraces)
        {
            throw new BenchmarkException("No trace has arrived. They are sent every five seconds: measure for longer.");
        }
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
