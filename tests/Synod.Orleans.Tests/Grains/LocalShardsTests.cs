using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Core.Internal;
using Synod.Engine.Hosts;
using Synod.Ledger;
using Synod.Runtime;
using static Synod.Grains.Tests.LedgerCluster;

namespace Synod.Grains.Tests;

public class LocalShardsTests
{
    [Fact]
    public async Task Closing_an_inbox_waits_for_its_calls_and_refuses_new_ones()
    {
        var answer = new TaskCompletionSource<object?>();
        var call = new UnreadableCall("Any call.");
        var inbox = new LocalInbox((_, _) => answer.Task);
        var running = inbox.TryCall(call, 0)!;

        var closing = inbox.CloseAsync();

        Assert.True(inbox.TryCall(call, 0) is null);
        Assert.False(closing.IsCompleted);
        answer.SetResult("done");
        await closing;
        Assert.Equal("done", (await running)?.Answer);
    }

    [Fact]
    public async Task A_call_to_a_shard_of_the_same_silo_ends_after_the_response_timeout()
    {
        await using var disks = await ClusterStore.OpenAsync(StoreKind.GrainStorage);
        await using var cluster = await StartAsync(disks, silos: 1, losesNoSilo: true);
        await cluster.OpenBankAsync();
        var services = cluster.Silos[0].ServiceProvider;
        var shard = $"{cluster.Name}/0";
        var hanging = new LocalShards(services.GetRequiredService<ShardLocations>());
        hanging.Add(shard, new LocalInbox((_, _) => new TaskCompletionSource<object?>().Task));
        var impatient = Options.Create(new SiloMessagingOptions { ResponseTimeout = TimeSpan.FromMilliseconds(1) });
        var links = ActivatorUtilities.CreateInstance<ShardLinks>(services, hanging, impatient);

        await Assert.ThrowsAsync<TimeoutException>(() => links.TryCall(shard, new UnreadableCall("Any call."), 0)!);
    }

    [Theory]
    [OnEachStore(IsSlow = true)]
    [Trait("Tier", "Thorough")]
    public async Task A_payment_on_its_leader_needs_no_message_keeps_its_author_and_outlives_deactivations(StoreKind store)
    {
        var messages = 0;
        await using var disks = await ClusterStore.OpenAsync(store);
        await using var cluster = await StartAsync(disks, silos: 1, losesNoSilo: true, configure: silo => silo.AddIncomingGrainCallFilter(
            call =>
            {
                var isSubmission = call.Grain is IShardGrain && call.Request.GetArgumentCount() > 0
                    && call.Request.GetArgument(0) is SubmitCall;
                Interlocked.Add(ref messages, isSubmission || call.Grain is ILinkGrain ? 1 : 0);
                return call.Invoke();
            }));
        await cluster.OpenBankAsync();
        var service = cluster.Silos[0].ServiceProvider.GetRequiredService<ILedgerService>();
        (messages, Authorship.Current) = (0, new AuthorId(7));

        var place = (await PayAsync("first")).Place;

        Assert.Equal(0, messages);
        var block = BlockCodec.Decode((await cluster.Ledger.FindBlockAsync(0, place.Height, default))!.Value);
        Assert.Equal(new AuthorId(7), block.AuthorOf(place.Index));

        await Task.WhenAll(Enumerable.Range(0, 4).Select(PayOftenAsync));
        Assert.Equal(new Amount(101), (await cluster.ReadBankAsync())["a"].Account.Totals.CreditsPosted);

        async Task PayOftenAsync(int payer)
        {
            for (var i = 0; i < 25; i++)
            {
                await PayAsync($"t-{payer}-{i}");
                if (i == 5 * payer)
                {
                    var shard = cluster.Client.GetGrain<IShardGrain>($"{cluster.Name}/0");
                    await shard.AsReference<IGrainManagementExtension>().DeactivateOnIdle(default);
                }
            }
        }

        async Task<CommandResult.Done> PayAsync(string id) =>
            Assert.IsType<CommandResult.Done>(Assert.Single(await service.SubmitAsync(cluster.Name, [Pay(id, "world", "a", 1)], default)));
    }
}
