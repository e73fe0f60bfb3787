using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Balances of the past, over all shards.</summary>
public class PastTests
{
    private static readonly AccountId[] Accounts = [.. Enumerable.Range(0, Count * 4).Select(i => On(i / 4, i % 4))];

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Totals_before_a_date_count_postings_by_effective_date_in_any_order(int seed)
    {
        var random = new Random(seed);
        await using var bank = await StartAsync();
        var start = Timestamp.From(bank.Time.GetUtcNow());
        var posted = new List<(Timestamp Date, AccountId Debit, AccountId Credit, ulong Amount)>();
        var told = new List<(Past Past, Totals[] Totals)>();
        for (var i = 0; i < 60; i++)
        {
            bank.Time.Advance(TimeSpan.FromMilliseconds(random.Next(100)));
            var (from, to) = (On(random.Next(Count), 0), On(random.Next(Count), random.Next(1, 4)));
            DateTimeOffset? date = random.Next(2) == 0 ? bank.Time.GetUtcNow() - TimeSpan.FromMilliseconds(random.Next(2_000)) : null;
            var payment = Pay($"t{i}", null, (from, to, (ulong)i + 1)) with
            {
                EffectiveAt = date is { } given ? Timestamp.From(given) : null,
            };
            var done = Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(payment));
            posted.Add((payment.EffectiveAt ?? done.Place.Timestamp, from, to, (ulong)i + 1));

            var before = Timestamp.From(bank.Time.GetUtcNow() - TimeSpan.FromMilliseconds(random.Next(2_500)));
            var past = await bank.Ledger.RunAsync(new ReadPast(Accounts, new Past(before, [])), default);
            Assert.Equal(Accounts.Select(account => TotalsOf(account, before)), past.Accounts.Select(view => view!.Account.Totals));
            var sum = Assert.Single(await bank.Ledger.RunAsync(new SumAccounts(new SumFilter(EffectiveBefore: before)), default));
            var counted = posted.Where(one => one.Date < before).Sum(one => (decimal)one.Amount);
            Assert.Equal((Accounts.Length, counted, counted), (sum.Accounts, (decimal)sum.Debits, (decimal)sum.Credits));
            told.Add((new Past(before, past.Known), [.. past.Accounts.Select(view => view!.Account.Totals)]));
        }

        Assert.Contains(told, one => one.Past.Before < start);
        foreach (var (past, totals) in told)
        {
            Assert.Equal(totals, (await bank.Ledger.RunAsync(
                new ReadPast(Accounts, past), default)).Accounts.Select(view => view!.Account.Totals));
        }

