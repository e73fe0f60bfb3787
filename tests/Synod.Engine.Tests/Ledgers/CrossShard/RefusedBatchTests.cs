using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Batches whose transactions across shards are refused (docs/internals/cross-shard.md, "Refusals in a batch").</summary>
public class RefusedBatchTests
{
    private const string Poor = nameof(RefusalCode.InsufficientFunds);
    private const string Unavailable = nameof(UnavailableException);

    private static readonly AccountId[] Wallets = [.. Enumerable.Range(0, 9).Select(i => On(i % 3, 1 + (i / 3)))];

    [Theory]
    [InlineData(72)]
    [InlineData(720)]
    public async Task Empty_wallets_that_pay_each_other_take_a_few_calls_and_one_attempt(int count)
    {
        await using var bank = await StartWithTermAsync();
        var orders = Orders(count);

        var cost = await CostAsync(bank, orders);

        Assert.All(cost.Results, result => Assert.Equal(Poor, result));
        Assert.Equal(3 * orders.Count(IsAcross), cost.Entries);
        Assert.InRange(cost.Calls, 1, 8 * Count);
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task Refusals_that_are_retried_after_a_payment_prepare_nothing_again()
    {
        await using var bank = await StartWithTermAsync();
        var orders = Orders(720);

        var cost = await CostAsync(bank, [Pay("too-little", null, (On(1, 0), Wallets[0], 1)), .. orders]);

        Assert.Equal(["new", .. orders.Select(_ => Poor)], cost.Results);
        Assert.Equal(3 * (orders.Count(IsAcross) + 1), cost.Entries);
        Assert.InRange(cost.Calls, 1, 13 * Count);
    }

    [Fact]
    public async Task Payers_on_participants_are_checked_together_too()
    {
        await using var bank = await StartWithTermAsync();
        SubmitTransaction[] orders =
        [
            .. Enumerable.Range(0, 200).Select(i =>
                Pay($"t{i}", null, (On(0, 0), On(0, 1), 1), (On(1 + (i % 2), 1), On(2 - (i % 2), 1), 5))),
        ];

        var cost = await CostAsync(bank, orders);

        Assert.All(cost.Results, result => Assert.Equal(Poor, result));
        Assert.InRange(cost.Calls, 1, 8 * Count);
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task Missing_accounts_and_repeats_each_take_one_call_of_their_coordinator()
    {
        await using var bank = await StartWithTermAsync();
        SubmitTransaction[] paid = [.. Enumerable.Range(0, 100).Select(i => Pay($"t{i}", null, (On(0, 0), On(1, 1), 1)))];
        await CostAsync(bank, paid);
        var confirmations = bank.Shards[1].Confirmations;

        var cost = await CostAsync(bank, [.. Enumerable.Range(0, 100).Select(i => Pay($"u{i}", null, (On(0, 0), On(1, 9), 1))), .. paid]);

        Assert.Equal([.. paid.Select(_ => "AccountNotFound"), .. paid.Select(_ => "repeat")], cost.Results);
        Assert.Equal((2, 0, 1), (cost.Calls, cost.Entries, bank.Shards[1].Confirmations - confirmations));
    }

    [Fact]
    public async Task Reservations_of_empty_wallets_are_prepared_once()
    {
        await using var bank = await StartWithTermAsync();
        SubmitTransaction[] orders = [.. Orders(72).Select(order => order with { Pending = new PendingTerms(null) })];

        var cost = await CostAsync(bank, orders);

        Assert.All(cost.Results, result => Assert.Equal(Poor, result));
        Assert.Equal(3 * orders.Count(IsAcross), cost.Entries);
    }

    [Fact]
    public async Task Money_is_passed_along_a_chain_of_wallets()
    {
        await using var bank = await StartWithTermAsync();
        var chain = Enumerable.Range(0, 40).Select(i => Pay($"t{i}", null, (Wallets[i % 9], Wallets[(i + 1) % 9], 5)));

        var cost = await CostAsync(bank, [Pay("wage", null, (On(1, 0), Wallets[0], 5)), .. chain]);

        Assert.All(cost.Results, result => Assert.Equal("new", result));
        Assert.Equal("5", await bank.BalanceAsync(Wallets[40 % 9]));
        await bank.AssertBalancedAsync();
    }

    // The check counts "doomed", which its participant then refuses.
    [Fact]
    public async Task A_payment_is_not_refused_for_money_that_an_earlier_one_only_takes_in_its_check()
    {
        await using var bank = await StartWithTermAsync();
        var (wallet, payee) = (On(0, 1), On(1, 1));
        var pending = Pay("wage", new PendingTerms(null), (On(2, 0), wallet, 5));
        await bank.SubmitAsync(pending);
        bank.Shards[1].Before = command => command switch
        {
            ReleaseHold => bank.SubmitAsync(new PostPending(pending.Id, null)),
            PrepareTransaction { Attempt: 2, Id.Value: "doomed" } =>
                bank.SubmitAsync(new ChangeAccount(payee, null) { Status = AccountStatus.Closed }),
            _ => Task.CompletedTask,
        };

        var cost = await CostAsync(bank, [Pay("doomed", null, (wallet, payee, 5)), Pay("second", null, (wallet, On(1, 2), 5))]);

        Assert.Equal(["AccountClosed", "new"], cost.Results);
    }

    [Theory]
    [InlineData(true, "new")]
    [InlineData(false, Poor)]
    public async Task A_batch_waits_for_money_that_another_request_may_bring(bool arrives, string first)
    {
        await using var bank = await StartWithTermAsync();
        var wage = Pay("wage", null, (On(2, 0), On(0, 1), 5));
        var (prepared, waiting) = (new TaskCompletionSource(), new TaskCompletionSource());
        var (released, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        bank.Shards[2].Before = command => command is DecideTransaction && prepared.TrySetResult() ? go.Task : Task.CompletedTask;
        bank.Shards[1].After = command => _ = command is ReleaseHold && released.TrySetResult();
        bank.Shards[2].BeforeDecisions = () => Task.FromResult(released.Task.IsCompleted && waiting.TrySetResult());
        var paying = bank.SubmitAsync(wage, bank.NewLedger());
        await prepared.Task;

        var batch = CostAsync(bank, [Pay("rent", null, (On(0, 1), On(1, 1), 5)), Pay("more", null, (On(0, 1), On(1, 2), 5))]);
        await waiting.Task;
        if (!arrives)
        {
            await bank.Shards[2].SubmitAsync([new AbortTransaction(wage.Id, 1)], default, default);

            // The wage's second attempt would bring the money after all.
            await batch;
        }

        go.SetResult();
        await paying;

        Assert.Equal([first, Poor], (await batch).Results);
        await bank.AssertBalancedAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Payments_on_one_shard_keep_their_order_while_the_first_waits(bool secondMeetsLeg)
    {
        await using var bank = await StartWithTermAsync();
        var (a, b, c) = (On(0, 1), On(0, 2), On(0, 3));
        var (wage, tip) = (Pay("wage", null, (On(1, 0), a, 5)), Pay("tip", null, (On(2, 0), secondMeetsLeg ? b : On(0, 0), 5)));
        var go = new TaskCompletionSource();
        bank.Shards[1].Before = bank.Shards[2].Before = command => command is DecideTransaction ? go.Task : Task.CompletedTask;
        var others = Task.WhenAll(bank.SubmitAsync(wage), bank.SubmitAsync(tip));
        await PassAsync(1);

        var batch = CostAsync(bank, [Pay("first", null, (a, b, 5)), Pay("second", null, (b, c, 5))]);
        await PassAsync(1);
        await bank.Shards[2].SubmitAsync([new AbortTransaction(tip.Id, 1)], default, default);
        await PassAsync(1);
        go.SetResult();
        await others;

        Assert.Equal(["new", "new"], (await batch).Results);
    }

    [Fact]
    public async Task Payments_of_a_mixed_batch_keep_their_order_while_the_first_waits()
    {
        await using var bank = await StartWithTermAsync();
        var (a, b, c) = (On(0, 1), On(0, 2), On(0, 3));
        var go = new TaskCompletionSource();
        bank.Shards[1].Before = command => command is DecideTransaction ? go.Task : Task.CompletedTask;
        var wage = bank.SubmitAsync(Pay("wage", null, (On(1, 0), a, 5)));
        await PassAsync(1);
        Command[] mixed = [Pay("first", null, (a, b, 5)), Pay("second", null, (b, c, 5)), Machine.Open("other", Overdraft.None)];

        var batch = bank.Ledger.SubmitAsync(mixed, default).AsTask();
        await PassAsync(1);
        go.SetResult();
        await wage;

        Assert.All(await batch, result => Assert.IsType<CommandResult.Done>(result));
    }

    [Fact]
    public async Task A_payment_is_not_refused_if_the_one_that_funds_it_has_failed()
    {
        await using var bank = await StartWithTermAsync();
        bank.Shards[1].Before = command => command is PrepareTransaction
            ? throw new UnavailableException(UnavailableReason.NoQuorum, "It is cut off.")
            : Task.CompletedTask;
        var wages = Pay("wages", null, (On(0, 0), On(0, 1), 5), (On(0, 0), On(1, 1), 5));

        var cost = await CostAsync(bank, [wages, Pay("rent", null, (On(0, 1), On(0, 2), 5)), Pay("other", null, (On(2, 1), On(2, 2), 5))]);

        Assert.Equal([Unavailable, Unavailable, Poor], cost.Results);
    }

    [Fact]
    public async Task A_check_on_a_participant_counts_money_once()
    {
        await using var bank = await StartWithTermAsync();
        SubmitTransaction[] orders =
            [.. Enumerable.Range(0, 200).Select(i => Pay($"t{i}", null, (On(0, 0), On(0, 1), 1), (On(1, 1), On(1, 2), 5)))];

        var cost = await CostAsync(bank, [Pay("wage", null, (On(2, 0), On(1, 1), 5)), .. orders]);

        Assert.Equal(["new", "new", .. orders.Skip(1).Select(_ => Poor)], cost.Results);
        Assert.InRange(cost.Calls, 1, 10 * Count);
    }

    [Fact]
    public async Task The_commands_of_a_chain_grow_in_proportion_to_its_length()
    {
        await using var bank = await StartWithTermAsync();
        AccountId[] wallets = [.. Enumerable.Range(0, 121).Select(i => On(i % 2, 4 + (i / 2)))];
        await bank.Ledger.SubmitAsync([.. wallets.Select(wallet => Machine.Open(wallet.Value, Overdraft.None))], default);
        var chain = Enumerable.Range(0, 120).Select(i => Pay($"t{i}", null, (wallets[i], wallets[i + 1], 5)));
        var commands = 0;
        Array.ForEach(bank.Shards, shard => shard.After = _ => commands++);

        var cost = await CostAsync(bank, [Pay("wage", null, (On(2, 0), wallets[0], 5)), .. chain]);

        Assert.All(cost.Results, result => Assert.Equal("new", result));
        Assert.InRange(commands, 1, 15 * 120);
    }

    [Fact]
    public async Task The_rest_of_a_chain_is_not_refused_when_the_time_runs_out()
    {
        await using var bank = await StartWithTermAsync(Machine.Patient with { SubmitTimeout = TimeSpan.FromSeconds(20) });
        var chain = Enumerable.Range(0, 8).Select(i => Pay($"t{i}", null, (Wallets[i], Wallets[i + 1], 5)));
        bank.Shards[0].Before = command =>
            command is PrepareTransaction { Attempt: 2, Id.Value: "t2" } ? PassAsync(21) : Task.CompletedTask;

        var cost = await CostAsync(bank, [Pay("wage", null, (On(1, 0), Wallets[0], 5)), .. chain]);

        Assert.Equal([.. Enumerable.Repeat("new", 4), .. Enumerable.Repeat(Unavailable, 5)], cost.Results);
        Assert.Equal("5", await bank.BalanceAsync(Wallets[3]));
    }

    [Fact]
    public async Task A_payment_that_ran_too_early_is_not_refused_when_no_time_is_left_to_retry_it()
    {
        await using var bank = await StartWithTermAsync(Machine.Patient with { SubmitTimeout = TimeSpan.FromSeconds(20) });
        bank.Shards[1].Before = command => command is PrepareTransaction ? PassAsync(21) : Task.CompletedTask;
        var wages = Pay("wages", null, (On(0, 0), On(0, 1), 5), (On(0, 0), On(1, 1), 5));

        var cost = await CostAsync(bank, [wages, Pay("rent", null, (On(0, 1), On(0, 2), 5)), Pay("other", null, (On(2, 1), On(2, 2), 5))]);

        Assert.Equal(["new", Unavailable, Poor], cost.Results);
    }

    [Fact]
    public async Task A_shard_that_cannot_confirm_a_missing_account_fails_only_the_payments_that_name_it()
    {
        await using var bank = await StartWithTermAsync();
        var paid = Pay("paid", null, (On(0, 0), On(1, 1), 1));
        await CostAsync(bank, [paid]);
        bank.Shards[2].BeforeConfirmation = () => throw new UnavailableException(UnavailableReason.NoQuorum, "It is cut off.");
        SubmitTransaction[] batch =
        [
            Pay("doubted", null, (On(0, 0), On(2, 9), 1)),
            Pay("missing", null, (On(0, 0), On(1, 9), 1)),
            Pay("pending", new PendingTerms(null), (On(0, 0), On(1, 1), 1)),
            paid,
        ];

        var results = await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch(batch), default);

        Assert.Equal([Unavailable, "AccountNotFound", "new", "repeat"], results.Select(Say));
    }

    private static Task PassAsync(int seconds) => Simulated.PassAsync(TimeSpan.FromSeconds(seconds));

    // Each wallet pays every other one in turn.
    private static SubmitTransaction[] Orders(int count) =>
        [.. Enumerable.Range(0, count).Select(i => Pay($"t{i}", null, (Wallets[i % 9], Wallets[(i + 1 + (i / 9 % 8)) % 9], 5)))];

    private static bool IsAcross(SubmitTransaction order) =>
        Placement.ShardOf(order.Transfers[0].Debit, Count) != Placement.ShardOf(order.Transfers[0].Credit, Count);

    private static async Task<ShardedBank> StartWithTermAsync(ShardOptions? options = null)
    {
        var bank = await StartAsync(Simulated.Time, options);
        await bank.SubmitAsync(Pay("begins-the-term", null, (On(0, 0), On(0, 3), 1), (On(0, 3), On(0, 0), 1)));
        return bank;
    }

    private static async Task<(string[] Results, int Calls, int Entries)> CostAsync(ShardedBank bank, SubmitTransaction[] batch)
    {
        var entries = await EntriesAsync();
        var calls = bank.Shards.Sum(shard => shard.Calls);
        var results = await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch(batch), default);
        calls = bank.Shards.Sum(shard => shard.Calls) - calls;
        return ([.. results.Select(Say)], calls, await EntriesAsync() - entries);

        // The strong reads first end the legs that are decided.
        async Task<int> EntriesAsync()
        {
            await bank.BalancesAsync(Wallets);
            return (await Task.WhenAll(bank.Shards.Select(shard => shard.RunAsync(ReadHead.Instance, default).AsTask())))
                .Sum(head => (int)head.Entries);
        }
    }
}
