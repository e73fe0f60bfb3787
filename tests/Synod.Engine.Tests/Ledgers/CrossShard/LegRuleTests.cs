using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>An account's grants, freeze and limits bind also if another shard decides its payment.</summary>
public class LegRuleTests
{
    private static readonly AccountId First = On(0, 0);
    private static readonly AccountId Giver = On(1, 0);
    private static readonly AccountId Bob = On(1, 1);
    private static readonly AccountId Shop = On(2, 1);
    private static readonly SubmitTransaction TopUp = Pay("in", null, (First, Bob, 100));
    private static readonly SubmitTransaction Dinner = Pay("dinner", null, (First, Shop, 30), (Bob, Shop, 30));

    [Fact]
    public async Task A_leg_that_would_pass_over_a_grant_is_refused()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        var earlier = Dinner with { Id = TransactionId.Parse("lunch") };
        await bank.SubmitAsync(earlier);
        await bank.SubmitAsync(Pay("plan", null, (Giver, Bob, 50)) with { Expiries = [new(0, Timestamp.Max)] });

        Assert.Equal(nameof(RefusalCode.AgainstGrant), Say(await bank.SubmitAsync(Dinner)));
        Assert.Equal(nameof(RefusalCode.AgainstGrant), Say(await bank.SubmitAsync(Dinner with { Pending = new PendingTerms(null) })));
        Assert.Equal("120", await bank.BalanceAsync(Bob));

