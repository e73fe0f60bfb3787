using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Synod.Grains;

namespace Synod.Orleans;

/// <summary>The shapes and the stored names of types, under a silo's settings for JSON.</summary>
internal sealed partial class StateTypes
{
    // A view that shows a value which is further from its owner's fields counts as computed.
    private const int MaxOwnerDepth = 3;

    // All serializers of the process have this one by default. Its contract of a list keeps that of the items from whichever serializer
    // comes first, so using it would mix the application's form of Synod's types with the stored one.
    private static readonly IContractResolver SharedResolver = new JsonSerializer().ContractResolver;

    private readonly ConcurrentDictionary<Type, StateShape> _shapes = new();
    private readonly ConcurrentDictionary<Type, string> _names = new();
    private readonly ConcurrentDictionary<string, Type?> _types = new();
    private readonly JsonSerializerSettings _settings;
    private readonly JsonSerializer _configured;
    private readonly StateContracts _contracts;

    public StateTypes(JsonSerializerSettings settings)
    {
        _settings = settings;
        _configured = JsonSerializer.CreateDefault(settings);
        var theirs = _configured.ContractResolver == SharedResolver ? null : _configured.ContractResolver;
        _contracts = theirs as StateContracts ?? new(theirs, _configured.Converters);
    }

    public JsonSerializer CreateSerializer()
    {
        var serializer = JsonSerializer.CreateDefault(_settings);
        serializer.ContractResolver = _contracts;
        return serializer;
    }

    /// <summary>A serializer that neither writes nor reads metadata.</summary>
    public JsonSerializer CreatePlainSerializer()
    {
        var serializer = CreateSerializer();
        serializer.TypeNameHandling = TypeNameHandling.None;
        serializer.PreserveReferencesHandling = PreserveReferencesHandling.None;
        serializer.MetadataPropertyHandling = MetadataPropertyHandling.Ignore;
        return serializer;
    }

    public StateShape ShapeOf(Type type) => _shapes.GetOrAdd(type, static (type, self) => self.CreateShape(type), this);

    /// <summary>The type's name as a <c>$type</c> has it.</summary>
    public string NameOf(Type type) => _names.GetOrAdd(type, static (type, self) => self.CreateName(type), this);

    /// <summary>The type of a <c>$type</c>; null if it does not exist, or if Orleans does not allow it.</summary>
    public Type? Find(string name) => _types.GetOrAdd(name, static (name, self) => self.Bind(name), this);

    /// <summary>Returns a view's value if that is a list or an object which the owner keeps in its fields; otherwise null.</summary>
    public object? FindHeldValue(object owner, StateMember view)
    {
        if (view.Slot.Type.IsValueType || view.Slot.Converter is not null || view.Peek(owner) is not { } value)
        {
            return null;
        }

        return ShapeOf(value.GetType()).CanFill(value) && Holds(owner, value, MaxOwnerDepth) ? value : null;
    }

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]*")]
    private static partial Regex AssemblyDetails();

    private static bool Enumerates(Type type, Type item) => type.IsAssignableTo(typeof(IEnumerable<>).MakeGenericType(item));

    private static bool IsPair(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);

    private bool Holds(object owner, object value, int depth) => depth > 0 && ShapeOf(owner.GetType()) is ObjectShape shape
        && shape.Fields.Select(field => field.GetValue(owner)).OfType<object>()
            .Any(part => ReferenceEquals(part, value) || Holds(part, value, depth - 1));

    private StateShape CreateShape(Type declared)
    {
        var contract = _contracts.ResolveContract(declared);
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var converter = ConverterOf(contract, type);
        return contract switch
        {
            _ when StateContracts.IsModel(type) || type.IsAssignableTo(typeof(Exception)) => new StateShape(contract, converter),
            JsonObjectContract members => new ObjectShape(members, converter),
            { OnDeserializedCallbacks.Count: > 0 } or { OnSerializingCallbacks.Count: > 0 } => new StateShape(contract, converter),
            JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value }
                when Enumerates(type, typeof(KeyValuePair<,>).MakeGenericType(key, value)) =>
                Create(typeof(DictionaryShape<,>).MakeGenericType(key, value)),
            JsonArrayContract { CollectionItemType: { } item } when Enumerates(type, item) =>
                Create(typeof(CollectionShape<>).MakeGenericType(item)),
            _ => new StateShape(contract, converter),
        };

        StateShape Create(Type shape) => (StateShape)Activator.CreateInstance(shape, contract, converter)!;
    }

    // The converters of pairs and of read-only lists are left out, since they would hand the application's objects to Newtonsoft.Json.
    private JsonConverter? ConverterOf(JsonContract contract, Type type) =>
        (type.IsGenericType && ListState.ItemOf(type) is not null ? null : contract.Converter)
        ?? _configured.Converters.FirstOrDefault(converter => converter.CanConvert(contract.UnderlyingType))
        ?? (IsPair(type) ? null : contract.InternalConverter);

    private string CreateName(Type type)
    {
        _configured.SerializationBinder.BindToName(type, out var assembly, out var name);
        var whole = assembly is null ? name! : $"{name}, {assembly}";
        return _configured.TypeNameAssemblyFormatHandling == TypeNameAssemblyFormatHandling.Simple
            ? AssemblyDetails().Replace(whole, "")
            : whole;
    }

    private Type? Bind(string name)
    {
        var comma = name.IndexOf(',', name.LastIndexOf(']') + 1);
        try
        {
            return comma < 0
                ? _configured.SerializationBinder.BindToType(null, name)
                : _configured.SerializationBinder.BindToType(name[(comma + 1)..].Trim(), name[..comma]);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Each binder has its own exceptions for a name that it refuses.
            return null;
        }
    }
}
