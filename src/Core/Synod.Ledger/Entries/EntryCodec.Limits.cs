namespace Synod.Ledger;

/// <content>Debit limits, as entries and snapshots have them. The extended form also has start days and warnings.</content>
public static partial class EntryCodec
{
    private const string LimitsRule = "it has one or two debit limits, that of the day first";
    private const string ExtendedLimitsRule = "it has one to three valid debit limits, in the order day, week, month";
    private const string PeriodRule = "its period is a day, a week or a month";
    private const string WarningRule = "it warns of a valid debit limit with a share to warn at";

    internal static void Write(ref ByteWriter writer, ValueList<DebitLimit> limits, bool isExtended)
    {
        if (ProblemOf(limits, isExtended) is { } rule)
        {
            throw new ArgumentException($"There is no encoding of it: {rule}.", nameof(limits));
        }

        writer.U8((byte)limits.Count);
        foreach (var limit in limits)
        {
            Write(ref writer, limit, isExtended);
        }
    }

    internal static ValueList<DebitLimit> ReadDebitLimits(ref ByteReader reader, bool isExtended)
    {
        var read = new DebitLimit[reader.U8()];
        for (var i = 0; i < read.Length; i++)
        {
            read[i] = ReadDebitLimit(ref reader, isExtended);
        }

        var limits = new ValueList<DebitLimit>(read);
        return ProblemOf(limits, isExtended) is { } rule ? throw reader.Fault(rule) : limits;
    }

    private static bool AreExtended(ValueList<DebitLimit> limits) => limits.Any(limit => limit.IsExtended);

    private static string? ProblemOf(ValueList<DebitLimit> limits, bool isExtended)
    {
        var isCanonical = DebitLimit.AreValid(limits) && limits.Equals(DebitLimit.InOrder(limits));
        if (isExtended)
        {
            return isCanonical ? null : ExtendedLimitsRule;
        }

        return isCanonical && !AreExtended(limits) ? null : LimitsRule;
    }

    private static void Write(ref ByteWriter writer, DebitLimit limit, bool isExtended)
    {
        writer.U8((byte)limit.Per);
        writer.Amount(limit.Amount);
        if (isExtended)
        {
            writer.U8((byte)(limit.StartDay ?? 1));
            writer.U8((byte)(limit.WarnAtPercent ?? 0));
        }
    }

    private static DebitLimit ReadDebitLimit(ref ByteReader reader, bool isExtended)
    {
        var limit = new DebitLimit((LimitPeriod)reader.U8(), reader.Amount());
        if (!isExtended)
        {
            return limit;
        }

        var startDay = reader.U8();
        var percent = reader.U8();
        return limit with { StartDay = startDay == 1 ? null : startDay, WarnAtPercent = percent == 0 ? null : percent };
    }

    private static AccountChanged ReadLimitedChange(ref ByteReader reader, Timestamp time, bool isExtended)
    {
        var changed = ReadAccountChanged(ref reader, time);
        var limits = ReadDebitLimits(ref reader, isExtended);
        if (isExtended && !AreExtended(limits))
        {
            throw reader.Fault("its debit limits belong in kind 36");
        }

        return changed with { DebitLimits = limits };
    }

    private static void Write(ref ByteWriter writer, LimitPeriodSet set)
    {
        if (!LimitPeriods.IsKnown(set.Per))
        {
            throw new ArgumentException($"There is no encoding of it: {PeriodRule}.", nameof(set));
        }

        writer.Name(set.Id.AsSpan());
        writer.U8((byte)set.Per);
        writer.Time(set.EndsAt);
        writer.Amount(set.Extra);
        writer.Flag(set.IsReset);
    }

    private static LimitPeriodSet ReadLimitPeriodSet(ref ByteReader reader, Timestamp time)
    {
        var set = new LimitPeriodSet(time, reader.AccountId(), (LimitPeriod)reader.U8(), reader.Time(), reader.Amount(), reader.Flag());
        return LimitPeriods.IsKnown(set.Per) ? set : throw reader.Fault(PeriodRule);
    }

    private static void Write(ref ByteWriter writer, LimitWarned warned)
    {
        var limit = warned.Limit;
        if (!Warns(limit.ToLimit()))
        {
            throw new ArgumentException($"There is no encoding of it: {WarningRule}.", nameof(warned));
        }

        writer.Name(limit.Account.AsSpan());
        writer.Name(limit.Asset.Value);
        Write(ref writer, limit.ToLimit(), isExtended: true);
        writer.Time(limit.ResetsAt);
        writer.Amount(limit.Extra);
        writer.Amount(limit.Used);
    }

    private static LimitWarned ReadLimitWarned(ref ByteReader reader, Timestamp time)
    {
        var account = reader.AccountId();
        var asset = reader.Asset();
        var limit = ReadDebitLimit(ref reader, isExtended: true);
        if (!Warns(limit))
        {
            throw reader.Fault(WarningRule);
        }

        return new(time, AccountDebitLimit.Of(account, asset, limit, end: reader.Time(), extra: reader.Amount(), used: reader.Amount()));
    }

    private static bool Warns(DebitLimit limit) => limit is { WarnAtPercent: not null, StartDay: not 1 } && limit.Problem() is null;
}
