using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Simulation;

/// <summary>Checks that copies of a ledger's chains are a consistent cut, without the product's rule for that.</summary>
internal static class CutChecker
{
    /// <param name="chains">The blocks of each shard, in the order of the shards.</param>
    public static void Check(IEnumerable<IEnumerable<ReadOnlyMemory<byte>>> chains)
    {
        var shards = chains.Select(blocks => blocks.SelectMany(block => BlockCodec.Decode(block).Entries).ToArray()).ToArray();
        foreach (var (entries, entry) in shards.SelectMany(entries => entries, (entries, entry) => (entries, entry)))
        {
            var isMet = entry switch
            {
                TransactionEntry { Agreement: { } agreement } => agreement.Votes.All(vote => Has(vote.Shard, vote.Prepared)),
                HoldEnded ended => Has(((TransactionPrepared)entries[ended.Position]).Home, ended.Decision),
                BooksClosed { IsSettled: true } last => shards.All(all => all.OfType<BooksClosed>().Any(one => one.Before >= last.Before)),
                _ => true,
            };
            if (!isMet)
            {
                throw new SimulationFailedException(Checkers.ChainAudits, $"A backup has {entry}, and lacks an entry that it depends on.");
            }
        }

        bool Has(int shard, EntryReference named) =>
            shards[shard].ElementAtOrDefault((int)named.Position) is { } found && MerkleHash.Leaf(EntryCodec.Encode(found)) == named.Leaf;
    }
}
