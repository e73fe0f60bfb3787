using System.Buffers.Binary;

namespace Synod.Engine.Shards;

/// <summary>The frames that a <see cref="ShardLink"/> sends together. In bytes, they follow a big-endian 64-bit number.</summary>
/// <param name="Number">One more than the number of the link's previous message.</param>
internal readonly record struct LinkMessage(long Number, IReadOnlyList<LinkFrame> Frames)
{
    public const int HeaderSize = sizeof(long);

    /// <exception cref="FormatException">The bytes are not a whole message.</exception>
    public static LinkMessage Decode(ReadOnlyMemory<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadInt64BigEndian(bytes.Span, out var number) || number <= 0)
        {
            throw new FormatException("A link's message has no number.");
        }

        var frames = new List<LinkFrame>();
        for (var at = HeaderSize; at < bytes.Length; at += frames[^1].Size)
        {
            frames.Add(LinkFrame.Read(bytes[at..]));
        }

        return new LinkMessage(number, frames);
    }

    public byte[] Encode()
    {
        var bytes = new byte[HeaderSize + Frames.Sum(frame => frame.Size)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Number);
        var at = HeaderSize;
        foreach (var frame in Frames)
        {
            frame.Write(bytes.AsSpan(at));
            at += frame.Size;
        }

        return bytes;
    }
}
