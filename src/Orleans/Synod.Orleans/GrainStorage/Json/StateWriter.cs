using System.Collections;
using System.Globalization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Synod.Orleans;

/// <summary>Writes one state. Orleans' JSON serializer can read the result, and skips what only <see cref="StateReader"/> needs.</summary>
internal sealed class StateWriter : IReferenceResolver
{
    // Far from the end of a thread's stack.
    private const int MaxDepth = 200;

    private readonly Dictionary<object, string> _ids = new(ReferenceEqualityComparer.Instance);

    // The values that were written outside of hidden members. Orleans' serializer can resolve a reference only to these.
    private readonly HashSet<object> _visible = new(ReferenceEqualityComparer.Instance);

    private readonly StateTypes _types;
    private readonly JsonTextWriter _json;
    private readonly JsonSerializer _serializer;
    private int _depth;
    private bool _isHidden;

    private StateWriter(StateTypes types, JsonTextWriter json)
    {
        _types = types;
        _json = json;
        _serializer = types.CreateSerializer();
        _serializer.ReferenceResolver = this;
        json.Formatting = _serializer.Formatting;
    }

    private bool PreservesReferences => _serializer.PreserveReferencesHandling.HasFlag(PreserveReferencesHandling.Objects);

    public static BinaryData Write(StateTypes types, object? state, Type type)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        using var json = new JsonTextWriter(text);
        new StateWriter(types, json).Write(state, new StateSlot(type));
        return new BinaryData(text.ToString());
    }

    public bool IsReferenced(object context, object value) => _isHidden ? _ids.ContainsKey(value) : _visible.Contains(value);

    public string GetReference(object context, object value)
    {
        if (!_isHidden)
        {
            _visible.Add(value);
        }

        _ids.TryAdd(value, (_ids.Count + 1).ToString(CultureInfo.InvariantCulture));
        return _ids[value];
    }

    public void AddReference(object context, string reference, object value) => throw new NotSupportedException();

    public object ResolveReference(object context, string reference) => throw new NotSupportedException();

    // In a place of the type object, other values would come back as a long, a double or a date.
    private static bool NeedsNoType(object value) =>
        value is bool or long or byte[] || (value is string text && !text.StartsWith('/') && text is not [>= '0' and <= '9', ..]);

    private void Write(object? value, StateSlot slot)
    {
        if (value is null)
        {
            _json.WriteNull();
            return;
        }

        if (slot.Converter is { CanWrite: true } converter)
        {
            converter.WriteJson(_json, value, _serializer);
            return;
        }

        var declared = _types.ShapeOf(slot.Type);
        var shape = slot.Type.IsValueType ? declared : _types.ShapeOf(value.GetType());
        if (slot.Converter is not null || declared.IsDelegated || shape.IsDelegated)
        {
            WriteDelegated(value, slot, shape);
            return;
        }

        if (++_depth > MaxDepth)
        {
            throw new JsonSerializationException($"Its values are nested more than {MaxDepth} levels deep. Keep them in a list.");
        }

        WriteComposite(value, slot, shape, declared);
        _depth--;
    }

    private void WriteDelegated(object value, StateSlot slot, StateShape shape)
    {
        if (shape is { Contract: JsonPrimitiveContract, Converter: null } && slot.Type == typeof(object) && !NeedsNoType(value)
            && slot.AllowsTypeName(_serializer) && IsAllowed(shape))
        {
            WriteStart(id: null, _types.NameOf(shape.Type));
            _json.WritePropertyName(StoredJson.ValueName);
            WriteDelegated(value, new StateSlot(shape.Type), shape);
            _json.WriteEndObject();
        }
        else if (value is decimal number && shape.Converter is null)
        {
            // Newtonsoft.Json would write 12 as 12.0, and a decimal keeps that digit.
            _json.WriteRawValue(number.ToString(CultureInfo.InvariantCulture));
        }
        else
        {
            SerializerFor(shape).Serialize(_json, value, slot.Type);
        }
    }

    // Newtonsoft.Json does not read a T? with the converter of T, and cannot tell from a boxed value that it was one.
    private JsonSerializer SerializerFor(StateShape shape)
    {
        if (shape.Converter is not null || _types.ShapeOf(shape.Type).Converter is null)
        {
            return _serializer;
        }

        var withoutConverters = _types.CreateSerializer();
        withoutConverters.ReferenceResolver = this;
        withoutConverters.Converters.Clear();
        return withoutConverters;
    }

    private void WriteComposite(object value, StateSlot slot, StateShape shape, StateShape declared)
    {
        if (IsReferenced(this, value))
        {
            _json.WriteStartObject();
            WriteText(StoredJson.ReferenceName, _ids[value]);
            _json.WriteEndObject();
        }
        else if (shape is CollectionShape collection)
        {
            WriteCollection(value, slot, collection, isDeclared: shape.Type == declared.Type);
        }
        else
        {
            WriteObject(value, (ObjectShape)shape, isDeclared: shape.Type == declared.Type);
        }
    }

    private void WriteCollection(object value, StateSlot slot, CollectionShape shape, bool isDeclared)
    {
        var kind = shape is IDictionaryShape ? TypeNameHandling.Objects : TypeNameHandling.Arrays;
        var handling = _serializer.TypeNameHandling;
        var isNamed = (handling.HasFlag(kind) || (handling != TypeNameHandling.None && !isDeclared)) && shape.CanCreate && IsAllowed(shape);
        var id = PreservesReferences && shape.IsMutable && (isNamed || isDeclared) ? GetReference(this, value) : null;
        var name = isNamed ? _types.NameOf(shape.Type) : null;
        if (shape is IDictionaryShape dictionary)
        {
            WriteStart(id, name);
            WriteEntries(value, dictionary, shape.ItemSlotIn(slot));
            _json.WriteEndObject();
        }
        else if (id is not null || name is not null)
        {
            WriteStart(id, name);
            _json.WritePropertyName(StoredJson.ItemsName);
            WriteItems((IEnumerable)value, shape.ItemSlotIn(slot));
            _json.WriteEndObject();
        }
        else
        {
            WriteItems((IEnumerable)value, shape.ItemSlotIn(slot));
        }
    }

    private void WriteItems(IEnumerable items, StateSlot slot)
    {
        _json.WriteStartArray();
        foreach (var item in items)
        {
            Write(item, slot);
        }

        _json.WriteEndArray();
    }

    private void WriteEntries(object dictionary, IDictionaryShape shape, StateSlot slot)
    {
        var entries = shape.EntriesOf(dictionary).ToList();
        foreach (var (name, entry) in shape.NamesOf(entries.Select(entry => entry.Key), _types.CreatePlainSerializer).Zip(entries))
        {
            _json.WritePropertyName(name);
            Write(entry.Value, slot);
        }
    }

    private void WriteObject(object value, ObjectShape shape, bool isDeclared)
    {
        if (value is Delegate)
        {
            throw new JsonSerializationException("A delegate cannot be stored.");
        }

        if (!isDeclared && !IsAllowed(shape))
        {
            throw new JsonSerializationException($"Orleans does not allow the type {shape.Type} in state. Give it [GenerateSerializer].");
        }

        var isNamed = (!isDeclared || _serializer.TypeNameHandling.HasFlag(TypeNameHandling.Objects)) && IsAllowed(shape);
        var hasId = !shape.Type.IsValueType && (shape.Contract.IsReference ?? PreservesReferences);
        Notify(shape.Contract.OnSerializingCallbacks, value);
        WriteStart(hasId ? GetReference(this, value) : null, isNamed ? _types.NameOf(shape.Type) : null);
        WriteMembers(value, shape);
        foreach (var (name, extra) in shape.ObjectContract.ExtensionDataGetter?.Invoke(value) ?? [])
        {
            _json.WritePropertyName((string)name);
            _serializer.Serialize(_json, extra);
        }

        _json.WriteEndObject();
        Notify(shape.Contract.OnSerializedCallbacks, value);
    }

    private void WriteMembers(object owner, ObjectShape shape)
    {
        // Orleans' serializer restores a private list only through the view that shows it. The filter runs after the public members.
        var views = shape.Views.Where(view => _types.FindHeldValue(owner, view) is { } held && !IsReferenced(this, held));
        var members = shape.Members.Where(member => !member.IsHidden).Concat(views).Concat(shape.Members.Where(member => member.IsHidden));
        List<string> defaults = [];
        foreach (var member in members.Where(member => member.IsWrittenFor(owner)))
        {
            try
            {
                WriteMember(member, member.Get!(owner), defaults);
            }
            catch (Exception e) when (e is not StateMemberException)
            {
                throw new StateMemberException(shape.Type, member, e);
            }
        }

        if (defaults.Count > 0)
        {
            _json.WritePropertyName(StoredJson.DefaultsName);
            _json.WriteStartArray();
            defaults.ForEach(_json.WriteValue);
            _json.WriteEndArray();
        }
    }

    private void WriteMember(StateMember member, object? value, List<string> defaults)
    {
        if (member.Slot.IsDefault(value) && !HasReadableDefault(member.Slot))
        {
            defaults.Add(member.Name);
            return;
        }

        var wasHidden = _isHidden;
        _isHidden |= member.IsHidden;
        _json.WritePropertyName(member.Name);
        Write(value, member.Slot);
        _isHidden = wasHidden;
    }

    // A converter may throw for a null, as that of grain references does. A struct's default may throw too, as that of an id does.
    private bool HasReadableDefault(StateSlot slot) => slot.Converter is null && _types.ShapeOf(slot.Type) is { Converter: null } shape
        && (slot.AllowsNull || shape.Contract is JsonPrimitiveContract);

    private bool IsAllowed(StateShape shape) => _types.Find(_types.NameOf(shape.Type)) == shape.Type;

    private void WriteStart(string? id, string? type)
    {
        _json.WriteStartObject();
        WriteText(StoredJson.IdName, id);
        WriteText(StoredJson.TypeName, type);
    }

    private void WriteText(string name, string? text)
    {
        if (text is not null)
        {
            _json.WritePropertyName(name);
            _json.WriteValue(text);
        }
    }

    private void Notify(IList<SerializationCallback> callbacks, object value)
    {
        foreach (var callback in callbacks)
        {
            callback(value, _serializer.Context);
        }
    }
}
