using System.Security.Cryptography;
using Synod.Storage.Contract;
using Xunit.Abstractions;

namespace Synod.Simulation.Tests;

/// <summary>The costs that docs/internals/index-in-blobs.md promises, as counts of requests, round trips and bytes.</summary>
public class BlobCostTests(ITestOutputHelper output)
{
    private const int Mib = 1 << 20;

    private static readonly ShardKey Shard = Sample.Shard;

    private readonly CountedBlobs _blobs = new();

    [SimulatedFact]
    [Trait("Tier", "Long")]
    public async Task Publishing_1024_blocks_takes_8_writes_and_lists_on_average_with_merges()
    {
        const int Rounds = 32;
        var shop = new ShopChain(100);
        await using var index = _blobs.Open();
        for (var round = 0; round < Rounds; round++)
        {
            await shop.GrowAsync(index, 1024);
            await shop.SaveAsync(index);
            await Simulated.AdvanceAsync(TimeSpan.FromSeconds(1));
        }

        var average = _blobs.Requests.Count(request => request.Operation is "write" or "list") / (double)Rounds;
        output.WriteLine($"{average} writes and lists");
        Assert.InRange(average, 4, 8);

        // Two runs of 16 rounds are left, and nothing else that the manifest does not name.
        var contents = new BlobChecker(_blobs.Stored, _blobs.Options);
        Assert.Equal(2, contents.Manifest!.Facts.Length);
        Assert.Equal(contents.Named.Distinct().Order(StringComparer.Ordinal), _blobs.Stored.All.Keys.SkipLast(1));
    }

