using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Synod.Client;
using Synod.Grains;
using Synod.Orleans;
using Synod.Storage.AzureTables;

namespace Orleans.Hosting;

/// <summary>Connects a client app to the ledger.</summary>
public static class SynodClientBuilderExtensions
{
    /// <summary>Connects to the silos on a store, and registers <see cref="ISynodClient"/>.</summary>
    /// <param name="store">A connection string, <c>UseDevelopmentStorage=true</c>, or the https address of a table service.</param>
    /// <param name="configure">Adds a key, TLS or other ids.</param>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    /// <exception cref="AzureTablesStoreException">The store has none of these forms.</exception>
    public static IClientBuilder UseSynod(this IClientBuilder client, string store, Action<SynodClusterOptions>? configure = null) =>
        client.UseSynod(options =>
        {
            options.Store = store;
            configure?.Invoke(options);
        });

    /// <summary>Connects to the silos on a store, on nodes or at gateways, and registers <see cref="ISynodClient"/>.</summary>
    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    /// <exception cref="AzureTablesStoreException">The store is malformed.</exception>
    public static IClientBuilder UseSynod(this IClientBuilder client, Action<SynodClusterOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new SynodClusterOptions();
        configure(options);
        if (ProblemOf(options) is { } problem)
        {
            throw new ArgumentException(problem, nameof(configure));
        }

        SiloDiscovery.AddTo(client, options);
        client.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = options.ClusterId;
            cluster.ServiceId = options.ServiceId;
        });
        GatewayTls.AddTo(client, options);
        if ((options.Key ?? options.Client.ApiKey) is { } key)
        {
            client.AddOutgoingGrainCallFilter(new SynodKey(key));
        }

        return client.AddSynodClient(options.Client with { ApiKey = options.Client.ApiKey ?? options.Key });
    }

    /// <summary>Only registers <see cref="ISynodClient"/>, for an app that sets up its clustering itself.</summary>
    /// <exception cref="ArgumentException">The options have addresses.</exception>
    public static IClientBuilder AddSynodClient(this IClientBuilder client, SynodClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        if (options?.Addresses.Count > 0)
        {
            throw new ArgumentException(
                "Addresses apply only to the HTTP client. Leave them out: over grains, Orleans finds the silos.", nameof(options));
        }

        var connection = ApiConnection.Of(client);
        client.Services.AddSingleton<ISynodClient>(services => connection.CreateClient(services, options));
        LedgerDeclarations.AddLastTo(client.Services);
        return client;
    }

    private static bool IsOfPostgres(string store) =>
        store.StartsWith("postgres", StringComparison.Ordinal) || store.StartsWith("Host=", StringComparison.OrdinalIgnoreCase);

    private static int[] PlacesIn(SynodClusterOptions options) =>
        [options.Store is null ? 0 : 1, options.Stores.Count, options.Databases.Count, options.Machines.Count, options.Gateways.Count];

    private static string? ProblemOf(SynodClusterOptions options) => options switch
    {
        { Store: not null, Stores.Count: > 0 } => "Name either one Store, or all accounts as Stores.",
        _ when options.Stores.Any(string.IsNullOrWhiteSpace) => "One of Stores is empty.",
        _ when options.Stores.Append(options.Store ?? "").Any(IsOfPostgres) =>
            "For a store on PostgreSQL, set Databases to [NpgsqlDataSource.Create(\"Host=...\")], from the package Npgsql.",
        _ when options.Databases.Any(DatabaseGateways.IsUnverifiedByDefault) =>
            "One of Databases is on another host and has no SSL Mode, or Require, so Npgsql would not verify its certificate. "
            + "Add SSL Mode=VerifyFull to its connection string, or SSL Mode=Disable for a server without TLS on a trusted network. "
            + "Npgsql allows no validation callback with VerifyFull: give the server's authority to UseRootCertificate instead, "
            + "and use SSL Mode=VerifyCA if the host name differs.",
        _ when PlacesIn(options).Count(count => count > 0) != 1 =>
            "Name either a Store, such as UseDevelopmentStorage=true, or Machines, or Gateways, or Databases.",
        _ when options.Gateways.Where(gateway => NamedGateways.Parse(gateway) is null).ToArray() is [var gateway, ..] =>
            $"'{gateway}' is not a gateway address. Each of Gateways must be one host:port, such as 10.0.0.4:30000, "
            + "optionally after the 64 hex digits of a certificate's SHA-256 and an @.",
        _ when options.StartTimeout < TimeSpan.Zero && options.StartTimeout != Timeout.InfiniteTimeSpan =>
            $"StartTimeout is {options.StartTimeout}, and must not be negative.",
        _ when options.CertificateHashes.Where(text => !GatewayTls.IsHash(text)).ToArray() is [var hash, ..] =>
            $"'{hash}' is not a certificate's hash. Each of CertificateHashes must be a SHA-256 as 64 hex digits, without colons.",
        { ValidateCertificate: not null } when !GatewayTls.IsOn(options) => "ValidateCertificate needs TlsHost, which turns TLS on.",
        _ => null,
    };
}
