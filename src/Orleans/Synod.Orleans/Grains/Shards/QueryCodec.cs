using System.Buffers;
using System.Collections.Concurrent;
using System.Reflection;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace Synod.Grains;

/// <summary>
/// Serializes any <see cref="ShardQuery"/>, which is a query to a shard. It writes the record's type name, and then the constructor's
/// arguments, each as its declared type. It deserializes only query types of Synod.Engine.
/// </summary>
/// <remarks>
/// Trailing arguments that have their default values are not sent. So an older silo, which knows fewer parameters, refuses a query only if
/// it really uses a newer one.
/// </remarks>
[RegisterSerializer]
internal sealed class QueryCodec(ICodecProvider codecs) : IFieldCodec<ShardQuery>, IDerivedTypeCodec
{
    private static readonly Dictionary<string, ConstructorInfo> Constructors = typeof(ShardQuery).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(ShardQuery)) && !type.IsAbstract)
        .ToDictionary(type => type.Name, type => type.GetConstructors().Single());

    private readonly ConcurrentDictionary<string, Part[]> _parts = new();

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, ShardQuery? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (ReferenceCodec.TryWriteReferenceField(ref writer, fieldIdDelta, expectedType, typeof(ShardQuery), value))
        {
            return;
        }

        var name = value!.GetType().Name;
        writer.WriteStartObject(fieldIdDelta, expectedType, typeof(ShardQuery));
        StringCodec.WriteField(ref writer, 0, name);
        var parts = PartsOf(name);
        var count = 1 + Array.FindLastIndex(parts, part => !Equals(part.Property.GetValue(value), part.Default));
        foreach (var part in parts.AsSpan(0, count))
        {
            part.Codec.WriteField(ref writer, 1, part.Property.PropertyType, part.Property.GetValue(value));
        }

        writer.WriteEndObject();
    }

    public ShardQuery ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.WireType == WireType.Reference)
        {
            return ReferenceCodec.ReadReference<ShardQuery, TInput>(ref reader, field)!;
        }

        var placeholder = ReferenceCodec.CreateRecordPlaceholder(reader.Session);
        var name = StringCodec.ReadValue(ref reader, reader.ReadFieldHeader())!;
        if (!Constructors.TryGetValue(name, out var constructor))
        {
            throw Unknown(name);
        }

        var parts = PartsOf(name);
        var values = Array.ConvertAll(parts, part => part.Default);
        var header = reader.ReadFieldHeader();
        for (var i = 0; !header.IsEndBaseOrEndObject; i++)
        {
            if (i >= parts.Length)
            {
                throw Unknown(name);
            }

            values[i] = parts[i].Codec.ReadValue(ref reader, header);
            header = reader.ReadFieldHeader();
        }

        var question = (ShardQuery)constructor.Invoke(values);
        ReferenceCodec.RecordObject(reader.Session, question, placeholder);
        return question;
    }

    private static UnavailableException Unknown(string question) => new(
        UnavailableReason.Starting, $"A silo of an older version does not support this {question}. Try again when all silos are upgraded.");

    private Part[] PartsOf(string name) => _parts.GetOrAdd(name, static (name, codecs) =>
    [
        .. Constructors[name].GetParameters().Select(value => new Part(
            Constructors[name].DeclaringType!.GetProperty(value.Name!)!, codecs.GetCodec(value.ParameterType), value.DefaultValue)),
    ], codecs);

    /// <summary>One constructor parameter of a query: the property that has its value, its codec, and its default value.</summary>
    private sealed record Part(PropertyInfo Property, IFieldCodec Codec, object? Default);
}
