using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <summary>
/// Runs the requests of one embedded client through the gateway's routes, in memory. No middleware surrounds the routes, so these requests
/// need no key, wait in no queue, and are not logged or counted as HTTP.
/// </summary>
/// <param name="allowsPrivateWebhooks">See <see cref="GatewayOptions.AllowsPrivateWebhooks"/>.</param>
/// <param name="memory">The memory for writes.</param>
/// <param name="declared">The application's declarations with a prefix; null for none.</param>
internal sealed class EmbeddedRoutes(bool allowsPrivateWebhooks, MemoryBudget memory, PrefixDeclarations? declared)
{
    // The routes are costly to build and know no ledger, so all clients of the process share them. Each request brings its GatewayParts.
    private static readonly Lazy<RequestDelegate> Pipeline = new(BuildPipeline);

    private static readonly AccessControl NoKeys = new(entropy: null, TimeProvider.System);

    // The application's other options limit its callers over HTTP, and not its own code.
    private readonly GatewayOptions _options = new() { AllowsPrivateWebhooks = allowsPrivateWebhooks };

    // Created for the first request. A race creates it twice, which does no harm.
    private GatewayParts? _parts;

    /// <summary>Makes one attempt. A refusal or a failure is thrown as the route or the ledger has raised it.</summary>
    /// <param name="ledgers">The host's open ledgers, which are the same for every request.</param>
    public async Task<ApiAnswer> SendAsync(ApiRequest request, ILedgerService ledgers, CancellationToken cancellationToken)
    {
        var inMemory = new InMemoryRequest(request.Method.Method, "/" + request.Path, request.Body ?? []);
        var http = inMemory.Http;
        http.Features.Set(_parts ??= CreateParts(ledgers));
        http.RequestServices = new RouteServices(ledgers);
        http.RequestAborted = cancellationToken;
        http.Request.Headers.Accept = request.Accept;
        http.Request.Headers.ContentType = request.ContentType;
        try
        {
            var body = await inMemory.RunAsync(Pipeline.Value);
            var answer = new ApiAnswer(http.Response.StatusCode, body, RetryAfter: null)
            {
                Model = http.Features.Get<IModelAnswer>()?.Model,
                NextPage = ApiAnswer.NextPageIn(http.Response.Headers.Link),
            };
            return answer.IsSuccess ? answer : throw new NotSupportedException($"An embedded ledger has no route for {request.Path}.");
        }
        catch (OperationCanceledException)
        {
            // A route may throw for a linked token, and callers compare with their own.
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    private static RequestDelegate BuildPipeline()
    {
        var services = new ServiceCollection()
            .AddSingleton<IMeterFactory, SilentMeters>()
            .AddSingleton(new DiagnosticListener(typeof(EmbeddedRoutes).FullName!))
            .AddLogging()
            .AddRoutingCore()
            .BuildServiceProvider();
        return new ApplicationBuilder(services).UseRouting().UseEndpoints(routes =>
        {
            var api = routes.MapGroup("").AddEndpointFilter(SkipJsonAsync);
            GatewayApplication.MapLedgerRoutes(api, mapsDeletion: true);
            HeadEndpoints.Map(api, parts: null);
            StatusEndpoints.MapFormat(api);
        }).Build();
    }

    // A route returns the client's own models, so the client can take them as they are.
    private static async ValueTask<object?> SkipJsonAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var result = await next(context);
        if (result is ProblemAnswer refusal)
        {
            throw new ProblemException(refusal.Problem);
        }

        if (result is not IModelAnswer answer)
        {
            return result;
        }

        answer.HandOver(context.HttpContext);
        return Results.Empty;
    }

    // The client's limit of calls in flight takes the place of the turns. The clock only measures waits, which must end in a test too.
    private GatewayParts CreateParts(ILedgerService ledgers) => new(
        Mediator: null, _options, new BodyLimits(_options, TimeProvider.System), Turns: null, new RequestLimits(_options, NoKeys),
        TimeProvider.System, memory, ledgers, declared, Stopping: CancellationToken.None);

    /// <summary>The services that routes resolve from a request.</summary>
    private sealed class RouteServices(ILedgerService ledgers) : IServiceProvider
    {
        public object? GetService(Type serviceType)
        {
            if (serviceType == typeof(ILedgerService))
            {
                return ledgers;
            }

            return serviceType == typeof(AccessControl) ? NoKeys : null;
        }
    }

    /// <summary>Keeps routing from adding these requests to the application's metrics, whose listeners find any meter by name.</summary>
    private sealed class SilentMeters : IMeterFactory
    {
        public Meter Create(MeterOptions options)
        {
            // A disposed meter publishes no instruments.
            var meter = new Meter(options);
            meter.Dispose();
            return meter;
        }

        public void Dispose()
        {
        }
    }
}
