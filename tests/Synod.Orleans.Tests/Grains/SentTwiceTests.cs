using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization.Invocation;
using Synod.Engine.Shards;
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
        var payment = Pay("sent-twice", "b", "world", 5);
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var network = new DelayingFilter(payment.Id, lost.SetResult);
        await using var cluster = await StartAsync(
            disks, silos: 2,
            configure: silo => silo.AddOutgoingGrainCallFilter(network).Configure<LinkOptions>(links => links.LinksToItself = true));
        await cluster.OpenBankAsync(shards);

        var paying = cluster.Ledger.SubmitAsync([payment], default);
        await lost.Task;
        foreach (var silo in cluster.Silos)
        {
            silo.ServiceProvider.GetRequiredService<ShardLocations>().AbandonCalls(_ => true);
        }

        var first = Assert.Single(await paying);
        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(first).Why);

        var repeat = Assert.Single(await cluster.Ledger.SubmitAsync([payment], default));
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(repeat).Why.Code);

        // Now the money is there, and the first copy arrives.
        Assert.IsType<CommandResult.Done>(Assert.Single(await cluster.Ledger.SubmitAsync([Pay("fund", "world", "b", 5)], default)));
        await network.DeliverAsync(cluster.Client);

        Assert.Null(await cluster.Ledger.FindTransactionAsync(payment.Id, ReadConsistency.Strong, default));
    }

    /// <summary>Keeps the first message that takes a transaction to its shard.</summary>
    private sealed class DelayingFilter(TransactionId id, Action onLost) : IOutgoingGrainCallFilter
    {
        private Func<IGrainFactory, Task>? _deliver;

        public Task DeliverAsync(IGrainFactory grains) => _deliver!(grains);

        public Task Invoke(IOutgoingGrainCallContext context)
        {
            if (_deliver is not null || !ShardGrainCalls.FramesIn(context).Any(HasPayment))
            {
                return context.Invoke();
            }

            var (link, message) = (context.TargetId.Key.ToString()!, (byte[])context.Request.GetArgument(0)!);
            _deliver = grains => grains.GetGrain<ILinkGrain>(link).DeliverAsync(message);

            // Without a response, Orleans would fail the call before the test gives it up.
            context.Response = Response.Completed;
            onLost();
            return Task.CompletedTask;
        }

        // The look-ups of the id have it too, but not the call's alias.
        private bool HasPayment(LinkFrame frame) => Encoding.Latin1.GetString(frame.Body.Span) is var text
            && text.Contains(id.Value, StringComparison.Ordinal) && text.Contains("synod.SubmitCall", StringComparison.Ordinal);
    }
}
