using System.Collections.Concurrent;
using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Batches in columns whose transactions are between shards (docs/internals/cross-shard.md, "Batches").</summary>
public class CrossShardBatchTests
{
    [Fact]
    public async Task Many_transfers_take_one_question_and_three_blocks_of_each_shard()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Pay("begins-the-term", null, (On(0, 0), On(0, 3), 1)));
        var (before, asked) = (await HeadsAsync(bank), new ConcurrentBag<object>());
        var committed = Observe(bank, command => command is CommitHold, times: 600);
        Array.ForEach(bank.Shards, shard => shard.BeforeOperation = async query =>
        {
            await Task.Yield();
            asked.Add(query);
        });

        var results = await SubmitAsync(
            bank, [.. Enumerable.Range(0, 600).Select(i => Pay($"t{i}", null, (On(i % 3, 0), On((i + 1 + (i / 3 % 2)) % 3, 1), 1)))]);
        await committed;

        Assert.Equal(Enumerable.Range(0, 600).Select(i => i % 3), results.Select(r => Assert.IsType<CommandResult.Done>(r).Place.Shard));
        Assert.Equal(Count, asked.OfType<FindStepFacts>().Count());
        Assert.Equal(before.Select(head => head.Entries + 600), (await HeadsAsync(bank)).Select(head => head.Entries));
        Assert.Equal(before.Select(head => head.Seen.Height + 3), (await HeadsAsync(bank)).Select(head => head.Seen.Height));
        Assert.Empty(await bank.HoldsAsync());
        Assert.Equal(["200", "200", "200"], await bank.BalancesAsync(On(0, 1), On(1, 1), On(2, 1)));
    }

    [Fact]
    public async Task Payments_with_fees_and_metadata_take_their_steps_together_too()
    {
        await using var bank = await StartAsync();
        await bank.SubmitAsync(Pay("begins-the-term", null, (On(0, 0), On(0, 3), 1)));
        var (before, committed) = (await HeadsAsync(bank), Observe(bank, command => command is CommitHold, times: 400));
        SubmitTransaction[] payments =
        [
            .. Enumerable.Range(0, 200).Select(i => Pay($"t{i}", null, (On(0, 0), On(2, 1), 95), (On(0, 0), On(1, 1), 5)) with
            {
                Metadata = Metadata.TryCreate([new("order", $"{i}")], out var metadata, out _) ? metadata : Metadata.None,
            }),
        ];

        Assert.All(await SubmitAsync(bank, payments), result => Assert.Equal("new", Say(result)));
        await committed;

        Assert.Equal([1UL, 2, 2], (await HeadsAsync(bank)).Zip(before, (now, then) => now.Seen.Height - then.Seen.Height));
        Assert.Equal(["1000", "19000"], await bank.BalancesAsync(On(1, 1), On(2, 1)));
        var found = await bank.Shards[0].RunAsync(new FindShardTransaction(payments[7].Id, ReadConsistency.Local), default);
        Assert.Equal(payments[7].Metadata, found!.Metadata);
        Assert.Equal([1, 2], found.Creation.Agreement!.Votes.Select(vote => vote.Shard));
        var again = await SubmitAsync(bank, payments[7], payments[8] with { Metadata = Metadata.None });
        Assert.Equal(["repeat", "TransactionConflict"], again.Select(Say));
    }

    [Fact]
    public async Task A_leg_that_is_refused_releases_the_other_legs_of_its_payment_and_of_no_other()
    {
        await using var bank = await StartAsync(Simulated.Time);

        var results = await SubmitAsync(
            bank, Pay("poor", null, (On(0, 0), On(1, 1), 1), (On(2, 2), On(0, 1), 1)),
            Pay("rich", null, (On(0, 0), On(1, 1), 10), (On(2, 0), On(0, 1), 10)));

        Assert.Equal(["InsufficientFunds", "new"], results.Select(Say));
        Assert.Equal(["10", "10"], await bank.BalancesAsync(On(1, 1), On(0, 1)));
        await bank.AssertBalancedAsync();
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task Each_line_of_a_mixed_batch_is_answered_as_it_would_be_alone()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.SubmitAsync(Machine.Open(On(1, 4).Value, Overdraft.None) with { Asset = Asset.Parse("XAU/0") });
        await bank.SubmitAsync(new ChangeAccount(On(2, 3), null) { Status = AccountStatus.Closed });
        var earlier = Pay("earlier", null, (On(0, 0), On(1, 1), 1));
        await bank.SubmitAsync(earlier);

        var results = await SubmitAsync(
            bank,
            earlier,
            Pay("plain", null, (On(0, 0), On(1, 1), 10)),
            Pay("plain", null, (On(0, 0), On(1, 1), 10)),
            Pay("local", null, (On(1, 0), On(1, 1), 100)),
            Pay("two", null, (On(0, 0), On(1, 1), 1_000), (On(2, 0), On(1, 1), 10_000)),
            Pay("poor", null, (On(0, 2), On(1, 2), 1)),
            Pay("missing", null, (On(0, 0), On(1, 5), 1)),
            Pay("gold", null, (On(0, 0), On(1, 4), 1)),
            Pay("closed", null, (On(0, 0), On(2, 3), 1)));

        Assert.Equal(
            ["repeat", "new", "repeat", "new", "new", "InsufficientFunds", "AccountNotFound", "AssetMismatch", "AccountClosed"],
            results.Select(Say));
        Assert.Equal(["11111", "0"], await bank.BalancesAsync(On(1, 1), On(1, 2)));
        await bank.AssertBalancedAsync();
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task A_repeated_batch_writes_nothing()
    {
        await using var bank = await StartAsync();
        SubmitTransaction[] batch = [Pay("t", null, (On(0, 0), On(1, 1), 1)), Pay("u", null, (On(1, 0), On(2, 1), 2))];
        await SubmitAsync(bank, batch);
        Assert.Equal(["1", "2"], await bank.BalancesAsync(On(1, 1), On(2, 1)));
        var before = await HeadsAsync(bank);

        Assert.Equal(["repeat", "repeat"], (await SubmitAsync(bank, batch)).Select(Say));
        Assert.Equal(before, await HeadsAsync(bank));
    }

    [Fact]
    public async Task A_refused_transfer_is_another_attempt_when_it_is_sent_again()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var pay = Pay("t", null, (On(0, 1), On(1, 1), 5));
        Assert.Equal("InsufficientFunds", Say((await SubmitAsync(bank, pay))[0]));
        await bank.SubmitAsync(Pay("funds", null, (On(0, 0), On(0, 1), 5)));

        Assert.Equal("new", Say((await SubmitAsync(bank, pay))[0]));
        var paid = await bank.Shards[0].RunAsync(new FindShardTransaction(pay.Id, ReadConsistency.Local), default);
        Assert.Equal(2, paid!.Creation.Agreement!.Attempt);
    }

    [Fact]
    public async Task An_attempt_that_another_process_has_aborted_is_not_followed_by_a_new_one()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var pay = Pay("t", null, (On(0, 0), On(1, 1), 5));
        bank.Shards[0].Before = command => command is DecideTransaction
            ? bank.Shards[0].SubmitAsync([new AbortTransaction(pay.Id, 1)], default, default).AsTask()
            : Task.CompletedTask;

        Assert.Equal(nameof(OutcomeUnknownException), Say((await SubmitAsync(bank, pay))[0]));
        Assert.Equal("0", await bank.BalanceAsync(On(1, 1)));
    }

    [Theory]
    [InlineData(nameof(FindStepFacts), nameof(UnavailableException), nameof(UnavailableException))]
    [InlineData(nameof(PrepareTransaction), nameof(UnavailableException), "new")]
    [InlineData(nameof(DecideTransaction), "new", nameof(OutcomeUnknownException))]
    [InlineData(nameof(CommitHold), "new", "new")]
    public async Task After_a_lost_message_the_same_batch_again_completes_it(string lost, string toIt, string fromIt)
    {
        await using var bank = await StartAsync(Simulated.Time);
        var isCut = true;
        bank.Shards[1].Before = step => isCut && step.GetType().Name == lost
            ? throw new OutcomeUnknownException("It is lost.")
            : Task.CompletedTask;
        bank.Shards[1].BeforeOperation = query => isCut && query.GetType().Name == lost
            ? throw new UnavailableException(UnavailableReason.Starting, "It is lost.")
            : Task.CompletedTask;
        SubmitTransaction[] batch =
        [
            Pay("to", null, (On(0, 0), On(1, 1), 1)), Pay("from", null, (On(1, 0), On(2, 1), 2)), Pay("at", null, (On(2, 0), On(2, 2), 3)),
        ];

        Assert.Equal([toIt, fromIt, "new"], (await SubmitAsync(bank, batch)).Select(Say));
        isCut = false;

        Assert.All(await SubmitAsync(bank, batch), result => Assert.IsType<CommandResult.Done>(result));
        Assert.Equal(["1", "2", "3"], await bank.BalancesAsync(On(1, 1), On(2, 1), On(2, 2)));
        Assert.Empty(await bank.HoldsAsync());
    }

    [Fact]
    public async Task A_transfer_is_found_by_its_reference_and_its_accounts_and_counts_from_its_date_on_both_shards()
    {
        await using var bank = await StartAsync();
        var (reference, date) = (Reference.Parse("invoice 7"), new Timestamp(1_000));
        await SubmitAsync(
            bank,
            Pay("dated", null, (On(0, 0), On(1, 1), 5)) with { Reference = reference, EffectiveAt = date },
            Pay("now", null, (On(0, 0), On(1, 2), 70)));

        var past = await bank.Ledger.RunAsync(new ReadPast([On(0, 0), On(1, 1), On(1, 2)], new Past(new Timestamp(1_001), [])), default);

        Assert.Equal([-5, 5, 0], past.Accounts.Select(view => (int)view!.Account.Totals.Balance(NormalSide.Credit)));
        Assert.Equal(["dated"], await FindAsync(new TransactionFilter { Reference = reference }));
        Assert.Equal(["now"], await FindAsync(new TransactionFilter { Account = On(1, 2) }));

        async Task<IEnumerable<string>> FindAsync(TransactionFilter filter) =>
            (await bank.Ledger.RunAsync(new ListTransactions(filter, null, 10), default)).Transactions.Select(t => t.Creation.Id.Value);
    }

    private static async Task<IReadOnlyList<CommandResult>> SubmitAsync(ShardedBank bank, params SubmitTransaction[] transactions) =>
        await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch(transactions), default);

    private static Task<ShardHead[]> HeadsAsync(ShardedBank bank) =>
        Task.WhenAll(bank.Shards.Select(s => s.RunAsync(ReadHead.Instance, default).AsTask()));

    // Completes when so many commands of a kind were carried out.
    private static Task Observe(ShardedBank bank, Func<Command, bool> counts, int times)
    {
        var done = new TaskCompletionSource();
        Array.ForEach(bank.Shards, shard => shard.After = command =>
            _ = counts(command) && Interlocked.Decrement(ref times) == 0 && done.TrySetResult());
        return done.Task;
    }
}
