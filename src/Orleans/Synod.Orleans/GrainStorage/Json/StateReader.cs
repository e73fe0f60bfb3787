using System.Runtime.CompilerServices;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>Reads one state that <see cref="StateWriter"/> or Orleans' JSON serializer has written.</summary>
/// <remarks>
/// A list or an object that a constructor has made is filled in place, and so keeps its comparer and whatever else the constructor has
/// connected to it. Any other value is replaced.
/// </remarks>
internal sealed partial class StateReader : IReferenceResolver
{
    private readonly Dictionary<string, object> _read = [];
    private readonly HashSet<string> _awaitingArguments = [];
    private readonly HashSet<object> _filled = new(ReferenceEqualityComparer.Instance);
    private readonly StateTypes _types;
    private readonly StoredJson _root;
    private readonly JsonSerializer _serializer;

    private StateReader(StateTypes types, StoredJson root)
    {
        _types = types;
        _root = root;
        _serializer = types.CreateSerializer();
        _serializer.ReferenceResolver = this;
    }

    // A reference may lead into a member that is read later, or never.
    private Dictionary<string, StoredJson> ById => field ??= _root.AddTo([]);

    public static object? Read(StateTypes types, BinaryData data, Type type)
    {
        var root = StoredJson.Parse(data);
        return new StateReader(types, root).Read(root, new StateSlot(type));
    }

    public void AddReference(object context, string reference, object value) => _read[reference] = value;

    public object ResolveReference(object context, string reference) =>
        _read.GetValueOrDefault(reference) ?? Read(ById[reference], new StateSlot(typeof(object)))!;

    public string GetReference(object context, object value) => throw new NotSupportedException();

    public bool IsReferenced(object context, object value) => throw new NotSupportedException();

    private object? Read(StoredJson json, StateSlot slot, InitialValue initial = default)
    {
        // In a damaged row, an array can refer to itself.
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var declared = _types.ShapeOf(slot.Type);
        if (json.IsAbsent || (json.IsNull && (slot.AllowsNull || (slot.Converter ?? declared.Converter) is null)))
        {
            return slot.Default;
        }

        if ((slot.Converter ?? declared.Converter) is null && json.ToPlain(declared.Type) is { } plain)
        {
            return plain;
        }

        if (declared.Contract is JsonLinqContract)
        {
            return ReadDelegated(json, slot);
        }

        if (json.Reference is { } reference && ById.TryGetValue(reference, out var target))
        {
            json = target;
        }

        if (json.Id is { } id && _read.TryGetValue(id, out var known) && slot.Type.IsInstanceOfType(known))
        {
            return known;
        }

        return slot.Converter is not null || declared.IsDelegated
            ? ReadDelegated(json, slot)
            : Read(json, slot, slot.AllowsTypeName(_serializer) ? ShapeOf(json, declared) : declared, initial);
    }

    private object? Read(StoredJson json, StateSlot slot, StateShape shape, InitialValue initial) => shape switch
    {
        { Contract: JsonPrimitiveContract } => ReadDelegated(json.Value, new StateSlot(shape.Type)),
        { IsDelegated: true } => ReadDelegated(json, new StateSlot(shape.Type)),
        CollectionShape collection => ReadCollection(json, slot, collection, initial),
        _ when !json.IsObject || shape.Type.IsAbstract => ReadDelegated(json, slot),
        _ when shape.Type == typeof(object) && (json.Type is null || !slot.AllowsTypeName(_serializer)) => ReadDelegated(json, slot),
        _ => ReadObject(json, (ObjectShape)shape, initial),
    };

