using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Hosting;

namespace Synod.Grains;

/// <summary>Adds the ledger's grains to a silo.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SynodGrains
{
    /// <summary>
    /// Adds Synod's grains and the <see cref="ILedgerService"/> that calls them. It changes no option of the silo that concerns other
    /// grains.
    /// </summary>
    /// <param name="ports">The ports that the grains need.</param>
    /// <param name="options">How shards behave; null for the defaults of a cluster.</param>
    public static ISiloBuilder AddSynodGrains(
        this ISiloBuilder silo, Func<IServiceProvider, ClusterPorts> ports, ShardOptions? options = null)
    {
        GrainTracing.Listen(typeof(ILinkGrain), typeof(IShardGrain), typeof(ISiloGrain), typeof(ISlotGrain), typeof(IStandbyGrain));
        silo.UseShardOptions(_ => options ?? new ShardOptions());
        silo.Services.AddSingleton(ports);
        silo.Services.AddSingleton(CreateParts);
        silo.Services.AddSingleton(services => services.GetRequiredService<HostParts>().Background);
        silo.Services.AddSingleton(services => services.GetRequiredService<HostParts>().Clock);
        silo.Services.AddSingleton(services => services.GetRequiredService<HostParts>().Format);
        silo.Configure<GrainTypeOptions>(types => types.Classes.Add(RouterClasses.Ledger));
        silo.Services.AddSingleton<RefusedCalls>();
        silo.Services.AddSingleton(services => CallAdmission.CreateLimiter(() => services.GetRequiredService<SiloShards>().Memory.Share));

        silo.Services.AddSingleton<GrainCallers>();
        silo.AddOutgoingGrainCallFilter<SiloPasses>();
        GrainAccess.AddTo(silo.Services);

        // The admission filter comes before the access filter. So an API key is checked after the call has waited, and a call that is
        // refused as overloaded does not count against the key's rate limit.
        silo.Services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter, CallAdmission>());
        silo.Services.AddSingleton<IGrainPropertiesProvider, LedgerMark.Publisher>();
        silo.Services.AddSingleton<LedgerSilos>();
        silo.Services.AddSingleton<ShardLocations>();
        silo.Services.AddSingleton<ComputedDirectory>();
        silo.AddGrainDirectory(ComputedDirectory.Name, (services, _) => services.GetRequiredService<ComputedDirectory>());
        silo.Services.AddSingleton<IGrainDirectoryResolver>(services => services.GetRequiredService<ComputedDirectory>());
        LocationCache.AddTo(silo.Services);
        WholeMessages.AddTo(silo.Services);
        RemoteConnections.AddTo(silo.Services);
        silo.Services.AddSingleton(services => new KeylessCalls(services.GetRequiredService<LedgerSilos>));
        silo.Services.TryAddSingleton(MemoryBudget.ForWrites(MemoryBudget.Heap, ClusterPorts.SiloTime));
        silo.Services.AddSingleton<LeaderMemory>();
        silo.Services.AddSingleton<LocalShards>();
        silo.Services.AddSingleton<LinkCodec>();
        silo.Services.AddSingleton<ShardLinks>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(services => services.GetRequiredService<ShardLinks>());
        silo.Services.AddSingleton<ISiloCluster, SiloCluster>();
        silo.Services.AddSingleton(services => StandbySettingsOf(services.GetRequiredService<ClusterPorts>()));
        silo.Services.AddSingleton<SiloShards>();
        silo.Services.AddSingleton<SiloReadiness>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SlotStorage>();
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, OrleansCheck>();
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
    /// <remarks>
    /// It always sets <see cref="WhenDeposed.Recover"/>, so a deposed leader recovers instead of stopping. That is needed because a shard
    /// can have two activations, and the calls may go to the deposed one.
    /// </remarks>
    public static ISiloBuilder UseShardOptions(this ISiloBuilder silo, Func<IServiceProvider, ShardOptions> options) =>
        silo.ConfigureServices(all => all.AddSingleton(services => options(services) with { WhenDeposed = WhenDeposed.Recover }));

    /// <summary>Declares that the silo hosts only Synod's grains. API keys then also guard Orleans' management grain.</summary>
    public static ISiloBuilder DedicateToSynod(this ISiloBuilder silo) => silo
        .GuardManagementGrain()

        // Shrink the grain directory caches, which Orleans allocates up front, 18 MB by default. The locations of shards are computed, and
        // need no cache.
        .Configure<GrainDirectoryOptions>(options => options.CacheSize = 65_536);

    /// <summary>
    /// Delays this silo's start until it has read its shards, if an older silo is still active at the same address. The older silo serves
    /// meanwhile. It is for platforms that start a new container before they stop the old one. The silo port stays closed during the delay,
    /// so do not use it with localhost clustering, whose membership table needs that port.
    /// </summary>
    public static ISiloBuilder ReadShardsBeforeReplacing(this ISiloBuilder silo) =>
        silo.ConfigureServices(services => services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReadBeforeReplacing>());

    /// <summary>Lets only silos and administrators call Orleans' management grain, once the store has an API key.</summary>
    internal static ISiloBuilder GuardManagementGrain(this ISiloBuilder silo) =>
        silo.Configure<DedicatedSiloOptions>(options => options.IsDedicated = true);

    private static HostParts CreateParts(IServiceProvider services)
    {
        var silos = services.GetRequiredService<LedgerSilos>();
        var role = new HostRole { Name = LedgerSilos.NameOf(silos.Here), ClockId = Guid.NewGuid(), Peers = silos };
        return new HostParts(
            services.GetRequiredService<ClusterPorts>(), services.GetRequiredService<ShardOptions>(),
            services.GetRequiredService<ILoggerFactory>(), role);
    }

    private static StandbySettings StandbySettingsOf(ClusterPorts ports)
    {
        var readers = new DecoratedAcceptors(
            ports.Acceptors, (number, shard) => ports.Votes.VotesOf(number) is { } votes ? new VoteReader(shard, votes) : null);
        return new StandbySettings(readers)
        {
            FailoverAfter = ports.FailoverAfter,
            ReplaysAtOnce = Environment.ProcessorCount,
            HasGauges = ports.HasGauges,
        };
    }
}