        // A retry keeps its response, a reversal takes permanent money anywhere, and a spent grant forbids nothing.
        Assert.Equal("repeat", Say(await bank.SubmitAsync(earlier)));
        var refund = new ReverseTransaction(TransactionId.Parse("back"), TopUp.Id) { Amounts = [new Amount(10)] };
        Assert.Equal("new", Say(await bank.SubmitAsync(refund)));
        Assert.Equal("new", Say(await bank.SubmitAsync(Pay("own", null, (Bob, Shop, 50)))));
        Assert.Equal("new", Say(await bank.SubmitAsync(Dinner)));
    }

    [Theory]
    [InlineData(false, "60")]
    [InlineData(true, "0")]
    public async Task A_freeze_holds_back_a_payment_that_another_shard_would_post(bool isVoided, string paid)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await bank.SubmitAsync(Dinner with { Pending = new() { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(1)) } });
        await ChangeAsync(bank, AccountStatus.Frozen);

        bank.Time.Advance(TimeSpan.FromMinutes(2));
        await bank.SubmitAsync(Pay("later", null, (First, On(0, 1), 1)));

        Assert.Equal(["0", "100"], await bank.BalancesAsync(Shop, Bob));
        if (isVoided)
        {
            Assert.Equal("new", Say(await bank.SubmitAsync(new VoidPending(Dinner.Id))));
        }

        await ChangeAsync(bank, AccountStatus.Open);
        Assert.Equal(paid, await bank.BalanceAsync(Shop));

        var due = new PendingTerms { PostAt = Timestamp.From(bank.Time.GetUtcNow()) };
        await bank.SubmitAsync(Pay("next", due, (First, Shop, 1), (Bob, On(2, 2), 7)));
        Assert.Equal("7", await bank.BalanceAsync(On(2, 2)));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    public async Task A_payment_scheduled_past_a_freeze_is_held_back_whichever_shard_decides_it(int coordinator, int minutes)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await ChangeAsync(bank, AccountStatus.Frozen);
        var date = new PendingTerms { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(minutes)) };

        var scheduled = Pay("fee", date, (On(coordinator, 0), Shop, 30), (Bob, Shop, 30)) with { PastFreeze = true };
        Assert.Equal("new", Say(await bank.SubmitAsync(scheduled)));
        bank.Time.Advance(TimeSpan.FromMinutes(2));
        await bank.SubmitAsync(Pay("later", null, (On(coordinator, 0), On(coordinator, 2), 1)));

        Assert.Equal(["0", "100"], await bank.BalancesAsync(Shop, Bob));
        await ChangeAsync(bank, AccountStatus.Open);
        Assert.Equal(["60", "70"], await bank.BalancesAsync(Shop, Bob));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refund_through_a_limited_account_does_not_count(bool isPending)
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await bank.SubmitAsync(new ChangeAccount(Bob, null) { DebitLimits = [new(LimitPeriod.Day, new Amount(30))] });
        var call = Pay("call", null, (First, Bob, 30), (Bob, Shop, 30));
        await bank.SubmitAsync(call);
        var refund = new ReverseTransaction(TransactionId.Parse("refund"), call.Id) { Pending = isPending ? new PendingTerms(null) : null };

        Assert.Equal("new", Say(await bank.SubmitAsync(refund)));

        Assert.Equal(new Amount(30), Assert.Single((await bank.Ledger.RunAsync(new FindAccount(Bob), default))!.DebitLimits).Used);
    }

    // The clock moves, since the router pauses before it checks what it has told the other shards.
    [Fact]
    public async Task A_late_retry_of_an_unfreezing_is_refused_and_still_tells_the_other_shards()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await bank.SubmitAsync(Dinner with { Pending = new() { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(1)) } });
        await ChangeAsync(bank, AccountStatus.Frozen);
        bank.Time.Advance(TimeSpan.FromMinutes(2));

        // As if the router had crashed after the change, and another change had followed.
        var unfreezing = new ChangeAccount(Bob, 1) { Status = AccountStatus.Open };
        await bank.Ledger.ShardOf(Bob).SubmitAsync(
            [unfreezing, new ChangeAccount(Bob, 2) { Overdraft = new(new Amount(1)) }], default, default);
        var retry = bank.SubmitAsync(unfreezing);
        await bank.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(20), () => retry.IsCompleted);

        Assert.Equal(RefusalCode.AccountChanged, Assert.IsType<CommandResult.Refused>(await retry).Why.Code);
        Assert.Equal("60", await bank.BalanceAsync(Shop));
    }

    [Fact]
    public async Task The_late_note_of_a_crashed_router_does_not_hold_back_an_unfrozen_account()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await ChangeAsync(bank, AccountStatus.Frozen);
        var date = new PendingTerms { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(1)) };
        var fee = Dinner with { Id = TransactionId.Parse("fee"), Pending = date, PastFreeze = true };
        var late = await CrashBeforeNoteAsync(bank, fee, "debit");
        await bank.Shards[0].SubmitAsync([new AbortTransaction(fee.Id, 1)], default, default);
        await ChangeAsync(bank, AccountStatus.Open);

        await bank.Shards[0].SubmitAsync([late], default, default);

        await bank.SubmitAsync(Dinner with { Pending = date });
        Assert.Equal("60", await PaidWhenDueAsync(bank));
    }

    [Fact]
    public async Task The_late_note_of_a_crashed_unfreezing_does_not_undo_the_next_freeze()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(TopUp);
        await bank.SubmitAsync(Dinner with { Pending = new() { PostAt = Timestamp.From(bank.Time.GetUtcNow().AddMinutes(1)) } });
        await ChangeAsync(bank, AccountStatus.Frozen);
        var late = await CrashBeforeNoteAsync(bank, new ChangeAccount(Bob, null) { Status = AccountStatus.Open }, "none");
        await ChangeAsync(bank, AccountStatus.Frozen);

        await bank.Shards[0].SubmitAsync([late], default, default);

        Assert.Equal("0", await PaidWhenDueAsync(bank));
    }

    // Stops the command's router for good, and returns the note that it was sending.
    private static async Task<Command> CrashBeforeNoteAsync(ShardedBank bank, Command command, string side)
    {
        var note = new TaskCompletionSource<Command>();
        bank.Shards[0].Before = sent => sent is ChangeSetting change && change.Value == $"{Bob} {side}" && note.TrySetResult(sent)
            ? new TaskCompletionSource().Task
            : Task.CompletedTask;
        _ = bank.SubmitAsync(command);
        await bank.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(20), () => note.Task.IsCompleted);
        return await note.Task;
    }

    private static async Task<string> PaidWhenDueAsync(ShardedBank bank)
    {
        bank.Time.Advance(TimeSpan.FromMinutes(2));
        await bank.Shards[0].SubmitAsync([Pay("later", null, (First, On(0, 2), 1))], default, default);
        return await bank.BalanceAsync(Shop);
    }

    private static async Task ChangeAsync(ShardedBank bank, AccountStatus status)
    {
        var change = bank.SubmitAsync(new ChangeAccount(Bob, null) { Status = status });
        await bank.Time.AdvanceUntilAsync(TimeSpan.FromMilliseconds(20), () => change.IsCompleted);
        Assert.Equal("new", Say(await change));
    }
}
