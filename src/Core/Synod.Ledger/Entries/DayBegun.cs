namespace Synod.Ledger;

/// <summary>
/// A shard began a day for its debit limits. It precedes the day's first debit that counts. Machines differ in their time zone data, so
/// the leader's calendar is recorded here, and a replay needs none.
/// </summary>
/// <param name="Timestamp">The timestamp of its block.</param>
/// <param name="DayEndsAt">The first moment after the day.</param>
/// <param name="MonthEndsAt">The first moment after the month.</param>
public sealed record DayBegun(Timestamp Timestamp, Timestamp DayEndsAt, Timestamp MonthEndsAt) : Entry(Timestamp)
{
    internal PeriodEnds Ends => new(DayEndsAt, MonthEndsAt);
}

/// <summary>The ends of a shard's newest day and month. Both are the beginning of time until it begins its first day.</summary>
internal readonly record struct PeriodEnds(Timestamp Day, Timestamp Month)
{
    /// <summary>The end for a limit without <see cref="DebitLimit.HasOwnPeriods"/>.</summary>
    public Timestamp Of(LimitPeriod period) => period == LimitPeriod.Day ? Day : Month;

    /// <summary>The ends of the periods that contain a time; null if the day has ended and there is no calendar.</summary>
    /// <param name="time">A time that is not before the newest day.</param>
    /// <param name="calendar">The ledger's calendar; null if this version does not know its time zone.</param>
    public PeriodEnds? At(Timestamp time, LedgerCalendar? calendar)
    {
        if (time < Day)
        {
            return this;
        }

        if (calendar is null)
        {
            return null;
        }

        // An earlier leader's calendar may end the running month sooner than this one ends the day.
        var (day, month) = calendar.EndsAfter(time);
        return time < Month ? new(day < Month ? day : Month, Month) : new(day, month);
    }

    /// <summary>The end of a limit's period that would begin at a time; null if that needs a calendar, and there is none.</summary>
    public Timestamp? EndOf(DebitLimit limit, Timestamp time, LedgerCalendar? calendar) => limit switch
    {
        { HasOwnPeriods: false } => At(time, calendar)?.Of(limit.Per),
        { Per: LimitPeriod.Week } => calendar?.NextWeekdayAfter(time, limit.StartDay ?? 1),
        _ => calendar?.NextDayOfMonthAfter(time, limit.StartDay ?? 1),
    };

    /// <summary>True if these ends may follow earlier ones at a time, in any time zone.</summary>
    public bool MayFollow(PeriodEnds before, Timestamp time) => before.Day <= time && Day <= Month
        && LimitPeriods.MayEndAt(LimitPeriod.Day, Day, time)
        && LimitPeriods.MayEndAt(LimitPeriod.Month, Month, time)
        && (before.Month <= time || Month == before.Month);
}
