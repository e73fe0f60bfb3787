using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Pages of the list of ledgers, and single names.</summary>
public class LedgerListTests
{
    [Fact]
    public async Task The_directory_answers_each_query_as_a_pass_over_the_whole_list_does()
    {
        await using var machine = new Machine { Options = new() { DeletionGrace = TimeSpan.Zero } };
        var server = await machine.StartAsync();
        Assert.Empty(await server.RunAsync(new SearchLedgers(new ListLedgers(5)), default));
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
        Assert.Equal("b-1 b-2", TextOf(await server.RunAsync(new SearchLedgers(new ListLedgers(2, Prefix: "b")), default)));
        Assert.Equal("b-1 c-1", TextOf(await server.RunAsync(new SearchLedgers(new ListLedgers(9, Search: "-1")), default)));
        Assert.Equal("b", TextOf(await server.RunAsync(new SearchLedgers(ListLedgers.Named(names[2])), default)));

        foreach (var query in
            from limit in (int[])[1, 2, 9]
            from after in (LedgerName?[])[null, names[2], LedgerName.Parse("b-11"), names[^1]]
            from prefix in (string[])["", "b", "b-", "zz", "B"]
            from search in (string[])["", "A"]
            from states in (LedgerState[]?[])[null, ListLedgers.AllStates, [LedgerState.Sealed], [LedgerState.Open]]
            from among in (LedgerName[]?[])[null, [], [names[5], names[2], LedgerName.Parse("bb"), names[0], names[5]]]
            select new ListLedgers(limit, after, prefix, search, states, among))
        {
            var found = await server.RunAsync(new SearchLedgers(query), default);
            Assert.Equal((query, TextOf(Filter(all, query))), (query, TextOf(found)));
        }
    }

    [Fact]
    public async Task A_long_list_is_searched_whole_and_its_snapshot_gives_the_same_census()
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        var names = Enumerable.Range(1_000, 900).Select(i => LedgerName.Parse($"t-{i}")).ToArray();
        var directory = server.Shards.First();
        await directory.SubmitAsync([.. names.Select(name => new CreateLedger(name, 1))], default, default);
        await directory.SubmitAsync([.. names[..600].Select(name => new ChangeLedgerState(name, LedgerState.Sealed, 1))], default, default);
        await directory.SubmitAsync([.. names[..300].Select(name => new ChangeLedgerState(name, LedgerState.Ending, 2))], default, default);
        var all = await server.Deletions.ListAsync(default);

        foreach (var query in
            from limit in (int[])[256, 257, int.MaxValue]
            from prefix in (string[])["", "t-15"]
            from search in (string[])["", "99"]
            from states in (LedgerState[]?[])[null, [LedgerState.Sealed, LedgerState.Ending], [LedgerState.Open]]
            select new ListLedgers(limit, null, prefix, search, states))
        {
            var found = await server.RunAsync(new SearchLedgers(query), default);
            Assert.Equal((query, TextOf(Filter(all, query))), (query, TextOf(found)));
        }

        var decoded = directory.Read(state => SnapshotCodec.Decode(SnapshotCodec.Encode(state)));
        Assert.All([directory.Census, LedgerCensus.In(decoded)], census => Assert.Equal(names[300], census.OldestOpen!.Name));
        Assert.Equal([.. names[300..600], .. names[..300]], decoded.DeletionsAfter(0).Select(deletion => deletion.Name));
    }

    [Fact]
    public async Task The_snapshots_of_a_long_list_are_further_apart()
    {
        await using var machine = new Machine { Options = new() { SnapshotEveryEntries = 1 } };
        var directory = (await machine.StartAsync()).Shards.First();
        await directory.SubmitAsync(
            [.. Enumerable.Range(0, 640).Select(i => new CreateLedger(LedgerName.Parse($"t-{i}"), 1))], default, default);
        await Simulated.RunUntilIdleAsync();
        var snapshots = 0;
        machine.Index.BeforeSnapshot = (_, _) => Task.FromResult(++snapshots);

        for (var i = 0; i < 30; i++)
        {
            await directory.SubmitAsync([new CreateLedger(LedgerName.Parse($"u-{i}"), 1)], default, default);
            await Simulated.RunUntilIdleAsync();
        }

        Assert.InRange(snapshots, 3, 4);
    }

    // What a query must find, by a scan of all ledgers.
    private static IEnumerable<LedgerInfo> Filter(IEnumerable<LedgerInfo> all, ListLedgers query) => all
        .Where(one => string.CompareOrdinal(one.Name.Value, query.After?.Value) > 0)
        .Where(one => one.Name.Value.StartsWith(query.Prefix, StringComparison.Ordinal))
        .Where(one => one.Name.Value.Contains(query.Search, StringComparison.OrdinalIgnoreCase))
        .Where(one => query.States?.Contains(one.State) ?? one.State < LedgerState.Deleted)
        .Where(one => query.Among?.Contains(one.Name) ?? true)
        .Take(query.Limit);

    private static string TextOf(IEnumerable<LedgerInfo> ledgers) => string.Join(' ', ledgers.Select(ledger => ledger.Name));
}
