using System.Globalization;
using System.Numerics;
using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Balance histories and the balances of events agree with the statements, and need few reads of the index.</summary>
public class BalanceReadTests
{
    private const long Day = 86_400_000_000;

    private static readonly AccountId Ada = AccountId.Parse("a");

    [Fact]
    public async Task The_history_of_a_year_takes_a_few_reads_for_all_its_days()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        var payments = Enumerable.Range(1, 365).Select(day => Pay($"t-{day}", "world", "a", 1) with { EffectiveAt = new(day * Day) });
        await server.SubmitAsync(Bank, [.. payments], default);
        var reads = 0;
        machine.Index.AfterRead = _ => reads++;

        var history = await server.RunAsync(Bank, new ReadBalanceHistory(Ada, false, default, 1_000, LedgerCalendar.Utc), default);

        Assert.Equal(Enumerable.Range(1, 365).Reverse(), history!.Steps.Select(step => (int)step.Totals.Closing.CreditsPosted.Value));
        Assert.InRange(reads, 1, 40);
    }

    [Theory]
    [InlineData(1, false, 1)]
    [InlineData(1, true, 2)]
    [InlineData(4, false, 7)]
    [InlineData(4, false, 1_000)]
    public async Task The_history_has_the_statements_last_balance_of_each_period(int shards, bool isByMonth, int limit)
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync(shards);
        var random = new Random(limit);
        for (var i = 0; i < 60; i++)
        {
            machine.Time.Advance(TimeSpan.FromHours(random.Next(3) * random.Next(60)));
            var earlier = new Timestamp(Timestamp.From(machine.Time.GetUtcNow()).Microseconds - (random.Next(200) * Day));
            await server.SubmitOneAsync(Pay($"t-{i}", "world", "a", 1) with { EffectiveAt = random.Next(3) == 0 ? earlier : null });
            await server.RunAsync(Bank, new FindAccount(Ada), default);
        }

        var format = isByMonth ? "yyyy-MM" : "yyyy-MM-dd";
        var now = Timestamp.From(machine.Time.GetUtcNow()).Microseconds;
        foreach (var dates in new DateRange[] { default, new(new(now - (100 * Day) - 1), new(now - (9 * Day))) })
        {
            var statement = await server.RunAsync(Bank, new ReadStatement(Ada, null, 100, Dates: dates), default);
            var expected = statement!.Lines
                .GroupBy(line => line.Entry.EffectiveAt.ToDateTimeOffset().ToString(format, CultureInfo.InvariantCulture))
                .Select(lines => new BalanceStep(lines.Key, new StatementPeriod(lines.Last().Before, lines.First().After)));
            var steps = new List<BalanceStep>();
            BalanceHistory? page = null;
            do
            {
                var read = new ReadBalanceHistory(Ada, isByMonth, dates, limit, LedgerCalendar.Utc, page?.Next, page?.Height);
                page = await server.RunAsync(Bank, read, default);
                steps.AddRange(page!.Steps);
            }
            while (page.Next is not null);

            Assert.NotEmpty(steps);
            Assert.Equal(expected, steps);
        }
    }

    [Fact]
    public async Task A_page_of_events_takes_one_read_for_all_balances_and_a_threshold_reads_only_its_accounts()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(Bank, [.. Enumerable.Range(0, 1_000).Select(n => Pay($"t-{n}", "world", $"{"abcd"[n % 4]}", 1))], default);
        var reads = new List<int>();
        machine.Index.AfterRead = reads.Add;

        var posted = new EventFilter("", EventKinds.Posted);
        var all = await server.RunAsync(Bank, new ReadEvents(posted.WithBalances(true, null), [], 1_000), default);
        Assert.Equal(Enumerable.Range(1, 1_000), all.Events.Select(happened => -(int)happened.Balances![0].Balance));
        Assert.Equal([2_000], reads);

        reads.Clear();
        var alerts = await server.RunAsync(Bank, new ReadEvents(posted.WithBalances(true, 100) with { Prefix = "a" }, [], 1_000), default);
        Assert.Equal([-397, 100], Assert.Single(alerts.Events).Balances!.Select(change => (int)change.Balance));
        Assert.Equal([250, 4], reads);
    }

    [Theory]
    [InlineData(1, 1, EventKinds.All)]
    [InlineData(2, 1, EventKinds.Reserved | EventKinds.AccountOpened)]
    [InlineData(3, 4, EventKinds.All)]
    [InlineData(4, 4, EventKinds.PendingPosted | EventKinds.PendingVoided)]
    public async Task Events_have_the_balances_of_the_statements(int seed, int shards, EventKinds kinds)
    {
        await using var machine = new Machine { Options = Patient };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Bank, shards, default);
        var books = new RandomBooks(seed);
        for (var round = 0; round < 6; round++)
        {
            await machine.SubmitAsync(server, books.Next(50));
        }

        // A sum waits until all legs are posted.
        await server.RunAsync(Bank, new SumAccounts(new SumFilter()), default);
        var lines = new List<(EntryPlace Place, (AccountId, BigInteger, BigInteger) Change)>();
        foreach (var account in (await PlainLedger.ScanAsync(server, Bank)).Accounts)
        {
            var statement = await server.RunAsync(Bank, new ReadStatement(account.Id, null, 1_000), default);
            lines.AddRange(statement!.Lines.Select(
                line => (line.Place, (account.Id, line.Before.Balance(account.NormalSide), line.After.Balance(account.NormalSide)))));
        }

        var page = await server.RunAsync(Bank, new ReadEvents(new EventFilter("", kinds).WithBalances(true, null), [], 1_000), default);

        Assert.Contains(page.Events, happened => happened.Balances!.Count > 0);
        Assert.All(page.Events, happened => Assert.Equal(
            lines.Where(line => line.Place == happened.Place).Select(line => line.Change),
            happened.Balances!.OrderBy(change => change.Account.Value, StringComparer.Ordinal)
                .Select(change => (change.Account, change.Before, change.Balance))));
    }
}
