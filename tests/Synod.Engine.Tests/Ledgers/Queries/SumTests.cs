using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Sums of many accounts take little memory, however many there are and however many ask at once.</summary>
public class SumTests
{
    private const int Accounts = 10_000;
    private const int MaxAtOnce = 4_096;

    [Fact]
    public async Task The_index_is_asked_for_some_accounts_at_a_time()
    {
        await using var machine = new Machine();
        var (server, time) = await StartAsync(machine);
        var asked = new List<int>();
        machine.Index.BeforeTotals = accounts =>
        {
            asked.Add(accounts);
            return Task.CompletedTask;
        };
        SumFilter[] queries = [new("", At: time), new("", EffectiveBefore: time), new("n:1", At: time)];
        foreach (var query in queries)
        {
            asked.Clear();
            var sum = Assert.Single(await server.RunAsync(Machine.Bank, new SumAccounts(query), default));
            Assert.Equal(query.Prefix == "" ? Accounts : Accounts / 10, sum.Accounts);
            Assert.Equal(sum.Accounts, asked.Sum());
            Assert.InRange(asked.Max(), 1, MaxAtOnce);
        }
    }

    [Fact]
    public async Task The_index_is_asked_only_for_the_accounts_of_a_pattern()
    {
        await using var machine = new Machine();
        var (server, time) = await StartAsync(machine);
        var asked = 0;
        machine.Index.BeforeTotals = accounts => Task.FromResult(asked += accounts);

        var sum = Assert.Single(await server.RunAsync(Machine.Bank, new SumAccounts(new SumFilter(At: time), "*:77:*"), default));

        Assert.Equal((Accounts / 100, Accounts / 100), (sum.Accounts, asked));
    }

    [Fact]
    public async Task Questions_about_many_accounts_take_turns_and_whoever_gave_up_finds_the_answer()
    {
        await using var machine = new Machine();
        var (server, time) = await StartAsync(machine);
        var (lookedUp, begun, released) = (0, new TaskCompletionSource(), new TaskCompletionSource());
        machine.Index.BeforeTotals = accounts =>
        {
            Interlocked.Add(ref lookedUp, accounts);
            begun.TrySetResult();
            return accounts == 1 ? Task.CompletedTask : released.Task;
        };
        using var impatient = new CancellationTokenSource();
        var first = AskAsync(new SumFilter("", At: time), impatient.Token);
        await begun.Task;
        var others = Enumerable.Range(0, 3).Select(_ => AskAsync(new SumFilter("", At: time), default)).ToArray();

        // Sums of few accounts, and sums from memory, do not wait for the large sums.
        Assert.Equal(Accounts, (await AskAsync(new SumFilter(), default)).Accounts);
        Assert.Equal(1, (await AskAsync(new SumFilter("n:77:7777", At: time), default)).Accounts);

        impatient.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        released.SetResult();
        Assert.All(await Task.WhenAll(others), sum => Assert.Equal(Accounts, sum.Accounts));
        Assert.Equal(Accounts + 1, lookedUp);

        async Task<AccountSum> AskAsync(SumFilter filter, CancellationToken cancellationToken) =>
            Assert.Single(await server.RunAsync(Machine.Bank, new SumAccounts(filter), cancellationToken));
    }

    [Fact]
    public async Task More_sums_than_are_wanted_are_not_looked_up()
    {
        await using var machine = new Machine();
        var (server, time) = await StartAsync(machine);
        var lookUps = 0;
        machine.Index.BeforeTotals = _ => Task.FromResult(lookUps++);
        foreach (var query in new SumFilter[] { new("", 2), new("", 2, At: time), new("", 2, EffectiveBefore: time) })
        {
            lookUps = 0;
            Assert.Equal(8, (await server.RunAsync(Machine.Bank, new SumAccounts(query with { MostSums = 7 }), default)).Count);
            Assert.InRange(lookUps, 0, 1);
        }
    }

    [Fact]
    public async Task Of_all_that_shards_have_posted_for_each_other_only_what_a_cut_divides_is_found()
    {
        await using var bank = await ShardedBank.StartAsync();
        for (var i = 0; i < 10; i++)
        {
            await bank.SubmitAsync(ShardedBank.Pay($"t{i}", null, (ShardedBank.On(0, 0), ShardedBank.On(1, 1), 1)));
        }

        // A read waits until the legs are posted.
        Assert.Equal("10", await bank.BalanceAsync(ShardedBank.On(1, 1)));
        var heads = await Task.WhenAll(bank.Shards.Select(shard => shard.RunAsync(ReadHead.Instance, default).AsTask()));
        var sizes = heads.Select(head => head.Entries).ToArray();
        Assert.Empty(await bank.Shards[1].RunAsync(new FindCutLegs(sizes), default));

        // A cut before the home's last decision separates the last leg from its decision.
        sizes[0] = (await bank.Shards[1].RunAsync(new FindCutLegs([0, sizes[1], 0]), default)).Max(leg => leg.Decision);
        Assert.Equal(sizes[0], Assert.Single(await bank.Shards[1].RunAsync(new FindCutLegs(sizes, From: 0), default)).Decision);
    }

    [Theory]
    [InlineData(1_600, 200)]
    [InlineData(0, 100)]
    public void The_size_of_the_cache_depends_on_the_number_of_accounts(int accounts, int most)
    {
        var kept = new SumCache();
        var filters = Enumerable.Range(1, 200).Select(i => new SumFilter("", i)).ToArray();
        foreach (var filter in filters)
        {
            kept.Keep(filter, new CachedSum(new ShardSums(0, [.. Enumerable.Repeat(Sum, 10)]), 0, 0), accounts);
        }

        // The newest ones.
        Assert.Equal(filters[^(most / 10)..], filters.Where(filter => kept.Find(filter) is not null));

        // A sum that is larger than the whole cache is not kept, and evicts nothing.
        kept.Keep(filters[0], new CachedSum(new ShardSums(0, [.. Enumerable.Repeat(Sum, most + 1)]), 0, 0), accounts);
        Assert.Null(kept.Find(filters[0]));
        Assert.NotNull(kept.Find(filters[^1]));
    }

    private static AccountSum Sum { get; } = new("", Asset.Parse("USD/2"), 1, 0, 0);

    private static async Task<(LocalLedgers Server, Timestamp Time)> StartAsync(Machine machine)
    {
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, 1, default);
        foreach (var some in Enumerable.Range(0, Accounts).Chunk(5_000))
        {
            var opened = await server.SubmitAsync(
                Machine.Bank, [.. some.Select(i => Machine.Open($"n:{i % 100:00}:{i}", Overdraft.Unlimited))], default);
            Assert.All(opened, result => Assert.IsType<CommandResult.Done>(result));
        }

        await server.SubmitOneAsync(Machine.Pay("t-1", "n:00:0", "n:01:1", 7));
        machine.Time.Advance(TimeSpan.FromSeconds(1));
        var time = Timestamp.From(machine.Time.GetUtcNow());
        machine.Time.Advance(TimeSpan.FromSeconds(1));
        await server.SubmitOneAsync(Machine.Pay("t-2", "n:00:0", "n:01:1", 7));
        return (server, time);
    }
}
