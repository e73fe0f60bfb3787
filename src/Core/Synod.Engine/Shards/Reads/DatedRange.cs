using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>The entries that a list by effective date has yet to scan.</summary>
/// <param name="Shard">The shard that is read.</param>
/// <param name="Account">Only the entries of this account of the shard; null for all entries.</param>
/// <param name="Start">The inclusive start, in the order of effective dates.</param>
/// <param name="Before">The exclusive end.</param>
/// <param name="Size">The size of the tree that is read.</param>
internal sealed record DatedRange(ShardReads Shard, AccountRef? Account, DatedPlace Start, DatedPlace Before, ulong Size)
{
    private const int Sample = 128;

    /// <summary>
    /// Estimates the number of entries from the index alone: those recorded in the range, and those with an explicit effective date in it.
    /// An account's share of each is extrapolated from its newest ones.
    /// </summary>
    public async ValueTask<double> EstimateEntriesAsync(CancellationToken cancellationToken)
    {
        if (!Start.IsBefore(Before))
        {
            return 0;
        }

        var first = await Shard.RecordedBeforeAsync(Start, Size, cancellationToken);
        var end = await Shard.RecordedBeforeAsync(Before, Size, cancellationToken);
        var datedEnd = await DatedBeforeAsync(Before);
        double recorded = end - first;
        var dated = datedEnd - await DatedBeforeAsync(Start);
        if (Account is not { } account)
        {
            return recorded + dated;
        }

        var lines = await Shard.Index.StatementAsync(Shard.Key, account, end, Sample, cancellationToken);
        var lineCount = lines.Count(line => line.Index >= first);
        var corrections = (await Shard.Index.CorrectionsAsync(Shard.Key, account, Before, Size, Sample, cancellationToken)).Newest;
        var correctionCount = corrections.Count(correction => !correction.At.IsBefore(Start));
        var ownRecorded = lineCount < Sample ? lineCount : recorded * Sample / (end - lines[^1].Index);
        var ownDated = correctionCount < Sample
            ? correctionCount
            : dated * Sample / (datedEnd - await DatedBeforeAsync(corrections[^1].At));
        return ownRecorded + ownDated;

        // Newer entries are counted too, since leaving them out is slow.
        async ValueTask<double> DatedBeforeAsync(DatedPlace place) => (double)(await Shard.Index.CorrectionsAsync(
            Shard.Key, ShardReads.AllDated, place, ulong.MaxValue, limit: 0, cancellationToken)).Debits;
    }
}
