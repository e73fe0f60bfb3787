namespace Synod.Cli;

/// <summary>How debit limits are shown to a person.</summary>
internal static class LimitTexts
{
    /// <summary>All that is known of a limit, for an account's details.</summary>
    public static string Describe(DebitLimitUsage limit, Asset asset, LedgerCalendar calendar)
    {
        var extra = limit.Extra.IsZero ? "" : $" with {Texts.Money(limit.Extra, asset)} extra";
        string?[] parts =
        [
            Texts.Money(limit.Amount, asset),
            $"{Texts.Money(limit.Used, asset)} used",
            $"resets {calendar.Show(limit.ResetsAt)}",
            $"{Texts.Money(limit.Left, asset)} left{extra}",
            limit.StartDay is { } day ? $"starts on {StartOf(limit.Per, day)}" : null,
            limit.ToLimit().Thresholds() is [_, ..] percents ? $"warns at {string.Join("% and ", percents)}%" : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    /// <summary>The use of an account's limits, in one cell of a table.</summary>
    public static string InShort(IEnumerable<DebitLimitUsage> limits, Asset asset) => string.Join(", ", limits.Select(limit =>
        $"{LimitPeriods.NameOf(limit.Per)} {asset.ToMajor(limit.Used.Value)} of {asset.ToMajor(limit.Amount.Value)}"
        + (limit.Extra.IsZero ? "" : $" + {asset.ToMajor(limit.Extra.Value)}")));

    /// <summary>The limit of a warning, for the line of its event.</summary>
    public static string DescribeWarning(AccountDebitLimit limit, LedgerCalendar calendar) =>
        $"{LimitPeriods.NameOf(limit.Per)} limit: {Texts.Money(limit.Used, limit.Asset)} used, "
        + $"{Texts.Money(limit.Left, limit.Asset)} left, resets {calendar.Show(limit.ResetsAt)}"
        + (limit.ReachedPercent is { } percent ? $", reached {percent}%" : "")
        + (limit.HasRefused ? ", refused a transaction" : "");

    /// <summary>The commands that raise a limit which has refused a payment.</summary>
    public static string AdviceOn(AccountDebitLimit limit, CommandSession session)
    {
        var command = $"synod account change {Texts.ShellWord(limit.Account.Value)}";
        var value = $"{LimitPeriods.NameOf(limit.Per)}=AMOUNT{session.LedgerArgument}{session.ServerArgument}";
        var extra = limit.Extra.IsZero ? "" : $", in place of the present extra of {Texts.Money(limit.Extra, limit.Asset)}";
        return $"To allow an extra amount until it resets{extra}: {command} --extra {value}\n"
            + $"To raise the limit permanently: {command} --set-limit {value}";
    }

    // The API counts from Monday as 1, and .NET from Sunday as 0.
    private static string StartOf(LimitPeriod period, int day) => period == LimitPeriod.Week ? $"{(DayOfWeek)(day % 7)}" : $"day {day}";
}
