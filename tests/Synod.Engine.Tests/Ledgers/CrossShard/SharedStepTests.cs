using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>The transactions of a batch that run individually still share their calls (docs/internals/cross-shard.md, "Batches").</summary>
public class SharedStepTests
{
    private const int Items = 300;

    // So many refunds run in slices, since each may load a large original.
    private const int Slices = 3;

    private static readonly PendingTerms ForADay = new(TimeoutSeconds: 86_400);

    [Fact]
    public async Task Refunds_take_a_few_calls_of_each_shard()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.Ledger.SubmitAsync(Orders(payer: 0, pending: null), default);
        var reads = 0;
        bank.Shards[0].BeforeOperation = query => Task.FromResult(reads += query is FindOriginals ? 1 : 0);

        var (results, calls) = await CostAsync(bank, Refunds());

        Assert.All(results, result => Assert.Equal("new", result));
        Assert.InRange(reads, 1, 2 * Slices);
        Assert.InRange(calls, 1, 3 * Count * Slices);
        Assert.Equal(["0", "0", "0"], await bank.BalancesAsync(On(0, 0), On(1, 0), On(2, 0)));
        Assert.Empty(await bank.HoldsAsync());
    }

    [Theory]
    [InlineData(0, "new", Items)]
    [InlineData(1, nameof(RefusalCode.InsufficientFunds), 0)]
    public async Task Reservations_take_a_few_calls_of_each_shard(int payer, string expected, int legs)
    {
        await using var bank = await StartAsync(Simulated.Time);

        var (results, calls) = await CostAsync(bank, Orders(payer, ForADay));

        Assert.All(results, result => Assert.Equal(expected, result));
        Assert.InRange(calls, 1, 5 * Count);
        Assert.Equal(legs, (await bank.HoldsAsync()).Count);
    }

    [Fact]
    public async Task Shared_calls_carry_the_author_of_their_request()
    {
        await using var bank = await StartAsync(Simulated.Time);
        var author = new AuthorId(7);
        var seen = new HashSet<AuthorId>();
        bank.Shards[0].After = step => seen.UnionWith(step is DecideTransaction ? [Authorship.Current] : []);
        Authorship.Current = author;

        await bank.Ledger.SubmitAsync(Orders(payer: 0, ForADay), default);

        Assert.Equal([author], seen);
    }

    [Fact]
    public async Task Background_work_ends_although_commits_get_no_results()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.Ledger.SubmitAsync(Orders(payer: 0, pending: null), default);
        Array.ForEach(bank.Shards, shard => shard.IsSilentOnRiders = true);

        var (results, _) = await CostAsync(bank, Refunds()[..4]);

        Assert.All(results, result => Assert.Equal("new", result));
        Assert.True(bank.Ledger.Across.Background.WhenIdleAsync().IsCompleted);
    }

    [Fact]
    public async Task A_refund_that_cannot_read_its_original_again_fails_alone()
    {
        await using var bank = await StartAsync(Simulated.Time);
        await bank.SubmitAsync(Orders(payer: 0, pending: null)[0]);
        var rest = (ReverseTransaction)Refunds()[0];
        var part = rest with { Id = TransactionId.Parse("part"), Amounts = [new Amount(2)] };
        var reads = 0;
        bank.Shards[0].BeforeOperation = query => query is FindOriginals && ++reads > 1
            ? throw new UnavailableException(UnavailableReason.Starting, "It has just gone.")
            : Task.CompletedTask;

        var (results, _) = await CostAsync(bank, [part, rest]);

        Assert.Equal(["new", nameof(UnavailableException)], results);
    }

    private static Command[] Orders(int payer, PendingTerms? pending) =>
        [.. Enumerable.Range(0, Items).Select(i => Pay($"t{i}", pending, (On(0, payer), On(1 + (i % 2), 0), 5)))];

    private static Command[] Refunds() =>
        [.. Enumerable.Range(0, Items).Select(i => new ReverseTransaction(TransactionId.Parse($"r{i}"), TransactionId.Parse($"t{i}")))];

    private static async Task<(string[] Results, int Calls)> CostAsync(ShardedBank bank, Command[] batch)
    {
        var before = bank.Shards.Sum(shard => shard.Calls);
        var results = await bank.Ledger.SubmitAsync(batch, default);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        return ([.. results.Select(Say)], bank.Shards.Sum(shard => shard.Calls) - before);
    }
}
