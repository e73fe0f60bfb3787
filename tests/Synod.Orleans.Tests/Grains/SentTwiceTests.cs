using Microsoft.Extensions.DependencyInjection.Extensions;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

/// <summary>A command whose first copy is given up as lost, and is still on its way.</summary>
[Trait("Tier", "Long")]
public class SentTwiceTests
{
    [Theory]
    [OnEachStore(1)]
    [OnEachStore(4)]
    public async Task The_refusal_of_a_second_copy_is_unknown_and_that_of_a_repeat_is_final(StoreKind store, int shards)
    {
        await using var disks = await ClusterStore.OpenAsync(store);
        var payment = Pay("t", "b", "world", 5);
        var network = new DelayingFilter(payment.Id);
        await using var cluster = await StartAsync(
            disks, silos: 2, configure: silo => silo.AddOutgoingGrainCallFilter(network).Services.RemoveAll<LocalShards>());
        await cluster.OpenBankAsync(shards);

        var first = Assert.Single(await cluster.Ledger.SubmitAsync([payment], default));
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(first).Why);

        var repeat = Assert.Single(await cluster.Ledger.SubmitAsync([payment], default));
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(repeat).Why.Code);

        // Now the money is there, and the first copy arrives.
        Assert.IsType<CommandResult.Done>(Assert.Single(await cluster.Ledger.SubmitAsync([Pay("fund", "world", "b", 5)], default)));
        await network.DeliverAsync(cluster.Client);

        Assert.Null(await cluster.Ledger.FindTransactionAsync(payment.Id, ReadConsistency.Strong, default));
    }

    /// <summary>Keeps the first message that takes a transaction to its shard, and tells the sender that it timed out.</summary>
    private sealed class DelayingFilter(TransactionId id) : IOutgoingGrainCallFilter
    {
        private Func<IGrainFactory, Task>? _deliver;

        public Task DeliverAsync(IGrainFactory grains) => _deliver!(grains);

        public Task Invoke(IOutgoingGrainCallContext context)
        {
            if (_deliver is not null || context.InterfaceMethod != typeof(IShardGrain).GetMethod(nameof(IShardGrain.CallAllAsync))
                || context.Request.GetArgument(0) as IShardCall[] is not [SubmitCall { Commands: [SubmitTransaction submit] }]
                || submit.Id != id)
            {
                return context.Invoke();
            }

            var (method, shard) = (context.InterfaceMethod, context.TargetId.Key.ToString()!);
            var arguments = Enumerable.Range(0, context.Request.GetArgumentCount()).Select(context.Request.GetArgument).ToArray();
            _deliver = grains => (Task)method.Invoke(grains.GetGrain<IShardGrain>(shard), arguments)!;
            throw new TimeoutException();
        }
    }
}
