using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Synod;

/// <summary>A dictionary whose values are in the order in which their keys were added.</summary>
internal sealed class OrderedDictionary<TKey, TValue> : IEnumerable<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    private readonly Dictionary<TKey, int> _places = [];
    private readonly List<TValue> _values = [];

    public int Count => _values.Count;

    public IEnumerable<TKey> Keys => this.Select(pair => pair.Key);

    public IReadOnlyList<TValue> Values => _values;

    public TValue this[TKey key]
    {
        get => _values[_places[key]];
        set
        {
            if (_places.TryGetValue(key, out var place))
            {
                _values[place] = value;
            }
            else
            {
                Add(key, value);
            }
        }
    }

    public void Add(TKey key, TValue value)
    {
        _places.Add(key, _values.Count);
        _values.Add(value);
    }

    public bool ContainsKey(TKey key) => _places.ContainsKey(key);

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var isThere = _places.TryGetValue(key, out var place);
        value = isThere ? _values[place] : default;
        return isThere;
    }

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() =>
        _places.OrderBy(key => key.Value).Select(key => KeyValuePair.Create(key.Key, _values[key.Value])).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
