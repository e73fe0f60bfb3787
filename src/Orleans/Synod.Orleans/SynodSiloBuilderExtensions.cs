using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Synod.Client;
using Synod.Grains;
using Synod.Hosting;
using Synod.Orleans;

namespace Orleans.Hosting;

/// <summary>Puts the ledger into a silo.</summary>
public static partial class SynodSiloBuilderExtensions
{
    /// <summary>Adds the ledger's grains to a silo, whose own grains then call <see cref="ILedgerGrain"/>.</summary>
    /// <remarks>
    /// The store opens when the host starts. The start fails if an option is wrong, if the store cannot be used, or with a
    /// <see cref="SiloRefusedException"/> if an active silo has another store or an incompatible version. Outside Development, a silo whose
    /// gateway other machines can reach also needs <see cref="CheckSynodCallers"/>, unless you turn
    /// <see cref="SynodHostOptions.RequireApiKeyForGrains"/> off. The ledger takes its time from the silo's <see cref="TimeProvider"/>. A
    /// second call only adds its options. While a build runs the application for its OpenAPI document, the silo does not start.
    /// </remarks>
    /// <param name="configure">Says where the votes are; null for the directory <c>./data</c>.</param>
    public static ISiloBuilder AddSynodLedger(this ISiloBuilder silo, Action<SynodSiloOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        if (configure is not null)
        {
            silo.Configure(configure);
        }

        if (silo.Services.Any(service => service.ServiceType == typeof(HostedStore)))
        {
            return silo;
        }

        ValidateOptions(silo);
        if (BuildTool.Of(silo.Services) is { } build)
        {
            KeepFromStarting(silo.Services, build);
        }
        else
        {
            silo.Services.AddSingleton<HostedStore>().AddHostedService<KeyRefresh>().AddHostedService<UpgradeWatch>();
            silo.Services.AddSingleton<IConfigurationValidator, CallerDecisionRequirement>();
        }

        return AddOver(silo, services =>
        {
            var hosted = services.GetRequiredService<HostedStore>();
            return (hosted.SiloStore, hosted.Access);
        });
    }

    /// <summary>Adds the ledger's grains over a store that is open already, for a host that needs the store before its silo.</summary>
    /// <param name="store">The store. The caller disposes of it after the silo has stopped.</param>
    /// <param name="access">The keys of callers, which the caller keeps refreshing; null to let every caller in.</param>
    public static ISiloBuilder AddSynodLedger(this ISiloBuilder silo, SiloStore store, AccessControl? access)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(store);
        ValidateOptions(silo);
        return AddOver(silo, _ => (store, access));
    }

    /// <summary>
    /// Protects the application's grains as <c>SynodHost</c> does. Once the store has an API key, a client app needs one with the
    /// permission <c>call</c>. Grains find their caller in <see cref="GrainCaller.Current"/>, and their entries name it as the author.
    /// </summary>
    /// <remarks>Every silo of the cluster needs this call and the ledger, since silos prove themselves by the signing key.</remarks>
    public static ISiloBuilder CheckSynodCallers(this ISiloBuilder silo)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Services.AddSingleton<IConfigurationValidator, CallerCheckRequirement>();
        silo.Services.AddOptions<GrainAccessOptions>().Configure<IOptions<SynodHostOptions>>((access, host) =>
        {
            access.KnowsCallers = true;
            access.RequiresKey = host.Value.RequireApiKeyForGrains;
        });
        return silo;
    }

    // A silo in a build would join the deployed cluster, and take over some of its shards.
    private static void KeepFromStarting(IServiceCollection services, BuildTool build)
    {
        // The hosted service of a silo is an internal class of Orleans.
        var orleans = typeof(Runtime.Silo).Assembly;
        foreach (var start in services.Where(one => one.ServiceType == typeof(IHostedService)).ToArray())
        {
            if (start.ImplementationType?.Assembly == orleans)
            {
                services.Remove(start);
            }
        }

        // Orleans needs the store to build its own services, such as the grain factory.
        services.AddSingleton<HostedStore>(_ => throw new InvalidOperationException(
            $"A service of the application needs Orleans while the host starts. {build.Refusal}"));
    }

    private static ISiloBuilder AddOver(ISiloBuilder silo, Func<IServiceProvider, (SiloStore Silo, AccessControl? Access)> open)
    {
        silo.Services.AddSynodSerialization();
        silo.Services.AddSingleton(services => open(services).Silo.Store.StartMonitor(
            OptionsOf(services).WarnAt, services.GetRequiredService<ILoggerFactory>()));
        silo.AddSynodGrains(services =>
        {
            var (store, access) = open(services);
            if (store.HasGauges)
            {
                // Resolving the monitor starts it, and the container stops it.
                services.GetRequiredService<StoreMonitor>();
            }

            return PortsOf(store, access, services);
        });
        return silo.UseShardOptions(services => new ShardOptions(OptionsOf(services)));
    }

    private static SynodSiloOptions OptionsOf(IServiceProvider services) => services.GetRequiredService<IOptions<SynodSiloOptions>>().Value;

    private static void ValidateOptions(ISiloBuilder silo) =>
        silo.Services.AddOptions().TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<SynodSiloOptions>, SiloOptionsCheck>());

    private static ClusterPorts PortsOf(SiloStore silo, AccessControl? access, IServiceProvider services)
    {
        var options = OptionsOf(services);
        var time = options.Clock ?? services.GetService<TimeProvider>() ?? TimeProvider.System;
        var witnesses = HttpWitnesses.Open(
            options.Witnesses, warning => LogWitnessPolicy(services.GetRequiredService<ILogger<HttpWitnesses>>(), warning));
        return new ClusterPorts(silo.Store.CreatePorts(time, witnesses))
        {
            Store = silo.Store.Id,
            BackupNote = silo.Store.BackupNote,
            CreateSlotStorage = silo.HasSlotGrains ? acceptor => silo.CreateSlotStorage(acceptor, services) : null,
            HasSharedStorage = silo.HasSharedStorage,
            ListenToVotes = silo.ListenToVotes,
            HasGauges = silo.HasGauges,
            Access = access,
            FailoverAfter = options.FailoverAfter,
        };
    }

    /// <summary>Your own silo cannot reload the witness policy.</summary>
    /// <seealso href="docs/operate/runbooks.md#the-store-warns"/>
    [LoggerMessage(EventId = 2711, Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWitnessPolicy(ILogger log, string warning);
}
