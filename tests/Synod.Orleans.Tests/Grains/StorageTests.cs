using Microsoft.Extensions.DependencyInjection;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>What a block costs the storages, and what they may do without harm.</summary>
[Trait("Tier", "Thorough")]
public class StorageTests
{
    [Fact]
    public async Task A_block_costs_one_write_an_acceptor_and_no_read()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync();
        var height = await cluster.HeightOnAllAsync(disks);
        var reads = disks.Votes.Select(v => v.Reads).ToArray();
        var writes = disks.Votes.Select(v => v.Writes).ToArray();
        for (var i = 0; i < 20; i++)
        {
            var results = await cluster.Ledger.SubmitAsync([LedgerCluster.Pay($"t-{i}", "world", "a", 1)], default);
            Assert.IsType<CommandResult.Done>(results[0]);
        }

        Assert.Equal(height + 20, await cluster.HeightOnAllAsync(disks));
        Assert.Equal(reads, disks.Votes.Select(v => v.Reads));
        Assert.Equal(writes.Select(w => w + 20), disks.Votes.Select(v => v.Writes));
    }

    [Fact]
    public async Task A_failed_vote_leaves_no_grain_behind()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync();
        await cluster.HeightOnAllAsync(disks);
        var before = await CountSlotGrainsAsync();
        disks.Votes[0].Fault = () => WriteFault.Before;

        var load = new Load(cluster, "t");
        await load.RunAsync(clients: 1, () => load.Acknowledged.Count >= 30);

        await Eventually.TrueAsync(async () => await CountSlotGrainsAsync() <= before);

        async Task<int> CountSlotGrainsAsync() =>
            (await cluster.Client.GetGrain<IManagementGrain>(0).GetActiveGrains(GrainType.Create(GrainTypes.Slot))).Count;
    }

    [Fact]
    public async Task A_promise_without_a_vote_leaves_no_grain_behind_and_still_holds()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks);
        var grains = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();
        var key = new SlotGrainKey(new ShardKey(LedgerCluster.Bank, 0), 1, new Slot(1));
        var slot = grains.GetGrain<ISlotGrain>(key.ToString());

        Assert.IsType<Promise>((await slot.HandleAsync(new PrepareRequest(key.Slot, new Ballot(2, new ProposerId(1))), default)).Value);

        await Eventually.TrueAsync(async () =>
            !(await grains.GetGrain<IManagementGrain>(0).GetActiveGrains(GrainType.Create(GrainTypes.Slot))).Contains(slot.GetGrainId()));
        Assert.IsType<Rejected>((await slot.HandleAsync(new PrepareRequest(key.Slot, new Ballot(1, new ProposerId(1))), default)).Value);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_storage_that_fails_around_writes_makes_no_vote_forgotten_or_invented()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync();
        for (var i = 0; i < disks.Votes.Length; i++)
        {
            var random = new Random(i);
            disks.Votes[i].Fault = () => random.Next(4) == 0 ? (WriteFault)random.Next(1, 4) : WriteFault.None;
        }

        var load = new Load(cluster, "t");
        await load.RunAsync(clients: 4, () => load.Acknowledged.Count >= 200);
        Array.ForEach(disks.Votes, v => v.Fault = () => WriteFault.None);

        await Audit.AssertHoldsAsync(cluster, disks, load);
    }

    [Fact]
    public async Task Without_a_majority_of_storages_nothing_is_acknowledged_and_with_one_everything_goes_on()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks);
        await cluster.OpenBankAsync();
        disks.Votes[0].Fault = disks.Votes[1].Fault = () => WriteFault.Before;
        var result = (await cluster.Ledger.SubmitAsync([LedgerCluster.Pay("t-1", "world", "a", 1)], default))[0];
        Assert.True(result is CommandResult.Failed { Why: OutcomeUnknownException or UnavailableException }, $"{result}");

        disks.Votes[1].Fault = () => WriteFault.None;
        var load = new Load(cluster, "t");
        await load.RunAsync(clients: 1, () => load.Acknowledged.Count >= 3);
        await Audit.AssertHoldsAsync(cluster, disks, load);
    }
}