    [SimulatedFact]
    public async Task Merges_and_publications_share_the_turns_to_upload()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 4 << 10, PieceBytes = 4 << 10, MaxUploads = 3 };
        var shop = new ShopChain(100);
        await using var index = _blobs.Open();
        for (var round = 0; round < 6; round++)
        {
            await shop.GrowAsync(index, 5, payments: 100);
            await shop.SaveAsync(index);
        }

        await (await index.OpenAsync(Shard, default)).WhenIdleAsync();

        Assert.InRange(new BlobChecker(_blobs.Stored, _blobs.Options).Manifest!.Facts.Length, 1, 3);
        Assert.Equal(3, _blobs.MostUploads);
    }

    [SimulatedFact]
    public async Task An_append_and_the_look_up_of_a_new_id_send_no_request()
    {
        var shop = new ShopChain(100);
        await using (var first = _blobs.Open())
        {
            await shop.GrowAsync(first, 10, payments: 100);
            await shop.SaveAsync(first);
        }

        await using var index = _blobs.Open();
        await index.HeightAsync(Shard, default);
        var cost = await _blobs.CostOfAsync(async () =>
        {
            Assert.Empty(await index.FindTransactionsAsync(Shard, [ShopChain.IdOf(shop.Size)], default));
            await shop.GrowAsync(index, 20, payments: 100);
            var refund = new TransactionFact(ShopChain.IdOf(7), TransactionFactKind.Reversed, shop.Size);
            await index.AppendAsync(Shard, shop.Next(1) with { Transactions = [refund] }, default);
        });

        Assert.Equal(0, cost.Requests);
    }

    [SimulatedTheory]
    [Trait("Tier", "Long")]
    [InlineData(4_000, 40)]
    public Task Cold_reads_stay_within_their_round_trips_and_the_disk_within_its_limit(int blocks, int payments) =>
        RequireColdCostsAsync(blocks, payments, linesPerTotals: 4 * Mib);

    // More than 2^20 blocks have three levels of rows. The lines of 1.2 million payments have two files of totals.
    [SimulatedFact]
    [Trait("Tier", "Long")]
    [Trait("Soak", "Only")]
    public Task They_do_so_after_a_million_blocks_too() => RequireColdCostsAsync(1_200_000, 1, linesPerTotals: 64 * Mib);

    // All holders overwrite each other's pieces of logs. So a change of these bytes needs a new BlobSeals.Format.
    [SimulatedFact]
    public async Task The_bytes_of_the_logs_are_those_of_format_1()
    {
        _blobs.Options = _blobs.Options with { PageBytes = 1024, PieceBytes = 4096 };
        var shop = new ShopChain(5);
        await using var index = _blobs.Open();
        await shop.GrowAsync(index, 600);
        await shop.SaveAsync(index);

        var contents = new BlobChecker(_blobs.Stored, _blobs.Options);
        var logs = _blobs.Stored.All.Keys.Where(name => name.Contains("/log/", StringComparison.Ordinal));
        Assert.Equal("store/1-9bf8d7c05d37502b/bank/0/", contents.Root);
        Assert.Equal(
            "845cfc2ce428a2195075a678b57b8074", Convert.ToHexStringLower(SHA256.HashData([.. logs.SelectMany(contents.Open)]), 0, 16));
    }

    private async Task RequireColdCostsAsync(int blocks, int payments, long linesPerTotals)
    {
        _blobs.Options = _blobs.Options with { CacheBytes = 16 * Mib, LinesPerTotals = linesPerTotals };
        var (shop, disk) = (new ShopChain(1_000), new MemoryPages());
        await using (var first = _blobs.Open(disk))
        {
            for (var left = blocks; left > 0; left -= 1024)
            {
                await shop.GrowAsync(first, Math.Min(left, 1024), payments);
                await shop.SaveAsync(first);
                await (await first.OpenAsync(Shard, default)).WhenIdleAsync();
            }
        }

        Assert.InRange(disk.MaxBytes, 15 * Mib, 17 * Mib);
        Assert.Equal(0, disk.Bytes);
        await RequireOpeningAsync(shop);
        foreach (var old in new[] { 5UL, shop.Size / 3, shop.Size / 2 })
        {
            await RequireAsync("an old transaction", 5, index => FindAsync(index, old));
            await RequireAsync("its receipt", 10, index => ProveAsync(index, old, shop.Size));
        }

        await RequireAsync("100 lines of a busy account", 6, index => ListAsync(index, shop.Accounts[0], shop.Size));
        await RequireAsync("100 lines of a quiet account", 35, index => ListAsync(index, shop.Accounts[500], shop.Size));
        var sum = await RequireAsync("a historical sum", 100, async index =>
        {
            var totals = await index.TotalsAsync(Shard, shop.Accounts, shop.Size - 1_000, default);
            Assert.Equal(Sample.Totals(shop.Size - 1_001, 0), totals[0]);
            Assert.Equal(Sample.Totals(shop.Size - 2_000, 0), totals[2]);
        });
        Assert.InRange(sum, 0, linesPerTotals + Mib);
    }

    // Beside 64 bytes for each account, it reads the small filters and the unfinished page of each log.
    private async Task RequireOpeningAsync(ShopChain shop)
    {
        var manifest = new BlobChecker(_blobs.Stored, _blobs.Options).Manifest!;
        await using var index = _blobs.Open();
        var cost = await _blobs.CostOfAsync(async () => Assert.NotNull(await index.ReadSnapshotAsync(Shard, default)));
        var filters = manifest.Facts.Sum(run => (2 * run.Records) + (128 << 10));
        output.WriteLine($"opening: {cost}");
        Assert.InRange(cost.Trips, 1, 3);
        Assert.InRange(cost.Bytes, 0, (64 * shop.Accounts.Length) + Math.Min(filters, 16 * Mib) + (Mib / 2));
    }

    private async Task<long> RequireAsync(string what, int trips, Func<IShardIndex, Task> read)
    {
        await using var index = _blobs.Open();
        await index.HeightAsync(Shard, default);
        await Simulated.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        var cost = await _blobs.CostOfAsync(() => read(index));
        output.WriteLine($"{what}: {cost}");
        Assert.True(cost.Trips <= trips, $"{what} takes {cost.Trips} round trips.");
        return cost.Bytes;
    }

    private static async Task FindAsync(IShardIndex index, ulong payment)
    {
        Assert.Equal(payment, Assert.Single(await index.FindTransactionsAsync(Shard, [ShopChain.IdOf(payment)], default)).Value.Creation);
        Assert.NotNull(await index.BlockOfEntryAsync(Shard, payment, default));
    }

    // With the next kept checkpoint, as when the block's key is gone.
    private static async Task ProveAsync(IShardIndex index, ulong payment, ulong size)
    {
        await FindAsync(index, payment);
        var height = (await index.BlockOfEntryAsync(Shard, payment, default))!.Height;
        Assert.NotEmpty((await index.BlockAsync(Shard, (height + 127) / 128 * 128, default))!.Checkpoint);
        for (var level = 0; size >> (8 * level) > 0; level++)
        {
            Assert.NotNull(await index.TileAsync(Shard, new TileId(level, payment >> (8 * (level + 1))), default));
        }
    }

    private static async Task ListAsync(IShardIndex index, AccountRef account, ulong size)
    {
        var lines = await index.StatementAsync(Shard, account, size, 100, default);
        Assert.Equal(100, lines.Count);
        Assert.All(await Task.WhenAll(lines.Select(line => index.BlockOfEntryAsync(Shard, line.Index, default).AsTask())), Assert.NotNull);
    }
}
