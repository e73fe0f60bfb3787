using System.Numerics;

namespace Synod.Index;

/// <summary>
/// The newest facts of a shard, in memory: sorted lists, stored consecutively, each at least twice as long as the next (Bentley and Saxe
/// 1980). New facts are merged with the last lists in a separate buffer, while lookups go on. They are committed by copying the result
/// into place.
/// </summary>
internal sealed class NewestFacts : IDisposable
{
    private const int MinFilter = 1 << 10;

    private readonly List<int> _starts = [];
    private FactRecord[] _facts = [];
    private BloomFilter _filter = new(MinFilter);

    // The staged facts, their merge with the last lists, the number of lists left unmerged, and any larger storage that they need.
    private ReadOnlyMemory<FactRecord> _staged;
    private FactRecord[] _merged = [];
    private int _staying;
    private FactRecord[]? _largerFacts;
    private BloomFilter? _largerFilter;

    /// <summary>How many facts there are.</summary>
    public int Count { get; private set; }

    /// <summary>The size of its buffers and its filter.</summary>
    public long Bytes => ((long)(_facts.Length + _merged.Length) * FactRecord.Bytes) + BloomFilter.BytesFor(_filter.Capacity);

    /// <summary>Marks the transactions that may have facts here, and leaves the other marks unchanged.</summary>
    public void MayHave(ReadOnlySpan<IdKey> keys, Span<bool> marks) => _filter.MayHave(keys, marks);

    /// <summary>Adds the facts of a transaction.</summary>
    public void Find(IdKey key, ref FoundFacts known)
    {
        if (!_filter.MayHave(key))
        {
            return;
        }

        for (var list = 0; list < _starts.Count; list++)
        {
            var facts = ListAt(list);
            for (var at = FirstOf(facts, new FactRecord(key, 0)); at < facts.Length && facts[at].Key == key; at++)
            {
                known.Add(facts[at].Kind, facts[at].Position);
            }
        }
    }

    /// <summary>Adds the positions of the last records of a key, up to the limit from each list.</summary>
    /// <param name="end">Only the key's records before this one.</param>
    /// <param name="limit">The maximum number of positions.</param>
    /// <param name="found">Receives the positions.</param>
    public void FindNewest(in FactRecord end, int limit, List<ulong> found)
    {
        for (var list = 0; list < _starts.Count; list++)
        {
            var facts = ListAt(list);
            var most = (long)found.Count + limit;
            for (var at = FirstOf(facts, end) - 1; at >= 0 && found.Count < most && facts[at].Key == end.Key; at--)
            {
                // Each version of a transaction's metadata repeats the terms that it keeps.
                if (at == 0 || facts[at] != facts[at - 1])
                {
                    found.Add(facts[at].Position);
                }
            }
        }
    }

    /// <summary>Stages facts, replacing any staged before. Other threads may read meanwhile.</summary>
    /// <param name="records">The facts, in order. They must not change until they are committed, or others are staged.</param>
    public void Stage(ReadOnlyMemory<FactRecord> records)
    {
        _staged = records;
        _staying = _starts.Count;
        _largerFilter = null;
        while (_staying > 0 && ListAt(_staying - 1).Length < 2 * (Count - StartOf(_staying) + records.Length))
        {
            _staying--;
        }

        Merge(_staying, records.Span);
        var count = Count + records.Length;
        if (count > Math.Max(_facts.Length, _largerFacts?.Length ?? 0))
        {
            _largerFacts = FactBuffers.Rent(count);
        }

        if (count > _filter.Capacity)
        {
            _largerFilter = new BloomFilter(BitOperations.RoundUpToPowerOf2((uint)count));
            _largerFilter.Add(_facts.AsSpan(0, Count));
        }
    }

    /// <summary>Commits the staged facts.</summary>
    public void CountStaged()
    {
        if (_staged.Length > 0)
        {
            Grow();
            _filter.Add(_staged.Span);
            var start = StartOf(_staying);
            Count += _staged.Length;
            _merged.AsSpan(0, Count - start).CopyTo(_facts.AsSpan(start));
            _starts.RemoveRange(_staying, _starts.Count - _staying);
            _starts.Add(start);
        }

        _staged = default;
        FactBuffers.Return(ref _merged);
    }

    /// <summary>
    /// All facts, sorted, and valid until facts are next staged. Only for the writer: it discards staged facts. Other threads may read
    /// meanwhile.
    /// </summary>
    public ReadOnlySpan<FactRecord> InOrder()
    {
        _staged = default;
        return Merge(0, []);
    }

    /// <summary>Removes all facts.</summary>
    public void Clear()
    {
        _starts.Clear();
        _filter.Clear();
        Count = 0;
        FactBuffers.Return(ref _facts);
        FactBuffers.Return(ref _merged);
    }

    /// <summary>Frees the large filter that <see cref="Clear"/> keeps for the next facts. No thread may read meanwhile.</summary>
    public void Trim()
    {
        if (Count == 0 && _filter.Capacity > MinFilter)
        {
            var large = _filter;
            _filter = new BloomFilter(MinFilter);
            large.Dispose();
        }
    }

    /// <summary>Frees the filter's memory.</summary>
    public void Dispose()
    {
        _filter.Dispose();
        _largerFilter?.Dispose();
    }

    private void Grow()
    {
        if (_largerFacts is { } facts)
        {
            _facts.AsSpan(0, Count).CopyTo(facts);
            FactBuffers.Return(ref _facts);
            _facts = facts;
            _largerFacts = null;
        }

        if (_largerFilter is { } filter)
        {
            _filter.Dispose();
            _filter = filter;
            _largerFilter = null;
        }
    }

    // Merges the lists from `first` on with `more`. The merged part is at the end of the buffer, and each list is merged into the room
    // before it: so writes never overtake reads.
    private ReadOnlySpan<FactRecord> Merge(int first, ReadOnlySpan<FactRecord> more)
    {
        var length = Count - StartOf(first) + more.Length;
        if (_merged.Length < length)
        {
            FactBuffers.Return(ref _merged);
            _merged = FactBuffers.Rent(length);
        }

        var all = _merged.AsSpan(0, length);
        var start = length - more.Length;
        more.CopyTo(all[start..]);
        for (var list = _starts.Count - 1; list >= first; list--)
        {
            var facts = ListAt(list);
            var merged = all[start..];
            start -= facts.Length;
            FactRecord.Merge(facts, merged, all[start..]);
        }

        return all;
    }

    private ReadOnlySpan<FactRecord> ListAt(int list) => _facts.AsSpan(StartOf(list)..StartOf(list + 1));

    private int StartOf(int list) => list < _starts.Count ? _starts[list] : Count;

    private static int FirstOf(ReadOnlySpan<FactRecord> facts, in FactRecord record)
    {
        var low = 0;
        var high = facts.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = facts[middle].IsBefore(record) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
