using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Shards;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>Many silos on a <see cref="CountedStore"/>, with ledgers in proportion. Only the test moves the ledgers' clock.</summary>
internal sealed class CountedCluster : IAsyncDisposable
{
    private readonly CountedStore _store;
    private readonly InProcessTestCluster _cluster;
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public CountedCluster(short silos, int accounts, Action<ISiloBuilder>? configure = null)
    {
        _store = new CountedStore(accounts, (request, rows) => Costs.AddRows(request, rows));
        var builder = new InProcessTestClusterBuilder(silos);
        builder.ConfigureHost(host => host.Logging.SetMinimumLevel(LogLevel.Error).Services.LiftOrleansTimeouts());
        builder.ConfigureHost(host => host.Services.ShrinkDirectoryCaches());
        builder.ConfigureSilo((_, silo) =>
        {
            AddLedger(silo);

            // No silo leads before it knows all others, and Orleans declares none dead for being slow.
            silo.AddStartupTask(
                (services, _) => Eventually.TrueAsync(() => services.GetRequiredService<LedgerSilos>().Active.Count == silos),
                ServiceLifecycleStage.Active - 1);
            silo.Configure<ClusterMembershipOptions>(membership => membership.NumMissedProbesLimit = 1_000);
            silo.Configure<DeploymentLoadPublisherOptions>(load => load.DeploymentLoadPublisherRefreshTime = TimeSpan.FromMinutes(1));
            configure?.Invoke(silo);

            // The counts must not depend on the share of calls that stay on their silo.
            silo.Configure<LinkOptions>(links => links.LinksToItself = true);
            silo.AddIncomingGrainCallFilter(call =>
            {
                Costs.AddCall(call);
                return call.Invoke();
            });
        });
        _cluster = builder.Build();
    }

    public Costs Costs { get; private set; } = new();

    public Timestamp Now => Timestamp.From(_clock.GetUtcNow());

    public LedgerName[] Ledgers { get; private set; } = [];

    public InProcessSiloHandle[] Silos => [.. _cluster.GetActiveSilos()];

    public T[] All<T>()
        where T : notnull => [.. Silos.Select(silo => silo.ServiceProvider.GetRequiredService<T>())];

    /// <summary>Starts the silos, opens a <see cref="Bank"/> in each ledger through the first, and waits for the standbys.</summary>
    public async Task StartAsync(int ledgersPerSilo)
    {
        await using var created = await _store.OpenAsync(default);
        await _cluster.DeployAsync();
        Ledgers = [.. Enumerable.Range(0, ledgersPerSilo * Silos.Length).Select(number => LedgerName.Parse($"tenant-{number}"))];
        foreach (var some in Ledgers.Chunk(16))
        {
            await Task.WhenAll(some.Select(ledger => Bank.OpenAsync(LedgerOn(0, ledger))));
        }

        await PassAsync(TimeSpan.FromMinutes(1));
        await Eventually.TrueAsync(async () =>
        {
            await PassAsync(TimeSpan.FromMinutes(1));
            var shards = All<SiloShards>();
            return shards.All(one => one.Alarms!.Polls > 0 && one.Known == Ledgers.Length)
                && (shards.Length == 1 || shards.Sum(one => one.StandbysHere.Count) == Ledgers.Length + shards.Length - 1);
        });
    }

