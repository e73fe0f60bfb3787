using System.Text.Json;

namespace Synod.Gateway;

/// <summary>The fields of requests that set debit limits, or change their periods (docs/reference/api/accounts.md).</summary>
internal static class LimitInput
{
    private const int MaxLimits = 3;

    private static readonly FieldType<Amount> MinorUnits = FieldTypes.Parsed<Amount>(Amount.TryParse, FieldRules.Amount, Patterns.Amount);

    private static readonly FieldType<LimitPeriod> Per =
        FieldTypes.Parsed<LimitPeriod>(LimitPeriods.TryParse, FieldRules.Per) with { Words = ["day", "week", "month"] };

    private static readonly FieldType<Timestamp> End =
        FieldTypes.Parsed<Timestamp>(FieldRules.TryParseDate, FieldRules.ResetsAt) with { Format = Formats.Time };

    private static readonly FieldType<int?> Percent = FieldTypes.Whole(1, 100, FieldRules.WarnAtPercent);

    private static readonly FieldType<List<int>> Percents =
        FieldTypes.ArrayOf(Percent, ReadPercent, FieldRules.WarnAtPercents, DebitLimit.MaxThresholds);

    // Responses have limits too, so their model describes them. A limit can be sent back as it was read, with its use.
    private static readonly FieldTable<DebitLimit> Limit = new FieldTable<DebitLimit>()
        .Required("per", Per, (limit, period) => limit with { Per = period })
        .Required("amount", MinorUnits, (limit, amount) => limit with { Amount = amount })
        .Optional("startDay", FieldTypes.Whole(1, 31, FieldRules.StartDay), (limit, day) => limit with { StartDay = day })
        .Optional("warnAtPercent", Percent, (limit, at) => limit with { WarnAtPercent = at })
        .Optional("capsIncoming", FieldTypes.Flag, (limit, flag) => limit with { CapsIncoming = flag })
        .Optional("warnAtPercents", Percents, (limit, at) => limit with { WarnAtPercents = at })
        .Add(new("used", FieldTypes.AnyText), Ignore)
        .Add(new("extra", FieldTypes.AnyText), Ignore)
        .Add(new("left", FieldTypes.AnyText), Ignore)
        .Add(new("resetsAt", FieldTypes.AnyText), Ignore);

    /// <summary>An account's limits. The caller checks the list as a whole.</summary>
    public static readonly FieldType<List<DebitLimit>> Limits =
        FieldTypes.ArrayOf(FieldTypes.Model<DebitLimit>(), ReadLimit, FieldRules.DebitLimits, MaxLimits) with { Range = (null, MaxLimits) };

    public static readonly FieldType<List<LimitPeriod>> Periods =
        FieldTypes.ArrayOf(Per, ReadPeriod, FieldRules.Periods, MaxLimits) with { Range = (null, MaxLimits) };

    public static readonly FieldTable<PeriodChange> ThisPeriod =
        new FieldTable<PeriodChange>("A change of the present period of one debit limit. It needs extra or reset.")
            .Required("per", Per, (change, period) => change with { Per = period }, "The limit's period.")
            .Required("resetsAt", End, (change, end) => change with { ResetsAt = end },
                "The limit's resetsAt, as you have read it. In another period, the request is refused.")
            .Optional("extra", MinorUnits, (change, extra) => change with { Extra = extra },
                "The amount that adds to the limit until resetsAt. It replaces an earlier one.")
            .Optional("reset", FieldTypes.Flag, (change, flag) => change with { Reset = flag },
                "True to set used to 0. Earlier pending transactions then give nothing back.");

    public static PeriodChange ReadThisPeriod(ref Utf8JsonReader json, ref JsonFields fields, int field)
    {
        using var place = fields.At(field);
        return ThisPeriod.Read(ref json, fields.Errors, new PeriodChange(default, default));
    }

    private static LimitPeriod ReadPeriod(ref Utf8JsonReader json, InputErrors errors)
    {
        if (!LimitPeriods.TryParse(StrictJson.TextOrNull(ref json), out var period))
        {
            errors.Add(FieldRules.Per + ".");
            json.Skip();
        }

        return period;
    }

    private static int ReadPercent(ref Utf8JsonReader json, InputErrors errors)
    {
        if (json.TokenType == JsonTokenType.Number && json.TryGetInt32(out var percent) && percent is >= 1 and <= 100)
        {
            return percent;
        }

        errors.Add(FieldRules.WarnAtPercent + ".");
        json.Skip();
        return 0;
    }

    private static DebitLimit ReadLimit(ref Utf8JsonReader json, InputErrors errors)
    {
        var limit = default(DebitLimit);
        var before = errors.Count;
        if (!Limit.TryRead(ref json, errors, ref limit, out var fields) || errors.Count > before)
        {
            return limit;
        }

        // Each value is valid by itself. So only the start day can be wrong for the period, and the shares as a whole.
        if (DebitLimit.ProblemOf([limit.WithThresholds([])]) is { } ofStartDay)
        {
            fields.Refuse("startDay", ofStartDay);
        }
        else if (DebitLimit.ProblemOf([limit]) is { } ofShares)
        {
            fields.Refuse("warnAtPercents", ofShares);
        }

        return limit;
    }

    private static DebitLimit Ignore(DebitLimit limit, ref Utf8JsonReader json, ref JsonFields fields, int field, BodyContext context)
    {
        json.Skip();
        return limit;
    }
}
