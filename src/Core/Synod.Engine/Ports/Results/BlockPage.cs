using System.Buffers.Binary;
using System.Text;

namespace Synod.Engine.Ports;

/// <summary>A block's bytes, and its signed checkpoint.</summary>
/// <param name="Bytes">The block.</param>
/// <param name="Checkpoint">The signed checkpoint as text; empty if only a later block's checkpoint covers this block.</param>
public readonly record struct SignedBlock(ReadOnlyMemory<byte> Bytes, string Checkpoint);

/// <summary>Consecutive blocks as a read replica gets them (docs/reference/formats.md, "Page of blocks").</summary>
public static class BlockPage
{
    /// <summary>The maximum number of blocks in a page.</summary>
    public const int MaxBlocks = 256;

    /// <summary>A page ends with the block that brings it to this size.</summary>
    public const int EnoughBytes = 1 << 20;

    /// <summary>True if a page has reached a limit, so that more blocks may be waiting.</summary>
    public static bool IsFull(IReadOnlyCollection<SignedBlock> page) => IsFull(page.Count, page.Sum(block => block.Bytes.Length));

    /// <summary>Encodes a page: each block and each checkpoint, preceded by its length.</summary>
    public static ReadOnlyMemory<byte> Encode(IReadOnlyCollection<SignedBlock> page)
    {
        var size = page.Sum(block => (2 * sizeof(int)) + block.Bytes.Length + Encoding.UTF8.GetByteCount(block.Checkpoint));
        var bytes = GC.AllocateUninitializedArray<byte>(size);
        var rest = bytes.AsSpan();
        foreach (var (block, checkpoint) in page)
        {
            Write(ref rest, block.Span);
            Write(ref rest, Encoding.UTF8.GetBytes(checkpoint));
        }

        return bytes;
    }

    /// <summary>Reads a page. It verifies nothing.</summary>
    /// <exception cref="FormatException">The bytes are not a page.</exception>
    public static IReadOnlyList<SignedBlock> Decode(ReadOnlyMemory<byte> bytes)
    {
        var page = new List<SignedBlock>();
        while (!bytes.IsEmpty)
        {
            // Copied, so that a block that stays in memory does not hold its whole page.
            page.Add(new SignedBlock(Read(ref bytes).ToArray(), Encoding.UTF8.GetString(Read(ref bytes).Span)));
        }

        return page;
    }

    internal static bool IsFull(int blocks, int bytes) => blocks >= MaxBlocks || bytes >= EnoughBytes;

    private static void Write(ref Span<byte> rest, scoped ReadOnlySpan<byte> part)
    {
        BinaryPrimitives.WriteInt32BigEndian(rest, part.Length);
        part.CopyTo(rest[sizeof(int)..]);
        rest = rest[(sizeof(int) + part.Length)..];
    }

    private static ReadOnlyMemory<byte> Read(ref ReadOnlyMemory<byte> rest)
    {
        if (!BinaryPrimitives.TryReadUInt32BigEndian(rest.Span, out var length) || length > rest.Length - sizeof(int))
        {
            throw new FormatException("It is not a page of blocks, or was cut off.");
        }

        var part = rest.Slice(sizeof(int), (int)length);
        rest = rest[(sizeof(int) + part.Length)..];
        return part;
    }
}
