using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Lists of large items have several pages, which together have each item once and in order.</summary>
public class PageSizeTests
{
    private const int Limit = 1_000;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Transactions_events_and_statements(int shards)
    {
        await using var bank = await EventBank.StartAsync(shards);
        var ids = await LargeBatchTests.PayRunsAsync(bank.Server, 10);
        var newestFirst = Enumerable.Reverse(ids).ToArray();

        await AssertPagesAsync<ChainPlace?>(newestFirst, async after =>
        {
            var page = await bank.Ledger.RunAsync(new ListTransactions(new(), after, Limit), default);
            return (page.Transactions.Select(view => view.Creation.Id.Value), page.Next);
        });
        await AssertPagesAsync<IReadOnlyList<ulong>>(ids, async from =>
        {
            var page = await bank.Ledger.RunAsync(new ReadEvents(new EventFilter("", EventKinds.Posted), from ?? [], Limit), default);
            return (EventBank.IdsOf(page), page.IsAtEnd ? null : page.Next);
        });
        var statement = new ReadStatement(AccountId.Parse(LargeBatchTests.Payer), null, Limit);
        foreach (var query in new[] { statement, statement with { IsOldestFirst = true }, statement with { Dates = new DateRange() } })
        {
            await AssertPagesAsync<ulong?>(query.IsOldestFirst ? ids : newestFirst, async place =>
            {
                var page = await bank.Ledger.RunAsync(query with { Place = place }, default);
                return (page!.Lines.Select(line => line.Entry).OfType<TransactionEntry>().Select(entry => entry.Id.Value), page.Next);
            });
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Searches_and_journals_with_long_metadata(int shards)
    {
        await using var bank = await EventBank.StartAsync(shards);
        Assert.True(Metadata.TryCreate([new("note", new string('x', 4_000))], out var metadata, out _));
        string[] ids = [.. Enumerable.Range(1_000, 600).Select(number => $"n{number}")];

        // A search reads the accounts in the order of their opening, and lists them in that of their ids.
        await bank.Server.SubmitAsync(
            Bank, [.. Enumerable.Reverse(ids).Select(id => Open(id, Overdraft.None) with { Metadata = metadata })], default);
        await bank.Server.SubmitAsync(Bank, [.. ids[..300].Select(id => Pay(id, "world", "a", 1) with { Metadata = metadata })], default);

        await AssertPagesAsync<AccountId?>(ids, async after =>
        {
            var page = await bank.Ledger.RunAsync(new ListAccounts(new("", null) { Text = "xxx" }, after, Limit), default);
            return (page.Accounts.Select(listed => listed.Account.Id.Value), page.Next);
        });
        var journal = await bank.Ledger.RunAsync(new ReadJournal(default, null, Limit), default);
        var rest = await bank.Ledger.RunAsync(new ReadJournal(default, journal.Next, Limit), default);
        Assert.Equal(ids[..300], journal.Entries.Concat(rest.Entries).Select(entry => entry.Id.Value).Order(StringComparer.Ordinal));
    }

    private static async Task AssertPagesAsync<TPlace>(string[] expected, Func<TPlace?, Task<(IEnumerable<string> Ids, TPlace? Next)>> read)
    {
        var all = new List<string>();
        TPlace? next = default;
        do
        {
            (var ids, next) = await read(next);
            string[] page = [.. ids];
            Assert.InRange(page.Length, 0, expected.Length - 1);
            all.AddRange(page);
        }
        while (next is not null);

        Assert.Equal(expected, all);
    }
}
