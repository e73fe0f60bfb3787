using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Only the lines of a batch that must run in order wait for each other (docs/internals/cross-shard.md, "Rounds").</summary>
public class BatchRoundTests
{
    private const int Lines = 200;

    // The calls of all shards for a few rounds. A round for each line would take thousands.
    private const int FewCalls = 40;

    [Theory]
    [InlineData(false, 0, "new", "repeat")]
    [InlineData(true, 0, "new", "repeat")]
    [InlineData(false, 1, "InsufficientFunds", "InsufficientFunds")]
    [InlineData(true, 1, "InsufficientFunds", "InsufficientFunds")]
    public async Task Payments_that_each_come_twice_take_a_few_calls(bool isInColumns, int payer, string first, string second)
    {
        await using var bank = await StartAsync(Simulated.Time);
        SubmitTransaction[] lines = [.. Enumerable.Range(0, 2 * Lines).Select(i => Pay($"t{i / 2}", null, (On(0, payer), On(1, 1), 1)))];

        var (results, calls) = await SubmitAsync(bank, isInColumns ? BulkTransactions.ToBatch(lines) : lines);

        Assert.Equal(lines.Select((_, i) => i % 2 == 0 ? first : second), results);
        Assert.InRange(calls, 1, FewCalls);
        Assert.Equal(first == "new" ? $"{Lines}" : "0", await bank.BalanceAsync(On(1, 1)));
    }

    [Theory]
    [InlineData(0, 0, "new", "repeat")]
    [InlineData(0, 1, "new", "TransactionConflict")]
    [InlineData(1, 0, "InsufficientFunds", "InsufficientFunds")]
    public async Task Lines_that_all_have_one_id_take_a_few_calls(int payer, int increase, string first, string others)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var lines = Enumerable.Range(0, Lines).Select(i => Pay("t", null, (On(0, payer), On(1, 1), (ulong)(1 + (i * increase)))));

        var (results, calls) = await SubmitAsync(bank, [.. lines]);

        Assert.Equal([first, .. Enumerable.Repeat(others, Lines - 1)], results);
        Assert.InRange(calls, 1, FewCalls);
    }

    [Fact]
    public async Task Orders_that_are_captured_and_then_replaced_take_a_few_calls()
    {
        await using var bank = await StartAsync(Simulated.Time);
        SubmitTransaction[] orders =
            [.. Enumerable.Range(0, Lines).Select(i => Pay($"order-{i}", new PendingTerms(null), (On(0, 0), On(1, 1), 10)))];
        await bank.Ledger.SubmitAsync(orders, default);
        var lines = orders.SelectMany(order => new Command[]
        {
            new CapturePending(TransactionId.Parse($"{order.Id}-part"), order.Id, [new Amount(3)]),
            order with { Id = TransactionId.Parse($"{order.Id}-next"), Replaces = order.Id, IfRemaining = [new Amount(7)] },
        });

        var (results, calls) = await SubmitAsync(bank, [.. lines]);

        Assert.Equal(["new"], results.Distinct());
        Assert.InRange(calls, 1, FewCalls);
        Assert.Equal($"{3 * Lines}", await bank.BalanceAsync(On(1, 1)));
    }

    [Fact]
    public async Task A_refused_line_is_run_again_after_a_line_that_funds_it_and_funds_later_lines()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var payment = Pay("t", null, (On(0, 1), On(0, 2), 10));
        var topUp = Pay("top-up", null, (On(0, 0), On(0, 1), 10));
        var refund = new ReverseTransaction(TransactionId.Parse("refund"), TransactionId.Parse("onward"));

        var (results, _) = await SubmitAsync(
            bank, [payment, payment, topUp, payment, Pay("onward", null, (On(0, 2), On(1, 2), 10)), payment, refund]);

        Assert.Equal(["InsufficientFunds", "InsufficientFunds", "new", "new", "new", "repeat", "new"], results);
        Assert.Equal(["0", "10", "0"], await bank.BalancesAsync(On(0, 1), On(0, 2), On(1, 2)));
    }

    [Fact]
    public async Task After_a_failure_only_the_lines_without_a_result_fail()
    {
        await using var bank = await StartAsync(Simulated.Time);
        bank.Shards[2].Before = step => step is PrepareTransaction ? throw new OutcomeUnknownException("Lost.") : Task.CompletedTask;
        var paid = Pay("paid", null, (On(0, 0), On(1, 1), 1));
        var lost = Pay("lost", null, (On(0, 0), On(2, 1), 1));

        var (results, _) = await SubmitAsync(bank, [lost, paid, lost, paid]);

        Assert.Equal([nameof(UnavailableException), "new", nameof(UnavailableException), "repeat"], results);
    }

    [Fact]
    public async Task Lines_that_must_run_one_by_one_fail_without_effect_after_the_timeout()
    {
        await using var bank = await StartAsync(Simulated.Time, new ShardOptions());
        bank.Shards[0].Before = _ => Simulated.PassAsync(bank.Options.SubmitTimeout / 10);
        var refused = Enumerable.Range(1, Lines).Select(amount => Pay("t", null, (On(0, 1), On(0, 2), (ulong)amount)));

        var results = await bank.Ledger.SubmitAsync([.. refused, Pay("t", null, (On(0, 0), On(0, 2), 1))], default);

        var answered = results.TakeWhile(result => result is CommandResult.Refused).Count();
        Assert.InRange(answered, 10, 13);
        Assert.All(results.Skip(answered), result => Assert.True(
            result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.Overloaded } }));
        Assert.Equal("0", await bank.BalanceAsync(On(0, 2)));
    }

    [Fact]
    public async Task Rounds_that_are_full_of_lines_without_a_final_result_do_not_renew_the_timeout()
    {
        const int RefundsPerRound = 128;
        await using var bank = await StartAsync(Simulated.Time, new ShardOptions());
        var shop = On(0, 1);
        var order = Pay("order", null, (On(0, 0), shop, 10));
        await bank.Ledger.SubmitAsync([order, Pay("payout", null, (shop, On(0, 0), 10))], default);
        bank.Shards[0].Before = step =>
            step is SubmitTransaction ? Simulated.PassAsync(bank.Options.SubmitTimeout / 10) : Task.CompletedTask;
        var refused = Enumerable.Range(1, Lines).Select(amount => Pay("t", null, (shop, On(0, 2), (ulong)amount)));
        var refunds = Enumerable.Range(0, RefundsPerRound).Select(i => new ReverseTransaction(TransactionId.Parse($"r{i}"), order.Id));

        var results = await bank.Ledger.SubmitAsync([.. refused, .. refunds], default);

        var answered = results.TakeWhile(result => result is CommandResult.Refused).Count();
        Assert.InRange(answered, 2, 13);
        Assert.All(results.Skip(answered), result => Assert.True(
            result is CommandResult.Failed { Why: UnavailableException { Reason: UnavailableReason.Overloaded } }));
    }

    private static async Task<(string[] Results, int Calls)> SubmitAsync(ShardedBank bank, IReadOnlyList<Command> batch)
    {
        var before = bank.Shards.Sum(shard => shard.Calls);
        var results = await bank.Ledger.SubmitAsync(batch, default);
        return ([.. results.Select(Say)], bank.Shards.Sum(shard => shard.Calls) - before);
    }
}
