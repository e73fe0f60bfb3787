namespace Synod.Runtime;

/// <summary>Keeps the search terms of erased metadata out of a rebuilt index, although the votes may still have that metadata.</summary>
/// <remarks>
/// The chain records an erasure before any vote is changed, but after the entries that it names. So a rebuild that finds a record for
/// metadata that it has indexed starts over, and then leaves those entries' terms out. The records of a large block are made in
/// the background, while the loop makes those of the next small ones. So two threads may note entries at once, in either order.
/// </remarks>
public sealed class RebuildErasures
{
    private const int BitsPerWord = 64;

    private readonly Lock _lock = new();

    // The entries that records name, from all passes.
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

    /// <summary>Notes that an entry's metadata is indexed; false if it must not be.</summary>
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

    /// <summary>Notes the record of an erasure.</summary>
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
