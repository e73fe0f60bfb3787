using System.Buffers;
using System.Numerics;
using Synod.Ledger;

namespace Synod.Index;

/// <summary>
/// Transactions sorted by their keys, so that searches access filters and runs from the beginning to the end, and not at random.
/// The arrays are pooled until this object is disposed of: they may be large enough for the large object heap.
/// </summary>
/// <param name="key">The index's key.</param>
/// <param name="count">How many transactions there are.</param>
internal sealed class OrderedKeys(SipKey key, int count) : IDisposable
{
    private readonly TransactionId[] _ids = ArrayPool<TransactionId>.Shared.Rent(count);
    private readonly IdKey[] _keys = ArrayPool<IdKey>.Shared.Rent(count);
    private readonly int[] _places = ArrayPool<int>.Shared.Rent(count);

    /// <summary>The transactions in the caller's order, to be filled in before <see cref="Sort"/>.</summary>
    public Span<TransactionId> Ids => _ids.AsSpan(0, count);

    /// <summary>Their sorted keys, after <see cref="Sort"/>. A repeated transaction has a repeated key.</summary>
    public ReadOnlySpan<IdKey> Keys => _keys.AsSpan(0, count);

    /// <summary>For each key, the index of its transaction in <see cref="Ids"/>. Indexes of equal keys are in order.</summary>
    public ReadOnlySpan<int> Places => _places.AsSpan(0, count);

    /// <summary>The keys of transactions.</summary>
    public static OrderedKeys Of(SipKey key, ReadOnlySpan<TransactionId> ids)
    {
        var keys = new OrderedKeys(key, ids.Length);
        ids.CopyTo(keys.Ids);
        keys.Sort();
        return keys;
    }

    /// <summary>Computes the keys and sorts them.</summary>
    public void Sort()
    {
        var unordered = ArrayPool<IdKey>.Shared.Rent(count);
        for (var i = 0; i < count; i++)
        {
            unordered[i] = IdKey.Of(key, _ids[i]);
        }

        SortByFirstBits(unordered.AsSpan(0, count));
        ArrayPool<IdKey>.Shared.Return(unordered);
        for (var i = 1; i < count; i++)
        {
            if (_keys[i].IsBefore(_keys[i - 1]))
            {
                MoveDown(i);
            }
        }
    }

    public void Dispose()
    {
        // Ids refer to request bodies, which the pool must not keep alive.
        Ids.Clear();
        ArrayPool<TransactionId>.Shared.Return(_ids);
        ArrayPool<IdKey>.Shared.Return(_keys);
        ArrayPool<int>.Shared.Return(_places);
    }

    /// <summary>Replaces the size of each bucket of a counting sort by the position at which it begins.</summary>
    public static void ToStarts(Span<int> sizes)
    {
        var sum = 0;
        foreach (ref var place in sizes)
        {
            var size = place;
            place = sum;
            sum += size;
        }
    }

    // A counting sort by the first bits. Keys are uniformly distributed, so that few are then out of place, and by only a step or two.
    private void SortByFirstBits(ReadOnlySpan<IdKey> unordered)
    {
        var bits = BitOperations.Log2((uint)count | 1) + 1;
        var places = ArrayPool<int>.Shared.Rent(1 << bits);
        var next = places.AsSpan(0, 1 << bits);
        next.Clear();
        foreach (ref readonly var one in unordered)
        {
            next[(int)(one.High >> (64 - bits))]++;
        }

        ToStarts(next);
        for (var i = 0; i < unordered.Length; i++)
        {
            var at = next[(int)(unordered[i].High >> (64 - bits))]++;
            _keys[at] = unordered[i];
            _places[at] = i;
        }

        ArrayPool<int>.Shared.Return(places);
    }

    private void MoveDown(int at)
    {
        var one = _keys[at];
        var place = _places[at];
        for (; at > 0 && one.IsBefore(_keys[at - 1]); at--)
        {
            _keys[at] = _keys[at - 1];
            _places[at] = _places[at - 1];
        }

        _keys[at] = one;
        _places[at] = place;
    }
}
