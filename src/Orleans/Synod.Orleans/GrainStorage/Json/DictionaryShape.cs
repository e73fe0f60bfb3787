using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>A collection of pairs, which is stored as an object with the keys as names.</summary>
internal interface IDictionaryShape
{
    IEnumerable<(object Key, object? Value)> EntriesOf(object dictionary);

    object ItemOf(object key, object? value);

    /// <param name="plain">A serializer that neither writes nor reads metadata.</param>
    IReadOnlyList<string> NamesOf(IEnumerable<object> keys, Func<JsonSerializer> plain);

    /// <inheritdoc cref="NamesOf"/>
    IReadOnlyList<object> KeysOf(IEnumerable<string> names, Func<JsonSerializer> plain);
}

// Newtonsoft.Json converts keys only as part of a dictionary, so each key gets the value 0 for that.
internal sealed class DictionaryShape<TKey, TValue>(JsonContainerContract contract, JsonConverter? converter)
    : CollectionShape<KeyValuePair<TKey, TValue>>(contract, converter), IDictionaryShape
    where TKey : notnull
{
    public override Type ItemType => typeof(TValue);

    public override bool CanCreate => base.CanCreate || ConstructorOfTuples is not null;

    protected override IEnumerable<object> DefaultComparers => [EqualityComparer<TKey>.Default, Comparer<TKey>.Default];

    protected override Type[] Sources => [typeof(Dictionary<TKey, TValue>)];

    // A map of F# has no other one.
    private ConstructorInfo? ConstructorOfTuples => Type.GetConstructor([typeof(IEnumerable<Tuple<TKey, TValue>>)]);

    public override object? CreateFrom(IEnumerable<object?> items, object? comparer)
    {
        if (comparer is not null || base.CanCreate)
        {
            return base.CreateFrom(items, comparer);
        }

        var tuples = items.Cast<KeyValuePair<TKey, TValue>>().Select(pair => Tuple.Create(pair.Key, pair.Value));
        return ConstructorOfTuples?.Invoke([tuples.ToList()]);
    }

    public IEnumerable<(object Key, object? Value)> EntriesOf(object dictionary) =>
        ((IEnumerable<KeyValuePair<TKey, TValue>>)dictionary).Select(pair => ((object)pair.Key, (object?)pair.Value));

    public object ItemOf(object key, object? value) => KeyValuePair.Create((TKey)key, (TValue)value!);

    public IReadOnlyList<string> NamesOf(IEnumerable<object> keys, Func<JsonSerializer> plain) => typeof(TKey) == typeof(string)
        ? [.. keys.Cast<string>()]
        : [.. JObject.FromObject(keys.ToDictionary(key => (TKey)key, _ => 0), plain()).Properties().Select(property => property.Name)];

    public IReadOnlyList<object> KeysOf(IEnumerable<string> names, Func<JsonSerializer> plain)
    {
        if (typeof(TKey) == typeof(string))
        {
            return [.. names];
        }

        // Orleans keeps its own strategies for versions under such keys, and has no converter for them.
        if (typeof(TKey) == typeof(GrainInterfaceType))
        {
            return [.. names.Select(name => (object)GrainInterfaceType.Create(name))];
        }

        var json = new JObject(names.Select(name => new JProperty(name, 0)));
        return [.. json.ToObject<Dictionary<TKey, int>>(plain())!.Keys.Cast<object>()];
    }
}
