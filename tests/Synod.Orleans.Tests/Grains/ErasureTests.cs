using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Synod.Consensus;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>Metadata is erased in a cluster, whichever silo is asked and whichever leads.</summary>
[Trait("Tier", "Thorough")]
public class ErasureTests
{
    private static readonly AccountId Ada = AccountId.Parse("ada");

    [Fact]
    public async Task Erased_metadata_is_in_no_vote_and_the_next_leader_does_not_have_it()
    {
        await using var disks = new Disks();
        await using var cluster = await LedgerCluster.StartAsync(disks, probesFast: true);
        await cluster.OpenBankAsync();
        Assert.True(Metadata.TryCreate([KeyValuePair.Create("name", "Lovelace")], out var name, out _));
        await cluster.Ledger.SubmitAsync([LedgerCluster.Open("ada", Overdraft.None) with { Metadata = name }], default);
        await cluster.Ledger.SubmitAsync([LedgerCluster.Pay("gift", "world", "ada", 1) with { Metadata = name }], default);
        await cluster.HeightOnAllAsync(disks);
        Assert.Equal(2 * 3, await CountAsync(disks));

        foreach (var silo in cluster.Silos)
        {
            Assert.Equal(1, await EraseAsync(silo, new MetadataOwner(Ada)));
        }

        Assert.Equal(1 * 3, await CountAsync(disks));
        Assert.Equal(1, await EraseAsync(cluster.Silos[0], new MetadataOwner(TransactionId.Parse("gift"))));
        Assert.Equal(0, await CountAsync(disks));

        await cluster.KillAsync(Assert.IsType<InProcessSiloHandle>(cluster.LeaderOfBank()));
        Assert.Null((await cluster.Ledger.FindAccountAsync(Ada, null, ReadConsistency.Strong, default))!.Metadata);
        Assert.Empty(disks.Violations);
    }

    private static async Task<int> EraseAsync(InProcessSiloHandle silo, MetadataOwner owner)
    {
        var ledgers = silo.ServiceProvider.GetRequiredService<ILedgerService>();
        var erasure = await ledgers.EraseMetadataAsync(LedgerCluster.Bank, owner, default);
        Assert.Empty(erasure!.MissingAcceptors);
        return erasure.Entries;
    }

    /// <summary>How many votes have the name.</summary>
    private static async Task<int> CountAsync(Disks disks)
    {
        var shard = new ShardKey(LedgerCluster.Bank, 0);
        var votes = await Task.WhenAll(disks.Votes.Select(disk => disk.ReadRangeAsync(shard, new Slot(1), 100, default).AsTask()));
        return votes.SelectMany(slots => slots).Count(slot => slot.State.Vote?.Value.Span.IndexOf(Encoding.UTF8.GetBytes("Lovelace")) >= 0);
    }
}
