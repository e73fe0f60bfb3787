namespace Synod.Engine.Tests;

/// <summary>Pages of events of a ledger in which one shard has many more entries than its first answer may examine.</summary>
public class EventMergeTests
{
    private const int Shards = 64;
    private const int Allowance = ShardReads.MaxLookedAt / Shards;
    private static readonly ReadEvents Posted = new(new EventFilter("", EventKinds.Posted), [], 1_000);

    [Theory]
    [InlineData(170)]
    [InlineData(1_000)]
    public async Task Pages_are_full_and_in_order(int limit)
    {
        await using var bank = await EventBank.StartAsync(Shards);
        var (ids, random) = (new List<string>(), new Random(limit));
        for (var batch = 0; batch < 20; batch++)
        {
            ids.AddRange(await bank.PayOnAsync(batch % 2, random.Next(1, 200)));
            ids.AddRange(await bank.PayOnAsync(random.Next(Shards)));
        }

        var query = Posted with { Limit = limit };
        foreach (var expected in ids.Chunk(limit).Append([]))
        {
            var page = await bank.Ledger.RunAsync(query, default);
            Assert.Equal(expected, EventBank.IdsOf(page));
            query = query with { From = page.Next };
        }
    }

    [Fact]
    public async Task A_page_ends_when_its_entries_or_its_time_are_spent()
    {
        await using var bank = await EventBank.StartAsync(Shards);
        await bank.PayOnAsync(0, 11_000);
        var none = Posted with { Filter = new EventFilter("", EventKinds.Reserved) };

        Assert.Equal(Allowance + ShardReads.MaxLookedAt, (int)(await bank.Ledger.RunAsync(none, default)).Next[0]);
        Assert.InRange(bank.Reads.Count, Shards, (2 * Shards) + 10);

        bank.BeforeRead = _ => Simulated.PassAsync(TimeSpan.FromMilliseconds(600));
        Assert.Equal(3 * Allowance, (int)(await bank.Ledger.RunAsync(none, default)).Next[0]);
    }

    [Fact]
    public async Task Events_that_happen_between_two_rounds_keep_their_order()
    {
        await using var bank = await EventBank.StartAsync(Shards);
        var ids = (await bank.PayOnAsync(0, 200)).ToList();
        bank.BeforeRead = async _ =>
        {
            if (bank.Reads.Count == Shards + 1)
            {
                ids.AddRange([.. await bank.PayOnAsync(1), .. await bank.PayOnAsync(0)]);
            }
        };

        var page = await bank.Ledger.RunAsync(Posted, default);

        Assert.Equal(202, ids.Count);
        Assert.Equal(ids, EventBank.IdsOf(page));
    }

    [Fact]
    public async Task A_setback_between_two_rounds_begins_the_page_again()
    {
        await using var bank = await EventBank.StartAsync(Shards);
        var ids = await bank.PayOnAsync(0, 200);
        bank.Shards[0].Altered = answer => bank.Reads.Count == Shards + 1 ? new ShardEvents([], 50, null) { IsLost = true } : answer;

        Assert.Equal(ids, EventBank.IdsOf(await bank.Ledger.RunAsync(Posted, default)));
    }
}
