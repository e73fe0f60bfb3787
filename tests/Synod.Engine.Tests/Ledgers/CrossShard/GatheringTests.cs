using System.Diagnostics;
using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Single payments that share their steps. The clock stands still, so a payment that waits for a timer never ends.</summary>
public class GatheringTests
{
    [Fact]
    public async Task Payments_share_their_steps_and_each_caller_gets_its_own_transaction()
    {
        await using var bank = await StartGatheringAsync();
        var groups = WatchGroups(bank);
        SubmitTransaction[] payments =
        [
            .. Enumerable.Range(0, 18).Select(i => Move($"t{i}", i % 3, i / 3 % 3) with
            {
                Reference = Reference.Parse($"invoice {i}"),
                EffectiveAt = i % 4 == 1 ? new Timestamp(1_000) : null,
                Metadata = i % 2 == 1 && Metadata.TryCreate([new("order", $"{i}")], out var metadata, out _) ? metadata : Metadata.None,
            }),
        ];

        var results = await Task.WhenAll(payments.Select(payment => bank.SubmitAsync(payment)));

        Assert.Equal([8], groups);
        foreach (var (payment, done) in payments.Zip(results.Cast<CommandResult.Done>()))
        {
            var stored = (await bank.Ledger.RunAsync(new FindTransaction(payment.Id, ReadConsistency.Strong), default))!;
            Assert.Equal((false, stored.Creation, payment.Metadata), (done.IsRepeat, done.Transaction!.Creation, stored.Metadata));

            // A repeat in a batch is not gathered, and would be a conflict if the group had changed any field.
            var again = Assert.IsType<CommandResult.Done>((await bank.Ledger.SubmitAsync([payment, payment], default))[0]);
            Assert.Equal((done.Place, done.Leaf), (again.Place, again.Leaf));
        }

        await bank.Time.AdvanceAsync(LateShards.Patience);
        Assert.Empty(await bank.HoldsAsync());
    }

    [Theory]
    [InlineData(1, new[] { 1 })]
    [InlineData(7, new[] { 1, 1, 1, 1, 3 })]
    [InlineData(140, new[] { 1, 1, 1, 1, 8, 64, 64 })]
    public async Task The_first_payments_run_alone_and_groups_are_bounded(int payments, int[] sizes)
    {
        await using var bank = await StartAsync(options: new ShardOptions { MaxLonePayments = 4 });
        var groups = WatchGroups(bank);

        await PayAsync(bank, [.. Enumerable.Range(0, payments).Select(i => Move($"t{i}", 0, 1))]);

        Assert.Equal(sizes, groups.Order());
    }

