using System.Buffers.Binary;
using System.Text;

namespace Synod.Engine.Shards;

/// <summary>The kind of a <see cref="LinkFrame"/>. A silo ignores a kind unknown to it, so a new one needs a new protocol.</summary>
internal enum LinkFrameKind : byte
{
    /// <summary>A call to a shard of the receiver.</summary>
    Call = 1,

    /// <summary>The response to a call.</summary>
    Response = 2,

    /// <summary>The call was not executed, because its shard is not active on that silo.</summary>
    Returned = 3,

    /// <summary>The call may have been executed, but its response could not be made.</summary>
    Failed = 4,
}

/// <summary>A call to a shard, or the reply to one, as it travels on a <see cref="ShardLink"/>.</summary>
/// <param name="Id">The number that the caller's link gave to the call.</param>
/// <param name="Body">The call or its response, in the host's encoding.</param>
/// <param name="Shard">The called shard, as "ledger/shard"; empty in a reply.</param>
/// <param name="Confirmed">The highest height at which that shard has confirmed its leadership to the caller; 0 for none.</param>
internal readonly record struct LinkFrame(
    LinkFrameKind Kind, long Id, ReadOnlyMemory<byte> Body = default, string Shard = "", ulong Confirmed = 0)
{
    // Big-endian: kind (1 byte), id (8), confirmed height (8), the lengths of the shard (1) and of the body (4). Those two follow.
    private const int IdAt = 1;
    private const int ConfirmedAt = IdAt + sizeof(long);
    private const int ShardLengthAt = ConfirmedAt + sizeof(ulong);
    private const int BodyLengthAt = ShardLengthAt + 1;
    private const int HeaderSize = BodyLengthAt + sizeof(uint);

    /// <summary>The number of bytes that <see cref="Write"/> writes.</summary>
    public int Size => HeaderSize + Shard.Length + Body.Length;

    /// <summary>Reads the frame at the start of some bytes. Its body is a slice of them.</summary>
    /// <exception cref="FormatException">The bytes end within the frame.</exception>
    public static LinkFrame Read(ReadOnlyMemory<byte> bytes)
    {
        var span = bytes.Span;
        if (span.Length < HeaderSize)
        {
            throw new FormatException("A link's message ends within the header of a frame.");
        }

        var bodyAt = HeaderSize + span[ShardLengthAt];
        var bodyLength = BinaryPrimitives.ReadUInt32BigEndian(span[BodyLengthAt..]);
        if (bodyAt + bodyLength > span.Length)
        {
            throw new FormatException("A link's message ends within a frame.");
        }

        return new LinkFrame(
            (LinkFrameKind)span[0], BinaryPrimitives.ReadInt64BigEndian(span[IdAt..]), bytes.Slice(bodyAt, (int)bodyLength),
            Encoding.ASCII.GetString(span[HeaderSize..bodyAt]), BinaryPrimitives.ReadUInt64BigEndian(span[ConfirmedAt..]));
    }

    public void Write(Span<byte> destination)
    {
        destination[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64BigEndian(destination[IdAt..], Id);
        BinaryPrimitives.WriteUInt64BigEndian(destination[ConfirmedAt..], Confirmed);
        destination[ShardLengthAt] = checked((byte)Shard.Length);
        BinaryPrimitives.WriteUInt32BigEndian(destination[BodyLengthAt..], (uint)Body.Length);
        Encoding.ASCII.GetBytes(Shard, destination[HeaderSize..]);
        Body.Span.CopyTo(destination[(HeaderSize + Shard.Length)..]);
    }
}
