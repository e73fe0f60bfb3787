using Synod.Ledger;

namespace Synod.Runtime.Tests;

/// <summary>Pages of the list of ledgers, and single names.</summary>
public class LedgerListTests
{
    [Fact]
    public async Task The_directory_answers_each_query_as_a_pass_over_the_whole_list_does()
    {
        await using var machine = new Machine { Options = new() { DeletionGrace = TimeSpan.Zero } };
        var server = await machine.StartAsync();
        Assert.Empty(await server.FindLedgersAsync(new ListLedgers(5), default));
        LedgerName[] names = [.. "b-2 a b c-1 b-1 ba z".Split(' ').Select(LedgerName.Parse)];
        foreach (var name in names)
        {
            await server.CreateLedgerAsync(name, 1, default);
        }

        await server.Deletions.DeleteAsync(names[0], default);
        await server.Deletions.DeleteAsync(names[2], default);
        await server.Deletions.PurgeAsync(names[2], default);
        await Simulated.RunUntilIdleAsync();
        var all = await server.Deletions.ListAsync(default);
        Assert.Equal("a b b-1 b-2 ba c-1 z", TextOf(all));
        Assert.Equal("b-1 b-2", TextOf(await server.FindLedgersAsync(new ListLedgers(2, Prefix: "b"), default)));
        Assert.Equal("b-1 c-1", TextOf(await server.FindLedgersAsync(new ListLedgers(9, Search: "-1"), default)));
        Assert.Equal("b", TextOf(await server.FindLedgersAsync(ListLedgers.Named(names[2]), default)));

        foreach (var query in
            from limit in (int[])[1, 2, 9]
            from after in (LedgerName?[])[null, names[2], LedgerName.Parse("b-11"), names[^1]]
            from prefix in (string[])["", "b", "b-", "zz", "B"]
            from search in (string[])["", "A"]
            from states in (LedgerState[]?[])[null, ListLedgers.AllStates, [LedgerState.Sealed], [LedgerState.Open]]
            from among in (LedgerName[]?[])[null, [], [names[5], names[2], LedgerName.Parse("bb"), names[0], names[5]]]
            select new ListLedgers(limit, after, prefix, search, states, among))
        {
            Assert.Equal((query, TextOf(query.SelectFrom(all))), (query, TextOf(await server.FindLedgersAsync(query, default))));
        }
    }

    private static string TextOf(IEnumerable<LedgerInfo> ledgers) => string.Join(' ', ledgers.Select(ledger => ledger.Name));
}