    private StateShape ShapeOf(StoredJson json, StateShape declared)
    {
        if (json.Type is not { } name || name == _types.NameOf(declared.Type))
        {
            return declared;
        }

        if (_types.Find(name) is { } type && declared.Contract.UnderlyingType.IsAssignableFrom(type))
        {
            var named = _types.ShapeOf(type);
            var isOnlyItems = named is CollectionShape stored && declared is CollectionShape wanted
                && (!stored.CanCreate || (json.IsView && wanted.Type.IsInterface && wanted.ItemType == stored.ItemType));
            return isOnlyItems ? declared : named;
        }

        // The items matter, and not the class, which may be the compiler's own or an iterator.
        return declared as CollectionShape ?? throw new JsonSerializationException(
            $"The stored type '{name}' does not exist, is not a {declared.Type.Name}, or lacks [GenerateSerializer]. "
            + "If it was renamed, give it an [Alias] with its old name.");
    }

    private object? ReadDelegated(StoredJson json, StateSlot slot)
    {
        using var reader = new JsonTextReader(new StringReader(json.Text)) { ArrayPool = CharPool.Instance };
        if (slot.Converter is not { CanRead: true } converter)
        {
            return _serializer.Deserialize(reader, slot.Type);
        }

        reader.DateParseHandling = _serializer.DateParseHandling;
        reader.FloatParseHandling = _serializer.FloatParseHandling;
        reader.Read();
        return converter.ReadJson(reader, slot.Type, existingValue: null, _serializer);
    }

    private object ReadCollection(StoredJson json, StateSlot slot, CollectionShape shape, InitialValue initial)
    {
        var items = ReadItems(json, shape, shape.ItemSlotIn(slot));
        var initialShape = initial.Value is null ? null : _types.ShapeOf(initial.Value.GetType()) as CollectionShape;
        var fits = initialShape?.ItemType == shape.ItemType && (initialShape.Type == shape.Type || shape.Type.IsInterface);
        if (fits && TryClaim(initial, initialShape!))
        {
            return Fill(initial.Value!, initialShape!);
        }

        var created = (CollectionShape)_types.ShapeOf(shape.Substitute);
        if (initialShape?.ComparerOf(initial.Value!) is { } comparer && created.CreateFrom(items, comparer) is { } sameComparer)
        {
            return Remember(json, sameComparer);
        }

        if (created.IsMutable)
        {
            return Fill(Activator.CreateInstance(created.Type, nonPublic: true)!, created);
        }

        return Remember(json, created.CreateFrom(items, comparer: null) ?? throw new JsonSerializationException(
            $"The collection {created.Type} cannot be created. Give it a constructor that takes its items, or [JsonObject]."));

        object Fill(object collection, CollectionShape of)
        {
            of.Fill(Remember(json, collection), items);
            return collection;
        }
    }

    private IEnumerable<object?> ReadItems(StoredJson json, CollectionShape shape, StateSlot slot)
    {
        if (shape is not IDictionaryShape dictionary)
        {
            return json.Items.Select(item => Read(item, slot));
        }

        var keys = dictionary.KeysOf(json.Entries.Select(entry => entry.Name), _types.CreatePlainSerializer);
        return keys.Zip(json.Entries, (key, entry) => dictionary.ItemOf(key, Read(entry.Value, slot)));
    }

    private object Remember(StoredJson json, object value)
    {
        _filled.Add(value);
        if (json.Id is { } id)
        {
            _read[id] = value;
        }

        return value;
    }

    private bool TryClaim(InitialValue initial, StateShape shape) =>
        initial.Value is { } value && shape.CanFill(value) && !ReferenceEquals(value, initial.OfTwin()) && _filled.Add(value);

    /// <summary>The value that a member has before it is read.</summary>
    /// <param name="OfTwin">Returns the same member of a second new owner. A value that both have is shared, and must not change.</param>
    /// <param name="IsFixed">True if the member has no setter, so that no other value can take its place.</param>
    private readonly record struct InitialValue(object? Value, Func<object?> OfTwin, bool IsFixed = false);

    private sealed class CharPool : IArrayPool<char>
    {
        public static CharPool Instance { get; } = new();

        public char[] Rent(int minimumLength) => System.Buffers.ArrayPool<char>.Shared.Rent(minimumLength);

        public void Return(char[]? array) => System.Buffers.ArrayPool<char>.Shared.Return(array ?? []);
    }
}
