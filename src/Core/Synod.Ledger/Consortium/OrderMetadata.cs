using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>The metadata that an order commits to. Only the order's member has it, and stores it in its own copy of the block.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OrderMetadata
{
    private readonly Dictionary<Hash256, (MetadataSalt Salt, Metadata Metadata)> _items = [];

    /// <summary>True if the order has no metadata.</summary>
    public bool IsEmpty => _items.Count == 0;

    /// <summary>Reads the bytes of <see cref="Encode"/>.</summary>
    /// <exception cref="FormatException">The bytes are damaged.</exception>
    public static OrderMetadata Decode(ReadOnlySpan<byte> bytes)
    {
        var all = new OrderMetadata();
        var reader = new ByteReader(bytes, "the metadata of an order");
        while (reader.Left > 0)
        {
            var salt = new MetadataSalt(reader.Bytes(MetadataSalt.Size));
            all.Add(MetadataCodec.Decode(reader.Bytes16()), salt);
        }

        return all;
    }

    /// <summary>Its bytes, for the member's journal.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter([]);
        foreach (var (salt, metadata) in _items.Values)
        {
            writer.Bytes(salt.ToArray());
            writer.Bytes16(MetadataCodec.Encode(metadata));
        }

        return writer.Written.ToArray();
    }

    /// <summary>Puts the metadata beside the entries of its order in a sealed block.</summary>
    public void AttachTo(BlockDraft draft, Order order)
    {
        var attachments = new List<Attachment>();
        var isOurs = false;
        for (var i = 0; i < draft.EntryCount && !IsEmpty; i++)
        {
            // Matches the order as well as the commitment: a faulty member may copy the commitment into an order of its own.
            var entry = draft.Block.IsPosting(i) ? null : draft.Block.Entries[i];
            if (entry is OrderTaken taken)
            {
                isOurs = taken.Order == order.Hash;
            }

            if (isOurs && entry is not null && MetadataCommitment.In(entry) is { } commitment
                && _items.TryGetValue(commitment, out var item))
            {
                attachments.Add(new Attachment(i, item.Salt, item.Metadata));
            }
        }

        draft.Attach(attachments);
    }

    /// <summary>Keeps metadata, and returns its stand-in for the order.</summary>
    internal Metadata Add(Metadata metadata, MetadataSalt salt)
    {
        var commitment = MetadataCommitment.Of(metadata, salt);
        _items[commitment] = (salt, metadata);
        return Metadata.Sealed(commitment, metadata.Size);
    }
}
