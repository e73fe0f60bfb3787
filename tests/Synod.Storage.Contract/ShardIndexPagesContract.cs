using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Contract;

/// <summary>The contract of every <see cref="IShardIndex"/> for data that is read in pieces: statements, tiles and snapshots.</summary>
public abstract class ShardIndexPagesContract : StoreContract<IShardIndex>
{
    private static readonly ShardKey Shard = Sample.Shard;

    [Fact]
    public async Task A_statement_is_paged_newest_first_without_loss_or_repetition()
    {
        const int Blocks = 40;
        const int Entries = 25;
        var index = await OpenAsync();
        var expected = new List<StatementLine>();
        for (var block = 0; block < Blocks; block++)
        {
            var lines = new List<EntryLines>();
            for (var entry = 0; entry < Entries; entry++)
            {
                var position = (ulong)((block * Entries) + entry);
                lines.Add(Sample.Line("cash", position, position, 1));

                // Another account's lines lie between those of this one.
                if (entry % 2 == 0)
                {
                    lines.Add(Sample.Line("sales", position, 1, position));
                }
            }

            var appended = Sample.Empty((ulong)block + 1, Entries) with { Lines = lines };
            await index.AppendAsync(Shard, appended, default);
            expected.AddRange(appended.AccountLines.Where(line => line.Account == Sample.Ref("sales")).Select(line => line.Line));
        }

        expected.Reverse();
        foreach (var page in new[] { 1, 7, 100, 10_000 })
        {
            Assert.Equal(expected, await PagedAsync(index, "sales", page));
        }

        Assert.Empty(await index.StatementAsync(Shard, Sample.Ref("nobody"), ulong.MaxValue, 10, default));
    }

    [Fact]
    public async Task A_page_that_begins_at_an_entry_ends_after_as_many_lines()
    {
        const int Entries = 1_200;
        var index = await OpenAsync();
        var lines = Enumerable.Range(0, Entries).Select(i => Sample.Line("cash", 3 * (ulong)i, (ulong)i, 0)).ToList();
        await index.AppendAsync(Shard, Sample.Empty(1, 3 * Entries) with { Lines = lines }, default);

        foreach (var (from, count) in new[] { (0, 1), (0, 17), (1, 1), (3, 1), (700, 256), (700, 300), (3_597, 1), (3_598, 1) })
        {
            var end = await index.StatementEndAsync(Shard, Sample.Ref("cash"), (ulong)from, count, default);
            var rest = lines.Select(line => line.Index).Where(entry => entry >= (ulong)from).ToArray();
            Assert.Equal(rest.Take(count), rest.Where(entry => entry < end));
        }

        Assert.InRange(await index.StatementEndAsync(Shard, Sample.Ref("nobody"), 0, 1, default), 3UL * Entries, ulong.MaxValue);
    }

    [Fact]
    public async Task Entries_are_found_by_their_terms_newest_first()
    {
        const int Entries = 3_000;
        var index = await OpenAsync();
        var (all, some) = (SearchTerm.Of(Reference.Parse("all")), SearchTerm.Of(Reference.Parse("some")));
        var facts = Enumerable.Range(0, Entries).Select(i => new TermFact(all, (ulong)i))
            .Concat(Enumerable.Range(0, Entries / 7).Select(i => new TermFact(some, 7 * (ulong)i)))
            .ToArray();
        for (var block = 0; block < 3; block++)
        {
            var terms = facts.Where(fact => fact.Index / 1_000 == (ulong)block).Reverse().ToArray();
            await index.AppendAsync(Shard, Sample.Empty((ulong)block + 1, 1_000) with { Terms = terms }, default);
        }

        foreach (var (term, before, limit) in new[] { (all, 3_000, 10), (all, 3_000, 5_000), (all, 1_500, 100), (some, 2_101, 3) })
        {
            var found = await index.FindEntriesAsync(Shard, term, (ulong)before, limit, default);
            Assert.Equal(0ul, found.From);
            var expected = facts.Where(fact => fact.Term == term && fact.Index < (ulong)before).Select(fact => fact.Index);
            Assert.Equal(expected.OrderDescending().Take(limit), found.Entries);
        }

        Assert.Empty((await index.FindEntriesAsync(Shard, SearchTerm.Of(AccountId.Parse("all")), 3_000, 10, default)).Entries);
    }

