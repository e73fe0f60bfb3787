using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The beginning of a timeline in a ledger (docs/operate/timelines.md).</summary>
/// <param name="Timeline">The timeline.</param>
/// <param name="Began">The time of its first block.</param>
/// <param name="KeptEntries">How many entries each shard had before it.</param>
public sealed record Setback(Timeline Timeline, Timestamp Began, ValueList<ulong> KeptEntries);

/// <summary>How far a reader has come in a shard, and in which history.</summary>
/// <param name="Entries">How many entries are before the position.</param>
/// <param name="Timeline">The timeline of the last of them.</param>
public readonly record struct ShardPosition(ulong Entries, Timeline Timeline);

/// <summary>
/// A position in each shard as one list of numbers, which readers keep and send back: the entries of each shard, and after a setback a
/// separator and the timeline of each shard. So a program that only keeps the list learns of a setback too.
/// </summary>
/// <remarks>A list may end with the time of its ledger's creation, after the timelines. Versions before 1.10 ignore that number.</remarks>
public static class ShardPositions
{
    private const ulong Separator = ulong.MaxValue;

    /// <summary>Writes positions as a list.</summary>
    public static ulong[] Join(IReadOnlyList<ShardPosition> positions) =>
    [
        .. positions.Select(position => position.Entries),
        .. positions.All(position => position.Timeline.IsFirst)
            ? []
            : positions.Select(position => (ulong)position.Timeline.Value).Prepend(Separator),
    ];

    /// <summary>Reads a list.</summary>
    public static ShardPosition[] Split(IReadOnlyList<ulong> list)
    {
        var entries = list.TakeWhile(number => number != Separator).ToArray();
        return [.. entries.Select((one, i) => new ShardPosition(one, new Timeline((uint)list.ElementAtOrDefault(entries.Length + 1 + i))))];
    }

    /// <summary>Adds the <see cref="EventPage.LedgerCreatedAt"/> to a list, so that a ledger of another store refuses it.</summary>
    public static ulong[] Bind(IReadOnlyList<ulong> list, Timestamp ledgerCreatedAt)
    {
        var positions = Split(list);
        return
        [
            .. positions.Select(position => position.Entries),
            Separator,
            .. positions.Select(position => (ulong)position.Timeline.Value),
            (ulong)ledgerCreatedAt.Microseconds,
        ];
    }

    /// <summary>True if <see cref="Bind"/> has bound a list to a ledger that was created at another time.</summary>
    internal static bool IsOfAnotherLedger(IReadOnlyList<ulong> list, Timestamp ledgerCreatedAt)
    {
        var index = (2 * Split(list).Length) + 1;
        return index < list.Count && list[index] != (ulong)ledgerCreatedAt.Microseconds;
    }

    /// <summary>The list with which to go on after an event.</summary>
    /// <param name="before">The list before the event: at first the <see cref="EventPage.From"/> of its page.</param>
    /// <param name="happened">The event.</param>
    public static ulong[] After(IReadOnlyList<ulong> before, LedgerEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        var positions = Split(before);
        positions[happened.Place.Shard] = new ShardPosition(happened.Place.Index + 1, happened.Timeline);
        return Join(positions);
    }
}

/// <summary>A reader has named history that the ledger lost in a setback, or that is another store's. Asking again does not help.</summary>
public sealed class HistoryLostException(string message) : Exception(message)
{
    /// <summary>For events, the positions after the last entries that both histories have; otherwise null.</summary>
    public IReadOnlyList<ulong>? After { get; init; }
}
