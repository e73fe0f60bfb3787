namespace Synod.Ledger;

/// <content>Debit limits, as entries and snapshots have them.</content>
public static partial class EntryCodec
{
    private const string LimitsRule = "it has one or two debit limits, that of the day first";
    private const string ExtendedLimitsRule = "it has one to three valid debit limits, in the order day, week, month";
    private const string PeriodRule = "its period is a day, a week or a month";
    private const string WarningRule = "it warns of a valid debit limit with a share to warn at, and for one cause";

    internal static void Write(ref ByteWriter writer, ValueList<DebitLimit> limits, LimitForm form)
    {
        if (ProblemOf(limits, form) is { } rule)
        {
            throw new ArgumentException($"There is no encoding of it: {rule}.", nameof(limits));
        }

        writer.U8((byte)limits.Count);
        foreach (var limit in limits)
        {
            Write(ref writer, limit, form);
        }
    }

    internal static ValueList<DebitLimit> ReadDebitLimits(ref ByteReader reader, LimitForm form)
    {
        var read = new DebitLimit[reader.U8()];
        for (var i = 0; i < read.Length; i++)
        {
            read[i] = ReadDebitLimit(ref reader, form);
        }

        var limits = new ValueList<DebitLimit>(read);
        return ProblemOf(limits, form) is { } rule ? throw reader.Fault(rule) : limits;
    }

    /// <summary>The oldest form that has all terms of these limits.</summary>
    private static LimitForm FormOf(IEnumerable<DebitLimit> limits)
    {
        if (limits.Any(limit => limit.HasSeveralThresholds))
        {
            return LimitForm.WithThresholds;
        }

        return limits.Any(limit => limit.IsExtended) ? LimitForm.Extended : LimitForm.Plain;
    }

    private static EntryKind KindOf(LimitForm form) => form switch
    {
        LimitForm.Plain => EntryKind.LimitedAccountChanged,
        LimitForm.Extended => EntryKind.ExtendedLimitsChanged,
        _ => EntryKind.ThresholdsChanged,
    };

    private static string? ProblemOf(ValueList<DebitLimit> limits, LimitForm form)
    {
        if (DebitLimit.AreValid(limits) && limits.Equals(DebitLimit.InOrder(limits)) && FormOf(limits) <= form)
        {
            return null;
        }

        return form == LimitForm.Plain ? LimitsRule : ExtendedLimitsRule;
    }

    private static void Write(ref ByteWriter writer, DebitLimit limit, LimitForm form)
    {
        writer.U8((byte)limit.Per);
        writer.Amount(limit.Amount);
        if (form == LimitForm.Plain)
        {
            return;
        }

        writer.U8((byte)(limit.StartDay ?? 1));
        if (form == LimitForm.Extended)
        {
            writer.U8((byte)(limit.WarnAtPercent ?? 0));
            return;
        }

        var percents = limit.Thresholds();
        writer.U8((byte)percents.Count);
        foreach (var percent in percents)
        {
            writer.U8((byte)percent);
        }
    }

    private static DebitLimit ReadDebitLimit(ref ByteReader reader, LimitForm form)
    {
        var limit = new DebitLimit((LimitPeriod)reader.U8(), reader.Amount());
        if (form == LimitForm.Plain)
        {
            return limit;
        }

        var startDay = reader.U8();
        limit = limit with { StartDay = startDay == 1 ? null : startDay };
        if (form == LimitForm.Extended)
        {
            var percent = reader.U8();
            return limit with { WarnAtPercent = percent == 0 ? null : percent };
        }

        var percents = new int[reader.U8()];
        for (var i = 0; i < percents.Length; i++)
        {
            percents[i] = reader.U8();
        }

        limit = limit.WithThresholds(percents);
        return limit.Thresholds().SequenceEqual(percents) ? limit : throw reader.Fault("the shares to warn at are out of order");
    }

    private static AccountChanged ReadLimitedChange(ref ByteReader reader, Timestamp time, LimitForm form)
    {
        var changed = ReadAccountChanged(ref reader, time);
        var limits = ReadDebitLimits(ref reader, form);
        if (FormOf(limits) != form)
        {
            throw reader.Fault($"its debit limits belong in kind {(int)KindOf(FormOf(limits))}");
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
        if (!IsValid(warned))
        {
            throw new ArgumentException($"There is no encoding of it: {WarningRule}.", nameof(warned));
        }

        writer.Name(limit.Account.AsSpan());
        writer.Name(limit.Asset.Value);
        Write(ref writer, limit.ToLimit(), warned.CountsPending ? LimitForm.Extended : LimitForm.WithThresholds);
        writer.Time(limit.ResetsAt);
        writer.Amount(limit.Extra);
        writer.Amount(limit.Used);
        if (!warned.CountsPending)
        {
            writer.U8((byte)(limit.ReachedPercent ?? 0));
        }
    }

    private static LimitWarned ReadLimitWarned(ref ByteReader reader, Timestamp time, bool hasCause)
    {
        var account = reader.AccountId();
        var asset = reader.Asset();
        var terms = ReadDebitLimit(ref reader, hasCause ? LimitForm.WithThresholds : LimitForm.Extended);
        var limit = AccountDebitLimit.Of(account, asset, terms, end: reader.Time(), extra: reader.Amount(), used: reader.Amount());
        if (hasCause)
        {
            var reached = reader.U8();
            limit = reached == 0 ? limit with { HasRefused = true } : limit with { ReachedPercent = reached };
        }

        var warned = new LimitWarned(time, limit);
        return IsValid(warned) ? warned : throw reader.Fault(WarningRule);
    }

    private static bool IsValid(LimitWarned warned)
    {
        var terms = warned.Limit.ToLimit();
        var hasValidCause = warned.Limit switch
        {
            { ReachedPercent: { } reached, HasRefused: var hasRefused } => !hasRefused && terms.Thresholds().Contains(reached),
            { HasRefused: true } => terms.Thresholds().Count > 0,
            _ => terms.WarnAtPercent is not null,
        };
        return hasValidCause && terms.Problem() is null && DebitLimit.InOrder([terms])![0] == terms;
    }
}

/// <summary>The encodings of a debit limit. Each has the terms of the one before.</summary>
internal enum LimitForm
{
    /// <summary>A day or a month, and an amount.</summary>
    Plain,

    /// <summary>Also a week, a start day, and one share to warn at.</summary>
    Extended,

    /// <summary>Also several shares to warn at.</summary>
    WithThresholds,
}
