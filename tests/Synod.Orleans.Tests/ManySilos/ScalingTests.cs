using System.Diagnostics;
using System.Globalization;
using Synod.Engine.Hosts;
using Synod.Grains;
using Synod.Ledger;
using Xunit.Abstractions;

namespace Synod.Orleans.Tests;

/// <summary>A silo's work depends on its own ledgers, and not on the number of silos. These tests count, and measure no speed.</summary>
[Trait("Tier", "Long")]
[Collection(nameof(CountedCluster))]
public sealed class ScalingTests(ITestOutputHelper output)
{
    private const int LedgersPerSilo = 8;
    private const int VotesPerSecond = 20;

    private static readonly short[] Sizes = Effort.IsFull ? [6, 12, 24] : [6, 12];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_calls_and_rows_of_a_silo_grow_by_less_than_a_tenth_with_twice_the_silos(int accounts)
    {
        var sizes = new List<Dictionary<string, double>>();
        foreach (var silos in Sizes)
        {
            sizes.Add(await CountMinuteAsync(silos, accounts));
        }

        foreach (var (smaller, larger) in sizes.Zip(sizes.Skip(1)))
        {
            Assert.All(["call", "read", "write"], kind => Assert.InRange(Sum(larger, kind), 1, 1.1 * Sum(smaller, kind)));
        }
    }

    [Fact]
    public async Task A_quiet_payment_takes_two_calls_and_none_to_the_directory()
    {
        await using var cluster = new CountedCluster(6, accounts: 1);
        await cluster.StartAsync(2 * LedgersPerSilo);
        var quiet = cluster.Ledgers.Except(await cluster.CallAllLeadersAsync()).ToArray();
        await cluster.TakeWhenIdleAsync();

        await cluster.PayEachAsync(quiet, "quiet");

        var each = Show("One quiet payment", (await cluster.TakeWhenIdleAsync()).OfLedgerClock, quiet.Length);
        Assert.InRange(Sum(each, "call"), 2, 2.2);
        Assert.DoesNotContain(each.Keys, kind => kind.EndsWith("directory", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_the_votes_of_each_silo_throttled_twice_the_silos_take_nearly_twice_the_payments()
    {
        var rates = new List<double>();
        foreach (var silos in Sizes)
        {
            rates.Add(await PayThrottledAsync(silos));
        }

        output.WriteLine($"Payments in a throttled second on {string.Join(", ", Sizes)} silos: {string.Join(", ", rates)}");
        Assert.All(rates.Zip(rates.Skip(1)), pair => Assert.True(pair.Second >= 1.8 * pair.First));
    }

    [Fact]
    public async Task Many_silos_pay_lose_the_leader_of_the_directory_and_pass_the_audit()
    {
        await using var cluster = new CountedCluster((short)Effort.Of(12, 50), accounts: 1);
        await cluster.StartAsync(ledgersPerSilo: 2);

        await PayThroughAllAsync("before");
        await cluster.KillAsync(cluster.LeaderOf(LedgerName.Directory));
        await PayThroughAllAsync("after");

        foreach (var name in cluster.Ledgers)
        {
            var (_, entries) = await Grains.Tests.Audit.OfAsync(cluster.LedgerOn(0, name));
            Assert.Equal(["before", "after"], entries.OfType<TransactionPosted>().Select(posted => posted.Id.Value));
        }

        Task PayThroughAllAsync(string id) =>
            Task.WhenAll(cluster.Ledgers.Select((ledger, i) => cluster.PayAsync(i % cluster.Silos.Length, ledger, id)));
    }

    private static double Sum(Dictionary<string, double> costs, string prefix) =>
        costs.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal)).Sum(one => one.Value);

    /// <summary>Each ledger has one payer. A second lasts until all of them wait for a vote.</summary>
    private static async Task<double> PayThrottledAsync(short silos)
    {
        const int seconds = 3;
        var gate = new CallGate(typeof(ISlotGrain), nameof(ISlotGrain.HandleAsync));
        await using var cluster = new CountedCluster(silos, accounts: 1, silo => silo.AddIncomingGrainCallFilter(gate));
        await cluster.StartAsync(LedgersPerSilo);
        var (paid, isOver) = (0, false);
        gate.AllowEachSilo(0);
        var payers = cluster.Ledgers.Select(PayAsync).ToArray();
        for (var second = 0; second <= seconds; second++)
        {
            gate.AllowEachSilo(second == 0 ? 0 : VotesPerSecond);
            await Eventually.TrueAsync(() => gate.Waiting + payers.Count(payer => payer.IsFaulted) >= payers.Length);
        }

        var rate = (double)paid / seconds;
        Volatile.Write(ref isOver, true);
        gate.AllowEachSilo(int.MaxValue);
        await Task.WhenAll(payers);
        Assert.InRange(rate, 1, silos * VotesPerSecond);
        return rate;

        async Task PayAsync(LedgerName ledger, int seed)
        {
            var random = new Random(seed);
            for (var number = 0; !Volatile.Read(ref isOver); number++)
            {
                await cluster.PayAsync(random.Next(silos), ledger, $"pay-{number}");
                Interlocked.Increment(ref paid);
            }
        }
    }

    /// <summary>The costs of a silo for a payment in each ledger, a minute's step of the ledgers' clock, and a health check.</summary>
    private async Task<Dictionary<string, double>> CountMinuteAsync(short silos, int accounts)
    {
        var gate = new CallGate(typeof(ISiloGrain), nameof(ISiloGrain.ShareAlarmsAsync));
        await using var cluster = new CountedCluster(silos, accounts, silo => silo.AddIncomingGrainCallFilter(gate));
        await cluster.StartAsync(LedgersPerSilo);
        await cluster.CallAllLeadersAsync();
        await cluster.TakeWhenIdleAsync();
        var watch = Stopwatch.StartNew();

        await cluster.PayEachAsync(cluster.Ledgers, "counted");

        // On a slow machine the requests would be seconds apart.
        gate.AllowEachSilo(0);
        var minute = cluster.PassAsync(TimeSpan.FromMinutes(1));
        await Eventually.TrueAsync(() => gate.Waiting == silos);
        gate.AllowEachSilo(int.MaxValue);
        await minute;
        await Task.WhenAll(cluster.All<ILedgerService>().Select(ledgers => ledgers.Health.CheckWholeAsync(default).AsTask()));

        var costs = await cluster.TakeWhenIdleAsync();
        var title = $"{silos} silos on {accounts} accounts, {costs.HeartbeatsPerTick} heartbeats a tick. A silo";
        var perSilo = Show(title, costs.OfLedgerClock, silos);
        var perSecond = Show($"{title}, each second", costs.OfSystemClock, silos * (watch.Elapsed.TotalSeconds + 1));
        Assert.Equal(4, costs.HeartbeatsPerTick);
        Assert.Equal(LedgersPerSilo * accounts, perSilo[Costs.AlarmReads]);
        Assert.Contains("write SynodCheckpoints tenant", perSilo.Keys);
        Assert.All(perSecond, one => Assert.InRange(one.Value, 0, one.Key.StartsWith("call", StringComparison.Ordinal) ? 1 : accounts));
        return perSilo;
    }

    private Dictionary<string, double> Show(string title, Dictionary<string, int> counts, double divisor)
    {
        var shares = counts.ToDictionary(one => one.Key, one => one.Value / divisor);
        output.WriteLine($"{title}:");
        foreach (var (kind, share) in shares.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{share,8:0.00} {kind}"));
        }

        return shares;
    }
}
