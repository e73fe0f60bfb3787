namespace Synod.Engine.Ports;

/// <summary>Keeps the search terms of erased metadata out of a rebuilt index, although the votes may still have that metadata.</summary>
/// <remarks>
/// An erasure is recorded in the chain before any vote is rewritten. That record comes later in the chain than the entries whose metadata
/// it erases, so a rebuild may reach it after it has already indexed that metadata. The rebuild then starts a new pass over the chain,
/// which omits the terms of those entries. Two threads may call this class at once, and out of chain order, because a large block is
/// indexed in the background while the rebuild goes on with the next small blocks.
/// </remarks>
public sealed class RebuildErasures
{
    private const int BitsPerWord = 64;

    private readonly Lock _lock = new();

    // The positions of all entries whose metadata is known to be erased. The set is kept when the index rebuild starts over.
    private readonly HashSet<ulong> _erased = [];

    // One bit for each entry whose metadata this pass has indexed.
    private readonly List<ulong> _indexed = [];

    /// <summary>
    /// True if the current pass of the index rebuild has indexed metadata that turned out to be erased. The index that this pass wrote must
    /// not be used.
    /// </summary>
    public bool HasErasedTerms { get; private set; }

    /// <summary>Begins a pass of the index rebuild, which reads the chain from its start into an empty index.</summary>
    public void BeginPass()
    {
        _indexed.Clear();
        HasErasedTerms = false;
    }

    /// <summary>
    /// Marks an entry's metadata as indexed in the current pass of the index rebuild. Returns false instead if the metadata is known to be
    /// erased, and must not be indexed.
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
    /// Remembers the entries whose metadata the given record erases. Sets <see cref="HasErasedTerms"/> if the current pass of the index
    /// rebuild has already indexed one of them.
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
