namespace Synod.Ledger;

/// <summary>The refusals that concern debit limits.</summary>
internal static class LimitRefusals
{
    public static Refusal DayNotBegun { get; } =
        new(RefusalCode.DayNotBegun, "It debits an account with a debit limit, and the shard has not begun the day or the limit's period.");

    public static Refusal WarningDue { get; } = new(RefusalCode.DayNotBegun, "A warning must follow it.");

    public static Refusal NoDay(DayBegun entry) => new(
        RefusalCode.DayNotBegun,
        $"No day until {entry.DayEndsAt}, in a month until {entry.MonthEndsAt}, can begin now in this shard.");

    public static Refusal NoPeriod(LimitPeriodSet entry) => new(
        RefusalCode.DayNotBegun,
        $"The account '{entry.Id}' has no debit limit per {LimitPeriods.NameOf(entry.Per)} whose period can end at {entry.EndsAt}.");

    public static Refusal NoWarning(LimitWarned entry) =>
        new(RefusalCode.DayNotBegun, $"No such warning is due for the account '{entry.Limit.Account}'.");

    public static Refusal Repeated(AccountDebitLimit limit) =>
        new(RefusalCode.DebitLimitExceeded, $"A debit limit of '{limit.Account}' has refused a transaction.") { DebitLimit = limit };

    public static Refusal NoLimit(AccountId id, LimitPeriod period) =>
        new(RefusalCode.AccountChanged, $"The account '{id}' has no debit limit per {LimitPeriods.NameOf(period)}.");

    public static Refusal OpenedWithout(AccountId id) =>
        new(RefusalCode.AccountConflict, $"The account '{id}' exists without these debit limits. To set them, change the account.");

    public static Refusal Omitted(AccountId id, LimitPeriod period) => new(
        RefusalCode.AmbiguousRequest,
        $"The account '{id}' has a debit limit per {LimitPeriods.NameOf(period)}, which the new limits omit. Send it too, or name it in "
        + $"removeLimits. In the CLI, --set-limit keeps the other limits, and --set-limit {LimitPeriods.NameOf(period)}=none removes it.");

    public static Refusal OtherPeriod(AccountId id, PeriodChange change, Timestamp end) => new(
        RefusalCode.AccountChanged,
        $"The present {LimitPeriods.NameOf(change.Per)} of the account '{id}' resets at {end}, not at {change.ResetsAt}.");

    /// <param name="limit">The limit that a transaction would pass.</param>
    /// <param name="needed">The amount by which the transaction would raise its use.</param>
    public static Refusal Exceeded(AccountDebitLimit limit, UInt128 needed)
    {
        var period = LimitPeriods.NameOf(limit.Per);
        var extra = limit.Extra.IsZero ? "" : $" and {Money(limit.Extra.Value)} extra";
        var advice = needed > limit.Amount.Value
            ? "That is more than the whole limit, so waiting does not help: raise the limit."
            : $"Wait until it resets at {limit.ResetsAt}, or raise the limit.";
        return new(RefusalCode.DebitLimitExceeded, $"The account '{limit.Account}' would pass its debit limit for the {period}.")
        {
            Lacking = limit.Account,
            DebitLimit = limit,
            Explanation = $"Account '{limit.Account}' has {Money(limit.Left.Value)} left of its limit of {Money(limit.Amount.Value)} "
                + $"a {period}{extra}, and this transaction needs {Money(needed)}. {advice} "
                + "To book a correction that does not count, send pastLimits (--past-limits in the CLI), which needs the permission write.",
        };

        string Money(UInt128 minor) => Explanations.Money(minor, limit.Asset);
    }
}
