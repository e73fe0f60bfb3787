using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Synod.Benchmarks;

/// <summary>A collector of OpenTelemetry that drops what it gets.</summary>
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

    /// <summary>The environment variables with which a program sends its traces here.</summary>
    public (string Name, string Value)[] Variables =>
        [("OTEL_EXPORTER_OTLP_ENDPOINT", _app.Urls.Single()), ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf")];

    public static async Task<TraceSink> StartAsync(CancellationToken cancellationToken)
    {
        var sink = new TraceSink();
        await sink._app.StartAsync(cancellationToken);
        return sink;
    }

    /// <summary>Makes all programs that are started from now on send their traces here.</summary>
    public void ServeAllPrograms() => Array.ForEach(Variables, one => Environment.SetEnvironmentVariable(one.Name, one.Value));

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
