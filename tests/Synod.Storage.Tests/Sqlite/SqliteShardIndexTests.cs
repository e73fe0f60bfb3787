using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>What the index file does when it is damaged or full. What it does otherwise is in the contract.</summary>
public sealed class SqliteShardIndexTests : IAsyncLifetime
{
    private static readonly ShardKey Shard = Sample.Shard;
    private static readonly string StoreId = new('a', 32);

    private readonly Scratch _scratch = new();

    private string Path => _scratch["index.db"];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _scratch.Delete();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_full_group_of_rows_keeps_its_last_checkpoint_and_those_at_and_before_a_required_one()
    {
        await using (var written = SqliteShardIndex.Open(Path, StoreId))
        {
            for (var height = 1UL; height <= 130; height++)
            {
                await written.AppendAsync(Shard, Sample.Empty(height) with { IsCheckpointOptional = height is not (1 or 100) }, default);
            }
        }

        await using var index = SqliteShardIndex.Open(Path, StoreId);
        for (var height = 1UL; height <= 130; height++)
        {
            var (row, isKept) = (Sample.Row(height), height is 1 or 64 or 99 or 100 or >= 128);
            Assert.Equal(isKept ? row : row with { Checkpoint = "" }, await index.BlockAsync(Shard, height, default));
        }
    }

    [Fact]
    public async Task A_leaders_rows_are_saved_up_to_a_signed_block_and_a_late_checkpoint_at_once()
    {
        await using var index = SqliteShardIndex.Open(Path, StoreId);
        await using var auditor = SqliteShardIndex.OpenToRead(Path, StoreId);
        await AppendAsync(1, 10);
        await index.KeepCheckpointAsync(Shard, 10, "late", default);
        await index.KeepCheckpointAsync(Shard, 10, "later", default);
        Assert.Equal("late", (await auditor.BlockAsync(Shard, 10, default))!.Checkpoint);

        await AppendAsync(11, 70);

        Assert.Equal(64UL, await auditor.HeightAsync(Shard, default));
        Assert.Equal(Sample.Row(64), await auditor.BlockAsync(Shard, 64, default));

        async Task AppendAsync(ulong first, ulong last)
        {
            for (var height = first; height <= last; height++)
            {
                var block = Sample.Empty(height) with { IsCheckpointOptional = true, IsCheckpointDeferred = height != 64 };
                await index.AppendAsync(Shard, height == 64 ? block : block with { Row = block.Row with { Checkpoint = "" } }, default);
            }
        }
    }

    [Fact]
    public async Task A_full_disk_stops_appends_and_leaves_whole_blocks()
    {
        ulong height = 0;
        await using (var index = SqliteShardIndex.Open(
            Path, StoreId, SqliteShardIndex.Options with { MaxPageCount = 30 }, new SegmentOptions()))
        {
            var error = await Assert.ThrowsAsync<StoreException>(async () =>
            {
                while (true)
                {
                    await index.AppendAsync(Shard, Block(height + 1), default);
                    height++;
                }
            });
            Assert.Contains("the disk is full", error.Message, StringComparison.Ordinal);
            Assert.InRange(height, 3ul, 1_000ul);
            await AssertWholeAsync(index, height);
            await Assert.ThrowsAsync<StoreException>(() => index.SaveSnapshotAsync(Shard, height, new byte[4 << 20], default).AsTask());
            Assert.Null(await index.ReadSnapshotAsync(Shard, default));
        }

        // The blocks that the full disk lost are appended again, over any of their rows that were written.
        await using var roomy = SqliteShardIndex.Open(Path, StoreId);
        var kept = await roomy.HeightAsync(Shard, default);
        Assert.InRange(kept, 0ul, height);
        while (kept <= height)
        {
            await roomy.AppendAsync(Shard, Block(++kept), default);
        }

        await AssertWholeAsync(roomy, height + 1);
    }

    [Fact]
    public async Task A_damaged_file_is_reported_as_derived_data_and_can_be_deleted()
    {
        await using (var index = SqliteShardIndex.Open(Path, StoreId))
        {
            for (ulong height = 1; height <= 20; height++)
            {
                await index.AppendAsync(Shard, Block(height), default);
            }
        }

        var page = Scratch.Scalar<long>(Path, "SELECT rootpage FROM sqlite_schema WHERE name = 'block'");
        var size = Scratch.Scalar<long>(Path, "PRAGMA page_size");
        using (var file = File.OpenHandle(Path, FileMode.Open, FileAccess.Write))
        {
            RandomAccess.Write(file, Enumerable.Repeat((byte)0xEE, (int)size).ToArray(), (page - 1) * size);
        }

        AssertDerived();
        File.Delete(Path);
        await using var again = SqliteShardIndex.Open(Path, StoreId);
        Assert.Equal(0ul, await again.HeightAsync(Shard, default));
    }

