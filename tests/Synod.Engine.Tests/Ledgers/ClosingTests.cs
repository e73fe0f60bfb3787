using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>The closing of all shards' books.</summary>
public class ClosingTests
{
    [Fact]
    public async Task Closing_settles_earlier_decisions_on_all_shards_and_refuses_earlier_dates()
    {
        await using var bank = await StartAsync();
        bank.Shards[1].Before = command => command is CommitHold ? Lost : Task.CompletedTask;
        await bank.SubmitAsync(Pay("t", null, (On(0, 0), On(1, 1), 100)));
        bank.Shards[1].Before = _ => Task.CompletedTask;
        Assert.Single(await bank.HoldsAsync());
        bank.Time.Advance(TimeSpan.FromSeconds(1));
        var now = Timestamp.From(bank.Time.GetUtcNow());

        Assert.False(Assert.IsType<CommandResult.Done>(await bank.Ledger.CloseBooksAsync(now, default)).IsRepeat);

        Assert.Empty(await bank.HoldsAsync());
        Assert.True(Assert.IsType<CommandResult.Done>(await bank.Ledger.CloseBooksAsync(now, default)).IsRepeat);
        foreach (var shard in Enumerable.Range(0, Count))
        {
            var late = Pay($"late{shard}", null, (On(shard, 0), On((shard + 1) % Count, 1), 1));
            var before = new Timestamp(now.Microseconds - 1);
            Assert.Equal(RefusalCode.PeriodClosed, Refusal(await bank.SubmitAsync(late with { EffectiveAt = before })));
            Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(late with { EffectiveAt = now }));
        }
    }

    [Fact]
    public async Task A_proof_that_fails_after_its_entry_has_an_unknown_outcome()
    {
        await using var bank = await StartAsync();
        var prove = new ProveClosedBalance(On(0, 0), Timestamp.From(bank.Time.GetUtcNow()), MayState: true);
        await bank.Ledger.CloseBooksAsync(prove.Before, default);
        bank.Shards[0].BeforeOperation = query =>
            query is FindEntryReceipt ? throw new UnavailableException(UnavailableReason.NoQuorum, "Gone.") : Task.CompletedTask;

        await Assert.ThrowsAsync<OutcomeUnknownException>(async () => await bank.Ledger.RunAsync(prove, default));

        // The repeat finds the entry, and writes nothing.
        await Assert.ThrowsAsync<UnavailableException>(async () => await bank.Ledger.RunAsync(prove, default));
    }

    [Fact]
    public async Task A_closing_that_was_cut_off_is_ended_by_the_next()
    {
        await using var bank = await StartAsync();
        var now = Timestamp.From(bank.Time.GetUtcNow());
        bank.Shards[2].Before = _ => Lost;
        Assert.IsType<CommandResult.Failed>(await bank.Ledger.CloseBooksAsync(now, default));
        Assert.Equal(default, (await bank.Shards[0].RunAsync(ReadHead.Instance, default)).Closing.SettledBefore);
        bank.Shards[2].Before = _ => Task.CompletedTask;

        Assert.IsType<CommandResult.Done>(await bank.Ledger.CloseBooksAsync(now, default));

        var heads = await Task.WhenAll(bank.Shards.Select(shard => shard.RunAsync(ReadHead.Instance, default).AsTask()));
        Assert.All(heads, head => Assert.Equal((now, now), (head.Closing.Before, head.Closing.SettledBefore)));
    }

    [Fact]
    public async Task A_closing_that_has_begun_is_not_called_undone()
    {
        await using var bank = await StartAsync();
        bank.Shards[2].Before = command => command is CloseBooks { IsSettled: true }
            ? throw new UnavailableException(UnavailableReason.NoQuorum, "No majority.")
            : Task.CompletedTask;

        var result = await bank.Ledger.CloseBooksAsync(new Timestamp(9), default);

        Assert.IsType<OutcomeUnknownException>(Assert.IsType<CommandResult.Failed>(result).Why);
    }

    [Fact]
    public async Task Books_close_up_to_now_at_most_and_never_open_again()
    {
        await using var bank = await StartAsync();
        var now = Timestamp.From(bank.Time.GetUtcNow());
        Assert.Equal(
            RefusalCode.EffectiveInFuture, Refusal(await bank.Ledger.CloseBooksAsync(new Timestamp(now.Microseconds + 1), default)));
        await bank.Ledger.CloseBooksAsync(now, default);

        Assert.True(Assert.IsType<CommandResult.Done>(await bank.Ledger.CloseBooksAsync(new Timestamp(1), default)).IsRepeat);
        var head = await bank.Ledger.Shards[0].RunAsync(ReadHead.Instance, default);
        Assert.Equal((now, now), (head.Closing.Before, head.Closing.SettledBefore));
    }

    [Fact]
    public async Task The_late_repeat_of_a_recorded_part_is_no_refused_commit()
    {
        await using var bank = await StartAsync();
        var order = Pay("order", default(PendingTerms), (On(0, 0), On(1, 1), 100));
        await bank.SubmitAsync(order);
        var stale = await bank.HoldsAsync();
        await bank.SubmitAsync(new CapturePending(TransactionId.Parse("part"), order.Id, [new Amount(3)]) { EffectiveAt = new(5) });
        Assert.IsType<CommandResult.Done>(await bank.Ledger.CloseBooksAsync(new Timestamp(9), default));

        var open = await bank.Ledger.Across.Resolver.ResolveAsync(bank.Shards[1], stale, default);

        Assert.Equal((1, 0, 1), (open.Settled, open.Refused.Count, open.Reserved.Count));
    }

    [Fact]
    public async Task A_reservation_that_ends_while_its_home_is_asked_hides_no_earlier_part()
    {
        await using var bank = await StartAsync();
        var (order, part) = (Pay("order", default(PendingTerms), (On(0, 0), On(1, 1), 100)), TransactionId.Parse("part"));
        await bank.SubmitAsync(order);
        var holds = await bank.HoldsAsync();
        var home = bank.Shards[0];
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(new CapturePending(part, order.Id, [new Amount(3)])));
        await Simulated.RunUntilIdleAsync();
        bank.Index.AfterFind = async () =>
        {
            bank.Index.AfterFind = () => Task.CompletedTask;
            Assert.IsType<CommandResult.Done>(Assert.Single(await home.SubmitAsync([new VoidPending(order.Id)], default, default)));
        };

        var decision = Assert.Single(await home.RunAsync(new FindDecisions(1, holds), default));

        Assert.Equal((HoldOutcome.Committed, new CapturedPart(part, false)), (decision.Outcome, decision.Part));
    }

    private static Task Lost => throw new OutcomeUnknownException("The answer was lost.");

    private static RefusalCode Refusal(CommandResult result) => Assert.IsType<CommandResult.Refused>(result).Why.Code;
}
