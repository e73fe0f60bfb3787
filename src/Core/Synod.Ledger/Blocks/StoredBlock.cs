using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Synod.Ledger;

/// <summary>
/// A chosen block that is read back, or a part of one. An entry and its metadata are decoded at each access, since readers need only a few
/// of the thousands.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoredBlock
{
    private readonly ReadOnlyMemory<byte> _bytes;
    private readonly int _first;
    private readonly ReadOnlyMemory<byte>[] _entries;

    // The positions of the entries that have an attachment, in order, and the offset of each attachment.
    private readonly List<int> _attached = [];
    private readonly List<int> _attachments = [];

    private StoredBlock(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes.Span, "a block");
        _bytes = bytes;
        (_, _entries) = BlockFrame.ReadEntries(bytes, ref reader);
        for (var left = BlockFrame.ReadAttachmentCount(_entries.Length, ref reader); left > 0; left--)
        {
            AddAttachment(ref reader);
        }

        reader.End();
    }

    private StoredBlock(ReadOnlyMemory<byte> bytes, in BlockPart part)
    {
        var reader = new ByteReader(bytes.Span, "a part of a block");
        _bytes = bytes;
        _first = part.First;
        _entries = new ReadOnlyMemory<byte>[part.Count];
        BlockFrame.ReadEntries(bytes, _entries, ref reader);
        while (reader.Left > 0)
        {
            AddAttachment(ref reader);
        }
    }

    /// <summary>The entries' canonical bytes, in order, which the tree's leaves hash.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> EntryBytes => _entries;

    /// <summary>Reads a block.</summary>
    /// <exception cref="FormatException">The block's frame is invalid. The entries are not checked.</exception>
    public static StoredBlock Read(ReadOnlyMemory<byte> bytes) => new(WithArray(bytes));

    /// <summary>Reads a part of a block.</summary>
    /// <param name="bytes">Its entries, and after them its attachments.</param>
    /// <exception cref="FormatException">The bytes are not a valid part.</exception>
    public static StoredBlock Read(ReadOnlyMemory<byte> bytes, in BlockPart part) => new(WithArray(bytes), part);

    /// <summary>Divides a whole block into parts.</summary>
    /// <param name="entries">How many entries a part has. The last one may have fewer.</param>
    public BlockPart[] Divide(int entries)
    {
        var parts = new BlockPart[(_entries.Length + entries - 1) / entries];
        var attached = 0;
        var end = _bytes.Length;
        for (var i = 0; i < parts.Length; i++)
        {
            var first = i * entries;
            var after = Math.Min((i + 1) * entries, _entries.Length);
            var from = attached;
            while (attached < _attached.Count && _attached[attached] < after)
            {
                attached++;
            }

            parts[i] = new BlockPart(
                first, after - first, StartOf(first)..EndOf(after - 1),
                from == attached ? end..end : _attachments[from]..(attached < _attached.Count ? _attachments[attached] : end));
        }

        return parts;
    }

    /// <summary>True if an entry is here.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public bool Has(int position) => (uint)(position - _first) < (uint)_entries.Length;

    /// <summary>An entry's canonical bytes.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public ReadOnlyMemory<byte> BytesAt(int position) => _entries[position - _first];

    /// <summary>Reads an entry.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    /// <exception cref="FormatException">It is unreadable.</exception>
    public Entry EntryAt(int position) => EntryCodec.Decode(BytesAt(position));

    /// <summary>True if an entry does nothing but post a new transaction without metadata.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public bool IsPosting(int position) =>
        BytesAt(position).Span is var entry && EntryCodec.IsPosting(entry) && !EntryCodec.HasMetadata(entry);

    /// <summary>True if an entry prepares, commits or releases a leg of a cross-shard transaction. The entry is not decoded.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    public bool IsLeg(int position) => BytesAt(position).Span is [_, var kind, ..]
        && (EntryKind)kind is EntryKind.TransactionPrepared or EntryKind.HoldCommitted or EntryKind.HoldReleased;

    /// <summary>Reads the metadata beside an entry; null if there is none, or if it was erased.</summary>
    /// <param name="position">The entry's position in the block, from 0.</param>
    /// <exception cref="FormatException">It is unreadable.</exception>
    public Attachment? AttachmentOf(int position)
    {
        var found = _attached.BinarySearch(position);
        if (found < 0)
        {
            return null;
        }

        var reader = new ByteReader(_bytes.Span[_attachments[found]..], "a block");
        return BlockFrame.ReadAttachment(ref reader, before: -1, _first + _entries.Length);
    }

    private static ReadOnlyMemory<byte> WithArray(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out _) ? bytes : bytes.ToArray();

    private int StartOf(int entry) => EndOf(entry) - _entries[entry].Length - BlockFrame.EntryOverhead;

    // Both are slices of one array.
    private int EndOf(int entry) =>
        MemoryMarshal.TryGetArray(_bytes, out var block) && MemoryMarshal.TryGetArray(_entries[entry], out var bytes)
            ? bytes.Offset + bytes.Count - block.Offset
            : throw new InvalidOperationException("A block's bytes are in an array.");

    private void AddAttachment(ref ByteReader reader)
    {
        _attachments.Add(reader.Position);
        _attached.Add((int)reader.U32());
        _ = reader.Bytes(MetadataSalt.Size);
        _ = reader.Bytes16();
    }
}

/// <summary>Consecutive entries of a block, and their location in the block's bytes.</summary>
/// <param name="First">The position of the first of them, from 0.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Entries">Their bytes, each with its length before it.</param>
/// <param name="Attachments">Their attachments.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct BlockPart(int First, int Count, Range Entries, Range Attachments);
