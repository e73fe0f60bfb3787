using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>
/// A shard moves back to an activation that does not know that it was deposed. Here that is one of another cluster on the same disks.
/// </summary>
[Trait("Tier", "Thorough")]
public class DeposedLeaderTests
{
    [Theory]
    [Trait("Tier", "Long")]
    [OnEachStore]
    public async Task A_shard_starts_though_the_directory_has_a_leader_that_missed_its_ledger(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var deposed = await LedgerCluster.StartAsync(disks, silos: 1);
        await deposed.Client.GetGrain<IShardGrain>(ShardKey.Directory.ToString()).RunAsync(ConfirmLeadership.Instance, default);
        await using var newer = await LedgerCluster.StartAsync(disks, silos: 1);
        await newer.OpenBankAsync();

        var head = await deposed.Client.GetGrain<IShardGrain>($"{LedgerCluster.Bank}/0").RunAsync(ReadHead.Instance, default);

        Assert.Equal(5, head.Accounts);
    }

    [Theory]
    [OnEachStore(IsSlow = true)]
    public async Task A_read_is_no_older_than_the_confirmation_that_another_leader_gave(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var deposed = await LedgerCluster.StartAsync(disks, silos: 1);
        await deposed.OpenBankAsync();
        await using var newer = await LedgerCluster.StartAsync(disks, silos: 1);
        var paid = await newer.Ledger.SubmitAsync([LedgerCluster.Pay("t", "world", "a", 1)], default);
        Assert.IsType<CommandResult.Done>(paid[0]);
        var grains = DispatchProxy.Create<IGrainFactory, Switch>();
        var places = newer.Silos[0].ServiceProvider.GetRequiredService<ShardLocations>();
        var shard = new RemoteShard(grains, places, new ShardKey(LedgerCluster.Bank, 0), new ShardOptions(), NullLogger.Instance);

        ((Switch)grains).To = newer.Client;
        await shard.RunAsync(ConfirmLeadership.Instance, default);
        ((Switch)grains).To = deposed.Client;

        Assert.NotNull(await shard.RunAsync(new FindShardTransaction(TransactionId.Parse("t"), ReadConsistency.Local), default));
    }

    [Theory]
    [OnEachStore(IsSlow = true)]
    public async Task A_frame_carries_the_confirmed_height_too(StoreKind store)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var deposed = await LedgerCluster.StartAsync(
            disks, silos: 1, configure: silo => silo.Configure<LinkOptions>(links => links.LinksToItself = true));
        await deposed.OpenBankAsync();
        await using var newer = await LedgerCluster.StartAsync(disks, silos: 1);
        var paid = await newer.Ledger.SubmitAsync([LedgerCluster.Pay("t", "world", "a", 1)], default);
        var height = Assert.IsType<CommandResult.Done>(paid[0]).Place.Height;
        var read = new OperationCall<TransactionView?>(new FindShardTransaction(TransactionId.Parse("t"), ReadConsistency.Local));

        var outcome = await ShardGrainCalls.OverLinkAsync(deposed.Silos[0], $"{LedgerCluster.Bank}/0", read, height);

        Assert.NotNull(Assert.NotNull(outcome).As<OperationResult<TransactionView?>>().Value);
    }

    /// <summary>Passes every call to the cluster that the test names.</summary>
    public class Switch : DispatchProxy
    {
        public IGrainFactory? To { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod?.Invoke(To, args);
    }
}
