using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Grains;
using Synod.Storage.Memory;

namespace Synod.Orleans.Testing;

/// <summary>The store that the silos of one test cluster share. The first silo that starts creates it, with its options.</summary>
/// <remarks>
/// A <see cref="TestCluster"/> hands its silos nothing but configuration. So the store is a source of configuration without values: it
/// lives as long as the cluster, and no static table has to keep it.
/// </remarks>
internal sealed class ClusterStore(bool slotGrains) : ConfigurationProvider, IConfigurationSource
{
    // The smallest set in which a majority differs from all.
    private const int DefaultAcceptors = 3;
    private const int DirectoryCacheSize = 16_384;

    private readonly MemoryReminderTable _reminders = new();
    private MemoryStore? _store;

    /// <summary>Gives a silo the ledger on this store, whatever store the silo's own configuration names.</summary>
    public void AddTo(ISiloBuilder silo)
    {
        silo.AddSynodLedger().CheckSynodCallers().Services.PostConfigure<SynodSiloOptions>(options =>
        {
            options.UseStore(OpenAsync);

            // A machine that runs tests is often starved, and a failover would surprise a test.
            options.FailoverAfter = FailoverLimit.Max;
        });

        // Orleans allocates these caches up front, 18 MB by default. Each silo's start forces a full collection, which scans them all.
        silo.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = DirectoryCacheSize);

        // A test may register a fake clock by itself. On one that is far from the real time, a second silo would not join.
        silo.Services.TryAddKeyedSingleton(TimeProviderNames.Membership, TimeProvider.System);
        silo.AddReminders().Services.TryAddSingleton<IReminderTable>(_reminders);
        PrivateGateway.AddTo(silo);
        silo.Services.TryAddSingleton<ISynodClient>(services => PrivateGateway.CreateClient(services, options: null));
    }

    /// <summary>Gives the cluster's client an <see cref="ISynodClient"/>, unless the test has registered one.</summary>
    public static void AddTo(IClientBuilder client)
    {
        client.AddOutgoingGrainCallFilter(KeyedReferences.SendKeyAsync);
        var connection = ApiConnection.Of(client);
        client.Services.TryAddSingleton<ISynodClient>(services => connection.CreateClient(services, options: null));
        LedgerDeclarations.AddLastTo(client.Services);
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    private Task<SiloStore> OpenAsync(SynodSiloOptions options, int siloPort, CancellationToken cancellationToken)
    {
        var shared = LazyInitializer.EnsureInitialized(
            ref _store, () => new MemoryStore(options.Acceptors ?? DefaultAcceptors, options.Origin));
        return Task.FromResult(new SiloStore(new MemoryStoreView(shared)) { HasSlotGrains = slotGrains });
    }

    /// <summary>Finds the store in the configuration of a <see cref="TestCluster"/>'s silo.</summary>
    internal sealed class Configurator : IHostConfigurator
    {
        public void Configure(IHostBuilder hostBuilder)
        {
            var store = (hostBuilder.GetConfiguration() as IConfigurationRoot)?.Providers.OfType<ClusterStore>().FirstOrDefault()
                ?? throw new InvalidOperationException(
                    "A test cluster keeps its ledger in the test's memory, so its silos must run in the test's process.");
            hostBuilder.UseOrleans(store.AddTo);
        }
    }

    internal sealed class ClientConfigurator : IClientBuilderConfigurator
    {
        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder) => AddTo(clientBuilder);
    }
}
