using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>The newest chosen blocks of a shard, which are only in memory because its index cannot be written.</summary>
/// <param name="drafts">The blocks, in order.</param>
internal sealed class UnindexedBlocks(IReadOnlyList<BlockDraft> drafts)
{
    /// <summary>No blocks.</summary>
    public static UnindexedBlocks None { get; } = new([]);

    private ILookup<TransactionId, TransactionFact> Facts => field ??= ReadFacts().ToLookup(fact => fact.Id);

    /// <summary>The entry at a position of the tree; null if it is in none of these blocks.</summary>
    public Entry? FindEntry(ulong position) =>
        FindBlock(position) is { } draft ? draft.Block.Entries[(int)(position - draft.FirstIndex)] : null;

    /// <summary>The leaf hash of the entry at a position of the tree; null if it is in none of these blocks.</summary>
    public Hash256? FindLeaf(ulong position) =>
        FindBlock(position) is { } draft ? draft.LeafHashes[(int)(position - draft.FirstIndex)] : null;

    /// <summary>The last attempt at a transaction that these blocks abort; null if they abort none.</summary>
    public AbortedAttempt? FindAbort(TransactionId id) => Facts[id]
        .Where(fact => fact.Kind == TransactionFactKind.Aborted)
        .Select(fact => (AbortedAttempt?)new AbortedAttempt(((TransactionAborted)FindEntry(fact.Index)!).Attempt, fact.Index))
        .LastOrDefault();

    /// <summary>Adds the creations and resolutions in these blocks to the result of a lookup in the index.</summary>
    public Dictionary<TransactionId, TransactionPlace> AddTo(IReadOnlyDictionary<TransactionId, TransactionPlace> indexed)
    {
        var places = indexed.ToDictionary();
        foreach (var (id, kind, position) in Facts.SelectMany(ofTransaction => ofTransaction))
        {
            if (kind == TransactionFactKind.Created)
            {
                places.TryAdd(id, new TransactionPlace(position, Resolution: null, ReversedBy: null));
            }
            else if (kind == TransactionFactKind.Resolved && places.TryGetValue(id, out var place))
            {
                places[id] = place with { Resolution = position };
            }
        }

        return places;
    }

    private BlockDraft? FindBlock(ulong position) =>
        drafts.FirstOrDefault(draft => position >= draft.FirstIndex && position < draft.FirstIndex + (ulong)draft.EntryCount);

    private List<TransactionFact> ReadFacts()
    {
        var facts = new List<TransactionFact>();
        foreach (var draft in drafts)
        {
            foreach (var (i, entry) in draft.Block.Entries.Index())
            {
                IndexEntries.AddFacts(facts, entry, draft.FirstIndex + (ulong)i);
            }
        }

        return facts;
    }
}
