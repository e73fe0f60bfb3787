namespace Synod.Ledger;

/// <content>Changes of metadata.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, MetadataChanged changed)
    {
        if (!changed.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {MetadataChanged.Rule}.", nameof(changed));
        }

        writer.Name(changed.Id.AsSpan());
        writer.U64(changed.Creation);
        writer.U32(changed.Revision);
        writer.U64(changed.Before);
        writer.Commitment(changed.MetadataCommitment);
    }

    private static MetadataChanged ReadMetadataChanged(ref ByteReader reader, Timestamp time)
    {
        var changed = new MetadataChanged(
            time, reader.TransactionId(), reader.U64(), ReadOrdinal(ref reader, "revision"), reader.U64(), reader.Commitment());
        return changed.IsValid ? changed : throw reader.Fault(MetadataChanged.Rule);
    }
}
