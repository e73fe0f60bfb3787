using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// Removes metadata from the bytes of a block (docs/operate/erasure.md). Its header and its entries stay as they are, and with them its
/// hash and every proof.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BlockErasure
{
    /// <summary>The block without the metadata of some entries; the same bytes if none of them has metadata.</summary>
    /// <param name="block">The block's bytes.</param>
    /// <param name="positions">The positions of the entries in the block, from 0.</param>
    /// <exception cref="FormatException">The bytes are not a valid block.</exception>
    public static ReadOnlyMemory<byte> Without(ReadOnlyMemory<byte> block, IReadOnlySet<int> positions)
    {
        var parts = Parts.Of(block);
        var left = parts.Attachments.Where(attachment => !positions.Contains(attachment.Content.Position)).ToArray();
        if (left.Length == parts.Attachments.Count)
        {
            return block;
        }

        var bytes = new byte[parts.Length + sizeof(int) + left.Sum(attachment => attachment.Bytes.Length)];
        var writer = new ByteWriter(bytes);
        writer.Bytes(block.Span[..parts.Length]);
        writer.U32(left.Length);
        foreach (var (_, attachment) in left)
        {
            writer.Bytes(attachment.Span);
        }

        return bytes;
    }

    /// <summary>
    /// True if a copy equals a block, apart from metadata erased from either. The block itself is not verified.
    /// </summary>
    public static bool IsCopyOf(ReadOnlyMemory<byte> block, ReadOnlyMemory<byte> copy)
    {
        if (copy.Span.SequenceEqual(block.Span))
        {
            return true;
        }

        try
        {
            var known = Parts.Of(block);
            var other = Parts.Of(copy);
            return copy.Span[..other.Length].SequenceEqual(block.Span[..known.Length]) && other.Attachments.All(
                attachment => MetadataCommitment.Of(attachment.Content.Metadata, attachment.Content.Salt)
                    == MetadataCommitment.In(EntryCodec.Decode(other.Entries[attachment.Content.Position])));
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <param name="Length">How many bytes come before the number of attachments.</param>
    /// <param name="Attachments">The attachments, and the bytes of each.</param>
    private readonly record struct Parts(
        int Length, ReadOnlyMemory<byte>[] Entries, IReadOnlyList<(Attachment Content, ReadOnlyMemory<byte> Bytes)> Attachments)
    {
        public static Parts Of(ReadOnlyMemory<byte> block)
        {
            var reader = new ByteReader(block.Span, "a block");
            var (_, entries) = BlockFrame.ReadEntries(block, ref reader);
            var length = reader.Position;
            var attachments = new List<(Attachment Content, ReadOnlyMemory<byte> Bytes)>();
            for (var left = BlockFrame.ReadAttachmentCount(entries.Length, ref reader); left > 0; left--)
            {
                var start = reader.Position;
                var before = attachments is [.., var last] ? last.Content.Position : -1;
                attachments.Add((BlockFrame.ReadAttachment(ref reader, before, entries.Length), block[start..reader.Position]));
            }

            reader.End();
            return new Parts(length, entries, attachments);
        }
    }
}
