using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Searches with several conditions, counted in requests and in the rows that they take from the index.</summary>
public class SearchCostTests
{
    private const int Payments = 12_000;

    private static readonly AccountId Shop = AccountId.Parse("a");
    private static readonly Metadata Web = Pairs(("channel", "web"));
    private static readonly TransactionFilter Common = new() { Account = Shop, Metadata = Web, Reference = Reference.Parse("sale") };

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_search_costs_as_much_as_its_rarest_condition(int shards)
    {
        await using var machine = new Machine { Options = Patient };
        var server = await machine.StartWithBankAsync(shards);
        await server.SubmitOneAsync(Sale("open") with { Pending = new PendingTerms(null) });
        await server.SubmitOneAsync(Sale("order") with { Metadata = Pairs(("channel", "web"), ("order", "7")) });
        await server.SubmitOneAsync(Sale("named") with { Reference = Reference.Parse("rare") });
        await server.SubmitOneAsync(Sale("old") with { EffectiveAt = new Timestamp(5) });
        await server.SubmitOneAsync(Sale("other", to: "b"));
        await server.SubmitOneAsync(
            new ReverseTransaction(TransactionId.Parse("refund"), TransactionId.Parse("named"), Web, Common.Reference));
        await SubmitAsync(server, Enumerable.Range(0, Payments).Select(n => Sale($"t-{n}")));

        // More open reservations than one page may load, on another account.
        await SubmitAsync(server, Enumerable.Range(0, 11_000).Select(n => Pay($"p-{n}", "world", "c", 1, new PendingTerms(null))));

        await RequireCheapAsync("open", Common with { Status = TransactionStatus.Pending });
        await RequireCheapAsync("open", new() { Account = Shop, Status = TransactionStatus.Pending });
        await RequireCheapAsync("old", Common with { Dates = new DateRange(null, new Timestamp(6)) });
        foreach (var dates in new DateRange?[] { null, default(DateRange) })
        {
            var common = Common with { Dates = dates };
            await RequireCheapAsync("order", common with { Metadata = Pairs(("channel", "web"), ("order", "7")) });
            await RequireCheapAsync("named", common with { Reference = Reference.Parse("rare") });
            await RequireCheapAsync("other", common with { Account = AccountId.Parse("b") });
            await RequireCheapAsync("refund", common with { OriginalReference = Reference.Parse("rare") });
            await RequireCheapAsync("t-3", common with { Ids = new([TransactionId.Parse("t-3")]) });
        }

        async Task RequireCheapAsync(string id, TransactionFilter filter)
        {
            var cost = await ListAsync(machine, server, filter, limit: 100);
            Assert.Equal([id], cost.Ids);
            Assert.Equal((id, 1), (id, cost.Requests));
            Assert.True(cost.Rows <= 200, $"The search for '{id}' took {cost.Rows} rows.");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_list_by_date_sorts_thousands_of_candidates_instead_of_scanning_a_long_range(int shards)
    {
        await using var machine = new Machine { Options = Patient };
        var server = await machine.StartWithBankAsync(shards);
        await SubmitAsync(server, Enumerable.Range(0, 1_200).Select(n => Sale($"web-{n}")));
        await SubmitAsync(server, Enumerable.Range(0, Payments).Select(n => Pay($"t-{n}", "world", "a", 1)));

        var cost = await ListAsync(machine, server, new() { Account = Shop, Metadata = Web, Dates = default(DateRange) }, limit: 1_000);

        Assert.Equal((1_200, 1_200, 2), (cost.Ids.Count, cost.Ids.Distinct().Count(), cost.Requests));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 4)]
    public async Task Pages_show_the_first_pages_moment_whichever_condition_leads(int seed, int shards)
    {
        await using var machine = new Machine { Options = Patient };
        var server = await machine.StartWithBankAsync(shards);
        await server.SubmitAsync(Bank, [.. "efgh".Select(c => Open($"{c}", Overdraft.Unlimited))], default);
        var random = new Random(seed);
        var made = Enumerable.Range(0, 2_000).Select(Draw).ToArray();
        foreach (var some in made.Chunk(100))
        {
            await machine.SubmitAsync(server, some);
        }

        var open = new Queue<SubmitTransaction>(made.Where(one => one.Pending is not null));
        var both = Pairs(("early", "1"), ("late", "1"));
        foreach (var filter in new TransactionFilter[]
        {
            new() { Metadata = both },
            new() { Metadata = both, Account = Shop },
            new() { Metadata = both, Account = Shop, Dates = default(DateRange) },
            new() { Metadata = Pairs(("late", "1")), Dates = new DateRange(new Timestamp(10), new Timestamp(40)) },
            new() { Metadata = Pairs(("early", "1")), Status = TransactionStatus.Pending },
            new() { Account = Shop, Status = TransactionStatus.Pending },
        })
        {
            var expected = (await PlainLedger.ScanAsync(server, Bank)).Find(filter).Select(id => id.Value).ToArray();
            var cost = await ListAsync(machine, server, filter, limit: 9, () => server.SubmitOneAsync(new VoidPending(open.Dequeue().Id)));
            Assert.True(cost.Requests > 2);
            Assert.Equal(expected, cost.Ids);
        }

        // One pair is common at the start of the chain, and the other at its end.
        SubmitTransaction Draw(int n)
        {
            var isPending = random.Next(4) == 0;
            return Pay($"t-{n}", $"{"efgh"[random.Next(4)]}", $"{"ab"[random.Next(2)]}", 1, isPending ? new PendingTerms(null) : null) with
            {
                Metadata = Pairs(("early", random.Next(2_000) > n ? "1" : "0"), ("late", random.Next(2_000) < n ? "1" : "0")),
                EffectiveAt = !isPending && random.Next(3) == 0 ? new Timestamp(random.Next(1, 100)) : null,
            };
        }
    }

    [Fact]
    public async Task A_later_page_of_a_rare_condition_does_not_walk_the_newer_captures()
    {
        const int Captures = 1_500;
        await using var machine = new Machine { Options = Patient with { EntriesPerSearch = 100 } };
        var server = await machine.StartWithBankAsync();
        var pending = Pay("open", "world", "a", 2 * Captures, new PendingTerms(null));
        await server.SubmitOneAsync(pending);
        await SubmitAsync(server, Enumerable.Range(0, 200).Select(n => Sale($"before-{n}")));
        await server.SubmitOneAsync(Sale("order") with { Metadata = Pairs(("order", "7")) });
        var cursor = ChainPlace.Of(((CommandResult.Done)await server.SubmitOneAsync(Sale("between"))).Place);
        for (var n = 0; n < Captures; n++)
        {
            await SubmitAsync(server, [new CapturePending(TransactionId.Parse($"part-{n}"), pending.Id, [new Amount(1)])]);
        }

        // A restart empties the cache of blocks.
        await server.DrainAsync();
        server = await machine.StartAsync();
        var blocks = 0;
        Array.ForEach(machine.Stores, store => store.AfterRange = range =>
        {
            blocks += range.Count;
            return Task.FromResult(range);
        });
        var search = new ListTransactions(new() { Metadata = Pairs(("order", "7")) }, cursor, 10, PartOf: pending.Id);
        var page = await server.RunAsync(Bank, search, default);

        Assert.Empty(page.Transactions);
        Assert.InRange(blocks, 1, Captures / 5);
    }

    private static SubmitTransaction Sale(string id, string to = "a") =>
        Pay(id, "world", to, 1) with { Metadata = Web, Reference = Common.Reference };

    private static Metadata Pairs(params (string Key, string Value)[] pairs)
    {
        Assert.True(Metadata.TryCreate(pairs.Select(pair => KeyValuePair.Create(pair.Key, pair.Value)), out var metadata, out _));
        return metadata;
    }

    private static async Task SubmitAsync(LocalLedgers server, IEnumerable<Command> commands)
    {
        foreach (var some in commands.Chunk(4_000))
        {
            Assert.All(await server.SubmitAsync(Bank, some, default), result => Assert.IsType<CommandResult.Done>(result));
        }
    }

    private static async Task<(List<string> Ids, int Requests, int Rows)> ListAsync(
        Machine machine, LocalLedgers server, TransactionFilter filter, int limit, Func<Task>? afterPage = null)
    {
        var (ids, requests, rows) = (new List<string>(), 0, 0);
        machine.Index.AfterRead = count => rows += count;
        machine.Index.BeforeFind = asked => Task.FromResult(rows += asked.Count);
        TransactionList? page = null;
        do
        {
            page = await server.RunAsync(Bank, new ListTransactions(filter with { Heights = page?.Heights }, page?.Next, limit), default);
            ids.AddRange(page.Transactions.Select(view => view.Creation.Id.Value));
            requests++;
            await (afterPage?.Invoke() ?? Task.CompletedTask);
        }
        while (page.Next is not null);

        return (ids, requests, rows);
    }
}
