using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>The lines of one batch, when they concern several shards.</summary>
public class BatchOrderTests
{
    private static readonly TransactionId Order = TransactionId.Parse("order");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Money_that_an_earlier_line_brings_can_be_spent_by_a_later_one(bool isInColumns)
    {
        await using var bank = await StartAsync(Simulated.Time);
        AccountId[] path = [On(0, 0), On(1, 1), On(2, 1), On(0, 1), On(0, 2), On(1, 2), On(2, 2), On(1, 3), On(0, 3)];
        IReadOnlyList<SubmitTransaction> lines = [.. path.Skip(1).Select((credit, i) => Pay($"t{i}", null, (path[i], credit, 10)))];

        var results = await bank.Ledger.SubmitAsync(isInColumns ? BulkTransactions.ToBatch(lines) : lines, default);

        Assert.All(results, r => Assert.IsType<CommandResult.Done>(r));
        Assert.Equal(
            ["-10", .. Enumerable.Repeat("0", path.Length - 2), "10"],
            await bank.BalancesAsync(path));
    }

    [Theory]
    [InlineData("refund", 0)]
    [InlineData("refund", 2)]
    [InlineData("post", 1)]
    [InlineData("capture", 1)]
    [InlineData("void", 1)]
    public async Task Money_that_an_earlier_line_frees_can_be_spent_however_late_that_line_runs(string kind, int payeeShard)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (command, wallet) = await ArrangeMoneyAsync(bank, kind);
        bank.Shards[0].Before = step => ((step as DecideTransaction)?.Transaction ?? step).GetType() == command.GetType()
            ? Simulated.PassAsync(TimeSpan.FromSeconds(1))
            : Task.CompletedTask;

        var results = await bank.Ledger.SubmitAsync([command, Pay("next", null, (wallet, On(payeeShard, 2), 10))], default);

