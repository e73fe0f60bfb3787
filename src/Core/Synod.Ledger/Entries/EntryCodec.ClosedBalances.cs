namespace Synod.Ledger;

/// <content>The bytes of a closed balance.</content>
public static partial class EntryCodec
{
    private static void Write(ref ByteWriter writer, ClosedBalanceStated stated)
    {
        writer.Name(stated.Id.AsSpan());
        writer.Name(stated.Asset.Value);
        writer.Side(stated.NormalSide);
        writer.Time(stated.Before);
        writer.Amount(stated.Debits);
        writer.Amount(stated.Credits);
    }

    private static ClosedBalanceStated ReadClosedBalanceStated(ref ByteReader reader, Timestamp time) =>
        new(time, reader.AccountId(), reader.Asset(), reader.Side(), reader.Time(), reader.Amount(), reader.Amount());
}