    [Fact]
    public async Task An_entry_that_later_blocks_give_a_term_again_is_found_once()
    {
        var index = await OpenAsync();
        var term = SearchTerm.Of(KeyValuePair.Create("state", "open"));
        ulong[][] blocks = [[0, 1, 2], [2, 2, 2], [2, 1]];
        for (var block = 0; block < blocks.Length; block++)
        {
            TermFact[] terms = [.. blocks[block].Select(entry => new TermFact(term, entry))];
            await index.AppendAsync(Shard, Sample.Empty((ulong)block + 1) with { Terms = terms }, default);
        }

        Assert.Equal([2UL, 1UL, 0UL], (await index.FindEntriesAsync(Shard, term, 9, 3, default)).Entries);
    }

    [Fact]
    public async Task The_totals_as_of_a_block_are_those_of_the_last_line_before_its_end()
    {
        var index = await OpenAsync();
        await index.AppendAsync(Shard, Sample.Empty(1) with { Lines = [Sample.Line("cash", 1, 10, 0)] }, default);
        await index.AppendAsync(Shard, Sample.Empty(2), default);
        await index.AppendAsync(
            Shard, Sample.Empty(3) with { Lines = [Sample.Line("cash", 6, 20, 0), Sample.Line("cash", 8, 30, 0)] }, default);

        Assert.Equal(Sample.Totals(10, 0), await AsOfAsync(index, 1));
        Assert.Equal(Sample.Totals(10, 0), await AsOfAsync(index, 2));
        Assert.Equal(Sample.Totals(30, 0), await AsOfAsync(index, 3));
        Assert.Equal(
            [Sample.Totals(20, 0), default], await index.TotalsAsync(Shard, [Sample.Ref("cash"), Sample.Ref("nobody")], 8, default));
        Assert.Empty(await index.StatementAsync(Shard, Sample.Ref("cash"), 1, 1, default));
        Assert.Equal(6ul, (await index.StatementAsync(Shard, Sample.Ref("cash"), 8, 1, default))[0].Index);
    }

    [Fact]
    public async Task Totals_of_every_size_are_kept_exactly()
    {
        var index = await OpenAsync();
        UInt128[] sizes = [0, 1, 255, 256, ulong.MaxValue, (UInt128)ulong.MaxValue + 1, UInt128.MaxValue - 1, UInt128.MaxValue];
        var lines = sizes.Select((size, i) => Sample.Line(
            "cash", (ulong)i, new Totals(new(size), new(sizes[^(i + 1)]), new(size / 3), new(sizes[^(i + 1)] / 7)))).ToList();
        var block = Sample.Empty(1, sizes.Length) with { Lines = lines };
        await index.AppendAsync(Shard, block, default);

        var read = await index.StatementAsync(Shard, Sample.Ref("cash"), ulong.MaxValue, 100, default);
        Assert.Equal(block.AccountLines.Select(line => line.Line).Reverse(), read);
    }

    [Fact]
    public async Task A_page_may_begin_anywhere_in_a_long_statement()
    {
        const int Blocks = 10;
        const int Entries = 2_000;
        var index = await OpenAsync();
        for (var block = 0; block < Blocks; block++)
        {
            var first = (ulong)(block * Entries);
            var lines = Enumerable.Range(0, Entries).Select(i => Sample.Line("cash", first + (ulong)i, first, 0)).ToList();
            await index.AppendAsync(Shard, Sample.Empty((ulong)block + 1, Entries) with { Lines = lines }, default);
        }

        for (ulong before = 10; before <= Blocks * Entries; before += 499)
        {
            var page = await index.StatementAsync(Shard, Sample.Ref("cash"), before, 10, default);
            Assert.Equal(Enumerable.Range(1, 10).Select(i => before - (ulong)i), page.Select(line => line.Index));
        }
    }

    [Fact]
    public async Task A_tile_grows_from_partial_to_full()
    {
        var index = await OpenAsync();
        var before = Sample.Hashes("before", 0, TileId.Width);
        await AppendTilesAsync(index, 1, [.. Enumerable.Range(0, 3).Select(i => new TileRun(new TileId(0, (ulong)i), 0, before))]);
        var tile = new TileId(0, 3);
        Assert.Null(await index.TileAsync(Shard, tile, default));
        var all = Sample.Hashes("leaf", 0, TileId.Width);
        var at = 0;
        ulong height = 1;
        foreach (var count in new[] { 1, 2, 97, 100, 56 })
        {
            await AppendTilesAsync(index, ++height, new TileRun(tile, at, all[at..(at + count)]));
            at += count;
            Assert.Equal(all[..at], await index.TileAsync(Shard, tile, default));
        }

        Assert.Equal(TileId.Width, at);
        Assert.Equal(before, await index.TileAsync(Shard, new TileId(0, 2), default));
        Assert.Null(await index.TileAsync(Shard, new TileId(0, 4), default));
        Assert.Null(await index.TileAsync(Shard, new TileId(1, 3), default));
        Assert.Null(await index.TileAsync(Shard, new TileId(0, ulong.MaxValue), default));
    }

