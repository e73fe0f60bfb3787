using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The status of the whole cluster, as any silo reports it.</summary>
[Trait("Tier", "Thorough")]
public class ClusterStatusTests
{
    [Fact]
    public async Task Any_silo_shows_all_silos_and_shards_and_one_that_was_lost()
    {
        await using var disks = new Disks { Warnings = ["Others can read the key."] };
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync(shards: 4);

        foreach (var silo in cluster.Silos)
        {
            // A silo that was starved for some seconds says "starting" until its next beat.
            var status = await Eventually.ReadAsync(
                async () => await ServiceOf(silo).Health.StatusAsync(default),
                read => read.Processes.All(process => process.Unavailable?.Reason != UnavailableReason.Starting));

            Assert.Equal(3, status.Processes.Count);
            Assert.All(status.Processes, process => Assert.Null(process.Unavailable));
            Assert.All(status.Processes, process => Assert.Equal([null, null, null], process.Acceptors));
            Assert.Equal(status.Processes.Select(process => $"{process.Name}: {disks.Warnings[0]}"), status.Warnings);
            Assert.Equal(["bank/0", "bank/1", "bank/2", "bank/3", "synod/0"], status.Shards.Select(shard => shard.Key.ToString()));
            Assert.All(status.Shards, shard => Assert.Null(shard.Unavailable));

            // All silos follow the list of ledgers.
            Assert.Equal(2, status.Shards[^1].Standbys.Count);
        }

        // The stopped silo's shards have no leader for a moment. The status request activates them.
        var (lost, left) = (cluster.Silos[1], cluster.Silos[0]);
        await cluster.StopAsync(lost);
        var after = await ServiceOf(left).Health.StatusAsync(default);
        Assert.DoesNotContain(after.Shards, shard => shard.Leader is null || shard.Leader == lost.SiloAddress.Endpoint.ToString());

        // A successor that has begun by itself may still be reading the blocks that its standby lacked.
        var caughtUp = await Eventually.ReadAsync(
            async () => await ServiceOf(left).Health.StatusAsync(default),
            read => read.Shards.All(shard => shard.Unavailable?.Reason != UnavailableReason.Starting));
        Assert.All(caughtUp.Shards, shard => Assert.Null(shard.Unavailable));
    }

    [Fact]
    public async Task A_silo_whose_acceptors_are_gone_is_not_ready_though_nothing_is_written()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks, silos: 1);
        var service = ServiceOf(cluster.Silos[0]);
        await UntilAllSayAsync([service], null);

        disks.Votes[0].IsGone = disks.Votes[2].IsGone = true;

        await UntilAllSayAsync([service], UnavailableReason.NoQuorum);
        var status = await service.Health.StatusAsync(default);
        Assert.Equal([false, true, false], status.Processes[0].Acceptors.Select(problem => problem is null));
    }

    [Fact]
    public async Task No_silo_is_ready_while_no_ledger_takes_writes_whichever_leads_it()
    {
        await using var disks = new Disks();
        await using (var before = await LedgerCluster.StartAsync(disks, silos: 1))
        {
            await before.OpenBankAsync();
        }

        disks.ClockError = TimeSpan.FromDays(800);
        await using var cluster = await LedgerCluster.StartAsync(disks, silos: 2);
        await cluster.Ledger.FindAsync(default);
        var services = cluster.Silos.Select(ServiceOf).ToArray();
        await UntilAllSayAsync(services, UnavailableReason.Clock);

        await services[0].AcceptClockAsync(default);
        await UntilAllSayAsync(services, null);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_quiet_ledger_takes_writes_and_every_silo_knows_the_newest_block_whichever_shards_it_holds()
    {
        await using var disks = new Disks();
        var busy = LedgerName.Parse("busy");
        await using (var first = await LedgerCluster.StartAsync(disks, silos: 1))
        {
            await first.OpenBankAsync();
            await first.WithBank(busy).OpenBankAsync();
        }

        disks.ClockError = TimeSpan.FromDays(200);
        await using (var second = await LedgerCluster.StartAsync(disks, silos: 1))
        {
            await PayAsync(second.WithBank(busy), "t-200");
        }

        disks.ClockError = TimeSpan.FromDays(400);
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await UntilAllKnowAsync(busy);
        await PayAsync(cluster, "t-400");

        // One of the three silos neither leads nor follows that ledger.
        await UntilAllKnowAsync(LedgerCluster.Bank);
        Assert.IsType<CommandResult.Done>((await cluster.WithBank(LedgerName.Parse("new")).Ledger.CreateAsync(1, default)).Result);

        static async Task PayAsync(LedgerCluster bank, string id) => Assert.IsType<CommandResult.Done>(
            Assert.Single(await bank.Ledger.SubmitAsync([LedgerCluster.Pay(id, "world", "a", 1)], default)));

        async Task UntilAllKnowAsync(LedgerName ledger)
        {
            var newest = (await cluster.WithBank(ledger).Ledger.FindAsync(default))!.Heads[0].Timestamp;
            foreach (var clock in cluster.Silos.Select(silo => silo.ServiceProvider.GetRequiredService<ProcessClock>()))
            {
                await Eventually.ReadAsync(() => Task.FromResult(clock.NewestBlock), known => known >= newest);
            }
        }
    }

    // The result of a check is cached for a second.
    private static async Task UntilAllSayAsync(IEnumerable<ILedgerService> services, UnavailableReason? reason)
    {
        foreach (var service in services)
        {
            await Eventually.ReadAsync(async () => await service.Health.CheckAsync(default), problem => problem?.Reason == reason);
        }
    }

    private static ILedgerService ServiceOf(InProcessSiloHandle silo) =>
        silo.ServiceProvider.GetRequiredService<ILedgerService>();
}
