using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Grains;
using Synod.Orleans.Testing;

namespace Orleans.TestingHost;

/// <summary>Gives a test cluster API keys, and clients that use them.</summary>
/// <remarks>
/// From its first key on, the cluster refuses client apps without one, as <c>SynodHost</c> does. That includes the cluster's own
/// <c>GrainFactory</c> and <see cref="ISynodClient"/>. The silos' grains need no key.
/// </remarks>
public static class SynodTestClusterKeys
{
    /// <summary>Creates an API key, and returns its secret once all active silos accept it.</summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <param name="name">The key's name.</param>
    /// <param name="permissions">Its permissions, such as <c>shop/write</c>.</param>
    /// <exception cref="ArgumentException">The name or a permission is invalid, or there is no permission.</exception>
    /// <exception cref="KeyRefusedException">A key of this name exists.</exception>
    public static Task<string> CreateSynodKeyAsync(this TestCluster cluster, string name, params IEnumerable<string> permissions) =>
        CreateAsync(SilosOf(cluster), name, permissions);

    /// <inheritdoc cref="CreateSynodKeyAsync(TestCluster, string, IEnumerable{string})"/>
    public static Task<string> CreateSynodKeyAsync(
        this InProcessTestCluster cluster, string name, params IEnumerable<string> permissions) =>
        CreateAsync(SilosOf(cluster), name, permissions);

    /// <summary>Revokes an API key, and returns once all active silos refuse it.</summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <param name="name">The key's name.</param>
    /// <exception cref="ArgumentException">No key has this name.</exception>
    public static Task RevokeSynodKeyAsync(this TestCluster cluster, string name) => RevokeAsync(SilosOf(cluster), name);

    /// <inheritdoc cref="RevokeSynodKeyAsync(TestCluster, string)"/>
    public static Task RevokeSynodKeyAsync(this InProcessTestCluster cluster, string name) => RevokeAsync(SilosOf(cluster), name);

    /// <summary>Creates the client of a client app with these options, such as an <see cref="SynodClientOptions.ApiKey"/>.</summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <param name="options">The client's options.</param>
    public static ISynodClient CreateSynodClient(this TestCluster cluster, SynodClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return CreateClient(cluster.Client, options);
    }

    /// <inheritdoc cref="CreateSynodClient(TestCluster, SynodClientOptions)"/>
    public static ISynodClient CreateSynodClient(this InProcessTestCluster cluster, SynodClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return CreateClient(cluster.Client, options);
    }

    /// <summary>Creates the grain factory of a client app with this API key.</summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <param name="apiKey">The key's secret. Only references from this factory send it, and not those that a grain returns.</param>
    public static IGrainFactory CreateGrainFactory(this TestCluster cluster, string apiKey)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return CreateGrainFactory(cluster.Client, apiKey);
    }

    /// <inheritdoc cref="CreateGrainFactory(TestCluster, string)"/>
    public static IGrainFactory CreateGrainFactory(this InProcessTestCluster cluster, string apiKey)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return CreateGrainFactory(cluster.Client, apiKey);
    }

    private static IEnumerable<IServiceProvider> SilosOf(TestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return cluster.GetActiveSilos().Cast<InProcessSiloHandle>().Select(silo => silo.ServiceProvider);
    }

    private static IEnumerable<IServiceProvider> SilosOf(InProcessTestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return cluster.GetActiveSilos().Select(silo => silo.ServiceProvider);
    }

    private static async Task<string> CreateAsync(IEnumerable<IServiceProvider> silos, string name, IEnumerable<string> permissions)
    {
        if (!AccessKey.IsName(name))
        {
            throw new ArgumentException(AccessKey.NameRule, nameof(name));
        }

        var may = Parse(permissions);
        var views = KeysOf(silos);
        var (_, secret) = await views[0].CreateAsync(name, may, rate: null, expiresAt: null, CancellationToken.None);
        await Task.WhenAll(views.Select(view => view.RefreshAsync(CancellationToken.None)));
        return secret;
    }

    private static async Task RevokeAsync(IEnumerable<IServiceProvider> silos, string name)
    {
        var views = KeysOf(silos);
        if (!await views[0].RevokeAsync(name, CancellationToken.None))
        {
            throw new ArgumentException($"The cluster has no key named '{name}'.", nameof(name));
        }

        await Task.WhenAll(views.Select(view => view.RefreshAsync(CancellationToken.None)));
    }

    private static List<Permission> Parse(IEnumerable<string> permissions)
    {
        ArgumentNullException.ThrowIfNull(permissions);
        List<Permission> may = [];
        foreach (var text in permissions)
        {
            may.Add(Permission.TryParse(text, out var one, out var why) ? one : throw new ArgumentException(why, nameof(permissions)));
        }

        return may.Count > 0 ? may : throw new ArgumentException("Give the key at least one permission.", nameof(permissions));
    }

    private static List<AccessControl> KeysOf(IEnumerable<IServiceProvider> silos)
    {
        var views = silos.Select(silo => silo.GetService<ClusterPorts>()?.Access).OfType<AccessControl>().ToList();
        return views.Count > 0 ? views : throw new InvalidOperationException(
            "No active silo has a ledger. Call AddSynodLedger on the cluster's builder, and deploy the cluster first.");
    }

    private static SynodClient CreateClient(IClusterClient? client, SynodClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var connection = ConnectionOf(client) ?? throw NoClient();
        return new SynodClient(connection.CreateTransport(client!.ServiceProvider), ApiCallTransport.Address, options, declarations: null);
    }

    private static IGrainFactory CreateGrainFactory(IClusterClient? client, string apiKey)
    {
        ArgumentException.ThrowIfNullOrEmpty(apiKey);
        return ConnectionOf(client) is null ? throw NoClient() : KeyedGrains.Of(client!, apiKey);
    }

    private static ApiConnection? ConnectionOf(IClusterClient? client) =>
        client?.ServiceProvider.GetServices<IClusterConnectionStatusObserver>().OfType<ApiConnection>().FirstOrDefault();

    private static InvalidOperationException NoClient() =>
        new("The cluster has no client of a ledger. Call AddSynodLedger on the cluster's builder, and deploy the cluster first.");
}