    [Fact]
    public async Task A_block_may_end_one_tile_fill_others_and_begin_another()
    {
        var index = await OpenAsync();
        var leaves = Sample.Hashes("leaf", 0, 600);
        var parents = Sample.Hashes("parent", 0, 2);
        await AppendTilesAsync(index, 1, new TileRun(new TileId(0, 0), 0, leaves[..200]));
        await AppendTilesAsync(
            index,
            2,
            new TileRun(new TileId(0, 0), 200, leaves[200..256]),
            new TileRun(new TileId(0, 1), 0, leaves[256..512]),
            new TileRun(new TileId(0, 2), 0, leaves[512..590]),
            new TileRun(new TileId(0, 2), 78, leaves[590..600]),
            new TileRun(new TileId(1, 0), 0, parents));

        Assert.Equal(leaves[..256], await index.TileAsync(Shard, new TileId(0, 0), default));
        Assert.Equal(leaves[256..512], await index.TileAsync(Shard, new TileId(0, 1), default));
        Assert.Equal(leaves[512..], await index.TileAsync(Shard, new TileId(0, 2), default));
        Assert.Equal(parents, await index.TileAsync(Shard, new TileId(1, 0), default));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1 << 20)]
    [InlineData((1 << 20) + 1)]
    [InlineData((5 << 20) - 1)]
    public async Task A_snapshot_of_any_size_is_kept_whole(int bytes)
    {
        var index = await OpenAsync();
        var snapshot = Bytes(bytes, 1);
        await index.SaveSnapshotAsync(Shard, 7, snapshot, default);
        Assert.Equal(snapshot, await index.ReadSnapshotAsync(Shard, default));
    }

    [Fact]
    public async Task A_snapshot_takes_the_place_of_those_before_it_and_of_no_newer_one()
    {
        var index = await OpenAsync();
        await index.SaveSnapshotAsync(Shard, 5, Bytes(3 << 20, 5), default);
        await index.SaveSnapshotAsync(Shard, 9, Bytes(2 << 20, 9), default);
        Assert.Equal(Bytes(2 << 20, 9), await index.ReadSnapshotAsync(Shard, default));

        // Another process, which is behind.
        await index.SaveSnapshotAsync(Shard, 7, Bytes(100, 7), default);
        Assert.Equal(Bytes(2 << 20, 9), await index.ReadSnapshotAsync(Shard, default));

        // The same height again, after the one that is there was found to be wrong.
        await index.SaveSnapshotAsync(Shard, 9, Bytes(50, 1), default);
        Assert.Equal(Bytes(50, 1), await index.ReadSnapshotAsync(Shard, default));
    }

    private static async Task<List<StatementLine>> PagedAsync(IShardIndex index, string account, int page)
    {
        var lines = new List<StatementLine>();
        var before = ulong.MaxValue;
        while (true)
        {
            var read = await index.StatementAsync(Shard, Sample.Ref(account), before, page, default);
            lines.AddRange(read);
            if (read.Count < page)
            {
                return lines;
            }

            before = read[^1].Index;
        }
    }

    private static async Task<Totals> AsOfAsync(IShardIndex index, ulong height)
    {
        var row = await index.BlockAsync(Shard, height, default);
        var end = row!.FirstIndex + (ulong)row.EntryCount;
        return Assert.Single(await index.StatementAsync(Shard, Sample.Ref("cash"), end, 1, default)).Totals;
    }

    private static ValueTask AppendTilesAsync(IShardIndex index, ulong height, params TileRun[] runs) =>
        index.AppendAsync(Shard, Sample.Empty(height) with { Tiles = runs }, default);

    private static byte[] Bytes(int count, byte seed)
    {
        var bytes = new byte[count];
        for (var i = 0; i < count; i++)
        {
            bytes[i] = (byte)((i * 131) + seed);
        }

        return bytes;
    }
}