        Assert.Equal(["new", "new"], results.Select(Say));
        Assert.Equal(["0", "10"], await bank.BalancesAsync(wallet, On(payeeShard, 2)));
    }

    [Theory]
    [InlineData("refund")]
    [InlineData("post")]
    [InlineData("capture")]
    [InlineData("void")]
    public async Task A_refusal_is_not_final_if_the_line_that_frees_the_money_has_failed(string kind)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (command, wallet) = await ArrangeMoneyAsync(bank, kind);
        bank.Shards[0].Before = step => step is PostPending or CapturePending or VoidPending or DecideTransaction
            ? throw new OutcomeUnknownException("Lost.")
            : Task.CompletedTask;
        bank.Shards[1].Before = step => step is PrepareTransaction ? throw new OutcomeUnknownException("Lost.") : Task.CompletedTask;
        var neighbour = On(bank.Ledger.ShardOf(wallet).Key.Number, 2);

        var results = await bank.Ledger.SubmitAsync([command, Pay("next", null, (wallet, neighbour, 10))], default);

        Assert.All(results, result => Assert.IsType<CommandResult.Failed>(result));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unrelated_refund_does_not_let_a_line_take_the_money_of_a_later_one(bool isSweep)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (refund, _) = await ArrangeMoneyAsync(bank, "refund");
        var wallet = On(2, 1);
        var early = isSweep
            ? Pay("early", null, (wallet, On(2, 2), 0)) with { Formulas = new([new Formula(0, 1, 1, wallet, null)]) }
            : Pay("early", null, (wallet, On(2, 2), 100));

        var results = await bank.Ledger.SubmitAsync([refund, early, Pay("late", null, (On(2, 0), wallet, 100))], default);

        Assert.Equal(["new", isSweep ? "NothingToMove" : "InsufficientFunds", "new"], results.Select(Say));
        Assert.Equal("100", await bank.BalanceAsync(wallet));
    }

    [Theory]
    [InlineData("refund")]
    [InlineData("post")]
    [InlineData("capture")]
    [InlineData("void")]
    public async Task An_unrelated_line_between_a_refused_line_and_its_repeat_does_not_let_it_take_later_money(string kind)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (unrelated, _) = await ArrangeMoneyAsync(bank, kind);
        var wallet = On(2, 1);
        var early = Pay("early", null, (wallet, On(2, 2), 100));

        var results = await bank.Ledger.SubmitAsync([early, unrelated, early, Pay("late", null, (On(2, 0), wallet, 100))], default);

        Assert.Equal(["InsufficientFunds", "new", "InsufficientFunds", "new"], results.Select(Say));
        Assert.Equal("100", await bank.BalanceAsync(wallet));
    }

    [Fact]
    public async Task A_refund_can_return_money_that_an_earlier_line_brings()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.SubmitAsync(Pay("order", null, (On(1, 0), On(1, 1), 10)));
        await bank.SubmitAsync(Pay("payout", null, (On(1, 1), On(1, 0), 10)));

        var results = await bank.Ledger.SubmitAsync(
            [Pay("top-up", null, (On(0, 0), On(1, 1), 10)), new ReverseTransaction(TransactionId.Parse("refund"), Order)], default);

        Assert.Equal(["new", "new"], results.Select(Say));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_bound_and_a_sweep_see_the_money_that_an_earlier_line_brings(bool isSweep)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var wallet = On(1, 1);
        var next = isSweep
            ? Pay("next", null, (wallet, On(1, 2), 0)) with { Formulas = new([new Formula(0, 1, 1, wallet, null)]) }
            : Pay("next", null, (On(1, 0), wallet, 10)) with { Bounds = [new Bound(wallet, AtLeast: new Amount(20))] };

        var results = await bank.Ledger.SubmitAsync([Pay("top-up", null, (On(0, 0), wallet, 10)), next], default);

        Assert.Equal(["new", "new"], results.Select(Say));
        Assert.Equal(isSweep ? "0" : "20", await bank.BalanceAsync(wallet));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lines_with_one_id_run_in_order_as_on_one_shard(bool inColumns)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var funded = Pay("t", null, (On(0, 0), On(1, 1), 3));
        SubmitTransaction[] lines = [Pay("t", null, (On(0, 1), On(1, 1), 2)), funded, Pay("t", null, (On(2, 0), On(1, 1), 4)), funded];

        var results = await bank.Ledger.SubmitAsync(inColumns ? BulkTransactions.ToBatch(lines) : lines, default);

        Assert.Equal(["InsufficientFunds", "new", "TransactionConflict", "repeat"], results.Select(Say));
        Assert.Equal("3", await bank.BalanceAsync(On(1, 1)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_line_is_tried_again_if_it_overtook_one_that_was_resent(bool isInColumns)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var (shard, refused) = (bank.Shards[1], new TaskCompletionSource());
        shard.After = _ => refused.TrySetResult();
        shard.IsResent = command => command is SubmitTransaction { Id.Value: "funds" };
        shard.Before = command => shard.IsResent(command) ? refused.Task : Task.CompletedTask;
        IReadOnlyList<SubmitTransaction> lines = [Pay("funds", null, (On(1, 0), On(1, 1), 10)), Pay("t", null, (On(1, 1), On(2, 1), 10))];

        var results = await bank.Ledger.SubmitAsync(isInColumns ? BulkTransactions.ToBatch(lines) : lines, default);

        Assert.Equal([true, false], results.Select(result => Assert.IsType<CommandResult.Done>(result).IsRepeat));
        Assert.Equal(["-10", "0", "10"], await bank.BalancesAsync(On(1, 0), On(1, 1), On(2, 1)));
    }

    [Fact]
    public async Task Accounts_are_opened_paid_into_and_a_reservation_is_posted_in_one_batch()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var opened = On(1, 4);

        var results = await bank.Ledger.SubmitAsync(
            [
                Machine.Open(opened.Value, Overdraft.None),
                Pay("t", null, (On(0, 0), opened, 10)),
                Pay("p", new PendingTerms(null), (opened, On(2, 1), 4)),
                new PostPending(TransactionId.Parse("p"), null),
            ],
            default);

        Assert.All(results, r => Assert.IsType<CommandResult.Done>(r));
        Assert.Equal(["-10", "6", "4"], await bank.BalancesAsync(On(0, 0), opened, On(2, 1)));
    }

    [Fact]
    public async Task A_line_that_no_earlier_line_could_fund_is_refused_and_leaves_no_trace()
    {
        await using var bank = await StartAsync(Simulated.Time);

        var results = await bank.Ledger.SubmitAsync(
            [
                Pay("early", null, (On(1, 1), On(2, 1), 10)),
                Pay("funds", null, (On(0, 0), On(1, 1), 10)),
                Pay("late", null, (On(1, 1), On(2, 1), 11)),
                Pay("stranger", null, (On(1, 2), On(2, 2), 1)),
            ],
            default);

        // The first line is not checked: if it is refused, it is tried again, and may then use the second line's money.
        Assert.IsType<CommandResult.Done>(results[1]);
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(results[2]).Why.Code);
        Assert.Equal(RefusalCode.InsufficientFunds, Assert.IsType<CommandResult.Refused>(results[3]).Why.Code);
        await bank.AssertBalancedAsync();
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task A_refusal_that_nobody_of_the_batch_has_to_do_with_is_not_tried_again()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var asked = 0;
        bank.Shards[1].Before = command =>
        {
            asked += command is SubmitTransaction ? 1 : 0;
            return Task.CompletedTask;
        };

        await bank.Ledger.SubmitAsync(
            [Pay("t", null, (On(0, 0), On(2, 1), 1)), Pay("poor", null, (On(1, 1), On(1, 2), 1))], default);
        Assert.Equal(1, asked);

        await bank.Ledger.SubmitAsync(
            [Pay("u", null, (On(0, 0), On(1, 1), 1)), Pay("poor", null, (On(1, 1), On(1, 2), 2))], default);
        Assert.Equal(3, asked);
    }

    [Fact]
    public async Task Finished_lines_are_reported_though_the_others_cannot_be_retried()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var refused = new TaskCompletionSource();
        bank.Shards[0].After = command => _ = command is PostPending && refused.TrySetResult();
        bank.Shards[2].Before = command => command is PrepareTransaction ? refused.Task : Task.CompletedTask;
        bank.Shards[2].After = command => bank.Shards[2].IsUnavailable |= command is PrepareTransaction;

        var results = await bank.Ledger.SubmitAsync(
            [Pay("p", new PendingTerms(null), (On(0, 0), On(2, 1), 10)), new PostPending(TransactionId.Parse("p"), null)], default);

        Assert.IsType<CommandResult.Done>(results[0]);
        Assert.IsType<UnavailableException>(Assert.IsType<CommandResult.Failed>(results[1]).Why);
    }

    // Returns a command for shard 0 that makes 10 available in an empty wallet.
    private static async Task<(Command Command, AccountId Wallet)> ArrangeMoneyAsync(ShardedBank bank, string kind)
    {
        var pending = new PendingTerms(null);
        var wallet = On(kind == "refund" ? 0 : 1, 1);
        Command[] before = kind switch
        {
            "refund" => [Pay("top-up", null, (On(0, 0), wallet, 10)), Pay("order", null, (wallet, On(1, 0), 10))],
            "void" =>
                [Pay("top-up", null, (On(1, 0), wallet, 10)), Pay("order", pending, (On(0, 0), On(0, 3), 1), (wallet, On(0, 3), 10))],
            _ => [Pay("order", pending, (On(0, 0), wallet, 10))],
        };
        Assert.All(await bank.Ledger.SubmitAsync(before, default), result => Assert.Equal("new", Say(result)));
        await bank.BalancesAsync(wallet, On(1, 0));
        Command command = kind switch
        {
            "refund" => new ReverseTransaction(TransactionId.Parse("refund"), Order),
            "post" => new PostPending(Order, null),
            "capture" => new CapturePending(TransactionId.Parse("part"), Order, [new Amount(10)]),
            _ => new VoidPending(Order),
        };
        return (command, wallet);
    }
}
