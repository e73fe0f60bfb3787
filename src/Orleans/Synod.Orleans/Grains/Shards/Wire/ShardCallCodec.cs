using System.Buffers;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Session;
using Orleans.Serialization.WireProtocol;

namespace Synod.Grains;

/// <summary>
/// Serializes each call to a shard as a frame: bytes with a length, which refer to nothing else in their message. A frame that this version
/// cannot read completely becomes an <see cref="UnreadableCall"/>, so it has no effect and does not fail the other calls of its message
/// (docs/internals/orleans.md, "Mixed versions").
/// </summary>
/// <remarks>
/// The frame of an operation is its alias and its fields (<see cref="OperationCodec"/>). Any other frame is one object in Orleans' format.
/// </remarks>
[RegisterSerializer]
internal sealed class ShardCallCodec(
    SerializerSessionPool sessions, IOptions<TypeManifestOptions> manifest, IOptions<OperationCatalog> catalog) : IFieldCodec<IShardCall>
{
    private readonly RequestSchema _schema = new(manifest.Value);
    private readonly OperationCatalog _operations = catalog.Value;

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, IShardCall? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null)
        {
            ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
            return;
        }

        using var session = sessions.GetSession();
        var frame = Writer.CreatePooled(session);
        try
        {
            WriteFrame(ref frame, value);
            ReferenceCodec.MarkValueField(writer.Session);
            writer.WriteFieldHeader(fieldIdDelta, expectedType, typeof(IShardCall), WireType.LengthPrefixed);
            writer.WriteVarUInt32((uint)frame.Output.Length);
            frame.Output.CopyTo(ref writer);
        }
        finally
        {
            frame.Dispose();
        }
    }

    public IShardCall ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.IsReference)
        {
            return ReferenceCodec.ReadReference<IShardCall, TInput>(ref reader, field)!;
        }

        field.EnsureWireType(WireType.LengthPrefixed);
        ReferenceCodec.MarkValueField(reader.Session);
        var length = reader.ReadVarUInt32();
        reader.EnsureAvailable(length);
        var frame = new PooledBuffer();
        try
        {
            reader.ReadBytes(ref frame, (int)length);
            return ReadOrRefuse(frame.AsReadOnlySequence());
        }
        finally
        {
            frame.Dispose();
        }
    }

    private void WriteFrame(ref Writer<PooledBuffer> frame, IShardCall call)
    {
        if (call is IOperationCall { Operation: var operation })
        {
            _operations.CodecOf(operation).Write(ref frame, operation);
        }
        else
        {
            ObjectCodec.WriteField(ref frame, 0, call);
        }

        frame.Commit();
    }

    private IShardCall ReadOrRefuse(ReadOnlySequence<byte> frame)
    {
        try
        {
            Check(frame);
            return Read(frame);
        }
        catch (Exception e) when (!MemoryShortage.HasCaused(e))
        {
            // Besides the check, a converter may throw: for a newer version of a batch's bytes, or a value that only a newer silo allows.
            return new UnreadableCall(e.Message);
        }
    }

    private void Check(ReadOnlySequence<byte> frame)
    {
        using var session = sessions.GetSession();
        var reader = Reader.Create(frame, session);
        var first = reader.ReadFieldHeader();
        if (first.WireType == WireType.TagDelimited)
        {
            _schema.CheckValue(ref reader, first, typeof(IShardCall));
            return;
        }

        var codec = _operations.CodecOf(StringCodec.ReadValue(ref reader, first)!);
        _schema.CheckFields(ref reader, codec.Name, codec.TypesByNumber);
    }

    private IShardCall Read(ReadOnlySequence<byte> frame)
    {
        using var session = sessions.GetSession();
        var reader = Reader.Create(frame, session);
        var first = reader.ReadFieldHeader();
        return first.WireType == WireType.TagDelimited
            ? (IShardCall)ObjectCodec.ReadValue(ref reader, first)!
            : _operations.CodecOf(StringCodec.ReadValue(ref reader, first)!).ReadCall(ref reader);
    }
}
