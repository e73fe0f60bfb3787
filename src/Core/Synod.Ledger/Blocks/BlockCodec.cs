using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>The bytes of a block (docs/reference/formats.md, "Block"), the value that Paxos decides.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BlockCodec
{
    /// <summary>The block's bytes, made of its header, its <see cref="Block.EntryBytes"/> and its attachments.</summary>
    /// <exception cref="ArgumentException">The block has no entries, or passes a limit.</exception>
    public static byte[] Encode(Block block)
    {
        if (block.EntryBytes.Count is 0 or > Block.MaxEntries)
        {
            throw new ArgumentException($"A block has 1 to {Block.MaxEntries} entries.", nameof(block));
        }

        var header = block.Header.Encode();
        var size = SizeOf(block, header.Length);
        if (size > Block.MaxBytes)
        {
            throw new ArgumentException($"A block has at most {Block.MaxBytes} bytes.", nameof(block));
        }

        // Uninitialized, since every byte is written.
        var bytes = GC.AllocateUninitializedArray<byte>(size);
        var writer = new ByteWriter(bytes);
        writer.U8(BlockFrame.Version);
        writer.Bytes16(header);
        writer.U32(block.EntryBytes.Count);
        for (var i = 0; i < block.EntryBytes.Count; i++)
        {
            var entry = block.EntryBytes[i].Span;
            writer.U32(entry.Length);
            writer.Bytes(entry);
        }

        writer.U32(block.Attachments.Count);
        Span<byte> saltBytes = stackalloc byte[MetadataSalt.Size];
        foreach (var (position, salt, metadata) in block.Attachments)
        {
            salt.CopyTo(saltBytes);
            writer.U32(position);
            writer.Bytes(saltBytes);
            writer.U16(metadata.IsEmpty ? throw new ArgumentException("An attachment is empty.", nameof(block)) : metadata.Size);
            writer.Bytes(metadata.Bytes);
        }

        return bytes;
    }

    /// <summary>
    /// Reads a block. It is only parsed: <see cref="ShardState.Replay(Block)"/> verifies its content. The entries' bytes are slices of
    /// <paramref name="bytes"/>, which must not change.
    /// </summary>
    /// <exception cref="FormatException">The bytes are not a valid block: the message says what is wrong.</exception>
    public static Block Decode(ReadOnlyMemory<byte> bytes)
    {
        // Postings refer to offsets in the block's array, so the bytes must be in one.
        var frame = BlockFrame.Read(MemoryMarshal.TryGetArray(bytes, out _) ? bytes : bytes.ToArray());
        var entries = new BlockEntries();
        entries.EnsureCapacity(frame.EntryBytes.Count);
        for (var i = 0; i < frame.EntryBytes.Count; i++)
        {
            try
            {
                var entry = frame.EntryBytes[i];
                entries.Add(entry, EntryCodec.IsPosting(entry.Span) ? null : EntryCodec.Decode(entry));
            }
            catch (FormatException e)
            {
                throw new FormatException(
                    string.Create(CultureInfo.InvariantCulture, $"Entry {i} of block {frame.Header.Height} is unreadable. {e.Message}"), e);
            }
        }

        return new Block(frame.Header, entries.Bytes, entries, frame.Attachments);
    }

    /// <summary>
    /// The hash of a block's header, which identifies the block, without reading the rest. False if the bytes do not begin like a block.
    /// </summary>
    public static bool TryReadHash(ReadOnlyMemory<byte> bytes, out Hash256 hash)
    {
        var header = HeaderOf(bytes.Span);
        hash = header.IsEmpty ? default : Hash256.Of(header);
        return !header.IsEmpty;
    }

    /// <summary>The same for many blocks, and faster. Bytes that do not begin like a block get a hash that no block has.</summary>
    public static Hash256[] HashesOf(IEnumerable<ReadOnlyMemory<byte>> blocks) =>
        Hash256.OfEach([.. blocks.Select(block => HeaderOf(block.Span).IsEmpty ? default : HeaderBytesOf(block))]);

    /// <summary>The hash of the block before, as a block's header names it, without reading the rest.</summary>
    /// <exception cref="FormatException">The bytes begin like a block, but the header is invalid.</exception>
    public static bool TryReadPrevious(ReadOnlyMemory<byte> bytes, out Hash256 previous)
    {
        var header = HeaderOf(bytes.Span);
        previous = header.IsEmpty ? default : BlockHeader.Decode(header).Previous;
        return !header.IsEmpty;
    }

    /// <summary>A block's header, without reading the rest; null if the bytes are not those of a block.</summary>
    public static BlockHeader? FindHeader(ReadOnlySpan<byte> block)
    {
        try
        {
            return BlockHeader.Decode(HeaderOf(block));
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>The change of the acceptors that a block has; null if it has none, or if the bytes are not those of a block.</summary>
    public static AcceptorsChanged? FindChangeOfAcceptors(ReadOnlyMemory<byte> block)
    {
        // Such an entry is alone in its block, so a longer block cannot contain one and is not decoded.
        const int MaxBytes = 512;
        try
        {
            var first = 3 + HeaderOf(block.Span).Length + sizeof(uint) + BlockFrame.EntryOverhead;
            return block.Length <= MaxBytes && block.Length > first && block.Span[first..] is [_, (byte)EntryKind.AcceptorsChanged, ..]
                ? Decode(block).Entries[0] as AcceptorsChanged
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>True if an entry changes the signing key or the timeline. It reads only the entries' lengths and kinds.</summary>
    /// <exception cref="FormatException">The bytes end too early.</exception>
    public static bool ChangesSigner(ReadOnlySpan<byte> block)
    {
        var reader = new ByteReader(block, "a block");
        reader.Version(BlockFrame.Version);
        _ = reader.Bytes16();
        for (var left = reader.U32(); left > 0; left--)
        {
            if (reader.Bytes((int)Math.Min(reader.U32(), Block.MaxBytes)) is [_, (byte)EntryKind.SignerChanged, ..])
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The bytes of a valid block's header.</summary>
    internal static ReadOnlyMemory<byte> HeaderBytesOf(ReadOnlyMemory<byte> block) => block.Slice(3, HeaderOf(block.Span).Length);

    private static ReadOnlySpan<byte> HeaderOf(ReadOnlySpan<byte> block)
    {
        if (block.Length < 3 || block[0] != BlockFrame.Version)
        {
            return [];
        }

        var length = BinaryPrimitives.ReadUInt16BigEndian(block[1..]);
        return block.Length < 3 + length ? [] : block.Slice(3, length);
    }

    private static int SizeOf(Block block, int headerLength)
    {
        var size = BlockFrame.FixedSize + headerLength;
        for (var i = 0; i < block.EntryBytes.Count; i++)
        {
            size = checked(size + BlockFrame.EntryOverhead + block.EntryBytes[i].Length);
        }

        foreach (var attachment in block.Attachments)
        {
            size = checked(size + BlockFrame.AttachmentOverhead + attachment.Metadata.Size);
        }

        return size;
    }
}
