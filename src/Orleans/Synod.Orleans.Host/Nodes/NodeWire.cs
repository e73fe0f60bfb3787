using System.Buffers.Binary;
using System.Net;
using System.Text;
using Synod.Consensus;

namespace Synod.Silo;

/// <summary>The conventions that both ends of the nodes' port share (docs/reference/formats.md, "Protocol between nodes").</summary>
internal static class NodeWire
{
    /// <summary>The header that names the acceptor which a request is for.</summary>
    public const string AcceptorHeader = "Synod-Acceptor";

    /// <summary>The status of an answer about a damaged record.</summary>
    public const HttpStatusCode Damaged = HttpStatusCode.UnprocessableEntity;

    /// <summary>HTTP/2's window of a stream: several full blocks, so that none waits for a window update.</summary>
    public const int WindowBytes = 4 << 20;

    /// <summary>The first byte of a vote stream. A connection for HTTP begins with 22, as TLS does.</summary>
    public const byte StreamMark = (byte)'V';

    /// <summary>Reads the <c>u32</c> that precedes a frame of a vote stream.</summary>
    /// <exception cref="FormatException">The frame is too long.</exception>
    public static int FrameLength(ReadOnlySpan<byte> head) =>
        BinaryPrimitives.ReadUInt32BigEndian(head) is var length and <= NodeRoutes.MaxBodyBytes
            ? (int)length
            : throw new FormatException($"A frame has at most {NodeRoutes.MaxBodyBytes} bytes.");

    public static string TagOf(SlotVersion version) => $"\"{Uri.EscapeDataString(version.Value!)}\"";

    public static SlotVersion VersionOf(string tag) => new(Uri.UnescapeDataString(tag.Trim('"')));

    /// <summary>Joins byte strings, each after its length as a <c>u32</c>.</summary>
    public static byte[] Join(IReadOnlyList<byte[]> parts)
    {
        var bytes = new byte[parts.Sum(part => sizeof(int) + part.Length)];
        var rest = bytes.AsSpan();
        foreach (var part in parts)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, part.Length);
            part.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + part.Length)..];
        }

        return bytes;
    }

    /// <summary>The reverse of <see cref="Join"/>.</summary>
    /// <exception cref="FormatException">The bytes end within a part.</exception>
    public static List<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> bytes)
    {
        var parts = new List<ReadOnlyMemory<byte>>();
        while (!bytes.IsEmpty)
        {
            if (!BinaryPrimitives.TryReadUInt32BigEndian(bytes.Span, out var length) || length > bytes.Length - sizeof(int))
            {
                throw new FormatException("The bytes end within a part.");
            }

            parts.Add(bytes.Slice(sizeof(int), (int)length));
            bytes = bytes[(sizeof(int) + (int)length)..];
        }

        return parts;
    }
}

/// <summary>What became of one vote of several.</summary>
/// <param name="Status">The status that a request of its own would have had.</param>
/// <param name="Text">The new version, or the sentence of an error.</param>
internal readonly record struct VoteOutcome(HttpStatusCode Status, string Text)
{
    /// <exception cref="FormatException">The bytes have no status.</exception>
    public static VoteOutcome Read(ReadOnlyMemory<byte> bytes) => BinaryPrimitives.TryReadUInt16BigEndian(bytes.Span, out var status)
        ? new((HttpStatusCode)status, Encoding.UTF8.GetString(bytes.Span[sizeof(ushort)..]))
        : throw new FormatException("The outcome of a vote has no status.");

    public byte[] ToBytes() => [(byte)((int)Status >> 8), (byte)((int)Status & 0xFF), .. Encoding.UTF8.GetBytes(Text)];
}

/// <summary>The reply to a frame of a vote stream: the status and body that HTTP would have had.</summary>
internal sealed record FrameReply(HttpStatusCode Status, byte[] Body)
{
    /// <exception cref="FormatException">The bytes have no status.</exception>
    public static FrameReply Read(byte[] bytes) => BinaryPrimitives.TryReadUInt16BigEndian(bytes, out var status)
        ? new((HttpStatusCode)status, bytes[sizeof(ushort)..])
        : throw new FormatException("The reply has no status.");

    public byte[] ToBytes() => [(byte)((int)Status >> 8), (byte)((int)Status & 0xFF), .. Body];
}

/// <summary><see cref="ValueParts"/> in JSON.</summary>
internal sealed record WantedParts(ulong Slot, int FirstStart, int FirstEnd, int SecondStart, int SecondEnd)
{
    public static WantedParts Of(ValueParts parts) =>
        new(parts.Slot.Number, parts.First.Start.Value, parts.First.End.Value, parts.Second.Start.Value, parts.Second.End.Value);

    public ValueParts ToParts() => new(new Slot(Slot), FirstStart..FirstEnd, SecondStart..SecondEnd);
}
