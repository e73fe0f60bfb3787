namespace Synod.Runtime;

/// <summary>
/// Finds the reference of the first transaction behind a capture or a refund: that of the order, also for the refund of a capture. All of
/// them have the same home. An instance serves one request, and reads each original once.
/// </summary>
internal sealed class OriginalReferences(ShardReads shard)
{
    private readonly Dictionary<TransactionId, Reference> _earlier = [];

    /// <summary>Reads ahead the parents of entries, and their parents: a refund of a capture has both.</summary>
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

    /// <summary>The references for the lines of a journal or a statement: each transaction's own, or a capture's original's.</summary>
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

        // A refund's lines keep its own reference, even an empty one, since programs may sum an order's lines by it.
        static bool Inherits(TransactionEntry entry) => entry.Reference == default && entry.Additions?.Capture is not null;
    }

    /// <summary>The reference, which may be empty; null if the entry is neither a capture nor a refund.</summary>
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
