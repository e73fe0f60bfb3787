using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Orleans.Tests;

namespace Synod.Grains.Tests;

/// <summary>Ledgers that sleep in a test cluster.</summary>
[Trait("Tier", "Thorough")]
public class SleepTests
{
    private static readonly ShardKey Shard = new(Bank.Name, 0);

    [Fact]
    public async Task A_ledger_sleeps_wakes_for_calls_and_is_woken_by_the_successor_of_its_leader()
    {
        var builder = new InProcessTestClusterBuilder(2).AddSynodLedger();
        builder.ConfigureSilo((_, silo) => silo.AddSynodLedger(options => options.SleepAfter = TimeSpan.FromMilliseconds(20)));
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await cluster.Client.GetGrain<ILedgerGrain>("oldest").CreateAsync(1, default);
        await Bank.OpenAsync(cluster.Client);

        for (var payment = 0; payment < 3; payment++)
        {
            await Eventually.TrueAsync(() => !cluster.Silos.Any(Leads));
            await Bank.SubmitAsync(cluster.Client, Bank.Pay("t-0"), Bank.Pay($"t-{payment}"));
        }

        await Eventually.TrueAsync(() => !cluster.Silos.Any(Leads));

        // The other silo reads the sweep's progress only once a minute.
        var sweeper = LeaderOf(cluster, ShardKey.Directory);
        var status = await Eventually.ReadAsync(
            () => LedgersOf(sweeper).Health.StatusAsync(default).AsTask(), read => read.Sleep is { Asleep: 1, SweptKey: not null });
        Assert.DoesNotContain(status.Shards, shard => shard.Key == Shard);
        await Eventually.TrueAsync(async () => await HeightAsync(cluster.Silos[0]) == 5);

        await Bank.SubmitAsync(cluster.Client, Bank.Pay("held") with { Pending = new PendingTerms(TimeoutSeconds: 2) });
        await cluster.StopSiloAsync(LeaderOf(cluster, Shard));

        // Neither wait calls the ledger.
        var left = cluster.Silos.Single(silo => silo.IsActive);
        await Eventually.TrueAsync(async () => await HeightAsync(left) == 7);
        await Eventually.TrueAsync(() => !Leads(left));
        Assert.Equal(3, await Bank.TillAsync(left.ServiceProvider.GetRequiredService<IGrainFactory>()));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_without_the_option_lists_the_heads_of_ledgers_that_sleep_on_another()
    {
        var (builder, configured) = (new InProcessTestClusterBuilder(2).AddSynodLedger(), 0);
        builder.ConfigureSilo((_, silo) =>
        {
            TimeSpan? after = Interlocked.Increment(ref configured) == 1 ? TimeSpan.FromMilliseconds(20) : null;
            silo.AddSynodLedger(options => options.SleepAfter = after);
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        var with = cluster.Silos.Single(silo => ShardsOf(silo).Alarms is not null);
        var without = cluster.Silos.Single(silo => silo != with);
        var places = with.ServiceProvider.GetRequiredService<ShardLocations>();
        await Eventually.TrueAsync(() => places.HasOthers && places.Demoted.Count == 0);
        var shard = Enumerable.Range(0, 1_000).Select(number => new ShardKey(LedgerName.Parse($"tenant-{number}"), 0))
            .First(key => with.SiloAddress.Equals(places.LeaderOf(key.ToString())));
        await cluster.Client.GetGrain<ILedgerGrain>("oldest").CreateAsync(1, default);
        await cluster.Client.GetGrain<ILedgerGrain>(shard.Ledger.Value).CreateAsync(1, default);
        await LedgersOf(with).FindLedgerAsync(shard.Ledger, default);

        await Eventually.TrueAsync(() => ShardsOf(with).FindLed(shard) is null);

        // The head is stored a moment after the shard has closed.
        var heads = await Eventually.ReadAsync(
            () => LedgersOf(without).ReadHeadsAsync(default).AsTask(), read => read.Since(null).Heights.ContainsKey(shard));
        Assert.Equal((1ul, true), (heads.Since(null).Heights[shard], heads.Sleeps));
    }

    private static InProcessSiloHandle LeaderOf(InProcessTestCluster cluster, ShardKey shard)
    {
        var leader = cluster.Silos[0].ServiceProvider.GetRequiredService<ShardLocations>().LeaderOf(shard.ToString());
        return cluster.Silos.Single(silo => silo.SiloAddress.Equals(leader));
    }

    private static SiloShards ShardsOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<SiloShards>();

    private static ILedgerService LedgersOf(InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ILedgerService>();

    private static bool Leads(InProcessSiloHandle silo) => ShardsOf(silo).FindLed(Shard) is not null;

    private static async Task<ulong> HeightAsync(InProcessSiloHandle silo) =>
        (await LedgersOf(silo).ReadHeadsAsync(default)).Since(null).Heights.GetValueOrDefault(Shard);
}
