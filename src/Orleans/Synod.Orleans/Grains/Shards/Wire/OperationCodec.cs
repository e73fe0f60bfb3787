using System.Buffers;
using System.Reflection;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;

namespace Synod.Grains;

/// <summary>
/// Serializes one type of <see cref="ShardOperation"/>: its alias as field 0, and then each argument under its number, unless it has its
/// default value. Orleans cannot generate this code, because the engine does not reference Orleans.
/// </summary>
internal sealed class OperationCodec
{
    private readonly ConstructorInfo _constructor;

    /// <exception cref="InvalidOperationException">The record lacks an alias or a field's number, or has a number twice.</exception>
    public OperationCodec(Type type)
    {
        Type = type;
        Name = type.GetCustomAttribute<WireNameAttribute>()?.Name ?? throw new InvalidOperationException($"{type.Name} has no [WireName].");
        Result = type.BaseType!.GenericTypeArguments.Single();
        _constructor = type.GetConstructors().Single();
        Fields = [.. _constructor.GetParameters().Select(parameter => new OperationField(parameter)).OrderBy(field => field.Number)];
        RequireNumbers();

        TypesByNumber = new Type?[Fields is [.., var last] ? last.Number + 1 : 0];
        foreach (var field in Fields)
        {
            TypesByNumber[field.Number] = RequestSchema.WithoutNullable(field.WireType);
        }
    }

    /// <summary>The operation's record.</summary>
    public Type Type { get; }

    /// <summary>The operation's alias.</summary>
    public string Name { get; }

    /// <summary>The type of the operation's result.</summary>
    public Type Result { get; }

    /// <summary>The operation's fields, ordered by number.</summary>
    public OperationField[] Fields { get; }

    /// <summary>The types of the fields, as <see cref="RequestSchema.CheckFields"/> takes them.</summary>
    public Type?[] TypesByNumber { get; }

    private ConstructorInfo CallConstructor => field ??= typeof(OperationCall<>).MakeGenericType(Result).GetConstructors().Single();

    public void Write<TBufferWriter>(ref Writer<TBufferWriter> writer, ShardOperation operation)
        where TBufferWriter : IBufferWriter<byte>
    {
        StringCodec.WriteField(ref writer, 0, Name);
        var previous = 0U;
        foreach (var field in Fields)
        {
            var value = field.ValueIn(operation);
            if (!Equals(value, field.Default))
            {
                var codec = writer.Session.CodecProvider.GetCodec(field.WireType);
                codec.WriteField(ref writer, field.Number - previous, field.WireType, value);
                previous = field.Number;
            }
        }

        writer.WriteEndObject();
    }

    /// <summary>Reads the fields that follow the alias. <see cref="RequestSchema"/> must have checked them.</summary>
    public IShardCall ReadCall<TInput>(ref Reader<TInput> reader)
    {
        var arguments = new object?[Fields.Length];
        var header = reader.ReadFieldHeader();
        var previous = 0U;
        foreach (var field in Fields)
        {
            if (header.IsEndObject || previous + header.FieldIdDelta != field.Number)
            {
                arguments[field.Position] = field.Default;
                continue;
            }

            arguments[field.Position] = reader.Session.CodecProvider.GetCodec(field.WireType).ReadValue(ref reader, header);
            previous = field.Number;
            header = reader.ReadFieldHeader();
        }

        return (IShardCall)CallConstructor.Invoke([_constructor.Invoke(arguments)]);
    }

    private void RequireNumbers()
    {
        if (Fields.DistinctBy(field => field.Number).Count() < Fields.Length)
        {
            throw new InvalidOperationException($"{Type.Name} has two parameters with the same [Field] number.");
        }

        // The compiler stores each parameter of a record in one field of the class. Any further field would not reach another silo.
        if (Type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > Fields.Length)
        {
            throw new InvalidOperationException($"{Type.Name} stores a value that is not a parameter with a [Field] number.");
        }
    }
}
