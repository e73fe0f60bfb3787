using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Search terms that were erased are in no file of the index, and all others are found as before.</summary>
public sealed class ErasedTermTests : IDisposable
{
    private const int Blocks = 60;
    private const int PerBlock = 5;

    // Small runs, so that some are merged before and after.
    private static readonly SegmentOptions Small = new(TableRecords: 64);
    private static readonly SearchTerm Common = Term("note", "books");

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    [Fact]
    public async Task Erased_terms_are_in_no_file_and_others_are_found()
    {
        var left = Enumerable.Range(0, Blocks * PerBlock).Select(entry => (ulong)entry).ToHashSet();
        await using (var index = Open())
        {
            await AppendAsync(index, 0, Blocks / 2);
            await EraseAsync(index, left, 0, 1, 7, 8, 9, 149);
            await AppendAsync(index, Blocks / 2, Blocks);
            await EraseAsync(index, left, 7, 10, 150, 151, 152, 299);
            await RequireAsync(index, left);
        }

        await using var again = Open();
        await RequireAsync(again, left);
        foreach (var erased in Enumerable.Range(0, Blocks * PerBlock).Select(entry => (ulong)entry).Except(left))
        {
            Assert.False(IsInFiles(again, Common, erased), $"entry {erased}");
            Assert.False(IsInFiles(again, Own(erased), erased), $"entry {erased}");
        }

        Assert.True(IsInFiles(again, Common, 2));
        Assert.True(IsInFiles(again, Own(2), 2));
    }

    [Fact]
    public async Task A_scan_erases_the_terms_that_are_not_kept_from_runs_and_memory()
    {
        const ulong Kept = 100;
        ulong[] erased = [0, 1, 150, (Blocks * PerBlock) - 1];
        await using (var index = Open())
        {
            await AppendAsync(index, 0, Blocks);
            var none = erased.Select(entry => new KeptTerms(IdOf(entry), entry, []));
            await index.EraseOtherTermsAsync(Sample.Shard, [.. none, new(IdOf(Kept), Kept, [Common, Own(Kept)])], default);
        }

        await using var again = Open();
        await RequireAsync(again, [.. Enumerable.Range(0, Blocks * PerBlock).Select(entry => (ulong)entry).Except(erased)]);
        Assert.DoesNotContain(erased, entry => IsInFiles(again, Common, entry) || IsInFiles(again, Own(entry), entry));
    }

    private static SearchTerm Term(string key, string value) => SearchTerm.Of(KeyValuePair.Create(key, value));

    private static SearchTerm Own(ulong entry) => Term("name", $"Ada {entry}");

    private static TransactionId IdOf(ulong entry) => TransactionId.Parse($"t-{entry}");

    private static async Task AppendAsync(SqliteShardIndex index, int from, int to)
    {
        for (var block = from; block < to; block++)
        {
            var entries = Enumerable.Range(block * PerBlock, PerBlock).Select(entry => (ulong)entry).ToArray();
            await index.AppendAsync(Sample.Shard, Sample.Empty((ulong)block + 1, PerBlock) with
            {
                Transactions = [.. entries.Select(entry => new TransactionFact(IdOf(entry), TransactionFactKind.Created, entry))],
                Terms = [.. entries.SelectMany(entry => new[] { new TermFact(Common, entry), new TermFact(Own(entry), entry) })],
            }, default);
        }
    }

    private static async Task EraseAsync(SqliteShardIndex index, HashSet<ulong> left, params ulong[] entries)
    {
        left.ExceptWith(entries);
        foreach (var entry in entries)
        {
            await index.EraseTermsAsync(Sample.Shard, [new TermFact(Common, entry), new TermFact(Own(entry), entry)], default);
        }
    }

    private static async Task RequireAsync(SqliteShardIndex index, HashSet<ulong> left)
    {
        const ulong End = Blocks * PerBlock;
        Assert.Equal(left.OrderDescending(), (await index.FindEntriesAsync(Sample.Shard, Common, End, 1_000, default)).Entries);
        Assert.Equal(left.OrderDescending().Take(100), (await index.FindEntriesAsync(Sample.Shard, Common, End, 100, default)).Entries);
        for (ulong entry = 0; entry < End; entry++)
        {
            var found = (await index.FindEntriesAsync(Sample.Shard, Own(entry), End, 10, default)).Entries;
            Assert.Equal(left.Contains(entry) ? [entry] : [], found);
        }

        var ids = Enumerable.Range(0, (int)End).Select(entry => IdOf((ulong)entry)).ToArray();
        var places = await index.FindTransactionsAsync(Sample.Shard, ids, default);
        Assert.Equal(Enumerable.Range(0, (int)End).Select(entry => (ulong)entry), ids.Select(id => places[id].Creation));
    }

    private SqliteShardIndex Open() => SqliteShardIndex.Open(_scratch["index.db"], new string('a', 32), SqliteShardIndex.Options, Small);

    private bool IsInFiles(SqliteShardIndex index, SearchTerm term, ulong entry)
    {
        var key = new TermRecords(index.Segments.Key).KeyOf(term, TermRecords.PartOf(entry));
        var record = new byte[FactRecord.Bytes];
        FactRecord.Write([FactRecord.Of(key, TransactionFactKind.Created, entry)], record);
        return Directory.EnumerateFiles(_scratch["index"]).Any(path => LiveFile.Read(path).AsSpan().IndexOf(record) >= 0);
    }
}