        Totals TotalsOf(AccountId account, Timestamp before)
        {
            var counted = posted.Where(one => one.Date < before).ToArray();
            return new Totals(
                new Amount((UInt128)counted.Where(one => one.Debit == account).Sum(one => (decimal)one.Amount)),
                new Amount((UInt128)counted.Where(one => one.Credit == account).Sum(one => (decimal)one.Amount)),
                Amount.Zero, Amount.Zero);
        }
    }

    [ThreadedFact]
    [Trait("Tier", "Thorough")]
    public async Task Sums_over_all_shards_come_to_zero_at_any_moment_under_load()
    {
        await using var bank = await StartAsync(RealThreads.Time);
        var start = RealThreads.Time.GetUtcNow();
        using var end = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 6).Select(client => RealThreads.Run(async () =>
        {
            var random = new Random(client);
            for (var i = 0; !end.IsCancellationRequested; i++)
            {
                var payment = Pay($"c{client}.{i}", null, (On(random.Next(Count), 0), On(random.Next(Count), random.Next(1, 4)), 1));
                var date = random.Next(4) == 0 ? Timestamp.From(start) : default(Timestamp?);
                Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(payment with { EffectiveAt = date }));
            }
        })).ToArray();

        var moments = new Random(7);
        for (var i = 0; i < Effort.Of(20, 100); i++)
        {
            var before = Timestamp.From(start + ((RealThreads.Time.GetUtcNow() - start) * moments.NextDouble()));
            var views = (await bank.Ledger.RunAsync(new ReadPast(Accounts, new Past(before, [])), default)).Accounts;
            Assert.Equal(0, Assert.Single(await bank.Ledger.RunAsync(
                new SumAccounts(new SumFilter(EffectiveBefore: before)), default)).Balance);
            Assert.Equal(
                views.Aggregate(UInt128.Zero, (sum, view) => sum + view!.Account.Totals.DebitsPosted.Value),
                views.Aggregate(UInt128.Zero, (sum, view) => sum + view!.Account.Totals.CreditsPosted.Value));
        }

        end.Cancel();
        await Task.WhenAll(clients);
    }

    [Fact]
    public async Task A_hold_that_another_process_prepares_while_the_chains_are_measured_counts_too()
    {
        await using var bank = await StartAsync();
        var shard = bank.Shards[1];
        shard.Before = command => command is CommitHold ? throw new OutcomeUnknownException("Lost.") : Task.CompletedTask;
        Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(Pay("t", null, (On(0, 0), On(1, 1), 5))));
        Assert.Single(await bank.HoldsAsync());
        shard.Before = _ => Task.CompletedTask;

        // The read measures the chains twice. The shard pretends not to have seen the hold until after that.
        var measured = shard.Confirmations + 2;
        shard.Lacks = _ => shard.Confirmations <= measured;
        bank.Time.Advance(TimeSpan.FromSeconds(1));
        var now = Timestamp.From(bank.Time.GetUtcNow());
        var past = await bank.Ledger.RunAsync(new ReadPast([On(0, 0), On(1, 1)], new Past(now, [])), default);

        Assert.Equal((UInt128)5, past.Accounts[0]!.Account.Totals.DebitsPosted.Value);
        Assert.Equal((UInt128)5, past.Accounts[1]!.Account.Totals.CreditsPosted.Value);
    }

    [Fact]
    public async Task A_quiet_shard_first_comes_to_the_date_and_only_once()
    {
        await using var bank = await StartAsync();
        bank.Time.Advance(TimeSpan.FromHours(1));
        var now = Timestamp.From(bank.Time.GetUtcNow());
        var before = await HeightsAsync();

        await bank.Ledger.RunAsync(new ReadPast([On(1, 1)], new Past(now, [])), default);
        Assert.Equal(before.Select(height => height + 1), await HeightsAsync());
        await bank.Ledger.RunAsync(new ReadPast([On(1, 1)], new Past(now, [])), default);
        Assert.Equal(before.Select(height => height + 1), await HeightsAsync());

        var late = new Past(new Timestamp(now.Microseconds + 3_600_000_000), []);
        var refused = await Assert.ThrowsAsync<NotYetException>(() => bank.Ledger.RunAsync(
            new ReadPast([On(1, 1)], late), default).AsTask());
        Assert.True(refused.IsDate);

        async Task<ulong[]> HeightsAsync() =>
            [.. (await Task.WhenAll(bank.Shards.Select(shard => shard.RunAsync(ReadHead.Instance, default).AsTask())))
                .Select(head => head.Seen.Height)];
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(100)]
    public async Task A_statement_by_date_has_the_balances_of_that_order(int limit)
    {
        var random = new Random(limit);
        await using var bank = await StartAsync();
        var expected = new List<(Timestamp Date, ulong Index, UInt128 Amount)>();
        for (var i = 1; i <= 20; i++)
        {
            bank.Time.Advance(TimeSpan.FromSeconds(1));
            var earlier = Timestamp.From(bank.Time.GetUtcNow() - TimeSpan.FromSeconds(random.Next(30)));
            var date = random.Next(2) == 0 ? earlier : default(Timestamp?);
            var payment = Pay($"t{i}", null, (On(1, 0), On(1, 1), (ulong)i)) with { EffectiveAt = date };
            var done = Assert.IsType<CommandResult.Done>(await bank.SubmitAsync(payment));
            expected.Add((date ?? done.Place.Timestamp, done.Place.Index, (UInt128)i));
            await bank.SubmitAsync(Pay($"r{i}", new PendingTerms(null), (On(1, 0), On(1, 1), 1)));
        }

        var lines = new List<StatementEntry>();
        ulong? before = null;
        do
        {
            var page = (await bank.Ledger.RunAsync(new ReadStatement(On(1, 1), before, limit, Dates: default(DateRange)), default))!;
            Assert.InRange(page.Lines.Count, 1, limit);
            lines.AddRange(page.Lines);
            before = page.Next;
        }
        while (before is not null);

        var sum = UInt128.Zero;
        Assert.Equal(
            expected.Order().Select(one => (one.Date, one.Index, Balance: sum += one.Amount)).Reverse(),
            lines.Select(line => (line.Entry.EffectiveAt, line.Place.Index, line.After.CreditsPosted.Value)));
    }
}
