namespace Synod.Ledger;

/// <summary>
/// A block split into its parts, with the entries still as bytes. It lets an auditor name the unreadable entry of a damaged block, and
/// check the others.
/// </summary>
/// <param name="EntryBytes">The entries' bytes, slices of the block's.</param>
/// <param name="Attachments">The metadata.</param>
internal sealed record BlockFrame(
    BlockHeader Header, IReadOnlyList<ReadOnlyMemory<byte>> EntryBytes, IReadOnlyList<Attachment> Attachments)
{
    public const byte Version = 1;

    /// <summary>The bytes of a block in addition to its header, entries and attachments: version, and the three counts.</summary>
    public const int FixedSize = 1 + 2 + 4 + 4;

    /// <summary>The bytes that each entry adds for its length.</summary>
    public const int EntryOverhead = 4;

    /// <summary>The bytes of an attachment in addition to its metadata: position, salt, length.</summary>
    public const int AttachmentOverhead = 4 + MetadataSalt.Size + 2;

    /// <summary>Takes a block apart.</summary>
    /// <exception cref="FormatException">The block's frame is invalid. The entries are not checked.</exception>
    public static BlockFrame Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes.Span, "a block");
        var (header, entries) = ReadEntries(bytes, ref reader);
        var attachments = new Attachment[ReadAttachmentCount(entries.Length, ref reader)];
        for (var i = 0; i < attachments.Length; i++)
        {
            attachments[i] = ReadAttachment(ref reader, i == 0 ? -1 : attachments[i - 1].Position, entries.Length);
        }

        reader.End();
        return new BlockFrame(header, entries, attachments);
    }

    /// <summary>Reads the first part of a block, up to the number of its attachments.</summary>
    public static (BlockHeader Header, ReadOnlyMemory<byte>[] Entries) ReadEntries(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        if (bytes.Length > Block.MaxBytes)
        {
            throw reader.Fault($"it has {bytes.Length} bytes, more than {Block.MaxBytes}");
        }

        reader.Version(Version);
        var header = BlockHeader.Decode(reader.Bytes16());
        var count = Count(reader.U32(), 1, Block.MaxEntries, "entries", ref reader);
        var entries = new ReadOnlyMemory<byte>[count];
        ReadEntries(bytes, entries, ref reader);
        return (header, entries);
    }

    /// <summary>Reads as many entries as the destination holds.</summary>
    public static void ReadEntries(ReadOnlyMemory<byte> bytes, Span<ReadOnlyMemory<byte>> entries, ref ByteReader reader)
    {
        foreach (ref var entry in entries)
        {
            var length = Count(reader.U32(), 0, Block.MaxBytes, "bytes of an entry", ref reader);
            entry = bytes.Slice(reader.Position, length <= reader.Left ? length : reader.Left);
            _ = reader.Bytes(length);
        }
    }

    /// <summary>Reads how many attachments follow.</summary>
    public static int ReadAttachmentCount(int entries, ref ByteReader reader) => Count(reader.U32(), 0, entries, "attachments", ref reader);

    /// <summary>Reads an attachment.</summary>
    /// <param name="reader">Reads the block.</param>
    /// <param name="before">The position of the attachment before it; -1 for none.</param>
    /// <param name="entries">How many entries the block has.</param>
    public static Attachment ReadAttachment(ref ByteReader reader, int before, int entries)
    {
        var position = Count(reader.U32(), before + 1, entries - 1, "as an attachment's position", ref reader);
        var salt = new MetadataSalt(reader.Bytes(MetadataSalt.Size));
        return new Attachment(position, salt, MetadataCodec.Decode(reader.Bytes16()));
    }

    private static int Count(uint value, int least, int most, string what, ref ByteReader reader) =>
        value >= least && value <= most ? (int)value : throw reader.Fault($"{value} {what} is not {least} to {most}");
}