    /// <summary>Moves the ledgers' clock in one step of at least a minute, and waits until each silo has polled.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        var polls = All<SiloShards>().ToDictionary(shards => shards.Alarms!, shards => shards.Alarms!.Polls);
        _clock.Advance(time);
        await Eventually.TrueAsync(() => polls.All(before => before.Key.Polls > before.Value));
    }

    /// <summary>Waits until nothing was caused for three ticks of each silo. Then it returns the costs, and counts anew.</summary>
    public async Task<Costs> TakeWhenIdleAsync()
    {
        var costs = Costs;
        var last = (Count: -1, Ticks: 0);
        await Eventually.TrueAsync(() =>
        {
            var count = costs.OfLedgerClock.Values.Sum();
            last = count == last.Count ? last : (count, costs.Ticks);
            return costs.Ticks >= last.Ticks + (3 * Silos.Length);
        });
        return TakeCosts();
    }

    /// <summary>Returns the costs, and counts anew.</summary>
    public Costs TakeCosts()
    {
        var costs = Costs;
        Costs = new Costs();
        return costs;
    }

    public InProcessSiloHandle LeaderOf(LedgerName ledger)
    {
        var leader = All<ShardLocations>()[0].LeaderOf(new ShardKey(ledger, 0).ToString());
        return Silos.Single(silo => silo.SiloAddress.Equals(leader));
    }

    public ILedgerGrain LedgerOn(int gateway, LedgerName ledger) =>
        Silos[gateway].ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(ledger.Value);

    public Task PayAsync(int gateway, LedgerName ledger, string id) => Bank.SubmitAsync(LedgerOn(gateway, ledger), Bank.Pay(id));

    /// <summary>Pays once in each ledger, through a random silo other than the first.</summary>
    public async Task PayEachAsync(IEnumerable<LedgerName> ledgers, string id)
    {
        var random = new Random(1);
        foreach (var ledger in ledgers)
        {
            await PayAsync(random.Next(1, Silos.Length), ledger, id);
        }
    }

    /// <summary>Has each silo call each leader, as in a cluster that has run for a while.</summary>
    /// <returns>The ledgers that it has used.</returns>
    public async Task<LedgerName[]> CallAllLeadersAsync()
    {
        LedgerName[] used = [.. Ledgers.DistinctBy(LeaderOf)];
        for (var gateway = 0; gateway < Silos.Length; gateway++)
        {
            await Task.WhenAll(used.Select(ledger => PayAsync(gateway, ledger, "first")));
        }

        return used;
    }

    /// <summary>Kills a silo, and waits until the others know: a call to it would have no deadline.</summary>
    public async Task KillAsync(InProcessSiloHandle silo)
    {
        await _cluster.KillSiloAsync(silo);
        await Task.WhenAll(All<IClusterMembershipService>().Select(members => members.Refresh().AsTask()));
        await Eventually.TrueAsync(() => All<LedgerSilos>().All(silos => !silos.Active.Contains(silo.SiloAddress)));
    }

    /// <summary>Starts a silo in place of one that was killed.</summary>
    public Task<InProcessSiloHandle> ReplaceSiloAsync() => _cluster.StartAdditionalSiloAsync();

    public async ValueTask DisposeAsync()
    {
        // All at once, or the last silo would take over every ledger.
        await Task.WhenAll(Silos.Select(silo => silo.StopSiloAsync(stopGracefully: true)));
        await _cluster.DisposeAsync();
        _store.Dispose();
    }

    private void AddLedger(ISiloBuilder silo)
    {
        silo.AddSynodLedger(options =>
        {
            options.UseStore((_, _, stop) => _store.OpenAsync(stop));
            options.FailoverAfter = FailoverLimit.Max;
            options.SleepAfter = TimeSpan.FromHours(1);
        });
        var createPorts = silo.Services.Last(service => service.ServiceType == typeof(ClusterPorts)).ImplementationFactory!;
        silo.Services.AddSingleton(
            services => (ClusterPorts)createPorts(new WithClock(services, _clock)) with { ProcessTime = new WithRealTimers(_clock) });
    }

    /// <summary>A silo's checks of its majority and its leaders then fall due by the test's steps, not by the machine's speed.</summary>
    private sealed class WithRealTimers(TimeProvider clock) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();
    }

    /// <summary>Gives the clock only to the ledger. As a service, it would also stop the timers of Orleans.</summary>
    private sealed class WithClock(IServiceProvider services, TimeProvider clock) : IServiceProvider
    {
        public object? GetService(Type serviceType) => serviceType == typeof(TimeProvider) ? clock : services.GetService(serviceType);
    }
}

/// <summary>So many silos leave no processor for other tests.</summary>
[CollectionDefinition(nameof(CountedCluster), DisableParallelization = true)]
public sealed class CountedClusters;
