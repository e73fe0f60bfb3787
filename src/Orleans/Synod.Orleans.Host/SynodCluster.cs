using System.Net;
using Orleans.Configuration;
using Synod.Grains;
using Synod.Orleans;

namespace Synod.Silo;

/// <summary>Configures the program's own silo: the ledger, and the settings that <c>AddSynodLedger</c> leaves to a silo's owner.</summary>
internal static class SynodCluster
{
    public static ISiloBuilder AddSynod(
        this ISiloBuilder silo, SiloOptions options, IClusterKind kind, AccessControl access, CertificateFile? certificate)
    {
        var clock = new SteadyTime();
        Join(silo, options, kind, clock);
        silo.CloseSilentConnections();
        silo.UseTlsBetweenSilos(kind.Store.Signer);
        if (certificate is not null)
        {
            silo.UseTlsForClients(certificate);
        }

        if (LocalGateway.AppliesTo(options))
        {
            silo.KeepGatewayLocal();
        }

        if (!string.IsNullOrWhiteSpace(options.Name))
        {
            silo.Services.AddSingleton(new SiloLabel(options.Name));
        }

        silo.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = options.ClusterId;
            cluster.ServiceId = kind.ServiceId;
        });
        silo.Configure<global::Orleans.Configuration.SiloOptions>(named => named.SiloName = SiloName.New(kind.NodeId));
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SiloVersionCheck>();
        WatchdogLog.AddTo(silo.Services);
        silo.Configure<SynodSiloOptions>(ledger =>
        {
            ledger.Witnesses = options.Witnesses;
            ledger.WarnAt = options.WarnAt;
        });

        // After a step back of the wall clock, Orleans' collector of idle grains would refuse every new activation.
        silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.ActivationManagement, clock);

        DetectFailures(silo, options, clock);
        silo.AddSynodLedger(kind.SiloStore, access).UseShardOptions(_ => new ShardOptions(options));
        if (options.Program is SiloProgram.Application { Grains.Count: > 0 })
        {
            silo.GuardManagementGrain();
        }
        else
        {
            silo.DedicateToSynod().ReportLoadSeldom();
        }

        // Even if no grain was found: the application may still add some, for example those of a plugin.
        if (options.Program is SiloProgram.Application)
        {
            silo.CheckSynodCallers();
        }

        return silo;
    }

    /// <summary>The address on which the silo listens.</summary>
    public static IPAddress ListeningAddress(SiloOptions options) =>
        options.Advertise is { } address ? NodeList.ListeningAddress(address) : IPAddress.Any;

    // Heartbeats move the shards of a lost silo. Orleans' verdict of death ends a process, so it waits for ten seconds of silence. With
    // three silos, two must suspect one, so indirect probes are not needed.
    private static void DetectFailures(ISiloBuilder silo, SiloOptions options, TimeProvider clock)
    {
        silo.Configure<SynodSiloOptions>(ledger => ledger.FailoverAfter = options.FailoverAfter);
        silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Membership, clock);
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = membership.MinProbeTimeout = membership.MaxProbeTimeout = ProbeTimeoutOf(options);
            membership.NumMissedProbesLimit = 5;
            membership.EnableIndirectProbes = false;

            // That eviction compares the clocks of two silos. Probes find a silo that has ended while it joined.
            membership.EvictWhenMaxJoinAttemptTimeExceeded = false;

            // After all silos have crashed, a joining silo waits for the old ones until their last sign of life is three such periods old.
            membership.IAmAliveTablePublishTimeout = LivenessPeriod.Own;
        });
    }

    private static TimeSpan ProbeTimeoutOf(SiloOptions options) => FailoverLimit.Scale(options.FailoverAfter, seconds: 2);

    private static void Join(ISiloBuilder silo, SiloOptions options, IClusterKind kind, TimeProvider clock)
    {
        if (options.IsAlone)
        {
            silo.UseLocalhostClustering(options.SiloPort, options.GatewayPort);
            return;
        }

        kind.UseMembership(silo, ProbeTimeoutOf(options), clock);
        if (options.Advertise is { } address)
        {
            silo.ConfigureEndpoints(address, options.AdvertisedPort ?? options.SiloPort, options.GatewayPort);
            silo.Configure<EndpointOptions>(endpoints =>
            {
                endpoints.SiloListeningEndpoint = new IPEndPoint(ListeningAddress(options), options.SiloPort);
                endpoints.GatewayListeningEndpoint = new IPEndPoint(ListeningAddress(options), options.GatewayPort);
            });
        }
        else
        {
            silo.ConfigureEndpoints(options.SiloPort, options.GatewayPort);
        }
    }

    // Orleans' timers wait for a time of day, and so would sleep through a step back of the wall clock.
    private sealed class SteadyTime : TimeProvider
    {
        private readonly DateTimeOffset _origin = System.GetUtcNow() - System.GetElapsedTime(0);

        public override DateTimeOffset GetUtcNow() => _origin + GetElapsedTime(0);
    }
}
