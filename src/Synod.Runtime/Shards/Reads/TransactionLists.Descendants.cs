namespace Synod.Runtime;

/// <content>The captures and refunds of transactions with a reference. Each names the one before it, so they need no index.</content>
internal sealed partial class TransactionLists
{
    /// <summary>
    /// The entries of the captures and refunds, and of their own refunds, newest first. Null if the filter does not ask for them, or if
    /// there are so many that the list reads the chain page by page instead.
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

        // A refund may have the reference of its original: it is then both found by the term and a descendant.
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

    /// <summary>The entries of a transaction's captures, newest first; null if there are too many to sort.</summary>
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
