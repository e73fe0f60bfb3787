using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>The erasures that a rebuild of an index has met.</summary>
public class RebuildErasuresTests
{
    [ThreadedFact]
    public async Task Metadata_that_is_indexed_while_its_erasure_is_noted_is_left_out_or_spoils_the_pass()
    {
        // Its bit is far from the first, so noting it takes a while.
        const ulong Entry = 20_000_000;
        var record = new MetadataErased(new MetadataOwner(TransactionId.Parse("gift")), [Entry]);
        for (var round = 0; round < 50; round++)
        {
            var erasures = new RebuildErasures();
            using var start = new Barrier(2);
            var indexing = RealThreads.Run(() =>
            {
                start.SignalAndWait();
                return Task.FromResult(erasures.TryIndex(Entry));
            });
            start.SignalAndWait();
            erasures.Add(record);

            Assert.Equal(await indexing, erasures.HasErasedTerms);
        }
    }
}
