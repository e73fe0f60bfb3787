using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Synod.Gateway;

namespace Synod.Server.Shared;

/// <summary>Collects metrics from its construction on, and answers <c>GET /metrics</c> with them.</summary>
internal sealed class ScrapeEndpoint : IDisposable
{
    public const string Path = "/metrics";

    private const string Gzip = "gzip";

    private readonly SemaphoreSlim _turn = new(1);
    private readonly PageExporter _exporter = new();
    private readonly BaseExportingMetricReader _reader;
    private readonly MeterProvider _provider;

    /// <param name="meters">Selects the meters and their views.</param>
    public ScrapeEndpoint(MeterProviderBuilder meters)
    {
        _reader = new BaseExportingMetricReader(_exporter);
        _provider = meters.AddReader(_reader).Build();
    }

    public void Map(IEndpointRouteBuilder gateway) => gateway.MapGroup("").LimitAnswers().Map(Path, AnswerAsync);

    public void Dispose()
    {
        _provider.Dispose();
        _reader.Dispose();
        _exporter.Dispose();
        _turn.Dispose();
    }

    private static bool PrefersOpenMetrics(HttpRequest request)
    {
        var preferred = request.GetTypedHeaders().Accept
            .Where(type => type.MediaType.Value is "application/openmetrics-text" or "text/plain" && type.Quality is not 0)
            .MaxBy(type => type.Quality ?? 1);
        return preferred is { MediaType.Value: not "text/plain" };
    }

    private static bool AcceptsGzip(HttpRequest request) => request.GetTypedHeaders().AcceptEncoding
        .Any(encoding => encoding.Quality is not 0 && encoding.Value.Equals(Gzip, StringComparison.OrdinalIgnoreCase));

    private async Task AnswerAsync(HttpContext http)
    {
        var page = new PrometheusPage(PrefersOpenMetrics(http.Request));
        byte[] text;
        await _turn.WaitAsync(http.RequestAborted);
        try
        {
            // The request may be on the thread of the sockets.
            text = await Task.Run(() => Collect(page));
        }
        finally
        {
            _turn.Release();
        }

        var response = http.Response;
        response.ContentType = page.ContentType;
        response.Headers.Vary = "Accept-Encoding";
        if (!AcceptsGzip(http.Request))
        {
            response.ContentLength = text.Length;
            await response.Body.WriteAsync(text, http.RequestAborted);
            return;
        }

        response.Headers.ContentEncoding = Gzip;
        await using var compressed = new GZipStream(response.Body, CompressionLevel.Fastest, leaveOpen: true);
        await compressed.WriteAsync(text, http.RequestAborted);
    }

    private byte[] Collect(PrometheusPage page)
    {
        page.Add(_provider.GetResource());
        _exporter.Page = page;
        _reader.Collect();
        _exporter.Page = null;

        // The shards come first, since the page may end with "# EOF".
        return Encoding.UTF8.GetBytes(ShardSeries.Read() + page);
    }

    private sealed class PageExporter : BaseExporter<Metric>
    {
        /// <summary>Null outside a scrape. The provider also collects when it ends.</summary>
        public PrometheusPage? Page { get; set; }

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                Page?.Add(metric);
            }

            return ExportResult.Success;
        }
    }
}
