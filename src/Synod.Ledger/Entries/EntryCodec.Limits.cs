namespace Synod.Ledger;

/// <content>Lists of debit limits, as entries and snapshots have them.</content>
public static partial class EntryCodec
{
    private const string LimitsRule = "it has one or two debit limits, that of the day first";

    internal static void Write(ref ByteWriter writer, ValueList<DebitLimit> limits)
    {
        if (!AreCanonical(limits))
        {
            throw new ArgumentException($"There is no encoding of it: {LimitsRule}.", nameof(limits));
        }

        writer.U8((byte)limits.Count);
        foreach (var (period, amount) in limits)
        {
            writer.U8((byte)period);
            writer.Amount(amount);
        }
    }

    internal static ValueList<DebitLimit> ReadDebitLimits(ref ByteReader reader)
    {
        var read = new DebitLimit[reader.U8()];
        for (var i = 0; i < read.Length; i++)
        {
            read[i] = new DebitLimit((LimitPeriod)reader.U8(), reader.Amount());
        }

        var limits = new ValueList<DebitLimit>(read);
        return AreCanonical(limits) ? limits : throw reader.Fault(LimitsRule);
    }

    private static bool AreCanonical(ValueList<DebitLimit> limits) =>
        limits is [{ Per: LimitPeriod.Day or LimitPeriod.Month }] or [{ Per: LimitPeriod.Day }, { Per: LimitPeriod.Month }];
}
