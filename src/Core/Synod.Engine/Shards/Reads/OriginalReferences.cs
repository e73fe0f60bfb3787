namespace Synod.Engine.Shards;

/// <summary>
/// Finds the reference of the original transaction behind a refund or a capture (a partial posting of a pending transaction). It follows
/// the links to the very first transaction, so the refund of a capture gets the reference of the pending transaction. All these
/// transactions are on the same shard. An instance serves one request, and caches each reference that it has read.
/// </summary>
internal sealed class OriginalReferences(ShardReads shard)
{
    private readonly Dictionary<TransactionId, Reference> _earlier = [];

    /// <summary>
    /// Prefetches the transactions that the entries refund or capture (post in part). It also prefetches the transactions behind those,
    /// since the refund of a capture is two steps from its original.
    /// </summary>
    public async ValueTask PrefetchAsync(IEnumerable<TransactionEntry?> entries, CancellationToken cancellationToken)
    {
        var parents = await shard.CreationsOfAsync(UnknownParentsOf(entries), cancellationToken);
        var grandparents = await shard.CreationsOfAsync(UnknownParentsOf(parents.Values), cancellationToken);
        foreach (var (id, creation) in grandparents.Concat(parents))
        {
            var reference = creation.Reference;
            if (creation.Parent is not { } parent || _earlier.TryGetValue(parent, out reference))
            {
                _earlier[id] = reference;
            }
        }

        TransactionId[] UnknownParentsOf(IEnumerable<TransactionEntry?> children) =>
            [.. children.Select(child => child?.Parent).OfType<TransactionId>().Where(id => !_earlier.ContainsKey(id)).Distinct()];
    }

    /// <summary>
    /// Returns the reference to show on each transaction's journal or statement lines. That is normally its own reference. A capture (a
    /// partial posting of a pending transaction) that has none shows the pending transaction's.
    /// </summary>
    public async ValueTask<Dictionary<TransactionId, Reference>> ForLinesAsync(
        IReadOnlyCollection<TransactionEntry> entries, CancellationToken cancellationToken)
    {
        await PrefetchAsync(entries.Where(Inherits), cancellationToken);
        var references = new Dictionary<TransactionId, Reference>();
        foreach (var entry in entries)
        {
            references[entry.Id] = Inherits(entry) ? await OfAsync(entry, cancellationToken) ?? default : entry.Reference;
        }

        return references;

        // A refund does not inherit a reference, even if its own is empty, because clients may add up the lines that share a reference.
        static bool Inherits(TransactionEntry entry) => entry.Reference == default && entry.Additions?.Capture is not null;
    }

    /// <summary>
    /// Returns the original transaction's reference, which may be empty; null if the entry is neither a capture nor a refund.
    /// </summary>
    public async ValueTask<Reference?> OfAsync(TransactionEntry entry, CancellationToken cancellationToken)
    {
        if (entry.Parent is not { } parent)
        {
            return null;
        }

        var passed = new List<TransactionId>();
        Reference reference;
        while (!_earlier.TryGetValue(parent, out reference))
        {
            passed.Add(parent);
            var creation = (await shard.CreationsOfAsync([parent], cancellationToken))[parent];
            if (creation.Parent is not { } next)
            {
                reference = creation.Reference;
                break;
            }

            parent = next;
        }

        passed.ForEach(id => _earlier[id] = reference);
        return reference;
    }
}