    [Fact]
    public async Task A_file_that_is_no_index_of_this_store_is_reported_as_derived_data()
    {
        File.WriteAllText(Path, "garbage garbage garbage");
        AssertDerived();
        File.Delete(Path);

        await SqliteShardIndex.Open(Path, new string('b', 32)).DisposeAsync();
        AssertDerived();
        Scratch.Sql(Path, "UPDATE meta SET value = $store WHERE name = 'store'", ("$store", StoreId));
        await SqliteShardIndex.Open(Path, StoreId).DisposeAsync();

        Scratch.Sql(Path, "UPDATE meta SET value = '1' WHERE name = 'format'");
        AssertDerived();
    }

    [Fact]
    public async Task The_log_of_a_deleted_file_is_not_played_into_the_new_one()
    {
        await using (var index = SqliteShardIndex.Open(Path, StoreId))
        {
            await index.AppendAsync(Shard, Block(1), default);
            File.Copy(Path + "-wal", Path + "-kept");
        }

        File.Delete(Path);
        File.Move(Path + "-kept", Path + "-wal");
        await using var again = SqliteShardIndex.Open(Path, StoreId);
        Assert.Equal(0ul, await again.HeightAsync(Shard, default));
    }

    [Fact]
    public async Task A_row_that_makes_no_sense_is_reported()
    {
        await using (var before = SqliteShardIndex.Open(Path, StoreId))
        {
            await before.AppendAsync(Shard, Block(1), default);
        }

        Scratch.Sql(Path, "UPDATE block SET hash = x'00'");
        await using var index = SqliteShardIndex.Open(Path, StoreId);
        var error = await Assert.ThrowsAsync<CorruptRecordException>(() => index.BlockAsync(Shard, 1, default).AsTask());
        Assert.Contains("derived from the chain", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_block_that_contradicts_the_index_is_reported_and_not_appended()
    {
        await using var index = SqliteShardIndex.Open(Path, StoreId);
        await index.AppendAsync(Shard, Block(1), default);
        IndexedBlock[] contradictions =
        [
            Sample.Empty(2) with { Transactions = [new(Sample.Transaction("t-1"), TransactionFactKind.Created, 9)] },
            Sample.Empty(2) with { Transactions = [new(Sample.Transaction("t-99"), TransactionFactKind.Resolved, 9)] },
            Sample.Empty(2) with { Lines = [Sample.Line("cash", 0, 1, 1)] },
            Sample.Empty(2) with { Tiles = [new(new TileId(0, 0), 50, Sample.Hashes("leaf", 0, 1))] },
            Sample.Empty(2) with { Tiles = [new(new TileId(0, 0), 19, Sample.Hashes("leaf", 0, 1))] },
            Sample.Empty(2) with { Tiles = [new(new TileId(0, 1), 20, Sample.Hashes("leaf", 0, 1))] },
        ];
        foreach (var block in contradictions)
        {
            await Assert.ThrowsAsync<CorruptRecordException>(() => index.AppendAsync(Shard, block, default).AsTask());
            await AssertWholeAsync(index, 1);
        }

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => index.AppendAsync(Shard, Sample.Empty(2) with { Lines = [Sample.Line("cash", long.MaxValue, 1, 1)] }, default).AsTask());
        await index.AppendAsync(Shard, Block(2), default);
    }

    [Fact]
    public async Task An_index_that_an_older_program_began_says_from_where_on_entries_can_be_found()
    {
        var term = SearchTerm.Of(Reference.Parse("r"));
        SipKey key;
        await using (var index = SqliteShardIndex.Open(Path, StoreId))
        {
            key = index.Segments.Key;
            await index.AppendAsync(Shard, Block(1), default);
        }

        // Imitates an older index: it has no search terms, and its manifest lacks TermsFrom.
        var seed = ShardManifest.Seed(key, 1);
        var manifest = ShardManifest.Decode(Scratch.Scalar<byte[]>(Path, "SELECT content FROM manifest"), seed);
        Assert.Equal(0ul, manifest.TermsFrom);
        Scratch.Sql(Path, "UPDATE manifest SET content = $new", ("$new", (manifest with { TermsFrom = null }).Encode(seed)));

        for (var opening = 0; opening < 2; opening++)
        {
            await using var index = SqliteShardIndex.Open(Path, StoreId);
            await index.AppendAsync(Shard, Block(2) with { Terms = [new TermFact(term, 25)] }, default);
            var found = await index.FindEntriesAsync(Shard, term, 40, 10, default);
            Assert.Equal((20ul, 25ul), (found.From, Assert.Single(found.Entries)));
            Assert.Equal(7ul, (await index.FindEntriesAsync(Shard, term, 7, 10, default)).From);
        }
    }

    [Fact]
    public async Task The_note_of_drops_outlasts_a_restart_and_counts_only_for_its_origin()
    {
        await using (var written = SqliteShardIndex.Open(Path, StoreId))
        {
            Assert.Equal(0ul, await written.ReadDroppedAsync("a/synod/0", default));
            await written.NoteDroppedAsync("a/synod/0", 7, default);
            await written.NoteDroppedAsync("a/synod/0", 9, default);
        }

        await using var index = SqliteShardIndex.Open(Path, StoreId);

        Assert.Equal((9ul, 0ul), (await index.ReadDroppedAsync("a/synod/0", default), await index.ReadDroppedAsync("b/synod/0", default)));
    }

    [Fact]
    public async Task A_dropped_shard_leaves_no_bytes_and_its_neighbour_stays()
    {
        var other = new ShardKey(LedgerName.Parse("bank-0"), 0);

        // As an earlier version wrote it.
        await using (var index = SqliteShardIndex.Open(Path, StoreId, SqliteShardIndex.Options with { OverwritesDeleted = false }, new()))
        {
            await FillAsync(index, Shard, "leaver");
            await FillAsync(index, other, "stayer");
        }

        for (var start = 0; start < 2; start++)
        {
            await using var index = SqliteShardIndex.Open(Path, StoreId);
            Assert.Equal(start == 0 ? 1ul : 0, await index.HeightAsync(Shard, default));

            await index.DropAsync(Shard, default);

            await Assert.ThrowsAsync<UnavailableException>(async () => await index.SnapshotAsync(Shard, default));
            Assert.Null(await index.BlockAsync(Shard, 1, default));
            Assert.Equal((false, true), (Holds([.. "leaver"u8]), Holds([.. "stayer"u8])));
            Assert.Equal(1ul, await index.HeightAsync(other, default));
            Assert.Single(await index.FindAbortsAsync(other, [Sample.Transaction("stayer-7")], default));
        }

        bool Holds(byte[] text) => Directory.GetFiles(System.IO.Path.GetDirectoryName(Path)!, "*", SearchOption.AllDirectories)
            .Any(file => LiveFile.Read(file).AsSpan().IndexOf(text) >= 0);

        static async Task FillAsync(SqliteShardIndex index, ShardKey shard, string name)
        {
            var aborts = Enumerable.Range(0, 2_000)
                .Select(i => new TransactionFact(Sample.Transaction($"{name}-{i}"), TransactionFactKind.Aborted, (ulong)i));
            await index.AppendAsync(shard, Sample.Empty(1) with { Transactions = [.. aborts] }, default);
            await index.SaveSnapshotAsync(shard, 1, file => file.Write(System.Text.Encoding.ASCII.GetBytes(name)), default);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_shard_that_is_closed_during_the_disposal_is_saved_whole(int closed)
    {
        ShardKey[] shards = [Shard, new(Shard.Ledger, Shard.Number + 1)];
        var index = SqliteShardIndex.Open(Path, StoreId);
        foreach (var shard in shards)
        {
            await index.AppendAsync(shard, Sample.Empty(1) with { Lines = [Sample.Line("cash", 0, 1, 0)] }, default);
        }

        Task? closing = null;
        index.BeforeSave = _ =>
        {
            index.BeforeSave = _ => default;
            closing = index.CloseAsync(shards[closed], default).AsTask();
            return default;
        };
        await index.DisposeAsync();
        await closing!;

        await using var reopened = SqliteShardIndex.Open(Path, StoreId);
        foreach (var shard in shards)
        {
            Assert.Single(await reopened.StatementAsync(shard, Sample.Ref("cash"), ulong.MaxValue, 10, default));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_closed_shard_keeps_its_rows_and_its_saved_files_and_no_others(ulong saved)
    {
        await using var index = SqliteShardIndex.Open(Path, StoreId);
        await AppendAsync(1, saved);
        await (saved > 0 ? index.SaveSnapshotAsync(Shard, saved, new byte[] { 1 }, default) : default);
        await index.CloseAsync(Shard, default);
        var files = Files();
        Assert.Equal(saved > 0, files.Length > 0);

        for (var waking = 0; waking < 2; waking++)
        {
            Assert.Equal(saved, await index.HeightAsync(Shard, default));
            await AppendAsync(saved + 1, 4);
            Assert.Equal(4, (await index.StatementAsync(Shard, Sample.Ref("cash"), ulong.MaxValue, 10, default)).Count);
            Assert.NotEqual(files, Files());

            await index.CloseAsync(Shard, default);

            Assert.Equal(files, Files());
            Assert.Equal(0, index.Segments.OpenFiles.Count);
            Assert.Equal(Sample.Row(4), await index.BlockAtAsync(Shard, Timestamp.Max, default));
        }

        string[] Files() => Directory.Exists(_scratch["index"]) ? [.. Directory.GetFiles(_scratch["index"]).Order()] : [];

        async Task AppendAsync(ulong first, ulong last)
        {
            for (var height = first; height <= last; height++)
            {
                var entry = Sample.Row(height).FirstIndex;
                var block = Sample.Empty(height) with
                {
                    Lines = [Sample.Line("cash", entry, height, 0)],
                    Tiles = [new(new TileId(0, 0), (int)entry, Sample.Hashes("leaf", (int)entry, 3))],
                };
                await index.AppendAsync(Shard, block, default);
            }
        }
    }

    [Fact]
    public async Task Aborts_of_an_earlier_process_and_of_this_one_pass_the_filter()
    {
        TransactionId[] ids = [Sample.Transaction("earlier"), Sample.Transaction("later"), Sample.Transaction("never")];
        for (var number = 0u; number < 2; number++)
        {
            await using var index = SqliteShardIndex.Open(Path, StoreId);
            TransactionFact abort = new(ids[number], TransactionFactKind.Aborted, number);
            await index.AppendAsync(Shard, Sample.Empty(number + 1) with { Transactions = [abort] }, default);

            var found = await index.FindAbortsAsync(Shard, ids, default);
            Assert.Equal(ids.Take((int)number + 1), found.OrderBy(one => one.Value).Select(one => one.Key));
        }
    }

    [Theory]
    [InlineData(IndexReader.SelectShard)]
    [InlineData(IndexReader.SelectAborted)]
    [InlineData(IndexReader.SelectAbortedIds)]
    [InlineData(IndexReader.SelectManifest)]
    [InlineData(IndexReader.ByHeight)]
    [InlineData(IndexReader.FromHeight)]
    [InlineData(IndexReader.ByEntry)]
    [InlineData(IndexReader.ByTime)]
    public async Task No_read_looks_at_more_rows_than_it_returns(string sql)
    {
        await SqliteShardIndex.Open(Path, StoreId).DisposeAsync();
        using var session = new SqliteSession(Path, SqliteShardIndex.Options, writes: false);
        using var plan = session.Query("EXPLAIN QUERY PLAN " + sql);
        while (plan.Read())
        {
            Assert.DoesNotContain("SCAN", plan.Text(3), StringComparison.Ordinal);
            Assert.DoesNotContain("TEMP", plan.Text(3), StringComparison.Ordinal);
        }
    }

    private static IndexedBlock Block(ulong height)
    {
        var row = Sample.Row(height, 20);
        var entries = Enumerable.Range(0, 20).Select(i => row.FirstIndex + (ulong)i).ToList();
        return new IndexedBlock(
            row,
            [.. entries.Select(entry => new TransactionFact(Sample.Transaction($"t-{entry}"), TransactionFactKind.Created, entry))],
            [.. entries.Select(entry => Sample.Line("cash", entry, entry, 1))],
            [.. entries.Select(entry => new TileRun(
                new TileId(0, entry / TileId.Width), (int)(entry % TileId.Width), Sample.Hashes("leaf", (int)entry, 1)))]);
    }

    private static async Task AssertWholeAsync(SqliteShardIndex index, ulong height)
    {
        Assert.Equal(height, await index.HeightAsync(Shard, default));
        Assert.Null(await index.BlockAsync(Shard, height + 1, default));
        var lines = await index.StatementAsync(Shard, Sample.Ref("cash"), ulong.MaxValue, int.MaxValue, default);
        Assert.Equal((int)height * 20, lines.Count);
        var ids = Enumerable.Range(0, ((int)height + 1) * 20).Select(i => Sample.Transaction($"t-{i}")).ToList();
        Assert.Equal((int)height * 20, (await index.FindTransactionsAsync(Shard, ids, default)).Count);
        var last = (height * 20) - 1;
        Assert.Equal(
            Sample.Hashes("leaf", (int)(last - (last % TileId.Width)), (int)(last % TileId.Width) + 1),
            await index.TileAsync(Shard, new TileId(0, last / TileId.Width), default));
    }

    private void AssertDerived()
    {
        var error = Assert.Throws<CorruptRecordException>(() => SqliteShardIndex.Open(Path, StoreId));
        Assert.Contains("derived from the chain", error.Message, StringComparison.Ordinal);
    }
}
