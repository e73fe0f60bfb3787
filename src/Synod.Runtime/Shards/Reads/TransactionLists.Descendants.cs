namespace Synod.Runtime;

/// <content>
/// Finds the captures (partial postings) and refunds of the transactions with a given reference. Each capture or refund links to the
/// previous one, so they need no index.
/// </content>
internal sealed partial class TransactionLists
{
    /// <summary>
    /// Serves a filter that asks for the captures (partial postings) and refunds of the transactions with a given reference. Returns their
    /// positions, newest first. Returns null if the filter has no such condition, or if there are so many that the list must scan the chain
    /// instead.
    /// </summary>
    private async ValueTask<IReadOnlyList<ulong>?> FewDescendantsAsync(
        TransactionFilter filter, ulong size, CancellationToken cancellationToken)
    {
        if (filter.OriginalReference == default)
        {
            return null;
        }

        var term = SearchTerm.Of(filter.OriginalReference);
        var originals = await shard.Index.FindEntriesAsync(shard.Key, term, size, MaxSorted + 1, cancellationToken);
        if (originals.From > 0 || originals.Entries.Count > MaxSorted)
        {
            return null;
        }

        await shard.Blocks.PrefetchAsync([.. originals.Entries], cancellationToken);

        // A refund may carry the same reference as its original, and is then reached twice. The set removes such duplicates.
        var parents = new Queue<ulong>(originals.Entries);
        var descendants = new HashSet<ulong>();
        while (parents.TryDequeue(out var parent))
        {
            foreach (var newest in await shard.NewestChildrenAsync(parent, cancellationToken))
            {
                var child = newest;
                while (child is { } index && descendants.Add(index))
                {
                    if (descendants.Count > ShardReads.MaxLookedAt)
                    {
                        return null;
                    }

                    parents.Enqueue(index);
                    var additions = (await shard.Blocks.OfEntryAsync(index, cancellationToken)).Entry(index).Additions;
                    child = additions?.Capture?.Previous ?? additions?.Refund?.Previous;
                }
            }
        }

        return [.. descendants.Where(index => index < size).OrderDescending()];
    }

    /// <summary>
    /// Returns the positions of a pending transaction's captures (partial postings), newest first; null if there are too many to sort.
    /// </summary>
    private async ValueTask<IReadOnlyList<ulong>?> FewCapturesAsync(TransactionId pending, ulong size, CancellationToken cancellationToken)
    {
        var captures = new List<ulong>();
        await foreach (var capture in shard.CapturesAsync(pending, size, size, cancellationToken))
        {
            if (captures.Count == MaxSorted)
            {
                return null;
            }

            captures.Add(capture);
        }

        return captures;
    }
}
