using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>The answers to reads that take too long.</summary>
[Trait("Tier", "Thorough")]
public class SlowReadTests
{
    [Fact]
    public async Task A_late_read_is_overloaded_and_does_not_quote_Orleans()
    {
        await using var disks = new Disks(1);
        await using var cluster = await StartAsync(
            disks, silos: 1, new ShardOptions { ReadTimeout = TimeSpan.Zero },
            silo => silo.AddOutgoingGrainCallFilter(call => ShardGrainCalls.NameOf(call) == nameof(FindHold)
                ? throw new TimeoutException("Response did not arrive on time for IShardGrain.")
                : call.Invoke()));
        await cluster.OpenBankAsync();
        var services = cluster.Silos[0].ServiceProvider;
        var shard = new RemoteShard(
            services.GetRequiredService<IGrainFactory>(), services.GetRequiredService<ShardLocations>(), new ShardKey(cluster.Name, 0),
            new ShardOptions { SubmitTimeout = TimeSpan.Zero }, NullLogger.Instance);

        var ended = await Assert.ThrowsAsync<UnavailableException>(() => cluster.Ledger.ListTransactionsAsync(new(), null, 10, default));
        var lost = await Assert.ThrowsAsync<UnavailableException>(
            () => shard.RunAsync(new FindHold(TransactionId.Parse("t")), default).AsTask());

        Assert.Equal(UnavailableReason.Overloaded, ended.Reason);
        Assert.Equal((UnavailableReason.Overloaded, "Shard bank/0 did not answer in time."), (lost.Reason, lost.Message));
    }
}
