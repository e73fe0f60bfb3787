using System.Globalization;

namespace Synod.Cli;

/// <summary>
/// Chooses the old segments that a run reads back, so that decay shows while the store still exists. Each segment is due once in a
/// <see cref="Period"/>, at a moment that its hash gives. So the work is spread evenly over the runs, and needs no stored position.
/// </summary>
internal static class SegmentScrub
{
    public static readonly TimeSpan Period = TimeSpan.FromDays(30);

    private const int PhaseDigits = 15;
    private const int SegmentsAtOnce = 16;

    /// <summary>The first damaged segment among those that fall due between two times; null if all are sound.</summary>
    /// <remarks>
    /// A run that finds one is incomplete, so the next run starts at the same time. It reads in the same order, and stops at the same
    /// segment.
    /// </remarks>
    public static ListedObject? FindDamaged(
        IEnumerable<ListedObject> segments, DateTimeOffset from, DateTimeOffset to, Func<ListedObject, bool> isSound) => segments
        .Where(segment => TimeUntilDue(segment, from) < to - from)
        .OrderBy(segment => TimeUntilDue(segment, from))
        .Chunk(SegmentsAtOnce)
        .SelectMany(some => AtOnce.Run(some, segment => isSound(segment) ? null : segment))
        .FirstOrDefault(damaged => damaged is not null);

    private static TimeSpan TimeUntilDue(ListedObject segment, DateTimeOffset from)
    {
        var phase = long.Parse(segment.Sha256.AsSpan(0, PhaseDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return TimeSpan.FromTicks(Period.Ticks - 1 - ((from.UtcTicks + phase) % Period.Ticks));
    }
}
