using Synod.Ledger;
using static Synod.Runtime.Tests.ShardedBank;

namespace Synod.Runtime.Tests;

/// <summary>Batches whose transactions across shards are refused (docs/internals/cross-shard.md, "Refusals in a batch").</summary>
public class RefusedBatchTests
{
    private const string Poor = nameof(RefusalCode.InsufficientFunds);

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
    public async Task Missing_accounts_and_repeats_take_one_call_of_their_coordinator()
    {
        await using var bank = await StartWithTermAsync();
        SubmitTransaction[] paid = [.. Enumerable.Range(0, 100).Select(i => Pay($"t{i}", null, (On(0, 0), On(1, 1), 1)))];
        await CostAsync(bank, paid);
        var confirmations = bank.Shards[1].Confirmations;

        var cost = await CostAsync(bank, [.. Enumerable.Range(0, 100).Select(i => Pay($"u{i}", null, (On(0, 0), On(1, 9), 1))), .. paid]);

        Assert.Equal([.. paid.Select(_ => "AccountNotFound"), .. paid.Select(_ => "repeat")], cost.Results);
        Assert.Equal((1, 0, 1), (cost.Calls, cost.Entries, bank.Shards[1].Confirmations - confirmations));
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
        }

        go.SetResult();
        await paying;

        Assert.Equal([first, Poor], (await batch).Results);
        await bank.AssertBalancedAsync();
    }

    // Each wallet pays every other one in turn.
    private static SubmitTransaction[] Orders(int count) =>
        [.. Enumerable.Range(0, count).Select(i => Pay($"t{i}", null, (Wallets[i % 9], Wallets[(i + 1 + (i / 9 % 8)) % 9], 5)))];

    private static bool IsAcross(SubmitTransaction order) =>
        Placement.ShardOf(order.Transfers[0].Debit, Count) != Placement.ShardOf(order.Transfers[0].Credit, Count);

    private static async Task<ShardedBank> StartWithTermAsync()
    {
        var bank = await StartAsync(Simulated.Time);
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
            return (await Task.WhenAll(bank.Shards.Select(shard => shard.HeadAsync(default).AsTask()))).Sum(head => (int)head.Entries);
        }
    }
}
