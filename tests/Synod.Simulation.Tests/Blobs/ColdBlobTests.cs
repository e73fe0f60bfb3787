using Synod.Index;
using Synod.Storage.Contract;

namespace Synod.Simulation.Tests;

/// <summary>An index in blobs whose filters do not fit their budget.</summary>
public sealed class ColdBlobTests
{
    private const int Payments = 8_000;

    private static readonly ShardKey Shard = Sample.Shard;

    private readonly ShopChain _shop = new(customers: 10);
    private readonly CountedBlobs _blobs = new()
    {
        Options = new BlobIndexOptions("store", new byte[32])
        {
            CacheBytes = 256 << 10,
            PageBytes = 4_096,
            PieceBytes = 16 << 10,
            Segments = new SegmentOptions { Filters = new FilterBudget(0, smallBytes: 0) },
        },
    };

    [SimulatedFact]
    public async Task New_ids_need_no_blob_after_a_start_even_when_other_reads_have_filled_the_cache()
    {
        await using var index = await OpenColdAsync();
        for (var payment = 0UL; payment < Payments; payment += 50)
        {
            Assert.Single(await index.FindTransactionsAsync(Shard, [ShopChain.IdOf(payment)], default));
        }

        _blobs.HangsWhileAway = false;

        // One unknown id in 1,200 passes a filter.
        for (var payment = 0UL; payment < 20; payment++)
        {
            Assert.Empty(await index.FindTransactionsAsync(Shard, [ShopChain.IdOf(Payments + payment)], default));
        }
    }

    [SimulatedFact]
    public async Task A_filter_that_is_neither_in_the_cache_nor_reachable_fails_the_lookup()
    {
        await using var index = await OpenColdAsync(new MemoryPages(isFull: () => true));
        _blobs.HangsWhileAway = false;

        var error = await Assert.ThrowsAsync<StoreException>(
            async () => await index.FindTransactionsAsync(Shard, [ShopChain.IdOf(1)], default));

        Assert.True(error.IsOfBlobs);
    }

    [SimulatedFact]
    public async Task Large_filters_are_loaded_in_the_background_and_free_their_memory_with_the_shard()
    {
        var budget = new FilterBudget(1 << 20, smallBytes: 0);
        _blobs.Options = _blobs.Options with { Segments = new SegmentOptions { Filters = budget } };
        var index = await OpenColdAsync();

        Assert.Equal(2 * 4 * Payments, budget.Used);
        var ids = Enumerable.Range(0, Payments).Select(payment => ShopChain.IdOf((ulong)payment)).ToArray();
        Assert.Equal(Payments, (await index.FindTransactionsAsync(Shard, ids, default)).Count);

        await index.DisposeAsync();
        Assert.Equal(0, budget.Used);
    }

    [SimulatedFact]
    public async Task A_search_fetches_the_pages_of_many_parts_together()
    {
        const int Parts = 100;
        var term = new SearchTerm("rare");
        await using (var first = _blobs.Open())
        {
            var others = Enumerable.Range(0, 100_000).Select(i => new TermFact(new SearchTerm($"other {i}"), (ulong)(i % Parts) << 18));
            await first.AppendAsync(Shard, _shop.Next(1) with { Terms = [new(term, 0), .. others] }, default);
            await _shop.SaveAsync(first);
        }

        await using var index = _blobs.Open(new MemoryPages(isFull: () => true));
        await index.HeightAsync(Shard, default);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));

        var cost = await _blobs.CostOfAsync(
            async () => Assert.Equal([0UL], (await index.FindEntriesAsync(Shard, term, (ulong)Parts << 18, 10, default)).Entries));

        Assert.InRange(cost.Trips, 1, 16);
    }

    private async Task<BlobShardIndex> OpenColdAsync(MemoryPages? disk = null)
    {
        var options = _blobs.Options;
        _blobs.Options = options with { CacheBytes = 64 << 20 };
        await using (var first = _blobs.Open())
        {
            await _shop.GrowAsync(first, blocks: 8, Payments / 8);
            await _shop.SaveAsync(first);
        }

        _blobs.Options = options;
        var index = _blobs.Open(disk);
        await index.HeightAsync(Shard, default);
        await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        return index;
    }
}
