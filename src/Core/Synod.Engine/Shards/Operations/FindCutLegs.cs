using System.Runtime.CompilerServices;

namespace Synod.Engine.Shards;

/// <summary>
/// Finds the cross-shard transactions that a sum over all shards counts only in part, so that the sum can be corrected
/// (docs/internals/cross-shard.md, "Sums"). The sum includes each shard's chain up to some position, called the cut. This query returns the
/// legs (this shard's parts of such transactions) that were posted before this shard's cut but decided after the deciding shard's cut, or
/// the reverse.
/// </summary>
/// <param name="Sizes">The cut: for each shard, how many of its entries the sums include.</param>
/// <param name="From">Only legs that were posted at or after this position; null to search a fixed window of blocks around the cut.</param>
/// <param name="Before">Only legs that were posted before this position; null for the end of the chain.</param>
[WireName("find-cut-legs")]
internal sealed record FindCutLegs([Field(1)] ulong[] Sizes, [Field(2)] ulong? From = null, [Field(3)] ulong? Before = null)
    : ShardOperation<PostedLeg[]>
{
    // The size of the window that is searched around the cut, the position up to which a sum includes this shard's chain. A shard posts its
    // part of a cross-shard transaction moments after the decision. The window is larger than what a shard writes in that time, or within
    // the clock skew between shards.
    private const ulong BlocksBefore = 64;
    private const ulong BlocksAfter = 4_096;
    private const ulong EntriesAfter = 65_536;

    internal override async ValueTask<PostedLeg[]> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        var size = Sizes[shard.Key.Number];
        var middle = await shard.Reads.HeightOfAsync(From ?? size, cancellationToken);
        var first = From is null ? middle - Math.Min(middle - 1, BlocksBefore) : middle;
        var last = From is null ? middle + BlocksAfter : ulong.MaxValue;
        var end = From is null ? size + EntriesAfter : Before ?? ulong.MaxValue;

        // Only the matching legs are kept in memory: there may be hundreds of thousands of others.
        var legs = new List<PostedLeg>();
        await foreach (var leg in LegsAsync(shard.Reads.Blocks, first, last, end, cancellationToken))
        {
            if (leg.Position >= From.GetValueOrDefault() && IsSeparated(leg, size))
            {
                legs.Add(leg);
            }
        }

        return [.. legs];
    }

    private bool IsSeparated(PostedLeg leg, ulong size)
    {
        var isPostedBeforeCut = leg.Position < size;
        var isDecidedBeforeCut = leg.Decision < Sizes[leg.Home];
        return isPostedBeforeCut != isDecidedBeforeCut;
    }

    /// <summary>
    /// Returns the legs that are posted in a range of blocks: this shard's parts of cross-shard transactions that other shards have
    /// decided.
    /// </summary>
    /// <param name="first">The height of the first block.</param>
    /// <param name="last">The height of the last block.</param>
    /// <param name="end">Only legs posted before this position in the tree.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    private static async IAsyncEnumerable<PostedLeg> LegsAsync(
        ChosenBlocks blocks, ulong first, ulong last, ulong end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Remembers the legs (this shard's parts of cross-shard transactions) whose preparing entry the scan has passed. A leg is usually
        // prepared a few blocks before it is posted, so this saves most lookups of that entry.
        var held = new Dictionary<ulong, (int Home, ValueList<Asset> Assets)>();
        for (var height = first; height <= last && await blocks.AtAsync(height, cancellationToken) is { } block; height++)
        {
            var position = block.Row.FirstIndex;
            for (var i = 0; i < block.Row.EntryCount && position < end; i++, position++)
            {
                switch (block.Block.IsPosting(i) ? null : block.Block.EntryAt(i))
                {
                    case TransactionPrepared prepared:
                        held.Add(position, (prepared.Home, prepared.Assets));
                        break;
                    case HoldReleased released:
                        held.Remove(released.Position);
                        break;
                    case HoldCommitted committed:
                        if (!held.Remove(committed.Position, out var leg))
                        {
                            var before = await blocks.OfEntryAsync(committed.Position, cancellationToken);
                            if (before.Entry(committed.Position) is TransactionPrepared prepared)
                            {
                                leg = (prepared.Home, prepared.Assets);
                            }
                        }

                        yield return new PostedLeg(
                            position, leg.Home, committed.Decision.Position, committed.Transfers, leg.Assets, committed.EffectiveAt);
                        break;
                }
            }

            if (block.Row.FirstIndex >= end)
            {
                yield break;
            }
        }
    }
}
