namespace Synod.Runtime;

/// <summary>Keeps the search terms of erased metadata out of a rebuilt index, although the votes may still have that metadata.</summary>
/// <remarks>
/// An erasure is recorded in the chain before any vote is rewritten, but that record comes after the entries that it names. So a rebuild
/// may find that it has already indexed erased metadata. It then starts a new pass, which omits the terms of those entries. A large block
/// is indexed in the background while the rebuild goes on with the next small blocks, so two threads may call this class at once, and out
/// of chain order.
/// </remarks>
public sealed class RebuildErasures
{
    private const int BitsPerWord = 64;

    private readonly Lock _lock = new();

    // The positions of all entries whose metadata an erasure record names. The set is kept from one pass to the next.
    private readonly HashSet<ulong> _erased = [];

    // One bit for each entry whose metadata this pass has indexed.
    private readonly List<ulong> _indexed = [];

    /// <summary>True if this pass has indexed erased metadata. Its index must not be used.</summary>
    public bool HasErasedTerms { get; private set; }

    /// <summary>Begins a pass over the chain, into an empty index.</summary>
    public void BeginPass()
    {
        _indexed.Clear();
        HasErasedTerms = false;
    }

    /// <summary>
    /// Marks an entry's metadata as indexed in this pass. Returns false instead if the metadata is known to be erased, and must not be
    /// indexed.
    /// </summary>
    internal bool TryIndex(ulong entry)
    {
        lock (_lock)
        {
            if (_erased.Contains(entry))
            {
                return false;
            }

            var word = (int)(entry / BitsPerWord);
            while (_indexed.Count <= word)
            {
                _indexed.Add(0);
            }

            _indexed[word] |= BitOf(entry);
            return true;
        }
    }

    /// <summary>
    /// Remembers the entries that an erasure record names, and sets <see cref="HasErasedTerms"/> if this pass has already indexed one of
    /// them.
    /// </summary>
    internal void Add(MetadataErased record)
    {
        lock (_lock)
        {
            _erased.UnionWith(record.Entries);
            HasErasedTerms |= record.Entries.Any(IsIndexed);
        }
    }

    private static ulong BitOf(ulong entry) => 1UL << (int)(entry % BitsPerWord);

    private bool IsIndexed(ulong entry) =>
        entry / BitsPerWord < (ulong)_indexed.Count && (_indexed[(int)(entry / BitsPerWord)] & BitOf(entry)) != 0;
}
