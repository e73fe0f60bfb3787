using System.ComponentModel;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>A recovery with data loss, which began a new timeline (branch of history) in a ledger (docs/operate/timelines.md).</summary>
/// <param name="Timeline">The new timeline.</param>
/// <param name="Began">The time of the new timeline's first block.</param>
/// <param name="KeptEntries">For each shard, how many entries survived the recovery.</param>
public sealed record Setback(Timeline Timeline, Timestamp Began, ValueList<ulong> KeptEntries);

/// <summary>
/// A reader's position in one shard's chain, with the timeline (branch of history) that the reader has followed up to there.
/// </summary>
/// <param name="Entries">How many entries are before the position.</param>
/// <param name="Timeline">The timeline of the last entry before the position.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ShardPosition(ulong Entries, Timeline Timeline);

/// <summary>
/// Encodes a reader's position in every shard as one list of numbers, which the reader stores and sends back as a cursor. The list has the
/// number of entries read from each shard. After a recovery with data loss, a separator and each shard's timeline (its branch of history)
/// follow. So lost history is detected even for a client that knows nothing of timelines.
/// </summary>
/// <remarks>A list may end with its ledger's <see cref="LedgerStamp"/>, after the timelines.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ShardPositions
{
    private const ulong Separator = ulong.MaxValue;

    /// <summary>Encodes a reader's position in each shard as a cursor, which is a list of numbers.</summary>
    public static ulong[] Join(IReadOnlyList<ShardPosition> positions) =>
    [
        .. positions.Select(position => position.Entries),
        .. positions.All(position => position.Timeline.IsFirst)
            ? []
            : positions.Select(position => (ulong)position.Timeline.Value).Prepend(Separator),
    ];

    /// <summary>Decodes a cursor into the reader's position in each shard.</summary>
    public static ShardPosition[] Split(IReadOnlyList<ulong> list)
    {
        var entries = list.TakeWhile(number => number != Separator).ToArray();
        return [.. entries.Select((one, i) => new ShardPosition(one, new Timeline((uint)list.ElementAtOrDefault(entries.Length + 1 + i))))];
    }

    /// <summary>Returns the cursor from which to continue reading after an event.</summary>
    /// <param name="before">The cursor before the event. For a page's first event, that is <see cref="EventPage.From"/>.</param>
    /// <param name="happened">The event.</param>
    public static ulong[] After(IReadOnlyList<ulong> before, LedgerEvent happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        var positions = Split(before);
        positions[happened.Place.Shard] = new ShardPosition(happened.Place.Index + 1, happened.Timeline);
        return Bind(Join(positions), StampOf(before));
    }

    /// <summary>Appends a <see cref="LedgerStamp.Value"/> to a cursor, unless it is 0.</summary>
    internal static ulong[] Bind(IReadOnlyList<ulong> list, ulong stamp)
    {
        if (stamp == 0)
        {
            return [.. list];
        }

        var positions = Split(list);
        return
        [
            .. positions.Select(position => position.Entries),
            Separator,
            .. positions.Select(position => (ulong)position.Timeline.Value),
            stamp,
        ];
    }

    /// <summary>Returns the <see cref="LedgerStamp.Value"/> at the end of a cursor; 0 if it has none.</summary>
    internal static ulong StampOf(IReadOnlyList<ulong> list) => list.ElementAtOrDefault((2 * Split(list).Length) + 1);
}

/// <summary>
/// A reader's cursor refers to history that the ledger lost in a recovery with data loss, or to another store. A retry does not help.
/// </summary>
public sealed class HistoryLostException(string message) : Exception(message)
{
    /// <summary>
    /// For a read of events, a cursor at the last point that the reader's history shares with the ledger's; otherwise null.
    /// </summary>
    public IReadOnlyList<ulong>? After { get; init; }
}
