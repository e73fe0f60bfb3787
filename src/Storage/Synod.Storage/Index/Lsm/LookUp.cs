using System.Collections.ObjectModel;
using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// A lookup that found nothing. The caller passes it back with the block that creates its transactions. The append then reuses the sorted
/// keys, and searches only the facts added since.
/// </summary>
/// <param name="tree">The tree that was searched.</param>
/// <param name="keys">The transactions' keys. The lookup takes ownership of them.</param>
/// <param name="at"><see cref="FactTree.RunsWritten"/> when it was searched.</param>
internal sealed class LookUp(FactTree tree, OrderedKeys keys, long at)
    : ReadOnlyDictionary<TransactionId, TransactionPlace>(ReadOnlyDictionary<TransactionId, TransactionPlace>.Empty), IDisposable
{
    private OrderedKeys? _keys = keys;

    /// <summary>The tree's count of written runs at the lookup; null for another tree.</summary>
    public long? UnknownAt(FactTree of) => of == tree ? at : null;

    /// <summary>
    /// The keys, if the block's facts name exactly these transactions in the same order; otherwise null. The caller disposes of them. They
    /// are returned only once, so the retry of a failed append computes them again.
    /// </summary>
    public OrderedKeys? TakeKeys(ReadOnlySpan<TransactionFact> facts)
    {
        if (Interlocked.Exchange(ref _keys, null) is not { } taken)
        {
            return null;
        }

        var ids = taken.Ids;
        var same = 0;
        while (same < facts.Length && same < ids.Length && facts[same].Id == ids[same])
        {
            same++;
        }

        if (same == facts.Length && same == ids.Length)
        {
            return taken;
        }

        taken.Dispose();
        return null;
    }

    /// <summary>Returns the keys' memory to the pool, unless a block has taken them.</summary>
    public void Dispose() => Interlocked.Exchange(ref _keys, null)?.Dispose();
}
