using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Sums over several shards are those of one instant (docs/internals/cross-shard.md, "Sums").</summary>
public class SumInstantTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly SumFilter EachAccount = new("", SumAccounts.MaxParts);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_payment_does_not_count_without_the_one_that_funded_it(bool isPeriod)
    {
        await using var bank = await StartAsync();
        var (source, wallet, shop) = (On(0, 0), On(1, 1), On(2, 1));
        var asked = 0;
        bank.Shards[1].BeforeOperation = async query =>
        {
            // Shard 0 is added up before both payments, and shard 1 after them. The period's first pass only fills caches.
            if (query is ShardOperation<ShardSums> && ++asked == (isPeriod ? 2 : 1))
            {
                await bank.Shards[0].RunAsync(ConfirmLeadership.Instance, default);
                Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("in", null, (source, wallet, 100))));
                Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("out", null, (wallet, shop, 100))));
            }
        };

        var sums = await SumAsync(bank, EachAccount with { EffectiveFrom = isPeriod ? new Timestamp(1) : null });

        Assert.Equal([-100, 0, 100], new[] { source, wallet, shop }.Select(id => (int)sums.Single(sum => sum.Group == id.Value).Balance));
    }

    [Fact]
    public async Task A_paused_shard_answers_reads_and_makes_no_block_until_it_is_added_up()
    {
        await using var bank = await StartAsync();
        var shard = bank.Shards[0];
        var size = await shard.RunAsync(new MeasureShard(Pause), default);

        var opening = shard.SubmitAsync([Opening("t")], default, default).AsTask();
        await shard.RunAsync(ConfirmLeadership.Instance, default);
        await shard.RunAsync(ConfirmLeadership.Instance, default);

        Assert.False(opening.IsCompleted);
        Assert.Equal(size.Entries, (await shard.RunAsync(new SumIfUnchanged(EachAccount, size), default))?.Size);
        Assert.IsType<CommandResult.Done>(Assert.Single(await opening));
    }

    [Fact]
    public async Task The_pause_of_a_lost_reader_ends_by_itself()
    {
        await using var bank = await StartAsync();
        var shard = bank.Shards[0];
        var size = await shard.RunAsync(new MeasureShard(Pause), default);
        var opening = shard.SubmitAsync([Opening("t")], default, default).AsTask();

        while (!opening.IsCompleted)
        {
            await shard.RunAsync(ConfirmLeadership.Instance, default);
            bank.Time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.IsType<CommandResult.Done>(Assert.Single(await opening));
        Assert.Null(await shard.RunAsync(new SumIfUnchanged(EachAccount, size), default));
    }

    [Fact]
    public async Task A_pause_outlasts_the_end_of_another()
    {
        await using var bank = await StartAsync();
        var shard = bank.Shards[0];
        var first = await shard.RunAsync(new MeasureShard(Pause), default);
        var second = await shard.RunAsync(new MeasureShard(Pause), default);
        var opening = shard.SubmitAsync([Opening("t")], default, default).AsTask();

        Assert.NotNull(await shard.RunAsync(new SumIfUnchanged(EachAccount, first), default));
        Assert.NotNull(await shard.RunAsync(new SumIfUnchanged(EachAccount, second), default));
        await opening;
    }

    [Fact]
    public async Task Pauses_double_and_a_reader_that_always_loses_is_told_to_slow_down()
    {
        await using var bank = await StartAsync();
        var pauses = new List<double>();
        bank.Shards[0].BeforeOperation = async query =>
        {
            if (query is MeasureShard { Pause: var pause })
            {
                pauses.Add(pause.TotalMilliseconds);
            }
            else if (query is SumIfUnchanged)
            {
                // A slow link: the pause is over, and a block comes first.
                bank.Time.Advance(TimeSpan.FromSeconds(3));
                await bank.Shards[0].RunAsync(ConfirmLeadership.Instance, default);
                await bank.Shards[0].SubmitAsync([Opening($"t{pauses.Count}")], default, default);
            }
        };

        var refused = await Assert.ThrowsAsync<UnavailableException>(() => SumAsync(bank, EachAccount));

        Assert.Equal(UnavailableReason.Overloaded, refused.Reason);
        Assert.Equal([0, 50, 100, 200, 400, 400, 400], pauses);
    }

    [Theory]
    [InlineData(10, 50)]
    [InlineData(80, 250)] // The pause has ended by itself.
    public async Task The_next_pause_begins_after_five_times_the_last_one(int took, int next)
    {
        var time = new ManualTime();
        var (budget, start) = (new PauseBudget(time), time.GetTimestamp());
        await budget.RunAsync(() => AttemptAsync(took), Pause, TimeSpan.FromSeconds(20), default);

        var second = budget.RunAsync(() => AttemptAsync(0), Pause, TimeSpan.FromSeconds(20), default);
        time.Advance(TimeSpan.FromMilliseconds(next - took - 1));
        Assert.False(second.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(1));

        Assert.Equal($"began at {next}", await second);

        Task<string> AttemptAsync(int milliseconds)
        {
            var began = $"began at {time.GetElapsedTime(start).TotalMilliseconds}";
            time.Advance(TimeSpan.FromMilliseconds(milliseconds));
            return Task.FromResult(began);
        }
    }

    [Fact]
    public async Task A_reader_that_gives_up_its_turn_lets_no_other_in_early()
    {
        var time = new ManualTime();
        var budget = new PauseBudget(time);
        var slow = new TaskCompletionSource<string>();
        var first = budget.RunAsync(() => slow.Task, Pause, TimeSpan.FromSeconds(20), default);
        var impatient = budget.RunAsync(() => Task.FromResult("second"), Pause, TimeSpan.FromMilliseconds(5), default);
        var third = budget.RunAsync(() => Task.FromResult("third"), Pause, TimeSpan.FromSeconds(20), default);

        time.Advance(TimeSpan.FromMilliseconds(5));
        Assert.Equal(UnavailableReason.Overloaded, (await Assert.ThrowsAsync<UnavailableException>(() => impatient)).Reason);
        Assert.False(third.IsCompleted);

        // The first attempt still runs, but its pause is over.
        time.Advance(5 * Pause);
        Assert.Equal("third", await third);
        slow.SetResult("first");
        Assert.Equal("first", await first);
    }

    private static OpenAccount Opening(string name) => Machine.Open(
        Enumerable.Range(0, 100).Select(i => $"{name}.{i}").First(id => Placement.ShardOf(AccountId.Parse(id), Count) == 0),
        Overdraft.None);

    private static Task<IReadOnlyList<AccountSum>> SumAsync(ShardedBank bank, SumFilter filter) =>
        bank.Ledger.RunAsync(new SumAccounts(filter), default).AsTask();
}
