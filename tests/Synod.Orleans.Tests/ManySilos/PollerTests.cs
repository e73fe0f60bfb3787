using System.Collections.Concurrent;
using Synod.Engine.Hosts;
using Synod.Grains;
using Synod.Ledger;

namespace Synod.Orleans.Tests;

/// <summary>Work that one silo does for all.</summary>
[Trait("Tier", "Long")]
[Collection(nameof(CountedCluster))]
public sealed class PollerTests
{
    private const string ServedTimers = "call ISiloGrain.ServeTimerAsync";

    [Fact]
    public async Task The_successor_of_the_poller_serves_all_timers()
    {
        await using var cluster = new CountedCluster(7, accounts: 1);
        await cluster.StartAsync(ledgersPerSilo: 3);
        var held = Bank.Pay("held") with { Pending = new PendingTerms(TimeoutSeconds: 3 * 3_600) };
        await Task.WhenAll(cluster.Ledgers.Select(ledger => Bank.SubmitAsync(cluster.LedgerOn(0, ledger), held)));
        await cluster.PassAsync(TimeSpan.FromHours(2));
        await Eventually.TrueAsync(() => cluster.All<SiloShards>().Sum(shards => shards.LedHere.Count) == 2);

        await cluster.KillAsync(cluster.LeaderOf(LedgerName.Directory));
        await cluster.PassAsync(TimeSpan.FromHours(2));

        var ledgers = cluster.All<ILedgerService>()[0];
        await Eventually.ReadAsync(
            async () => (await ledgers.ReadHeadsAsync(default)).Since(null).Heights,
            heights => cluster.Ledgers.All(ledger => heights.GetValueOrDefault(new ShardKey(ledger, 0)) == 4));
        Assert.All(
            [ServedTimers, "call ISiloGrain.ShareAlarmsAsync", "call ISiloGrain.HeadsAfterAsync"],
            kind => Assert.NotEqual(0, cluster.Costs[kind]));
    }

    [Fact]
    public async Task One_silo_reads_the_heads_for_the_subscriptions_of_all()
    {
        var (app, readers) = (new Subscribers(), new ConcurrentQueue<ISiloBuilder>());
        await using var cluster = new CountedCluster(3, accounts: 1, silo => app.AddTo(silo).AddSynodClient()
            .AddSynodSubscription<IWatcher>("tenant-1")
            .AddOutgoingGrainCallFilter(call =>
            {
                if (call.InterfaceMethod.Name == nameof(ISiloGrain.HeadsAfterAsync))
                {
                    readers.Enqueue(silo);
                }

                return call.Invoke();
            }));
        await cluster.StartAsync(ledgersPerSilo: 1);
        readers.Clear();

        await cluster.PayEachAsync(cluster.Ledgers, "seen");

        await Eventually.TrueAsync(() => app.SubjectsOf("till").Contains("seen") && readers.Count >= 6);
        Assert.Single(readers.Distinct());
    }

    [Fact]
    public async Task A_page_of_heads_reads_only_the_alarms_of_its_ledgers()
    {
        await using var cluster = new CountedCluster(1, accounts: 1);
        await cluster.StartAsync(ledgersPerSilo: 60);
        await cluster.PassAsync(TimeSpan.FromHours(2));
        await Eventually.TrueAsync(() => cluster.All<SiloShards>()[0].ListRecent().Heads.Length == 2);
        await Task.WhenAll(cluster.Ledgers.Select(ledger => cluster.PayAsync(0, ledger, "awake")));
        var (after, before) = (LedgerName.Parse("tenant-30"), cluster.Costs[Costs.AlarmReads]);

        var heads = await cluster.All<ILedgerService>()[0].RunAsync(new ReadHeadPage(after, 5), default);

        Assert.Equal([3ul, 3ul, 3ul, 3ul], heads.Page(after, 4).Heads.Since(null).Heights.Values);
        Assert.InRange(cluster.Costs[Costs.AlarmReads] - before, 5, 10);
    }
}
