namespace Synod.Ledger;

/// <summary>The refusals that concern debit limits.</summary>
internal static class LimitRefusals
{
    public static Refusal DayNotBegun { get; } =
        new(RefusalCode.DayNotBegun, "It debits an account with a debit limit, and the shard has not begun the day.");

    public static Refusal NoDay(DayBegun entry) => new(
        RefusalCode.DayNotBegun,
        $"No day until {entry.DayEndsAt}, in a month until {entry.MonthEndsAt}, can begin now in this shard.");

    /// <param name="account">The account.</param>
    /// <param name="counter">The limit that it would pass.</param>
    /// <param name="needed">The amount by which the transaction would raise the counter.</param>
    /// <param name="reset">The end of the limit's period.</param>
    public static Refusal Exceeded(Account account, LimitCounter counter, UInt128 needed, Timestamp reset)
    {
        var (period, limit) = (counter.Limit.Per == LimitPeriod.Day ? "day" : "month", counter.Limit.Amount.Value);
        var advice = needed > limit
            ? "That is more than the whole limit, so waiting does not help: raise the limit."
            : $"Wait until it resets at {reset}, or raise the limit.";
        return new(RefusalCode.DebitLimitExceeded, $"The account '{account.Id}' would pass its debit limit for the {period}.")
        {
            Lacking = account.Id,
            Explanation = $"Account '{account.Id}' has {Money(counter.Left)} left of its limit of {Money(limit)} a {period}, "
                + $"and this transaction needs {Money(needed)}. {advice} "
                + "To book only this, as for a chargeback, send pastOverdraft (--past-overdraft in the CLI).",
        };

        string Money(UInt128 minor) => Explanations.Money(minor, account.Asset);
    }
}