    [Fact]
    public async Task Each_payment_is_answered_as_it_would_be_alone()
    {
        await using var bank = await StartGatheringAsync();
        await PayAsync(bank, Move("repeated", 0, 1), Move("changed", 0, 1));

        var said = await PayAsync(
            bank, Move("repeated", 0, 1), Move("changed", 0, 2), Move("new", 0, 1), Overdraw("poor", 0, 1), Overdraw("local", 1, 1),
            Pay("missing", null, (On(0, 0), On(1, 5), 1)));

        Assert.Equal(["repeat", "TransactionConflict", "new", "InsufficientFunds", "InsufficientFunds", "AccountNotFound"], said);
        Assert.Equal(["TransactionConflict", "new"], await PayAsync(bank, Move("new", 2, 1), Move("beside", 0, 1)));
        Assert.NotNull(Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Move("repeated", 0, 1))).Transaction);
        Assert.Equal("4", await bank.BalanceAsync(On(1, 1)));
    }

    [Theory]
    [InlineData(0, "repeat")]
    [InlineData(2, "UnavailableException")]
    public async Task Of_two_payments_with_one_id_only_one_is_new(int otherHome, string other)
    {
        await using var bank = await StartGatheringAsync();

        var said = await PayAsync(bank, Move("t", 0, 1), Move("t", otherHome, 1), Move("beside", 0, 1));

        Assert.Equal(["new", "new", other], said.Order(StringComparer.OrdinalIgnoreCase));
        Assert.Equal("2", await bank.BalanceAsync(On(1, 1)));
    }

    [Fact]
    public async Task Each_payment_keeps_its_author_and_its_recorded_trace()
    {
        await using var bank = await StartGatheringAsync();
        using var listener = new ActivityListener { ShouldListenTo = source => source.Name == ShardTracing.Name };
        ActivitySource.AddActivityListener(listener);
        var (groups, seen) = (WatchGroups(bank), new Dictionary<TransactionId, (AuthorId, Activity?)>());
        bank.Shards[0].After = step =>
            seen.Add(((SubmitTransaction)((DecideTransaction)step).Transaction).Id, (Authorship.Current, Activity.Current));

        await Task.WhenAll(Enumerable.Range(0, 7).Select(async i =>
        {
            var (payment, author) = (Move($"t{i}", 0, 1), new AuthorId((uint)i % 3));
            Authorship.Current = author;
            using var trace = new Activity("request");
            trace.Start().ActivityTraceFlags = i == 6 ? ActivityTraceFlags.Recorded : ActivityTraceFlags.None;
            await PayAsync(bank, payment);
            Assert.Equal((author, i == 6 ? trace : null), seen[payment.Id]);
        }));

        Assert.Equal([1, 2, 2, 2], groups.Order());
    }

    [Fact]
    public async Task Only_small_postings_are_gathered()
    {
        await using var bank = await StartGatheringAsync();
        var gatherer = new PaymentBatcher(bank.Shards, (_, _) => new([]), _ => throw new InvalidOperationException(), maxAlone: 0);
        var plain = Move("t", 0, 1);
        SubmitTransaction[] inColumns =
        [
            plain with { Pending = new PendingTerms(null) }, plain with { PastOverdraft = true },
            plain with { Transfers = [.. Enumerable.Repeat(plain.Transfers[0], 17)] },
        ];
        IReadOnlyList<Command>[] others =
        [
            .. inColumns.Select(one => BulkTransactions.ToBatch([one])), .. inColumns.Select(one => new[] { one }), [plain, plain],
            [plain with { PastFreeze = true }], [plain with { Replaces = TransactionId.Parse("r") }], [plain with { Transfers = [] }],
        ];

        await Assert.AllAsync(others, async commands => Assert.Empty(await gatherer.SubmitAsync(commands, default)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => gatherer.SubmitAsync([plain], default).AsTask());
    }

    [Fact]
    public async Task A_silent_shard_is_waited_for_once_and_then_delays_only_its_own_payments()
    {
        await using var bank = await StartGatheringAsync();
        var silence = Silence(bank, 2);
        var stuck = PayAsync(bank, Move("to", 0, 2), Move("from", 2, 0), Move("within", 2, 2));
        var beside = PayAsync(bank, Move("beside", 0, 1));
        await bank.Time.AdvanceAsync(LateShards.Patience);
        Assert.Equal(["new"], await beside);

        var alsoStuck = PayAsync(bank, Move("to-2", 0, 2), Move("from-2", 2, 0), Move("within-2", 2, 2));
        Assert.Equal(["new", "new"], await PayAsync(bank, Move("beside-2", 0, 1), Move("local", 1, 1)));
        Assert.Equal(["new"], await PayAsync(bank, Move("next-group", 1, 0)));

        silence.SetResult();
        Assert.All((await stuck).Concat(await alsoStuck), said => Assert.Equal("new", said));
        await bank.Time.AdvanceAsync(LateShards.Patience);
        Assert.Empty(await bank.HoldsAsync());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_contended_payment_delays_no_other(int creditShard)
    {
        await using var bank = await StartGatheringAsync();
        await PayAsync(bank, Move("funds", 1, 1));
        var silence = Silence(bank, 2);
        var holder = PayAsync(bank, Pay("holder", null, (On(2, 0), On(2, 1), 1), (On(1, 1), On(2, 1), 1)));
        await bank.Time.AdvanceAsync(LateShards.Patience);

        var contended = PayAsync(bank, Pay("contended", null, (On(1, 1), On(creditShard, 3), 1)));
        Assert.Equal(["new", "new"], await PayAsync(bank, Move("across", 1, 0), Pay("local", null, (On(1, 0), On(1, 3), 1))));
        Assert.Equal(["new"], await PayAsync(bank, Move("next-group", 1, 0)));
        Assert.False(contended.IsCompleted);

        silence.SetResult();
        await bank.Time.AdvanceUntilAsync(LateShards.Patience, () => contended.IsCompleted);
        Assert.Equal(["new", "InsufficientFunds"], (await holder).Concat(await contended));
    }

    [Fact]
    public async Task A_refused_id_is_free_at_once_while_the_rest_of_its_group_stays_claimed()
    {
        await using var bank = await StartGatheringAsync();
        var silence = Silence(bank, 2);
        var stuck = PayAsync(bank, Overdraw("stuck", 2, 2));
        Assert.Equal(["InsufficientFunds"], await PayAsync(bank, Overdraw("poor", 0, 0)));
        await bank.Time.AdvanceAsync(LateShards.Patience);

        Assert.Equal(["new", "UnavailableException"], await PayAsync(bank, Move("poor", 1, 1), Move("stuck", 1, 1)));

        silence.SetResult();
        Assert.Equal(["InsufficientFunds"], await stuck);
        Assert.Equal(["new"], await PayAsync(bank, Move("stuck", 1, 1)));
    }

    [Theory]
    [InlineData(true, "UnavailableException", "new")]
    [InlineData(false, "OutcomeUnknownException", "UnavailableException")]
    public async Task A_failing_shard_fails_only_its_own_payments(bool failsFacts, string atHome, string reused)
    {
        await using var bank = await StartGatheringAsync();
        bank.Shards[2].Before = _ => throw new OutcomeUnknownException("Lost.");
        bank.Shards[2].BeforeOperation = _ =>
            failsFacts ? throw new UnavailableException(UnavailableReason.NoQuorum, "Read-only.") : Task.CompletedTask;

        var said = await PayAsync(bank, Move("to", 0, 2), Move("from", 2, 0), Move("beside", 0, 1));

        Assert.Equal(["UnavailableException", atHome, "new"], said);
        Assert.Equal(["new", reused], await PayAsync(bank, Move("to", 1, 1), Move("from", 1, 1)));
    }

    [Fact]
    public async Task A_group_whose_lookups_hang_is_dissolved_and_frees_its_ids()
    {
        await using var bank = await StartGatheringAsync();
        bank.Shards[2].BeforeOperation = _ => new TaskCompletionSource().Task;
        _ = PayAsync(bank, Move("to", 0, 2));
        var beside = PayAsync(bank, Move("beside", 0, 1), Overdraw("poor", 0, 0));

        await bank.Time.AdvanceAsync(PaymentBatcher.Patience);

        Assert.Equal(["new", "InsufficientFunds"], await beside);
        Assert.Equal(["new"], await PayAsync(bank, Move("poor", 1, 1)));
    }

    [Fact]
    public async Task An_unexpected_exception_reaches_only_the_callers_of_its_step()
    {
        await using var bank = await StartGatheringAsync();
        bank.Shards[2].Before = _ => throw new InvalidOperationException("A bug.");

        var failing = PayAsync(bank, Move("to", 0, 2));

        Assert.Equal(["new"], await PayAsync(bank, Move("beside", 0, 1)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => failing);
        Assert.Equal("-2", await bank.BalanceAsync(On(0, 0)));
    }

    [Fact]
    public async Task Payments_whose_term_is_over_are_sent_again()
    {
        await using var bank = await StartGatheringAsync();
        await bank.SubmitAsync(Move("ends-the-term", 0, 0), bank.NewLedger());

        Assert.Equal(["new", "new"], await PayAsync(bank, Move("across", 0, 1), Move("local", 1, 1)));
        Assert.Equal("2", await bank.BalanceAsync(On(1, 1)));
    }

    [Theory]
    [InlineData(UnavailableReason.Draining, 1, 1)]
    [InlineData(UnavailableReason.Draining, 1, 2)]
    [InlineData(UnavailableReason.Draining, 2, 1)]
    [InlineData(UnavailableReason.TooLate, 1, 2)]
    public async Task Payments_that_a_shard_leaves_over_from_a_call_are_sent_again(UnavailableReason reason, int from, int to)
    {
        await using var bank = await StartGatheringAsync();
        bank.Shards[1].AfterFirst = reason;

        Assert.Equal(["new", "new", "new"], await PayAsync(bank, Move("a", from, to), Move("b", from, to), Move("c", from, to)));

        bank.Shards[1].AfterFirst = null;
        await bank.Time.AdvanceAsync(LateShards.Patience);
        Assert.Empty(await bank.HoldsAsync());
        Assert.Equal(["-3", "3"], await bank.BalancesAsync(On(from, 0), On(to, 1)));
    }

    [Theory]
    [InlineData(false, "1")]
    [InlineData(true, "2")]
    public async Task A_cancelled_payment_is_dropped_unless_its_group_has_started(bool hasStarted, string balance)
    {
        await using var bank = await StartGatheringAsync();
        using var impatient = new CancellationTokenSource();
        var silence = Silence(bank, 1);
        var cancelled = bank.Ledger.SubmitAsync([Move("cancelled", 0, 1)], impatient.Token).AsTask();
        var beside = PayAsync(bank, Move("beside", 0, 1));
        if (hasStarted)
        {
            await Simulated.RunUntilIdleAsync();
        }

        impatient.Cancel();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        silence.SetResult();
        Assert.Equal(["new"], await beside);
        Assert.Equal(balance, await bank.BalanceAsync(On(1, 1)));
    }

    private static async Task<ShardedBank> StartGatheringAsync()
    {
        var bank = await StartAsync(options: new ShardOptions { MaxLonePayments = 0 });
        await PayAsync(bank, Move("begins-the-term", 0, 0));
        await Simulated.RunUntilIdleAsync();
        return bank;
    }

    private static SubmitTransaction Move(string id, int from, int to) => Pay(id, null, (On(from, 0), On(to, 1), 1));

    private static SubmitTransaction Overdraw(string id, int from, int to) => Pay(id, null, (On(from, 2), On(to, 3), 1));

    private static TaskCompletionSource Silence(ShardedBank bank, int shard)
    {
        var end = new TaskCompletionSource();
        bank.Shards[shard].Before = _ => end.Task;
        return end;
    }

    // For each group, how many of its payments are between shard 0 and another.
    private static List<int> WatchGroups(ShardedBank bank)
    {
        var sizes = new List<int>();
        bank.Shards[0].BeforeOperation = query =>
        {
            sizes.AddRange(query is FindStepFacts facts ? [facts.Transfers.Count] : []);
            return Task.CompletedTask;
        };
        return sizes;
    }

    // Each payment is a call of its own.
    private static Task<string[]> PayAsync(ShardedBank bank, params SubmitTransaction[] payments) => Task.WhenAll(payments.Select(
        async payment => Say(Assert.Single(await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch([payment]), default)))));
}
