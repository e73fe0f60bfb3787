using System.Numerics;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Sums, statements and the journal of a period are what a plain scan of all blocks says, each as of one moment.</summary>
public class PeriodTests
{
    private static readonly Timestamp Early = new(1_000);
    private static readonly Timestamp Late = new(2_000);

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1, 1)]
    [InlineData(2, 4)]
    [InlineData(3, 4)]
    public async Task A_period_is_what_the_blocks_say(int seed, int shards)
    {
        var noLimit = TimeSpan.FromDays(1);
        var options = new ShardOptions { AcceptorTimeout = noLimit, SubmitTimeout = noLimit, HoldTimeout = noLimit };
        await using var machine = new Machine { Options = options };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, shards, default);
        var (books, periods) = (new RandomBooks(seed), new List<DateRange>());
        for (var round = 0; round < 5; round++)
        {
            await machine.SubmitAsync(server, books.Next(60));
            var now = Timestamp.From(machine.Time.GetUtcNow());
            var (one, other) = (books.AnyDate(now) ?? default, books.AnyDate(now) ?? Timestamp.Max);
            periods.Add(one < other ? new(one, other) : new(other, null));

            // This period is still open in this round, and over in the next.
            periods.Add(new(books.AnyDate(now) ?? now, new Timestamp(now.Microseconds + 1_000_000)));

            // Sums first: they wait until all legs are posted.
            await SumAsync(server, default);
            var plain = await PlainLedger.ScanAsync(server, Machine.Bank);
            foreach (var period in periods)
            {
                var expected = Expected(plain, period);
                Assert.Equal(expected, await SumAsync(server, period));
                await CheckJournalAsync(server, plain, period, expected, limit: 1 + (7 * round));

                var sum = expected[(seed + (5 * round)) % expected.Length];
                var query = new ReadStatement(AccountId.Parse(sum.Group), null, 1, Dates: period);
                var totals = (await server.RunAsync(Machine.Bank, query, default))!.Period!;
                Assert.Equal(
                    (sum.Opening, sum.Debits, sum.Credits, sum.Closing),
                    (totals.Opening.Balance(NormalSide.Credit), totals.Debits, totals.Credits, totals.Closing.Balance(NormalSide.Credit)));
            }

            machine.Time.Advance(TimeSpan.FromSeconds(2));
        }
    }

    [Fact]
    public async Task Both_ends_of_a_period_are_of_the_same_block()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Machine.Pay("before", "world", "a", 5) with { EffectiveAt = new Timestamp(1) });
        await server.SubmitOneAsync(Machine.Pay("within", "world", "a", 7) with { EffectiveAt = Early });
        var late = 0;
        machine.Index.BeforeTotals =
            _ => server.SubmitOneAsync(Machine.Pay($"late-{late++}", "world", "a", 100) with { EffectiveAt = new Timestamp(2) });

        var during = (await SumAsync(server, new(Early, Late)))[0];
        machine.Index.BeforeTotals = _ => Task.CompletedTask;
        var after = (await SumAsync(server, new(Early, Late)))[0];

        Assert.Equal(("a", 5, 7, 12), (during.Group, during.Opening, during.Credits, during.Closing));
        Assert.Equal((2, 205, 7), (late, after.Opening, after.Credits));
    }

    [Fact]
    public async Task The_closing_of_a_period_is_not_looked_up_again_as_the_opening_of_the_next()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var lookUps = 0;
        machine.Index.BeforeTotals = _ => Task.FromResult(lookUps++);

        await SumAsync(server, new(Early, Late));
        Assert.Equal(2, lookUps);

        // A period that is not over ends with the totals in memory.
        await SumAsync(server, new(Late, Timestamp.Max));
        Assert.Equal(2, lookUps);
    }

    [ThreadedFact]
    public async Task Opening_and_turnover_come_to_zero_while_money_moves_between_shards()
    {
        await using var bank = await ShardedBank.StartAsync(RealThreads.Time);
        var paying = Task.WhenAll(Enumerable.Range(0, 4).Select(payer => RealThreads.Run(async () =>
        {
            var random = new Random(payer);
            for (var i = 0; i < 60; i++)
            {
                var payment = ShardedBank.Pay(
                    $"t-{payer}-{i}", null, (ShardedBank.On(random.Next(3), 0), ShardedBank.On(random.Next(3), 1), (ulong)i + 1));
                await bank.SubmitAsync(payment with { EffectiveAt = i % 4 == 0 ? null : new Timestamp(random.Next(3_000)) });
            }
        })));

        for (var i = 0; !paying.IsCompleted || i < 2; i++)
        {
            var filter = new SumFilter(EffectiveBefore: i % 2 == 0 ? Late : null) { EffectiveFrom = Early };
            var sum = Assert.Single(await bank.Ledger.RunAsync(new SumAccounts(filter), default));
            Assert.Equal((0, 0), (sum.Opening, sum.Balance));
        }

        await paying;
    }

    [Fact]
    public async Task An_account_is_summed_under_the_longest_beginning_that_it_has()
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, 3, default);
        string[] ids = ["bank", "banks:x", "sales", "sales:a", "sales:b", "sales:tax:1", "till:1", "till:2"];
        await server.SubmitAsync(Machine.Bank, [.. ids.Select(id => Machine.Open(id, Overdraft.None))], default);

        var filter = new SumFilter(Parts: 1) { Under = new(["sales:tax:", "bank", "sales:", "nothing"]) };
        Assert.Equal(
            [("bank", 2), ("sales", 1), ("sales:", 2), ("sales:tax:", 1), ("till", 2L)],
            (await server.RunAsync(Machine.Bank, new SumAccounts(filter), default)).Select(sum => (sum.Group, sum.Accounts)));
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(1)]
    [InlineData(2_500)]
    public async Task The_journal_of_a_long_import_is_in_the_order_of_dates_and_stays_as_it_was_at_its_first_page(int sameDate)
    {
        const int Count = 5_000;
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var payments = Enumerable.Range(0, Count)
            .Select(n => Machine.Pay($"t-{n}", "world", "a", 1) with { EffectiveAt = new Timestamp(1 + (n * 7 % Count / sameDate)) })
            .ToArray();
        await server.SubmitAsync(Machine.Bank, payments, default);
        await server.SubmitOneAsync(Machine.Pay("today", "world", "a", 1));

        var late = 0;
        var entries = await JournalAsync(server, default, 700, () => server.SubmitAsync(
            Machine.Bank, [.. payments[..300].Select(payment => payment with { Id = TransactionId.Parse($"late-{late++}") })], default));

        Assert.Equal(
            [.. payments.OrderBy(payment => payment.EffectiveAt).Select(payment => payment.Id.Value), "today"],
            entries.Select(entry => entry.Id.Value));
    }

    [Fact]
    public async Task The_journal_goes_on_after_a_page_that_found_only_postings_of_other_dates()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var old = Enumerable.Range(0, 11_000).Select(n => Machine.Pay($"t-{n}", "world", "a", 1) with { EffectiveAt = Early });
        foreach (var some in old.Chunk(5_500))
        {
            await server.SubmitAsync(Machine.Bank, some, default);
        }

        await server.SubmitOneAsync(Machine.Pay("today", "world", "a", 1));

        Assert.Empty((await server.RunAsync(Machine.Bank, new ReadJournal(new(Late, null), null, 100), default)).Entries);
        Assert.Equal("today", Assert.Single(await JournalAsync(server, new(Late, null), 100)).Id.Value);
    }

    [Fact]
    public async Task A_page_of_the_journal_ends_early_after_many_transfers()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var payment = Machine.Pay("t", "world", "a", 1);
        for (var i = 0; i < 3; i++)
        {
            await server.SubmitOneAsync(
                payment with { Id = TransactionId.Parse($"t-{i}"), Transfers = [.. Enumerable.Repeat(payment.Transfers[0], 1_000)] });
        }

        Assert.Equal(2, (await server.RunAsync(Machine.Bank, new ReadJournal(default, null, 100), default)).Entries.Count);
        Assert.Equal(3, (await JournalAsync(server, default, 100)).Count);
    }

    private static AccountSum[] Expected(PlainLedger plain, DateRange period) =>
    [
        .. plain.SumsBefore("", SumAccounts.MaxParts, period.Before ?? Timestamp.Max).Zip(
            plain.SumsBefore("", SumAccounts.MaxParts, period.From!.Value),
            (closing, opening) => closing with
            {
                Opening = opening.Credits - opening.Debits,
                Debits = closing.Debits - opening.Debits,
                Credits = closing.Credits - opening.Credits,
            }),
    ];

    private static ValueTask<IReadOnlyList<AccountSum>> SumAsync(LocalLedgers server, DateRange period) => server.RunAsync(
        Machine.Bank,
        new SumAccounts(new SumFilter("", SumAccounts.MaxParts, EffectiveBefore: period.Before) { EffectiveFrom = period.From }), default);

    private static async Task CheckJournalAsync(LocalLedgers server, PlainLedger plain, DateRange period, AccountSum[] sums, int limit)
    {
        var entries = await JournalAsync(server, period, limit);
        Assert.Equal(
            plain.Find(new TransactionFilter { Dates = period }).Select(id => plain.Transactions[id])
                .Select(t => (Place: t.Dated!.Value, t.Entry.Id, plain.LineReferenceOf(t.Entry), (Metadata?)t.Metadata))
                .OrderBy(t => (t.Place.Time, t.Place.Shard, t.Place.Index)),
            entries.Select(entry => (entry.Place, entry.Id, entry.Reference, entry.Metadata)));

        var moved = entries.SelectMany(entry => entry.Transfers.Zip(entry.Assets)).ToArray();
        Assert.All(sums, sum => Assert.Equal((sum.Debits, sum.Credits), (TotalOf(sum, t => t.Debit), TotalOf(sum, t => t.Credit))));

        BigInteger TotalOf(AccountSum sum, Func<Transfer, AccountId> side) => moved
            .Where(transfer => side(transfer.First).Value == sum.Group && transfer.Second == sum.Asset)
            .Aggregate(BigInteger.Zero, (total, transfer) => total + transfer.First.Amount.Value);
    }

    private static async Task<List<JournalEntry>> JournalAsync(
        LocalLedgers server, DateRange period, int limit, Func<ValueTask<IReadOnlyList<CommandResult>>>? betweenPages = null)
    {
        var (entries, page) = (new List<JournalEntry>(), default(JournalPage));
        do
        {
            page = await server.RunAsync(Machine.Bank, new ReadJournal(period, page?.Next, limit, page?.Heights), default);
            Assert.InRange(page.Entries.Count, 0, limit);
            entries.AddRange(page.Entries);
            await (betweenPages?.Invoke() ?? default);
        }
        while (page.Next is not null);
        return entries;
    }
}
