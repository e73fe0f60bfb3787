using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>All shards of a process share one budget for their memtables.</summary>
public sealed class MemtableBudgetTests : IDisposable
{
    // The facts of a block need a filter of 16 KiB, and a buffer of 192 KiB. The pool may hand out one of twice that size.
    private const int PerBlock = 6_000;
    private const int RoomForTwo = 512 << 10;

    private readonly Scratch _scratch = new();
    private readonly MemtableBudget _budget = new(RoomForTwo);

    public void Dispose() => _scratch.Delete();

    [Fact]
    public async Task An_append_flushes_the_shards_that_are_idle_longest_and_they_lose_nothing()
    {
        await using (var index = Open(new SegmentOptions { Memtables = _budget }))
        {
            for (var shard = 0; shard < 5; shard++)
            {
                await AppendAsync(index, shard, PerBlock);
                Assert.InRange(_budget.Used, 1, RoomForTwo);
            }

            var flushed = Runs().Select(file => Path.GetFileName(file)[..2]).Order().ToArray();
            Assert.Equal(["1-", "2-", "3-"], flushed.Take(3));
            Assert.DoesNotContain("5-", flushed);
            for (var shard = 0; shard < 5; shard++)
            {
                var found = await index.FindTransactionsAsync(KeyOf(shard), [FactOf(0).Id, FactOf(PerBlock - 1).Id], default);
                Assert.Equal(2, found.Count);
                Assert.NotNull(await index.BlockAsync(KeyOf(shard), 1, default));
            }
        }

        Assert.Equal(0, _budget.Used);
    }

    [Fact]
    public async Task A_shard_that_exceeds_the_budget_alone_flushes_itself()
    {
        await using var index = Open(new SegmentOptions { Memtables = _budget });

        await AppendAsync(index, 0, 4 * PerBlock);

        Assert.Single(Runs());
        Assert.Equal(0, _budget.Used);
    }

    [Fact]
    public async Task A_small_ledger_gets_no_file_however_small_the_budget_is()
    {
        await using var index = Open(new SegmentOptions { Memtables = new MemtableBudget(0) });

        await AppendAsync(index, 0, 100);

        Assert.Empty(Runs());
    }

    [Fact]
    public async Task A_flush_that_fails_shows_in_the_status_and_fails_no_append()
    {
        await using var index = Open(new SegmentOptions(MaxFileBytes: 4 << 10) { Memtables = _budget });

        for (var shard = 0; shard < 3; shard++)
        {
            await AppendAsync(index, shard, PerBlock);
        }

        Assert.Contains(index.Warnings, warning => warning.StartsWith("The index cannot free the memory", StringComparison.Ordinal));
        Assert.Single(await index.FindTransactionsAsync(KeyOf(0), [FactOf(0).Id], default));
    }

    [Fact]
    public async Task Small_filters_count_towards_their_budget_and_a_run_without_one_is_still_searched()
    {
        var filters = new FilterBudget(20 << 10);
        await using var index = Open(new SegmentOptions { Memtables = new MemtableBudget(0), Filters = filters });

        for (var shard = 0; shard < 3; shard++)
        {
            await AppendAsync(index, shard, PerBlock);
        }

        Assert.Equal(BloomFilter.BytesFor(PerBlock), filters.Used);
        Assert.Single(await index.FindTransactionsAsync(KeyOf(2), [FactOf(7).Id, FactOf(PerBlock).Id], default));
    }

    private static ShardKey KeyOf(int shard) => new(Sample.Shard.Ledger, shard);

    private static TransactionFact FactOf(int entry) => new(TransactionId.Parse($"t-{entry}"), TransactionFactKind.Created, (ulong)entry);

    private static ValueTask AppendAsync(SqliteShardIndex index, int shard, int facts) =>
        index.AppendAsync(
            KeyOf(shard), Sample.Empty(1, facts) with { Transactions = [.. Enumerable.Range(0, facts).Select(FactOf)] }, default);

    private string[] Runs() => Directory.GetFiles(_scratch["index"], "*.run", SearchOption.AllDirectories);

    private SqliteShardIndex Open(SegmentOptions options) =>
        SqliteShardIndex.Open(_scratch["index.db"], new string('a', 32), SqliteShardIndex.Options, options);
}
