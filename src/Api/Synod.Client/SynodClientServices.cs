using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Http;
using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the HTTP client and its health check with dependency injection.</summary>
public static class SynodClientServices
{
    // The type is matched by name, so that applications need not depend on its package.
    private const string ResilienceHandler = "Microsoft.Extensions.Http.Resilience.ResilienceHandler";

    /// <summary>Adds a client of the service at an address, to be injected as <see cref="ISynodClient"/>.</summary>
    /// <remarks>Resilience handlers of the application's defaults are left out: <see cref="RetryPolicy"/> does their work.</remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="address">The service's address, or several separated by commas; by default that of a local <c>synod serve</c>.</param>
    /// <param name="options">The client's options; null for the defaults.</param>
    /// <returns>The builder of its HTTP client, for handlers of your own.</returns>
    /// <exception cref="ArgumentException">The address is not a URL, or the limit of calls is below 1.</exception>
    public static IHttpClientBuilder AddSynodClient(
        this IServiceCollection services, string address = "http://127.0.0.1:5080", SynodClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        var servers = Array.ConvertAll(
            (address ?? "").Split(',', StringSplitOptions.TrimEntries),
            one => Uri.TryCreate(one, UriKind.Absolute, out var server) && ServiceAddresses.IsOfService(server)
                ? server
                : throw new ArgumentException(
                    $"The service's address must be a URL such as http://127.0.0.1:5080, not '{one}'.", nameof(address)));

        // Each injection gets a new client. The clients share the address in use, so that only the first waits for a hung node, and
        // the limit of calls in flight.
        var shared = (options?.Addresses is { Count: > 0 } given ? given : servers.Length > 1 ? servers : null) is { } several
            ? new ServiceAddresses(several)
            : null;
        var limiter = SynodClient.CreateLimiter(options);
        services.AddTransient<ISynodClient>(provider => provider.GetRequiredService<SynodClient>());

        // After all other configuration, since the application may replace the primary handler.
        services.PostConfigure<HttpClientFactoryOptions>(
            nameof(SynodClient), factory => factory.HttpMessageHandlerBuilderActions.Add(made => StopRedirects(made.PrimaryHandler)));
        return services
            .AddHttpClient(nameof(SynodClient), http =>
            {
                // The client has its own timeouts. HttpClient's would silently cut a long answer off.
                http.BaseAddress = servers[0];
                http.Timeout = Timeout.InfiniteTimeSpan;
            })
            .ConfigureAdditionalHttpMessageHandlers((handlers, _) => RemoveResilience(handlers))
            .AddTypedClient((http, provider) => new SynodClient(
                HttpTransport.Of(http, options), options, shared ?? ServiceAddresses.Of(http, options), limiter,
                ClientDeclarations.Of(provider)));
    }

    /// <summary>Adds a health check of the application's <see cref="ISynodClient"/>, whether its ledgers are remote or embedded.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="name">The check's name.</param>
    /// <param name="failureStatus">The status that it reports if the service is not ready; null for unhealthy.</param>
    /// <param name="tags">Tags to select it by.</param>
    public static IHealthChecksBuilder AddSynod(
        this IHealthChecksBuilder checks, string name = "synod", HealthStatus? failureStatus = null, IEnumerable<string>? tags = null) =>
        checks.AddCheck<HealthCheck>(name, failureStatus, tags ?? []);

    // A redirect drops the access key, and may turn a write into a read.
    private static void StopRedirects(HttpMessageHandler primary)
    {
        try
        {
            (primary as SocketsHttpHandler)?.AllowAutoRedirect = false;
            (primary as HttpClientHandler)?.AllowAutoRedirect = false;
        }
        catch (InvalidOperationException)
        {
            // The application shares a handler that is in use, and whose settings are therefore fixed.
        }
    }

    // Resilience handlers hide their retries from the client. A delivered write whose retry could not connect would look unsent.
    private static void RemoveResilience(IList<DelegatingHandler> handlers)
    {
        foreach (var handler in handlers.Where(handler => handler.GetType().FullName == ResilienceHandler).ToArray())
        {
            handlers.Remove(handler);
        }
    }

    /// <summary>Healthy while the ledgers answer; otherwise it says why they do not.</summary>
    private sealed class HealthCheck(ISynodClient client) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) =>
            await client.WhyNotReadyAsync(cancellationToken) is { } why
                ? new HealthCheckResult(context.Registration.FailureStatus, why)
                : HealthCheckResult.Healthy();
    }
}
