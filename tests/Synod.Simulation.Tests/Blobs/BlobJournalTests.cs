using Synod.Index;

namespace Synod.Simulation.Tests;

public class BlobJournalTests
{
    [SimulatedFact]
    public Task Records_of_any_size_are_read_across_pages()
    {
        var files = new ShardFiles(new CountedBlobs().Open().BlobsOf(MadeChain.Shard), new PageCache(new MemoryPages(), 16 << 20));
        using var journal = new Journal(files.Create());
        var blocks = Enumerable.Range(1, 3_000).Select(n => (Height: (ulong)n, Facts: n % 1_001 == 0 ? 5_000 : n % 5)).ToArray();
        foreach (var (height, facts) in blocks)
        {
            journal.Stage(height, new FactRecord[facts], []);
            journal.CountStaged();
        }

        Assert.Equal(blocks, journal.Read().Select(block => (block.Height, block.Facts.Length)));
        return Task.CompletedTask;
    }
}
