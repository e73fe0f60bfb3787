using System.Globalization;

namespace Synod.Client;

/// <summary>Tells which events a ledger has lost in its recoveries with data loss.</summary>
/// <param name="CreatedAt">When the ledger was created, as in <see cref="LedgerDetails"/>.</param>
/// <param name="Timelines">The timelines that it has begun, oldest first; empty if it has lost nothing.</param>
public sealed record LedgerHistory(Timestamp CreatedAt, IReadOnlyList<TimelineDetails> Timelines)
{
    /// <summary>True if an event is no longer in the ledger: a recovery has lost it, or its id names another store.</summary>
    /// <param name="eventId">The <see cref="LedgerEvent.Id"/> of an event of this ledger that you got before you got this history.</param>
    /// <exception cref="FormatException">The text is not an event's id.</exception>
    public bool HasLost(string eventId)
    {
        ArgumentNullException.ThrowIfNull(eventId);
        var parts = eventId.Split('.');
        if (parts.Length is not (2 or 3)
            || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
            || !ulong.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var position))
        {
            throw new FormatException($"'{eventId}' is not an event id, such as 0.12.5be1f03c.");
        }

        // The event is in the ledger if the timeline that has its position now is the one that wrote it.
        var suffix = parts.ElementAtOrDefault(2);
        if (Timelines.LastOrDefault(timeline => timeline.KeptEntries.ElementAtOrDefault(shard) <= position) is { } later)
        {
            return suffix != later.Id;
        }

        // In the first timeline, an id has no suffix or the ledger's own (docs/reference/api/events.md).
        return suffix is not null && suffix != ((uint)CreatedAt.Microseconds).ToString("x8", CultureInfo.InvariantCulture);
    }
}
