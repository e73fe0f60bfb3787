using Synod.Engine.Ports;
using Synod.Index;
using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Blocks of payments that each have an id and a reference, and the checks that an index knows them.</summary>
internal static class GrowingIndex
{
    public static SqliteShardIndex Open(Scratch scratch, SegmentOptions options) =>
        SqliteShardIndex.Open(scratch["index.db"], new string('a', 32), SqliteShardIndex.Options, options);

    public static ShardManifest ManifestIn(Scratch scratch)
    {
        var key = Convert.FromHexString(Scratch.Scalar<string>(scratch["index.db"], "SELECT value FROM meta WHERE name = 'key'"));
        var content = Scratch.Scalar<byte[]>(scratch["index.db"], "SELECT content FROM manifest");
        return ShardManifest.Decode(content, ShardManifest.Seed(SipKey.Read(key), 1));
    }

    public static TransactionId IdOf(ulong entry) => TransactionId.Parse($"t-{entry}");

    public static TermFact ReferenceOf(ulong entry) => new(new SearchTerm($"reference {entry}"), entry);

    public static ulong[] Entries(ulong first, int count) => [.. Enumerable.Range(0, count).Select(i => first + (ulong)i)];

    public static IndexedBlock Block(ulong height, int payments)
    {
        var entries = Entries((height - 1) * (ulong)payments, payments);
        return Sample.Empty(height, payments) with
        {
            Transactions = [.. entries.Select(entry => new TransactionFact(IdOf(entry), TransactionFactKind.Created, entry))],
            Terms = [.. entries.Select(ReferenceOf)],
        };
    }

    /// <summary>Appends blocks up to a height. Each merge ends before the next block, and every eighth block has a snapshot.</summary>
    public static async Task GrowAsync(this SqliteShardIndex index, ulong height, int payments)
    {
        for (var next = await index.HeightAsync(Sample.Shard, default) + 1; next <= height; next++)
        {
            await index.AppendAsync(Sample.Shard, Block(next, payments), default);
            await index.WhenIdleAsync();
            if (next % 8 == 0)
            {
                await index.SaveSnapshotAsync(Sample.Shard, next, new byte[] { 1 }, default);
            }
        }
    }

    /// <summary>Checks that it has the ids of this many entries and no later ones, and the references that were not erased.</summary>
    public static async Task RequireAsync(this SqliteShardIndex index, int entries, params ulong[] erased)
    {
        var places = await index.FindTransactionsAsync(Sample.Shard, [.. Entries(0, entries + 100).Select(IdOf)], default);
        Assert.Equal(entries, places.Count);
        foreach (var entry in Entries(0, entries))
        {
            Assert.Equal(entry, places[IdOf(entry)].Creation);
        }

        foreach (var entry in Entries(0, entries).Where(entry => entry % 7 == 0).Union(erased))
        {
            var found = await index.FindEntriesAsync(Sample.Shard, ReferenceOf(entry).Term, (ulong)entries, 10, default);
            Assert.Equal(erased.Contains(entry) ? [] : [entry], found.Entries);
        }
    }
}
