using System.Collections;
using System.Diagnostics.CodeAnalysis;
using Synod.Engine.Ports;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>An append runs out of memory. The shard answers nothing and saves nothing until it is opened again.</summary>
public sealed class TornIndexTests : IDisposable
{
    private const ulong Saved = 5;
    private const ulong Torn = 9;

    private readonly Scratch _scratch = new();
    private readonly SegmentChain _chain = new(new Random(1));

    public void Dispose() => _scratch.Delete();

    // An append reads the block's transactions to check them, to stage them, and last in its commit.
    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task It_continues_from_its_last_snapshot(int failingRead, bool endsProcess)
    {
        var index = Open();
        await AppendAsync(index, 1, Saved);
        await index.SaveSnapshotAsync(Sample.Shard, Saved, stream => stream.WriteByte(1), default);
        await AppendAsync(index, Saved + 1, Torn - 1);
        var block = _chain.Block(Torn);
        var failing = block with { Transactions = new FailingFacts(block.Transactions, failingRead) };

        await Assert.ThrowsAsync<OutOfMemoryException>(async () => await index.AppendAsync(Sample.Shard, failing, default));

        await Assert.ThrowsAsync<InsufficientMemoryException>(async () => await index.AppendAsync(Sample.Shard, block, default));
        await Assert.ThrowsAsync<InsufficientMemoryException>(
            async () => await index.FindTransactionsAsync(Sample.Shard, [block.Transactions[0].Id], default));
        Assert.Empty(index.Warnings);
        if (endsProcess)
        {
            await index.DisposeAsync();
            index = Open();
        }
        else
        {
            await index.CloseAsync(Sample.Shard, default);
        }

        await using var reopened = index;
        Assert.Equal(Saved, await reopened.HeightAsync(Sample.Shard, default));
        await AppendAsync(reopened, Saved + 1, Torn);
        await _chain.AssertSameAsync(await _chain.ModelAsync(Torn), reopened);
    }

    private SqliteShardIndex Open() => SqliteShardIndex.Open(_scratch["index.db"], new string('a', 32));

    private async Task AppendAsync(SqliteShardIndex index, ulong first, ulong last)
    {
        for (var height = first; height <= last; height++)
        {
            await index.AppendAsync(Sample.Shard, _chain.Block(height), default);
        }
    }

    private sealed class FailingFacts(IReadOnlyList<TransactionFact> facts, int failingRead) : IReadOnlyList<TransactionFact>
    {
        private int _reads;

        public int Count => facts.Count;

        public TransactionFact this[int index] => facts[index];

        [SuppressMessage("Usage", "CA2201", Justification = "It stands for the runtime's own exception.")]
        public IEnumerator<TransactionFact> GetEnumerator() =>
            ++_reads == failingRead ? throw new OutOfMemoryException() : facts.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
