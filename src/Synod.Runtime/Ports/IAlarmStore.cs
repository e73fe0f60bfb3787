using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// The rows that one acceptor keeps next to its votes so that idle ledgers can sleep, that is, be closed in every process
/// (docs/internals/sleeping.md). Timers wake a ledger for timed work, and alarms wake it after a crash. Heads and change rows show backups
/// and read replicas which ledgers have new blocks. Notes record the progress of background work.
/// </summary>
/// <remarks>
/// A write is durable when it returns. Any method may throw a <see cref="StoreException"/>. The outcome of a write is unknown then: it may
/// even take effect after later writes. A read skips a damaged row, and a write replaces it.
/// </remarks>
public interface IAlarmStore
{
    /// <summary>Writes an alarm, in place of the one with the same ledger, slot and ballot.</summary>
    ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken);

    /// <summary>Deletes the alarm with this one's ledger, slot and ballot, if there is one.</summary>
    ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken);

    /// <summary>All alarms of a ledger, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>All alarms that are due at a time or before it, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken);

    /// <summary>Reads the given ledgers' alarms that are due immediately, in any order. The result may include other alarms too.</summary>
    /// <param name="ledgers">The ledgers' names: at least one, in ordinal order. Few other ledgers should sort between them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<IReadOnlyList<Alarm>> ReadAmongAsync(IReadOnlyList<LedgerName> ledgers, CancellationToken cancellationToken) =>
        ReadDueAsync(default, cancellationToken);

    /// <summary>
    /// Writes a timer, which wakes a sleeping ledger at a due time. It has an alarm's fields, but the due time is part of its key, and the
    /// methods that read or delete alarms ignore it.
    /// </summary>
    ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken);

    /// <summary>Deletes a timer, if it is there.</summary>
    ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken);

    /// <summary>The timers of a ledger at one time, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the timers that sort after <paramref name="after"/> and are due by <paramref name="until"/>, in key order. A result shorter
    /// than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken);

    /// <summary>Writes a change row. Rows that differ in time, ledger or height do not replace each other.</summary>
    ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the change rows that sort after a key, in key order. Of rows with the same key, the one with the greatest height comes first.
    /// A result shorter than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken);

    /// <summary>Deletes the oldest change rows before a time, at most as many as the limit.</summary>
    /// <returns>How many it has deleted.</returns>
    ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Stores a ledger's head, unless the stored head has a greater height. A stored head of the same height is replaced.
    /// </summary>
    ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken);

    /// <summary>A ledger's head; null if it has none.</summary>
    ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the stored heads in ordinal order of ledger names, starting after the given name, or at the first if that is null. A result
    /// shorter than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken);

    /// <summary>Deletes a ledger's head, if it has one.</summary>
    ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>The note with a name; null if there is none.</summary>
    ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Writes a note, in place of the one with the same name.</summary>
    ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the notes whose names sort between two names, in ordinal order. A result shorter than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(string after, string before, int limit, CancellationToken cancellationToken);

    /// <summary>Deletes a note, if it is there.</summary>
    ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Returns a description, for an operator, of each damage that this instance has found since the previous call.</summary>
    IReadOnlyList<string> TakeDamage() => [];

    /// <summary>
    /// Returns how often this instance has found damage. Unlike <see cref="TakeDamage"/>, it resets nothing, so each of several concurrent
    /// readers can compare the counts before and after its own read.
    /// </summary>
    long CountDamage() => 0;
}

/// <summary>Collects the damage for <see cref="IAlarmStore.TakeDamage"/>. Any thread may use it.</summary>
public sealed class AlarmDamage
{
    private const int MaxKept = 100;

    private readonly Lock _lock = new();
    private readonly List<string> _found = [];
    private long _count;

    /// <summary>
    /// The number of calls of <see cref="Add"/> so far. It includes duplicates, and <see cref="Take"/> does not reset it.
    /// </summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Counts the damage and stores its description, unless the description is a duplicate or the list is full.</summary>
    public void Add(string description)
    {
        Interlocked.Increment(ref _count);
        lock (_lock)
        {
            if (_found.Count < MaxKept && !_found.Contains(description))
            {
                _found.Add(description);
            }
        }
    }

