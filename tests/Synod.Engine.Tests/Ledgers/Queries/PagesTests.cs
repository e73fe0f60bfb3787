using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>All pages of a list together are the list of one moment, whatever is posted between them.</summary>
public class PagesTests
{
    /// <summary>Reads a page of at most so many lines.</summary>
    private delegate Task<Page> PageReader(int limit);

    [Theory]
    [Trait("Tier", "Thorough")]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 4)]
    [InlineData(4, 4)]
    public async Task Pages_together_are_the_list_of_one_moment(int seed, int shards)
    {
        var noLimit = TimeSpan.FromDays(1);
        await using var machine = new Machine
        {
            Options = new ShardOptions { AcceptorTimeout = noLimit, SubmitTimeout = noLimit, HoldTimeout = noLimit },
        };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, shards, default);
        var (books, random) = (new RandomBooks(seed), new Random(seed));
        await PostAsync(100);
        for (var round = 0; round < 4; round++)
        {
            var (now, account) = (Timestamp.From(machine.Time.GetUtcNow()), books.AnyAccount);
            await CheckAsync(Accounts(server, new AccountFilter(books.Prefix, books.AnyAsset)));
            await CheckAsync(Transactions(server, books.AnyFilter(now)));
            await CheckAsync(Transactions(server, new TransactionFilter { Status = TransactionStatus.Pending }));
            await CheckAsync(Transactions(server, new TransactionFilter { Dates = default(DateRange) }));
            await CheckAsync(Statement(server, new ReadStatement(account, null, 1, Dates: new DateRange(null, books.AnyDate(now)))));
            await CheckAsync(Statement(server, new ReadStatement(account, null, 1)));
            await CheckAsync(Statement(server, new ReadStatement(account, null, 1, IsOldestFirst: true)));

            // These go on with what is new.
            await CheckAsync(Events(server, new EventFilter(books.Prefix, books.AnyKinds)), isGrowing: true);
        }

        async Task CheckAsync(PageReader first, bool isGrowing = false)
        {
            var expected = await ReadAsync(first, 1_000, () => Task.CompletedTask);
            var lines = await ReadAsync(first, 1 + (expected.Length / random.Next(1, 8)), () => PostAsync(random.Next(6)));
            expected = isGrowing ? await ReadAsync(first, 1_000, () => Task.CompletedTask) : expected;
            Assert.Equal(expected, lines);
        }

        // The shards' clocks differ: a block that is made later may be older by its time than one of another shard.
        async Task PostAsync(int count)
        {
            machine.Time.Ahead = TimeSpan.FromMilliseconds(random.Next(50));
            machine.Time.Advance(TimeSpan.FromMilliseconds(random.Next(50)));
            await machine.SubmitAsync(server, books.Next(count));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100_000)]
    public async Task A_reservation_that_has_ended_since_the_first_page_stays_in_later_pages_of_open_ones(int payments)
    {
        const int AtOnce = 20_000;
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(
            Machine.Bank, [.. "12".Select(number => Machine.Pay($"r-{number}", "world", "a", 1, new PendingTerms(null)))], default);
        var page = await Transactions(server, new TransactionFilter { Status = TransactionStatus.Pending })(1);
        await server.SubmitOneAsync(new VoidPending(TransactionId.Parse("r-1")));
        foreach (var some in Enumerable.Range(0, payments).Chunk(AtOnce))
        {
            await server.SubmitAsync(Machine.Bank, [.. some.Select(number => Machine.Pay($"t-{number}", "world", "a", 1))], default);
        }

        var left = await page.Next!(10);

        Assert.Equal("r-1", string.Concat(left.Lines.Select(line => line.Id)));
    }

    private static async Task<Line[]> ReadAsync(PageReader first, int limit, Func<Task> meanwhile)
    {
        var lines = new List<Line>();
        for (var next = first; next is not null;)
        {
            (var page, next) = await next(limit);
            lines.AddRange(page);
            await (next is null ? Task.CompletedTask : meanwhile());
        }

        return [.. lines.OrderBy(line => line.Group)];
    }

    private static PageReader Accounts(LocalLedgers server, AccountFilter filter, AccountId? after = null) => async limit =>
    {
        var page = await server.RunAsync(Machine.Bank, new ListAccounts(filter, after, limit), default);
        return new Page(
            [.. page.Accounts.Select(listed => new Line(listed.Account.Id))],
            page.Next is { } last ? Accounts(server, filter with { Heights = page.Heights }, last) : null);
    };

    private static PageReader Transactions(LocalLedgers server, TransactionFilter filter, ChainPlace? after = null) => async limit =>
    {
        var page = await server.RunAsync(Machine.Bank, new ListTransactions(filter, after, limit), default);
        return new Page(
            [.. page.Transactions.Select(view => new Line((view.Status, view.ReversedBy, view.Reversals.Count), Id: view.Creation.Id))],
            page.Next is { } last ? Transactions(server, filter with { Heights = page.Heights }, last) : null);
    };

    private static PageReader Statement(LocalLedgers server, ReadStatement query) => async limit =>
    {
        var page = (await server.RunAsync(Machine.Bank, query with { Limit = limit }, default))!;
        var next = query with { Place = page.Next, Height = page.Seen.Height };
        return new Page(
            [.. page.Lines.Select(line => new Line((line.Place.Index, line.Before, line.After)))],
            page.Next is null ? null : Statement(server, next));
    };

    // In the order of each shard.
    private static PageReader Events(LocalLedgers server, EventFilter filter, IReadOnlyList<ulong>? from = null) => async limit =>
    {
        var page = await server.RunAsync(Machine.Bank, new ReadEvents(filter, from ?? [], limit, TimeSpan.Zero), default);
        return new Page(
            [.. page.Events.Select(happened => new Line(happened.Place.Index, happened.Place.Shard))],
            page.Events.Count == 0 ? null : Events(server, filter, page.Next));
    };

    private sealed record Page(Line[] Lines, PageReader? Next);

    private sealed record Line(object Content, int Group = 0, TransactionId? Id = null);
}
