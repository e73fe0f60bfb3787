using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Commits wait for the participant's next block (docs/internals/cross-shard.md, "Riders").</summary>
public class RiderTests
{
    [Fact]
    public async Task A_commit_goes_alone_after_10_ms()
    {
        await using var bank = await StartAsync();
        await PayAsync(bank, "t");

        await AdvanceAsync(bank, milliseconds: 9);
        Assert.Single(await bank.HoldsAsync());

        await AdvanceAsync(bank, milliseconds: 1);
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task A_commit_shares_the_block_of_the_next_command_which_can_spend_its_money()
    {
        await using var bank = await StartAsync();
        await PayAsync(bank, "t");
        var before = await bank.Shards[1].RunAsync(ReadHead.Instance, default);

        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("next", null, (On(1, 1), On(1, 2), 100))));

        var after = await bank.Shards[1].RunAsync(ReadHead.Instance, default);
        Assert.Equal((before.Seen.Height + 1, before.Entries + 2), (after.Seen.Height, after.Entries));
    }

    [Fact]
    public async Task A_strong_read_sees_the_commit_at_once_without_asking_the_home()
    {
        await using var bank = await StartAsync();
        await PayAsync(bank, "t");
        bank.Shards[0].BeforeDecisions = () => throw new InvalidOperationException("The home was asked.");
        Assert.Single(await bank.HoldsAsync());

        var statement = await bank.Ledger.RunAsync(new ReadStatement(On(1, 1), null, 10), default);

        Assert.IsType<HoldCommitted>(Assert.Single(statement!.Lines).Entry);
        Assert.Equal("100", await bank.BalanceAsync(On(1, 1)));
    }

    [Fact]
    public async Task A_drain_writes_the_commit_at_once()
    {
        await using var bank = await StartAsync();
        await PayAsync(bank, "t");
        Assert.Single(await bank.HoldsAsync());

        Assert.Equal(0, await bank.DrainAsync(1));
    }

    [Theory]
    [InlineData(16, 16)]
    [InlineData(17, 0)]
    public async Task Only_the_commits_of_a_small_batch_wait(int count, int held)
    {
        await using var bank = await StartAsync();
        SubmitTransaction[] payments = [.. Enumerable.Range(0, count).Select(i => Pay($"t{i}", null, (On(0, 0), On(1, 1), 1)))];

        await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch(payments), default);
        await Simulated.RunUntilIdleAsync();

        Assert.Equal(held, (await bank.HoldsAsync()).Count);
    }

    private static async Task PayAsync(ShardedBank bank, string id)
    {
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay(id, null, (On(0, 0), On(1, 1), 100))));
        await Simulated.RunUntilIdleAsync();
    }

    private static Task AdvanceAsync(ShardedBank bank, int milliseconds)
    {
        bank.Time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        return Simulated.RunUntilIdleAsync();
    }
}
