using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Hosting;

namespace Synod.Grains;

/// <summary>Adds the ledger's grains to a silo.</summary>
public static class SynodGrains
{
    /// <summary>Adds the grains and the service that asks them. It changes no option of the silo that concerns other grains.</summary>
    /// <param name="ports">The ports that the grains need.</param>
    /// <param name="options">How shards behave; null for the defaults of a cluster.</param>
    public static ISiloBuilder AddSynodGrains(
        this ISiloBuilder silo, Func<IServiceProvider, ClusterPorts> ports, ShardOptions? options = null)
    {
        silo.UseShardOptions(_ => options ?? new ShardOptions());
        silo.Services.AddSingleton(ports);
        silo.Services.AddSingleton(services => new BackgroundTasks(services.GetRequiredService<ILogger<BackgroundTasks>>()));
        silo.Configure<GrainTypeOptions>(types => types.Classes.UnionWith(FrontClasses.Current));
        silo.Services.AddSingleton<RefusedCalls>();
        silo.Services.AddSingleton(services => CallAdmission.CreateLimiter(() => services.GetRequiredService<SiloShards>().Memory.Share));

        // In this order, so that a key is checked after the wait, and a refused call does not count against its rate.
        silo.AddIncomingGrainCallFilter<CallAdmission>();
        silo.AddIncomingGrainCallFilter<GrainAccess>();
        silo.AddOutgoingGrainCallFilter<GrainAccess>();
        silo.Services.AddSingleton<IGrainPropertiesProvider, LedgerMark.Publisher>();
        silo.Services.AddSingleton<LedgerSilos>();
        silo.Services.AddSingleton(CreateFormatGate);
        silo.Services.AddSingleton<ShardLocations>();
        silo.Services.AddSingleton<LedgerTimeZones>();
        silo.Services.AddSingleton<ComputedDirectory>();
        silo.AddGrainDirectory(ComputedDirectory.Name, (services, _) => services.GetRequiredService<ComputedDirectory>());
        silo.Services.AddSingleton<IGrainDirectoryResolver>(services => services.GetRequiredService<ComputedDirectory>());
        LocationCache.AddTo(silo.Services);
        WholeMessages.AddTo(silo.Services);
        silo.Services.TryAddSingleton(MemoryBudget.ForWrites(MemoryBudget.Heap, ClusterPorts.SiloTime));
        silo.Services.AddSingleton<LeaderMemory>();
        silo.Services.AddSingleton<LocalShards>();
        silo.Services.AddSingleton<ISiloCluster, SiloCluster>();
        silo.Services.AddSingleton(services => services.GetRequiredService<ClusterPorts>().ToSiloPorts());
        silo.Services.AddSingleton<SiloShards>();
        silo.Services.AddSingleton<SiloReadiness>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SlotStorage>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SiloAdmission>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ShardStages>();
        silo.Services.AddSingleton<SiloHeartbeats>();
        silo.Services.AddSingleton(
            services => new SiloConnections(services.GetRequiredService<SiloHeartbeats>(), services.GetRequiredService<ShardLocations>()));
        silo.Services.AddSingleton<StandbyFirst>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(services => services.GetRequiredService<StandbyFirst>());
        silo.Services.AddSingleton<SiloFencing>();
        silo.Services.AddSingleton<SiloReport>();
        silo.Services.AddSingleton<ClusterReport>();
        silo.Services.AddSingleton<ClusterLag>();
        silo.Services.AddSingleton<SubscriptionMonitor>();
        silo.Services.AddSingleton<ClusterWrites>();
        silo.Services.AddSingleton<ClusterHeads>();
        silo.Services.AddSingleton<ClusterPoller>();
        silo.Services.AddSingleton<ClusterLedgers>();
        silo.Services.AddSingleton<LedgerService>(services => services.GetRequiredService<ClusterLedgers>());
        silo.Services.TryAddSingleton<ILedgerService>(services => services.GetRequiredService<ClusterLedgers>());
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SiloLoops>();
        return silo;
    }

    /// <summary>Replaces the options of the shards, after <see cref="AddSynodGrains"/>.</summary>
    /// <remarks>A deposed activation always recovers: the activation that gets the shard's calls is not always the newer one.</remarks>
    public static ISiloBuilder UseShardOptions(this ISiloBuilder silo, Func<IServiceProvider, ShardOptions> options) =>
        silo.ConfigureServices(all => all.AddSingleton(services => options(services) with { WhenDeposed = WhenDeposed.WalkAgain }));

    /// <summary>
    /// Declares that the silo has no grains but the ledger's. Then the ledger's keys also guard Orleans' management grain, and the grain
    /// types <c>ledger</c> and <c>directory</c> answer: client apps may hold references to them from silos before version 1.2.
    /// </summary>
    public static ISiloBuilder DedicateToSynod(this ISiloBuilder silo) => silo
        .GuardManagementGrain()

        // Orleans allocates its caches at once, 18 MB by default. Shards have computed places, and need none.
        .Configure<GrainDirectoryOptions>(options => options.CacheSize = 65_536)
        .Configure<GrainTypeOptions>(types => types.Classes.UnionWith(FrontClasses.Released));

    /// <summary>
    /// Lets an active silo at this one's address serve until this one has read its shards, for platforms that start a replica beside the
    /// one that it replaces. The silo port stays closed until then. Do not use it with localhost clustering, whose table needs that port.
    /// </summary>
    public static ISiloBuilder ReadShardsBeforeReplacing(this ISiloBuilder silo) =>
        silo.ConfigureServices(services => services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReadBeforeReplacing>());

    /// <summary>Lets only silos and administrators call Orleans' management grain, once the store has a key.</summary>
    internal static ISiloBuilder GuardManagementGrain(this ISiloBuilder silo) =>
        silo.Configure<DedicatedSiloOptions>(options => options.IsDedicated = true);

    private static FormatGate CreateFormatGate(IServiceProvider services)
    {
        var ports = services.GetRequiredService<ClusterPorts>();
        var silos = services.GetRequiredService<LedgerSilos>();
        var gate = new FormatGate(ports.Format, ClusterPorts.SiloTime)
        {
            MaxFormat = services.GetRequiredService<ShardOptions>().MaxFormat,
            ProcessName = LedgerSilos.NameOf(silos.Here),
            Log = services.GetRequiredService<ILogger<FormatGate>>(),
            Peers = silos,
        };
        gate.LogWarnings();
        return gate;
    }
}
