using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Http;
using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers HTTP clients and their health checks with dependency injection.</summary>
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
        var connection = new HttpConnection(address, options);
        return AddClient(services, key: null, () => connection);
    }

    /// <summary>
    /// Adds a client of a further service, to be injected as <c>[FromKeyedServices(key)] ISynodClient</c>. It has its own HTTP client and
    /// its own limit of calls. Declarations and event handlers use it if their <c>ClientKey</c> is this key.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="key">The key of the client among the services, which is not an API key.</param>
    /// <param name="address">The service's address, or several separated by commas.</param>
    /// <param name="options">The client's options; null for the defaults.</param>
    /// <returns>The builder of its HTTP client, for handlers of your own.</returns>
    /// <exception cref="ArgumentException">The key is empty, the address is not a URL, or the limit of calls is below 1.</exception>
    public static IHttpClientBuilder AddKeyedSynodClient(
        this IServiceCollection services, string key, string address, SynodClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        var connection = new HttpConnection(address, options);
        return AddClient(services, key, () => connection);
    }

    /// <summary>Adds a health check of the application's <see cref="ISynodClient"/>, whether its ledgers are remote or embedded.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="name">The check's name.</param>
    /// <param name="failureStatus">The status that it reports if the service is not ready; null for unhealthy.</param>
    /// <param name="tags">Tags to select it by.</param>
    public static IHealthChecksBuilder AddSynod(
        this IHealthChecksBuilder checks, string name = "synod", HealthStatus? failureStatus = null, IEnumerable<string>? tags = null) =>
        AddCheck(checks, key: null, name, failureStatus, tags);

    /// <summary>Adds a health check of a keyed <see cref="ISynodClient"/>.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="key">The client's key.</param>
    /// <param name="name">The check's name; null for <c>synod:KEY</c>.</param>
    /// <param name="failureStatus">The status that it reports if the service is not ready; null for unhealthy.</param>
    /// <param name="tags">Tags to select it by.</param>
    /// <exception cref="ArgumentException">The key is empty.</exception>
    public static IHealthChecksBuilder AddKeyedSynod(
        this IHealthChecksBuilder checks, string key, string? name = null, HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        return AddCheck(checks, key, name ?? $"synod:{key}", failureStatus, tags);
    }

    /// <param name="key">The client's key; null for none.</param>
    /// <param name="connection">Returns the same connection for each client. It is first called when one is injected.</param>
    internal static IHttpClientBuilder AddClient(IServiceCollection services, string? key, Func<HttpConnection> connection)
    {
        var name = key is null ? nameof(SynodClient) : $"{nameof(SynodClient)}:{key}";
        if (key is null)
        {
            services.AddTransient(CreateClient);
            services.AddTransient<ISynodClient>(provider => provider.GetRequiredService<SynodClient>());
        }
        else
        {
            services.AddKeyedTransient<ISynodClient>(key, (provider, _) => CreateClient(provider));
        }

        // After all other configuration, since the application may replace the primary handler.
        services.PostConfigure<HttpClientFactoryOptions>(
            name, factory => factory.HttpMessageHandlerBuilderActions.Add(made => StopRedirects(made.PrimaryHandler)));
        return services
            .AddHttpClient(name, http =>
            {
                // The client has its own timeouts. HttpClient's would silently cut a long answer off.
                http.BaseAddress = connection().BaseAddress;
                http.Timeout = Timeout.InfiniteTimeSpan;
            })
            .ConfigureAdditionalHttpMessageHandlers((handlers, _) => RemoveResilience(handlers));

        SynodClient CreateClient(IServiceProvider provider) => connection().CreateClient(
            provider.GetRequiredService<IHttpClientFactory>().CreateClient(name), ClientDeclarations.Of(provider, key));
    }

    internal static IHealthChecksBuilder AddCheck(
        IHealthChecksBuilder checks, string? key, string name, HealthStatus? failureStatus, IEnumerable<string>? tags)
    {
        ArgumentNullException.ThrowIfNull(checks);
        return checks.Add(new HealthCheckRegistration(name, provider => new HealthCheck(provider, key), failureStatus, tags));
    }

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
    private sealed class HealthCheck(IServiceProvider services, string? key) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            BackgroundTrace.Begin();

            // Resolved here, because an exception of a check's constructor would fail the whole report.
            return await KeyedClients.RequireClient(services, key).WhyNotReadyAsync(cancellationToken) is { } why
                ? new HealthCheckResult(context.Registration.FailureStatus, why)
                : HealthCheckResult.Healthy();
        }
    }
}
