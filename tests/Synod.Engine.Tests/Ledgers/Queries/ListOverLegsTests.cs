using Synod.Ledger;
using static Synod.Engine.Tests.ShardedBank;

namespace Synod.Engine.Tests;

/// <summary>Shard 0 decides all payments, so shard 1 has only their legs.</summary>
public class ListOverLegsTests
{
    private const int Payments = 2_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_participant_stops_soon_after_the_end_of_the_page(bool isByDate)
    {
        await using var bank = await StartWithPaymentsAsync(inABatch: 10);
        var newest = (await bank.Shards[1].RunAsync(ReadHead.Instance, default)).Entries;
        var ends = new List<ChainPlace?>();
        bank.Shards[1].Altered = answer =>
        {
            ends.Add(((TransactionList)answer!).Next);
            return answer;
        };

        var page = await bank.Ledger.RunAsync(new ListTransactions(new() { Dates = isByDate ? new(null, null) : null }, null, 20), default);

        Assert.Equal(Newest(20), page.Transactions.Select(view => view.Creation.Id.Value));
        Assert.InRange(newest - Assert.Single(ends)!.Value.Index, 1UL, 100UL);
    }

    [Fact]
    public async Task A_page_is_full_although_it_begins_after_many_legs()
    {
        await using var bank = await StartWithPaymentsAsync(inABatch: Payments);

        var page = await bank.Ledger.RunAsync(new ListTransactions(new(), null, 20), default);

        Assert.Equal(Newest(20), page.Transactions.Select(view => view.Creation.Id.Value));
    }

    [Fact]
    public async Task Legs_do_not_count_as_candidates_of_a_scan()
    {
        await using var bank = await StartWithPaymentsAsync(inABatch: 100);

        var page = await bank.Ledger.RunAsync(new ListTransactions(new() { Search = "t0" }, null, 20), default);

        Assert.Equal("t0", Assert.Single(page.Transactions).Creation.Id.Value);
        Assert.Null(page.Next);
    }

    private static IEnumerable<string> Newest(int count) => Enumerable.Range(1, count).Select(back => $"t{Payments - back}");

    private static async Task<ShardedBank> StartWithPaymentsAsync(int inABatch)
    {
        var bank = await StartAsync(Simulated.Time);
        var (payer, payee) = (On(0, 0), On(1, 0));
        foreach (var batch in Enumerable.Range(0, Payments).Select(i => Pay($"t{i}", null, (payer, payee, 1))).Chunk(inABatch))
        {
            await bank.Ledger.SubmitAsync(BulkTransactions.ToBatch(batch), default);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        return bank;
    }
}
