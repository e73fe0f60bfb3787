using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Trace;
using Synod.Client;

namespace Microsoft.Extensions.Hosting;

/// <summary>Registers clients by the names of their connections, with health checks and traces.</summary>
/// <remarks>
/// The settings come from the section <c>Aspire:Synod</c>, then from <c>Aspire:Synod:NAME</c>, and then from <c>ConnectionStrings:NAME</c>.
/// A missing or invalid address fails the client's injection and its health check. So a test that replaces the client needs no address.
/// </remarks>
public static class SynodHostBuilderExtensions
{
    private const string Section = "Aspire:Synod";

    /// <summary>Adds the application's <see cref="ISynodClient"/>, its health check <c>synod:NAME</c>, and its traces.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name of the connection string that has the service's address.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <returns>The builder of its HTTP client, for handlers of your own.</returns>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    /// <exception cref="InvalidOperationException">A setting is unknown or invalid, or the shared section has an address.</exception>
    public static IHttpClientBuilder AddSynodClient(
        this IHostApplicationBuilder builder, string connectionName, Action<SynodClientSettings>? configureSettings = null) =>
        Add(builder, connectionName, key: null, configureSettings);

    /// <summary>
    /// Adds a client to be injected as <c>[FromKeyedServices(connectionName)] ISynodClient</c>, its health check <c>synod:NAME</c>, and its
    /// traces. Declarations and event handlers use it if their <c>ClientKey</c> is this name.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The client's key, and the name of the connection string that has the service's address.</param>
    /// <param name="configureSettings">Changes the settings after they are read from the configuration.</param>
    /// <returns>The builder of its HTTP client, for handlers of your own.</returns>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    /// <exception cref="InvalidOperationException">A setting is unknown or invalid, or the shared section has an address.</exception>
    public static IHttpClientBuilder AddKeyedSynodClient(
        this IHostApplicationBuilder builder, string connectionName, Action<SynodClientSettings>? configureSettings = null) =>
        Add(builder, connectionName, key: connectionName, configureSettings);

    private static IHttpClientBuilder Add(
        IHostApplicationBuilder builder, string connectionName, string? key, Action<SynodClientSettings>? configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(connectionName);
        var settings = ReadSettings(builder.Configuration, connectionName);
        configure?.Invoke(settings);

        // One connection may be added with and without a key, and a second check of the same name would fail all health checks.
        var check = $"synod:{connectionName}";
        if (!settings.DisableHealthChecks && builder.Properties.TryAdd(check, true))
        {
            SynodClientServices.AddCheck(builder.Services.AddHealthChecks(), key, check, failureStatus: null, tags: null);
        }

        if (!settings.DisableTracing)
        {
            builder.Services.AddOpenTelemetry().WithTracing(traces => traces.AddSynodInstrumentation());
        }

        var connection = new Lazy<HttpConnection>(() => Connect(connectionName, settings));
        return SynodClientServices.AddClient(builder.Services, key, () => connection.Value);
    }

    private static SynodClientSettings ReadSettings(IConfiguration configuration, string name)
    {
        var settings = new SynodClientSettings();

        // The shared section also has the sections of all connections, so only a connection's own can refuse unknown keys.
        configuration.GetSection(Section).Bind(settings);
        if (!string.IsNullOrEmpty(settings.ConnectionString) || settings.Client.Addresses.Count > 0)
        {
            throw new InvalidOperationException(
                $"The section {Section} applies to all connections, so its address would send their payments to one service. "
                + $"Remove ConnectionString and Client:Addresses from it, and set ConnectionStrings:{name}.");
        }

        configuration.GetSection($"{Section}:{name}").Bind(settings, binder => binder.ErrorOnUnknownConfiguration = true);
        if (configuration.GetConnectionString(name) is { } address)
        {
            settings.ConnectionString = address;
        }

        return settings;
    }

    private static HttpConnection Connect(string name, SynodClientSettings settings)
    {
        if (string.IsNullOrWhiteSpace(settings.ConnectionString))
        {
            throw new InvalidOperationException(
                $"The connection '{name}' has no address. Set ConnectionStrings:{name} to a URL such as http://127.0.0.1:5080. "
                + "In an Aspire app host, give the project a reference to the ledger with WithReference.");
        }

        try
        {
            return new HttpConnection(settings.ConnectionString, settings.Client);
        }
        catch (ArgumentException e) when (e.ParamName == "address")
        {
            // Without the value and the cause: a connection string may have a secret, and this text reaches the health check.
            throw new InvalidOperationException(
                $"ConnectionStrings:{name} must be a URL such as http://127.0.0.1:5080, or several separated by commas. "
                + $"An API key belongs in {Section}:{name}:Client:ApiKey.");
        }
    }
}
