namespace Synod.Cli;

/// <summary>Spreads the weekly reading of a backup's segments over its runs, without any state.</summary>
/// <remarks>
/// The random part of a segment's name gives it a fixed moment in each week. A run reads the segments whose moment has passed since the
/// last complete run. A run that finds damage is not complete, so the next one reads that segment again.
/// </remarks>
internal static class SegmentScrub
{
    private const long PeriodTicks = 7 * TimeSpan.TicksPerDay;

    /// <summary>The segments whose moment is between two times, the earliest first.</summary>
    public static IEnumerable<ListedObject> DueBetween(DateTimeOffset from, DateTimeOffset until, IEnumerable<ListedObject> segments) =>
        segments.Where(segment => WaitFor(segment, from) < until - from).OrderBy(segment => WaitFor(segment, from));

    private static TimeSpan WaitFor(ListedObject segment, DateTimeOffset from)
    {
        var moment = (long)(ObjectName.RandomOf(segment.Name) % PeriodTicks);
        var elapsed = from.UtcTicks % PeriodTicks;
        return TimeSpan.FromTicks((moment - elapsed + PeriodTicks) % PeriodTicks);
    }
}
