using System.Numerics;
using System.Runtime.InteropServices;

namespace Synod.Import;

/// <summary>Finds the items that have a key and lie near a day, and their sum, in logarithmic time however many they are.</summary>
internal sealed class DayIndex<TKey>
    where TKey : notnull
{
    private readonly Dictionary<TKey, (int Start, int End)> _ranges = [];

    // The items of each key stand together, in the order of their days.
    private readonly Item[] _items;
    private BigInteger[]? _prefixSums;

    public DayIndex(IEnumerable<Item> items, Func<Item, IEnumerable<TKey>> keysOf)
    {
        var sorted = items.OrderBy(item => item.Day.DayNumber).ToArray();
        foreach (var key in sorted.SelectMany(keysOf))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_ranges, key, out _).End++;
        }

        var length = 0;
        foreach (var (key, (_, count)) in _ranges)
        {
            CollectionsMarshal.GetValueRefOrNullRef(_ranges, key) = (length, length);
            length += count;
        }

        _items = new Item[length];
        foreach (var item in sorted)
        {
            foreach (var key in keysOf(item))
            {
                _items[CollectionsMarshal.GetValueRefOrNullRef(_ranges, key).End++] = item;
            }
        }
    }

    public ArraySegment<Item> Near(TKey key, DateOnly day, int days)
    {
        var (start, end) = _ranges.GetValueOrDefault(key);
        start = FirstFrom(day.DayNumber - days, start, end);
        return new(_items, start, FirstFrom(day.DayNumber + days + 1, start, end) - start);
    }

    /// <summary>The sum of a result of <see cref="Near"/>.</summary>
    public BigInteger SumOf(ArraySegment<Item> near)
    {
        if (_prefixSums is null)
        {
            _prefixSums = new BigInteger[_items.Length + 1];
            for (var i = 0; i < _items.Length; i++)
            {
                _prefixSums[i + 1] = _prefixSums[i] + _items[i].Amount;
            }
        }

        return _prefixSums[near.Offset + near.Count] - _prefixSums[near.Offset];
    }

    private int FirstFrom(int day, int start, int end)
    {
        while (start < end)
        {
            var middle = start + ((end - start) / 2);
            (start, end) = _items[middle].Day.DayNumber < day ? (middle + 1, end) : (start, middle);
        }

        return start;
    }
}
