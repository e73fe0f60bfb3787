namespace Synod.Ledger;

/// <content>The steps of a deletion.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, LedgerStateChanged changed)
    {
        if (!changed.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {LedgerStateChanged.Rule}.", nameof(changed));
        }

        writer.Name(changed.Name.Value);
        writer.U8((byte)changed.State);
        writer.U32(changed.Step);
        writer.U128(changed.By.Value);
        writer.Time(changed.PurgeAfter);
        ShardEnd.Write(ref writer, changed.Ends);
    }

    private static void Write(ref ByteWriter writer, ShardStateChanged changed)
    {
        if (!changed.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {ShardStateChanged.Rule}.", nameof(changed));
        }

        writer.U8((byte)changed.State);
        writer.U32(changed.Step);
    }

    private static LedgerStateChanged ReadLedgerStateChanged(ref ByteReader reader, Timestamp time)
    {
        var changed = new LedgerStateChanged(time, reader.LedgerName(), (LedgerState)reader.U8(), ReadOrdinal(ref reader, "step"))
        {
            By = new AuthorId(reader.U128()),
            PurgeAfter = reader.Time(),
            Ends = ShardEnd.Read(ref reader),
        };
        return changed.IsValid ? changed : throw reader.Fault(LedgerStateChanged.Rule);
    }

    private static ShardStateChanged ReadShardStateChanged(ref ByteReader reader, Timestamp time) =>
        new ShardStateChanged(time, (LedgerState)reader.U8(), ReadOrdinal(ref reader, "step")) is { IsValid: true } changed
            ? changed
            : throw reader.Fault(ShardStateChanged.Rule);
}
