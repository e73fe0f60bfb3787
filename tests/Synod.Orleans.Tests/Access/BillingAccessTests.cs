using Orleans.TestingHost;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

/// <summary>The permissions that a client app needs to settle and to correct an order.</summary>
[Trait("Tier", "Thorough")]
public class BillingAccessTests
{
    [Fact]
    public async Task Only_a_key_with_past_overdraft_settles_done_work_or_corrects_past_an_overdraft()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await Bank.OpenAsync(cluster.Client);
        var (usual, done) = (Reserve("usual"), Reserve("done"));
        await Bank.SubmitAsync(cluster.Client, usual, done);
        var reader = cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("reader", "bank/read"));
        var writer = Bank.Of(cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("writer", "bank/write")));
        var biller = Bank.Of(cluster.CreateGrainFactory(await cluster.CreateSynodKeyAsync("biller", "bank/write", "bank/past-overdraft")));
        var settlement = new SettlePending(done.Id, new Amount(10)) { WorkIsDone = true };
        var correction = Correct(usual, 300) with { PastOverdraft = true };

        Assert.IsType<CommandResult.Done>(await writer.SettleAsync(new(usual.Id, new Amount(1)), default));
        Assert.IsType<CommandResult.Done>(Assert.Single(await writer.CorrectAsync(Correct(usual, 2), preview: false, default)));
        await AssertRefusedAsync(() => writer.SettleAsync(settlement, default));
        await AssertRefusedAsync(() => writer.CorrectAsync(correction, preview: false, default));
        await AssertRefusedAsync(() => writer.CorrectAsync(correction, preview: true, default));
        Assert.Equal(2, await Bank.TillAsync(reader));

        Assert.IsType<CommandResult.Done>(await biller.SettleAsync(settlement, default));
        Assert.IsType<CommandResult.Done>(Assert.Single(await biller.CorrectAsync(correction, preview: false, default)));
        Assert.Equal(310, await Bank.TillAsync(reader));
    }

    private static SubmitTransaction Reserve(string id) => Bank.Pay(id) with { Pending = new PendingTerms(null) };

    private static CorrectTransaction Correct(SubmitTransaction order, uint price) =>
        new(order.Id, [order.Transfers[0] with { Amount = new Amount(price) }]);

    private static async Task AssertRefusedAsync(Func<Task> call)
    {
        var refusal = await Assert.ThrowsAsync<UnauthorizedAccessException>(call);
        Assert.Equal("The key 'writer' lacks the permission bank/past-overdraft.", refusal.Message);
    }
}
