using System.Collections.Concurrent;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.WireProtocol;

namespace Synod.Grains;

/// <summary>
/// Checks that this version knows every type, field and enum value in the bytes of a request. Orleans' own codecs skip an unknown field,
/// so a shard would execute a newer silo's command without one of its conditions.
/// </summary>
/// <remarks>
/// The known fields of a type are the parameters of its surrogate, which Orleans numbers by their position. So a new field needs no code
/// here.
/// </remarks>
internal sealed class RequestSchema
{
    private readonly Dictionary<Type, Type> _surrogates = [];
    private readonly ConcurrentDictionary<Type, Type[]> _fields = new();

    public RequestSchema(TypeManifestOptions manifest)
    {
        var conversions = manifest.Converters.SelectMany(converter => converter.GetInterfaces())
            .Where(contract => contract.IsGenericType && contract.GetGenericTypeDefinition() == typeof(IConverter<,>));
        foreach (var conversion in conversions)
        {
            // As in Orleans, the last converter of a type wins.
            _surrogates[conversion.GenericTypeArguments[0]] = conversion.GenericTypeArguments[1];
        }
    }

    /// <summary>Returns the type that a nullable value has on the wire, or any other type unchanged.</summary>
    public static Type WithoutNullable(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>Returns the type's surrogate, or the type itself if it has none.</summary>
    public Type SerializedFormOf(Type type) => _surrogates.GetValueOrDefault(type, type);

    /// <summary>Returns the types of an object's fields, by their numbers.</summary>
    /// <exception cref="NotSupportedException">The type is not an array, a key-value pair or a serializable record.</exception>
    public Type[] FieldsOf(Type type) =>
        _fields.GetOrAdd(type, static (type, schema) => [.. ListFields(schema.SerializedFormOf(type)).Select(WithoutNullable)], this);

    /// <summary>Reads past the value that follows a field's header.</summary>
    /// <param name="declared">The field's declared type, which is not nullable.</param>
    /// <exception cref="NotSupportedException">This version does not know a part of the value.</exception>
    public void CheckValue<TInput>(ref Reader<TInput> reader, Field field, Type declared)
    {
        // Orleans' codec of an abstract type would call itself until the stack overflows.
        if (field is { HasExtendedSchemaType: true, FieldType: null or { IsAbstract: true } })
        {
            throw new NotSupportedException($"It has an unknown kind of {declared.Name}.");
        }

        if (field.WireType == WireType.TagDelimited)
        {
            var type = field.FieldType ?? declared;
            CheckFields(ref reader, type.Name, FieldsOf(type));
        }
        else if (declared.IsEnum && !field.IsReference)
        {
            CheckEnum(ref reader, field, declared);
        }
        else
        {
            reader.SkipField(field);
        }
    }

    /// <summary>Reads past the remaining fields of an object, and its end.</summary>
    /// <param name="owner">The object's name in a refusal.</param>
    /// <param name="known">The types of its fields by their numbers; null for a number without a field.</param>
    /// <exception cref="NotSupportedException">This version does not know a field, or a part of one.</exception>
    public void CheckFields<TInput>(ref Reader<TInput> reader, string owner, Type?[] known)
    {
        var number = 0U;
        for (var field = reader.ReadFieldHeader(); !field.IsEndObject; field = reader.ReadFieldHeader())
        {
            if (field.IsEndBaseFields)
            {
                // This ends a record's parameters. Its other members would follow, but no type in a request has any.
                known = [];
                number = 0;
                continue;
            }

            number += field.FieldIdDelta;
            if (number >= known.Length || known[number] is not { } declared)
            {
                throw new NotSupportedException($"Field {number} of {owner} is unknown.");
            }

            CheckValue(ref reader, field, declared);
        }
    }

    private static void CheckEnum<TInput>(ref Reader<TInput> reader, Field field, Type type)
    {
        var number = reader.Session.CodecProvider.GetCodec(type).ReadValue(ref reader, field)!;

        // An enum's text is a number only if no name, and no combination of flags, has its value.
        var text = Enum.ToObject(type, number).ToString()!;
        if (!char.IsLetter(text[0]) && text != "0")
        {
            throw new NotSupportedException($"Value {text} of {type.Name} is unknown.");
        }
    }

    private static IEnumerable<Type> ListFields(Type type)
    {
        // An array has its length in field 0, and repeats field 1 for its elements.
        if (type.IsSZArray)
        {
            return [typeof(uint), type.GetElementType()!];
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
        {
            return type.GenericTypeArguments;
        }

        return type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false) && type.GetConstructors() is [var primary]
            ? primary.GetParameters().Select(parameter => parameter.ParameterType)
            : throw new NotSupportedException($"The fields of {type.Name} are unknown.");
    }
}
