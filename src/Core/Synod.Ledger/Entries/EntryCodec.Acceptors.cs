namespace Synod.Ledger;

/// <content>Changes of the acceptors.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, AcceptorsChanged changed)
    {
        if (!changed.IsValid)
        {
            throw new ArgumentException($"There is no encoding of it: {AcceptorsChanged.Rule}.", nameof(changed));
        }

        writer.U128(changed.Set.Store);
        writer.U32(changed.Set.Number);
        writer.U8((byte)changed.Acceptors.Count);
        foreach (var number in changed.Acceptors)
        {
            writer.U16(number);
        }
    }

    private static AcceptorsChanged ReadAcceptorsChanged(ref ByteReader reader, Timestamp time)
    {
        var set = new AcceptorSetId(reader.U128(), (int)reader.U32());
        var numbers = new int[reader.U8()];
        for (var i = 0; i < numbers.Length; i++)
        {
            numbers[i] = reader.U16();
        }

        var changed = new AcceptorsChanged(time, set, new ValueList<int>(numbers));
        return changed.IsValid ? changed : throw reader.Fault(AcceptorsChanged.Rule);
    }
}
