using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Synod.Client;
using Synod.Proofs;

namespace Synod.Grains;

/// <summary>
/// Reads the JSON that Newtonsoft.Json writes for Synod's types by default, which is also what version 1.4 stored. The application's
/// resolver keeps all other types, and its converters keep theirs.
/// </summary>
internal sealed class StateContracts : DefaultContractResolver
{
    private static readonly Assembly[] Own =
        [typeof(Hash256).Assembly, typeof(AccountId).Assembly, typeof(CommandResult).Assembly, typeof(ISynodClient).Assembly];

    // Responses carry these hashes only to say which block they came from. Version 1.4 stored no hash, and the responses must still load.
    private static readonly Type[] WithIncidentalHash = [typeof(SeenBlock), typeof(Seen), typeof(CommandResult.Done)];

    private readonly IContractResolver? _theirs;
    private readonly IList<JsonConverter> _theirConverters;

    public StateContracts(IContractResolver? theirs, IList<JsonConverter> theirConverters)
    {
        _theirs = theirs;
        _theirConverters = theirConverters;
        NamingStrategy = (theirs as DefaultContractResolver)?.NamingStrategy;
    }

    /// <summary>True for one of Synod's types that cannot hold a type of the application.</summary>
    public static bool IsModel(Type type) => Own.Contains(type.Assembly) && !type.IsGenericType && !type.IsArray;

    public override JsonContract ResolveContract(Type type) =>
        _theirs is null || IsOurs(type) ? base.ResolveContract(type) : _theirs.ResolveContract(type);

    protected override JsonContract CreateContract(Type type)
    {
        if (!IsOurs(type))
        {
            return base.CreateContract(type);
        }

        // A verifier key is a string already, by its type converter.
        if (type != typeof(VerifierKey) && TextForm.Of(type) is { } form)
        {
            return new JsonStringContract(type) { Converter = new TextState(form) };
        }

        var contract = base.CreateContract(type);
        contract.Converter = type == typeof(Metadata) ? new MetadataState()
            : WithoutNullable(type) == typeof(Hash256) ? new HashState(isIncidental: false)
            : ListState.Of(type);

        // Newtonsoft.Json does not choose among constructors. The longest one of a record is its primary one.
        if (contract is JsonObjectContract model && !type.IsValueType && type.GetConstructors() is { Length: > 1 } constructors)
        {
            var primary = constructors.MaxBy(constructor => constructor.GetParameters().Length)!;
            model.OverrideCreator = primary.Invoke;
            model.CreatorParameters.Clear();
            foreach (var parameter in CreateConstructorParameters(primary, model.Properties))
            {
                model.CreatorParameters.Add(parameter);
            }
        }

        if (contract is JsonObjectContract error && type.IsSubclassOf(typeof(Exception)))
        {
            ExceptionState.Apply(error);
        }

        return contract;
    }

    protected override JsonProperty CreateProperty(MemberInfo member, MemberSerialization memberSerialization)
    {
        var property = base.CreateProperty(member, memberSerialization);
        var owner = member.DeclaringType!;
        var type = WithoutNullable(property.PropertyType!);
        if (Own.Contains(owner.Assembly) && !IsConvertedByThem(type))
        {
            property.Converter = type == typeof(Hash256) && WithIncidentalHash.Contains(owner) ? new HashState(isIncidental: true)
                : type == typeof(ReadOnlyMemory<byte>) ? TextState.Bytes
                : ListState.Of(type);
        }

        return property;
    }

    private static Type WithoutNullable(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    private bool IsOurs(Type type) =>
        (Own.Contains(WithoutNullable(type).Assembly) || Own.Contains(ListState.ItemOf(type)?.Assembly)) && !IsConvertedByThem(type);

    private bool IsConvertedByThem(Type type) => _theirConverters.Any(converter => converter.CanConvert(type));
}
