using Synod.Index;
using Synod.Ledger;
using Synod.Runtime;
using Synod.Storage.Contract;

namespace Synod.Storage.Sqlite.Tests;

/// <summary>Only some shards of a process keep many facts in memory.</summary>
public sealed class LargeMemtableTests : IDisposable
{
    private const int PerBlock = 6_000;

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Delete();

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task A_shard_without_a_large_memtable_writes_a_run_sooner(int free, int runs)
    {
        var options = new SegmentOptions { LargeMemtables = new(free) };
        TransactionFact[] facts = [.. Enumerable.Range(0, 3 * PerBlock).Select(FactOf)];
        await using (var index = SqliteShardIndex.Open(_scratch["index.db"], new string('a', 32), SqliteShardIndex.Options, options))
        {
            foreach (var (block, some) in facts.Chunk(PerBlock).Index())
            {
                await index.AppendAsync(Sample.Shard, Sample.Empty((ulong)block + 1, PerBlock) with { Transactions = some }, default);
            }

            Assert.Equal(runs, Directory.GetFiles(_scratch["index"], "*.run", SearchOption.AllDirectories).Length);
            Assert.Equal(2, (await index.FindTransactionsAsync(Sample.Shard, [facts[0].Id, facts[^1].Id], default)).Count);
            Assert.False(options.LargeMemtables.TryTake());
        }

        Assert.Equal(free == 1, options.LargeMemtables.TryTake());
    }

    private static TransactionFact FactOf(int entry) => new(TransactionId.Parse($"t-{entry}"), TransactionFactKind.Created, (ulong)entry);
}
