using System.Globalization;
using Synod.Client;

namespace Synod.Cli;

/// <summary>A debit limit as a person types it, such as <c>week=100.00,start=7,warn=50+80</c>. It may leave parts out.</summary>
internal sealed record TypedLimit(LimitPeriod Per)
{
    private const string None = "none";
    private const string Rule = "Write a limit as day=100.00, week=100.00,start=7 or month=500.00,warn=80.";

    /// <summary>True for <c>week=none</c>.</summary>
    public bool IsRemoval { get; private init; }

    /// <summary>The amount; null if it is not named.</summary>
    public TypedAmount? Amount { get; private init; }

    private int? StartDay { get; init; }

    /// <summary>The shares to warn at; null if they are not named.</summary>
    private int[]? Thresholds { get; init; }

    /// <exception cref="FormatException">The text is not a limit; the message says why.</exception>
    public static TypedLimit Parse(string text)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries);
        if (parts.Skip(1).Any(part => part is [>= '0' and <= '9', ..]))
        {
            throw new FormatException(text.Contains("warn=", StringComparison.Ordinal) && !char.IsAsciiDigit(parts[1].FirstOrDefault())
                ? "Join the percentages of 'warn' with a plus sign, as in warn=50+80+100."
                : $"Use a decimal point and no thousands separators, as in 1234.56. {Rule}");
        }

        var limit = parts[0].Split('=') switch
        {
            [var period, None] when parts.Length == 1 => new TypedLimit(ParsePeriod(period)) { IsRemoval = true },
            [var period, not None and var amount] => new TypedLimit(ParsePeriod(period)) { Amount = TypedAmount.Parse(amount) },
            [var period] when parts.Length > 1 => new TypedLimit(ParsePeriod(period)),
            _ => throw new FormatException(Rule),
        };
        return parts.Skip(1).Aggregate(limit, (named, part) => named.With(part));
    }

    /// <exception cref="FormatException">The text is not a period.</exception>
    public static LimitPeriod ParsePeriod(string text) =>
        LimitPeriods.TryParse(text, out var period) ? period : throw new FormatException("The period must be day, week or month.");

    /// <summary>A limit in the form that <see cref="Parse"/> reads.</summary>
    public static string TextOf(DebitLimit limit, Asset asset) =>
        $"{LimitPeriods.NameOf(limit.Per)}={asset.ToMajor(limit.Amount.Value)}"
        + (limit.StartDay is { } day ? $",start={day}" : "")
        + (WarningOf(limit) is { } warning ? "," + warning : "");

    /// <summary>Replaces the parts of a limit that are named here, and keeps the others.</summary>
    public DebitLimit ApplyTo(DebitLimit limit, Asset asset, bool inMinorUnits) =>
        limit.WithThresholds(Thresholds ?? limit.Thresholds()) with
        {
            Amount = Amount?.Of(asset, inMinorUnits) ?? limit.Amount,
            StartDay = StartDay ?? limit.StartDay,
        };

    /// <summary>The same change, for many accounts of one asset.</summary>
    public LimitChange ToChange(Asset asset, bool inMinorUnits) => new(Per, Amount?.Of(asset, inMinorUnits))
    {
        StartDay = StartDay,
        WarnAtPercents = Thresholds,
        IsRemoval = IsRemoval,
    };

    /// <summary>The settings of a limit, other than its amount, that are not named here.</summary>
    public IEnumerable<string> OmittedSettingsOf(DebitLimitUsage limit)
    {
        if (StartDay is null && limit.StartDay is { } day)
        {
            yield return $"start={day}";
        }

        if (Thresholds is null && WarningOf(limit.ToLimit()) is { } warning)
        {
            yield return warning;
        }
    }

    private static string? WarningOf(DebitLimit limit) =>
        limit.Thresholds() is [_, ..] percents ? "warn=" + string.Join('+', percents) : null;

    private TypedLimit With(string part) => part.Split('=') switch
    {
        ["start", var day] when StartDay is null => this with { StartDay = ParseStartDay(day) },
        ["warn", var percents] when Thresholds is null => this with { Thresholds = ParseThresholds(percents) },
        _ => throw new FormatException($"After the amount, give start=DAY and warn=PERCENT, each at most once. {Rule}"),
    };

    private int ParseStartDay(string text) => Per switch
    {
        LimitPeriod.Week => NumberUpTo(7, text) ?? throw new FormatException("A week starts on a day from 1 (Monday) to 7 (Sunday)."),
        LimitPeriod.Month => NumberUpTo(31, text) ?? throw new FormatException("A month starts on a day from 1 to 31."),
        _ => throw new FormatException("A day always starts at midnight, so leave out 'start'."),
    };

    private static int[] ParseThresholds(string text)
    {
        if (text == None)
        {
            return [];
        }

        var words = text.Split('+');
        int[] percents = [.. words.Select(word => NumberUpTo(100, word.TrimEnd('%'))).OfType<int>().Distinct()];
        return percents.Length == words.Length && percents.Length <= DebitLimit.MaxThresholds
            ? percents
            : throw new FormatException("Give 'warn' a whole percentage from 1 to 100, or 'none' for no warning. "
                + $"Join up to {DebitLimit.MaxThresholds} different ones with a plus sign, as in warn=50+80+100.");
    }

    private static int? NumberUpTo(int most, string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= most
            ? number
            : null;
}
