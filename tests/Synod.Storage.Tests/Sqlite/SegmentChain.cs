using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;
using Synod.Storage.Contract;
using Synod.Storage.Memory;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>A chain of random blocks, and what an index that has some of them must answer.</summary>
internal sealed class SegmentChain(Random random)
{
    private const int Dates = 50;

    private readonly List<IndexedBlock> _blocks = [];
    private readonly List<TransactionId> _made = [];
    private readonly MerkleFrontier _tree = new();
    private readonly SearchTerm[] _terms = [.. Enumerable.Range(0, 5).Select(i => new SearchTerm($"term {i}"))];
    private ulong _entries;

    public static AccountRef[] Accounts { get; } = [.. Enumerable.Range(0, 12).Select(i => Sample.Ref($"a-{i}"))];

    /// <summary>The block of a height, which is made if it is the next one.</summary>
    public IndexedBlock Block(ulong height)
    {
        while ((ulong)_blocks.Count < height)
        {
            _blocks.Add(Make());
        }

        return _blocks[(int)height - 1];
    }

    /// <summary>What an index with the blocks up to a height knows.</summary>
    public async Task<MemoryShardIndex> ModelAsync(ulong height)
    {
        var model = new MemoryShardIndex();
        for (ulong at = 1; at <= height; at++)
        {
            await model.AppendAsync(Sample.Shard, Block(at), default);
        }

        return model;
    }

    /// <summary>Compares all that an index says of transactions, statements and tiles.</summary>
    public async Task AssertSameAsync(IShardIndex model, IShardIndex index)
    {
        var ids = _made.Append(Sample.Transaction("never")).ToArray();
        var expected = await model.FindTransactionsAsync(Sample.Shard, ids, default);
        var found = await index.FindTransactionsAsync(Sample.Shard, ids, default);
        Assert.Equal(expected.OrderBy(pair => pair.Value.Creation), found.OrderBy(pair => pair.Value.Creation));
        foreach (var account in Accounts)
        {
            Assert.Equal(
                await model.StatementAsync(Sample.Shard, account, ulong.MaxValue, int.MaxValue, default),
                await index.StatementAsync(Sample.Shard, account, ulong.MaxValue, int.MaxValue, default));
            await AssertSameAsync(model, index, account, DatedPlace.End, ulong.MaxValue, int.MaxValue);
        }

        foreach (var term in _terms)
        {
            await AssertSameAsync(model, index, term, _entries, int.MaxValue);
        }

        for (var level = 0; level < 3; level++)
        {
            for (ulong number = 0; number <= _tree.Size / TileId.Width; number++)
            {
                await AssertSameAsync(model, index, new TileId(level, number));
            }
        }
    }

    /// <summary>Compares some of it.</summary>
    public async Task AssertAlikeAsync(IShardIndex model, IShardIndex index)
    {
        var ids = Enumerable.Range(0, 20).Select(_ => _made[random.Next(_made.Count)]).Distinct().ToArray();
        var expected = await model.FindTransactionsAsync(Sample.Shard, ids, default);
        var found = await index.FindTransactionsAsync(Sample.Shard, ids, default);
        Assert.Equal(expected.OrderBy(pair => pair.Value.Creation), found.OrderBy(pair => pair.Value.Creation));

        var account = Accounts[random.Next(Accounts.Length)];
        var before = (ulong)random.NextInt64((long)_entries + 5);
        Assert.Equal(
            await model.StatementAsync(Sample.Shard, account, before, 7, default),
            await index.StatementAsync(Sample.Shard, account, before, 7, default));
        await AssertSameAsync(model, index, _terms[random.Next(_terms.Length)], Math.Min(before, _entries), 7);
        await AssertSameAsync(model, index, new TileId(random.Next(2), before / TileId.Width));
        var place = new DatedPlace(new Timestamp(random.Next(Dates)), (ulong)random.NextInt64((long)_entries + 1));
        await AssertSameAsync(model, index, account, place, random.Next(2) == 0 ? _entries : before, random.Next(5));
        await AssertSameSumsAsync(model, index, place, random.Next(2) == 0 ? _entries : before);
    }

