namespace Synod.Ledger;

/// <content>The entry of an order.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, OrderTaken taken)
    {
        if (taken is not { Member: >= 0 and <= byte.MaxValue, Signature.Length: Member.SignatureSize })
        {
            throw new ArgumentException("An order has a member's number, and a signature of 64 bytes.", nameof(taken));
        }

        writer.U8((byte)taken.Member);
        writer.U64(taken.Number);
        writer.Hash(taken.Order);
        writer.Bytes(taken.Signature.Span);
    }

    private static OrderTaken ReadOrderTaken(ref ByteReader reader, Timestamp time) =>
        new(time, reader.U8(), reader.U64(), reader.Hash(), reader.Bytes(Member.SignatureSize).ToArray());
}