    /// <summary>Returns the descriptions, and forgets them.</summary>
    public IReadOnlyList<string> Take()
    {
        lock (_lock)
        {
            string[] found = [.. _found];
            _found.Clear();
            return found;
        }
    }
}

/// <summary>
/// A stored request to wake a ledger at a time. A leader writes one with each Paxos prepare. The prepare's slot and ballot are part of the
/// key, so that a deposed leader cannot delete its successor's alarm.
/// </summary>
/// <param name="Ledger">The ledger, which has one shard.</param>
/// <param name="Slot">The slot of the prepare.</param>
/// <param name="Due">When the ledger must be awake; the default value means immediately.</param>
public sealed record Alarm(LedgerName Ledger, Slot Slot, Ballot Ballot, Timestamp Due)
{
    /// <summary>The key by which the alarm is sorted if it is stored as a timer.</summary>
    public TimeKey Key => new(Due, Ledger);

    /// <summary>True if this alarm's prepare is for an earlier slot, or has a lower ballot in the same slot.</summary>
    internal bool IsBelow(Alarm other) => Slot == other.Slot ? Ballot < other.Ballot : Slot.Number < other.Slot.Number;
}

/// <summary>The newest block of a ledger when it last fell asleep.</summary>
/// <param name="Ledger">The ledger, which has one shard.</param>
/// <param name="Height">The block's height.</param>
/// <param name="Time">The block's time.</param>
public sealed record SleepingHead(LedgerName Ledger, ulong Height, Timestamp Time)
{
    /// <summary>
    /// When the ledger's next timed work, such as an expiry, is due. It is <see cref="Timestamp.Max"/> if there is no such work, and the
    /// default value if version 1.5 wrote the head.
    /// </summary>
    public Timestamp Due { get; init; }

    /// <summary>The block's hash; null if version 1.5 wrote the head.</summary>
    public Hash256? Hash { get; init; }

    /// <summary>Creates the head from the state of the ledger's only shard.</summary>
    public static SleepingHead Of(LedgerName ledger, ShardState state) =>
        new(ledger, state.Height, state.HeadTimestamp) { Due = state.NextExpiry ?? Timestamp.Max, Hash = state.HeadHash };
}

/// <summary>
/// Records that a ledger may have got new blocks, up to the given head. Backups and read replicas use these rows to find the changed
/// ledgers without waking any.
/// </summary>
/// <param name="At">When its leader wrote the row, by that leader's clock.</param>
/// <param name="Head">The ledger's newest block then.</param>
public sealed record ChangeRow(Timestamp At, SleepingHead Head)
{
    /// <summary>How far the clocks of a row's writer and its reader may differ.</summary>
    internal static readonly TimeSpan Overlap = TimeSpan.FromMinutes(5);

    /// <summary>Change rows older than this may have been deleted.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>The key by which change rows are sorted.</summary>
    public TimeKey Key => new(At, Head.Ledger);
}

/// <summary>The sort key of timers and change rows: first the time, and then the ledger's name in ordinal order.</summary>
/// <param name="Time">The time.</param>
/// <param name="Ledger">The ledger; null sorts before all ledgers at that time.</param>
public readonly record struct TimeKey(Timestamp Time, LedgerName? Ledger = null)
{
    /// <summary>The order of keys.</summary>
    public static IComparer<TimeKey> Order { get; } = Comparer<TimeKey>.Create((one, other) => one.Time == other.Time
        ? string.CompareOrdinal(one.Ledger?.Value, other.Ledger?.Value)
        : one.Time.Microseconds.CompareTo(other.Time.Microseconds));

    /// <summary>Returns a key that sorts after the keys of all ledgers at the given time.</summary>
    public static TimeKey After(Timestamp time) => new(new Timestamp(time.Microseconds + 1));
}

/// <summary>A named record in which a background task saves its progress.</summary>
/// <param name="Name">The task's name in lower-case letters, optionally followed by further parts, each after an underscore.</param>
/// <param name="Revision">
/// Increases with each write. If acceptors hold different revisions of the note, the highest is the valid one.
/// </param>
/// <param name="Text">The progress.</param>
public sealed record StoreNote(string Name, long Revision, string Text);
