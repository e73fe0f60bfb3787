using System.Collections;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Ledger;

namespace Synod.Server.Shared;

/// <summary>Traces and logs by OpenTelemetry's protocol, set up by its standard environment variables.</summary>
public static class TelemetryExport
{
    private const string Prefix = "OTEL_";
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string Sampler = "OTEL_TRACES_SAMPLER";

    private const string Requests = "Microsoft.AspNetCore";
    private const string OutgoingRequests = "System.Net.Http";
    private const string ClientCalls = "Synod.Client";

    // Calls of the application's grains, not those of Orleans itself.
    private const string Grains = "Microsoft.Orleans.Application";

    /// <summary>Sends the host's traces and logs to <c>OTEL_EXPORTER_OTLP_ENDPOINT</c>. Without the variable it does nothing.</summary>
    /// <param name="builder">The host.</param>
    /// <param name="service">The service's name, unless the environment has another.</param>
    /// <param name="hasTraces">False for a second host in a process: the first one's traces are the whole process's.</param>
    /// <returns>True if an endpoint is configured.</returns>
    public static bool ExportTelemetry(this IHostApplicationBuilder builder, string service, bool hasTraces = true)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(variable => KeyValuePair.Create((string)variable.Key, (string?)variable.Value))
            .Where(variable => variable.Key.StartsWith(Prefix, StringComparison.Ordinal) && variable.Value is { Length: > 0 })
            .ToDictionary();
        if (!variables.ContainsKey(Endpoint))
        {
            return false;
        }

        // Not every host reads the environment.
        builder.Configuration.AddInMemoryCollection(variables);
        var telemetry = builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => Name(resource, service))
            .WithLogging(configureBuilder: null, options => options.IncludeFormattedMessage = true)
            .UseOtlpExporter();
        if (hasTraces)
        {
            builder.Services.AddSingleton<IStartupFilter, RequestSpans>();
            telemetry.WithTracing(traces => Trace(traces, hasSampler: variables.ContainsKey(Sampler)));
        }

        return true;
    }

    /// <summary>
    /// Names the service and its instance. The environment is read last, so that <c>OTEL_RESOURCE_ATTRIBUTES</c> wins over these names, and
    /// <c>OTEL_SERVICE_NAME</c> over both.
    /// </summary>
    internal static void Name(ResourceBuilder resource, string service) => resource.AddService(service).AddEnvironmentVariableDetector();

    private static void Trace(TracerProviderBuilder traces, bool hasSampler) =>
        (hasSampler ? traces : traces.SetSampler(new ParentBasedSampler(new RequestSampler(TimeProvider.System))))
        .AddSource(Requests, OutgoingRequests, ClientCalls, GatewayTelemetry.Name, ShardTracing.Name, Grains)
        .AddProcessor(new BackgroundFilter());

    // The sampler of OTEL_TRACES_SAMPLER may ignore a span's parent, as Aspire's does.
    private sealed class BackgroundFilter : BaseProcessor<Activity>
    {
        public override void OnStart(Activity data) => BackgroundTrace.Filter(data);
    }
}

/// <summary>
/// Samples the traces that begin with a request to this host, or with the delivery of an event whose request was traced. A silo's own work,
/// such as reading the list of silos, is not traced. The rate is limited: an exporter that cannot keep up would otherwise lose parts of
/// all traces.
/// </summary>
internal sealed class RequestSampler(TimeProvider time) : Sampler
{
    /// <summary>The most traces sampled in a second.</summary>
    public const int MaxPerSecond = 100;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private long _second;
    private int _taken;

    /// <inheritdoc/>
    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters)
    {
        var isWanted = samplingParameters.Kind == ActivityKind.Server
            || (samplingParameters.Kind == ActivityKind.Consumer && samplingParameters.Links?.Any() == true);
        return new(isWanted && TryTake() ? SamplingDecision.RecordAndSample : SamplingDecision.Drop);
    }

    private bool TryTake()
    {
        var second = time.GetTimestamp() / time.TimestampFrequency;
        lock (_lock)
        {
            if (second != _second)
            {
                _second = second;
                _taken = 0;
            }

            return _taken++ < MaxPerSecond;
        }
    }
}

/// <summary>
/// Adds the route and the status to the spans of traced requests, which ASP.NET Core creates without them. The instrumentation package
/// would do that too, but at a cost for every request.
/// </summary>
internal sealed class RequestSpans : IStartupFilter
{
    private const int FirstServerError = 500;

    /// <inheritdoc/>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(handle => http => Activity.Current is { IsAllDataRequested: true } span ? DescribeAsync(span, http, handle) : handle(http));
        next(app);
    };

    private static async Task DescribeAsync(Activity span, HttpContext http, RequestDelegate handle)
    {
        if (http.Request.Path.StartsWithSegments("/health"))
        {
            // Load balancers probe every second.
            span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
        }

        await handle(http);
        var status = http.Response.StatusCode;
        span.SetTag("http.response.status_code", status);
        if (status >= FirstServerError)
        {
            span.SetStatus(ActivityStatusCode.Error);
        }

        if (http.GetEndpoint() is RouteEndpoint { RoutePattern.RawText: { } route })
        {
            span.SetTag("http.route", route);
            span.DisplayName = $"{http.Request.Method} {route}";
        }
    }
}