    private static async Task AssertSameAsync(
        IShardIndex model, IShardIndex index, AccountRef account, DatedPlace before, ulong size, int limit)
    {
        var expected = await model.CorrectionsAsync(Sample.Shard, account, before, size, limit, default);
        var found = await index.CorrectionsAsync(Sample.Shard, account, before, size, limit, default);
        Assert.Equal((expected.Debits, expected.Credits), (found.Debits, found.Credits));
        Assert.Equal(expected.Newest, found.Newest);
    }

    private static async Task AssertSameSumsAsync(IShardIndex model, IShardIndex index, DatedPlace before, ulong size)
    {
        AccountRef[] accounts = [.. Accounts.AsEnumerable().Reverse(), new AccountRef(default, Correction.OfNoAccount)];
        var expected = await model.SumCorrectionsAsync(Sample.Shard, accounts, before, size, default);
        var found = await index.SumCorrectionsAsync(Sample.Shard, accounts, before, size, default);
        Assert.Equal(expected.Select(sum => (sum.Debits, sum.Credits)), found.Select(sum => (sum.Debits, sum.Credits)));
    }

    private static async Task AssertSameAsync(IShardIndex model, IShardIndex index, SearchTerm term, ulong before, int limit)
    {
        var expected = await model.FindEntriesAsync(Sample.Shard, term, before, limit, default);
        var found = await index.FindEntriesAsync(Sample.Shard, term, before, limit, default);
        Assert.Equal(expected.From, found.From);
        Assert.Equal(expected.Entries, found.Entries);
    }

    private static async Task AssertSameAsync(IShardIndex model, IShardIndex index, TileId tile) =>
        Assert.Equal(await model.TileAsync(Sample.Shard, tile, default), await index.TileAsync(Sample.Shard, tile, default));

    // Each entry makes a transaction, or ends or reverses one that was made in a block before.
    private IndexedBlock Make()
    {
        var height = (ulong)_blocks.Count + 1;
        var entries = random.Next(1, 30);
        var row = Sample.Row(height) with { FirstIndex = _entries, EntryCount = entries };
        var facts = new List<TransactionFact>();
        var lines = new List<EntryLines>();
        var corrections = new List<Correction>();
        var terms = new List<TermFact>();
        var open = _made.Count;
        for (var i = 0; i < entries; i++, _entries++)
        {
            var id = Sample.Transaction($"t-{_entries}");
            if (open > 0 && random.Next(4) == 0)
            {
                facts.Add(new TransactionFact(_made[random.Next(open)], (TransactionFactKind)random.Next(1, 3), _entries));
            }
            else
            {
                facts.Add(new TransactionFact(id, TransactionFactKind.Created, _entries));
                _made.Add(id);
            }

            // Most entries have none, and some terms are rarer than others.
            terms.AddRange(_terms.Where((_, i) => random.Next(3 << i) == 0).Select(term => new TermFact(term, _entries)));
            foreach (var account in random.GetItems(Accounts, 2).Distinct())
            {
                lines.Add(Sample.Line(account.Id.Value, _entries, _entries, height));
                if (random.Next(3) == 0)
                {
                    var date = new DatedPlace(new Timestamp(random.Next(Dates)), _entries);
                    var posted = new Correction(account.Place, date, false, new Amount((ulong)random.Next(100)), new Amount(height));
                    corrections.Add(posted);
                    corrections.Add(posted with { At = date with { Time = new Timestamp(Dates + (long)height) }, IsTakenBack = true });
                }
            }
        }

        var tiles = _tree.Append([.. Sample.Hashes("leaf", (int)row.FirstIndex, entries)]);
        return new IndexedBlock(row, facts, lines, tiles) { Terms = terms, Corrections = corrections };
    }
}
