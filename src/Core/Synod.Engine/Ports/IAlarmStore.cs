using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>
/// The rows that one acceptor keeps next to its votes so that idle ledgers can sleep, that is, be closed in every process
/// (docs/internals/sleeping.md). There are five kinds of rows. A timer wakes a ledger for timed work. An alarm wakes a ledger after a
/// crash. A head describes a ledger's newest block, and a change row says when a ledger may have got new blocks: backups and read replicas
/// read both. A note records the progress of background work.
/// </summary>
/// <remarks>
/// A write is durable when it returns. Any method may throw a <see cref="StoreException"/>. The outcome of a write is unknown then: it may
/// even take effect after later writes. A read skips a damaged row, and a write replaces it.
/// </remarks>
public interface IAlarmStore : INoteStore
{
    /// <summary>
    /// Writes an alarm, a row that gets a ledger reopened if its leader crashes. It replaces an alarm with the same ledger, slot and
    /// ballot.
    /// </summary>
    ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes the stored alarm (a request to reopen a ledger after a crash) that has the same ledger, slot and ballot as the given one, if
    /// there is any.
    /// </summary>
    ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken);

    /// <summary>Reads a ledger's alarms, the rows that get it reopened after a crash, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>Reads all alarms (requests to reopen a ledger after a crash) that are due by the given time, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the given ledgers' alarms (requests to reopen a ledger after a crash) that are marked as due immediately, in any order. The
    /// result may include other alarms too.
    /// </summary>
    /// <param name="ledgers">
    /// The ledgers' names: at least one, in ordinal order. They should be close together in the sorted list of all ledgers.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    ValueTask<IReadOnlyList<Alarm>> ReadAmongAsync(IReadOnlyList<LedgerName> ledgers, CancellationToken cancellationToken) =>
        ReadDueAsync(default, cancellationToken);

    /// <summary>
    /// Writes a timer: a row that gets a closed, idle ledger reopened at a due time. A timer uses the type <see cref="Alarm"/>, but its due
    /// time is part of its key, and the methods that read or delete alarms ignore timers.
    /// </summary>
    ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken);

    /// <summary>Deletes a timer (a request to reopen an idle ledger at a due time), if it exists.</summary>
    ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken);

    /// <summary>Reads the timers (requests to reopen an idle ledger) that have the given ledger and due time, in any order.</summary>
    ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the timers (requests to reopen an idle ledger at a due time) that sort after <paramref name="after"/> and are due by
    /// <paramref name="until"/>, in key order. A result shorter than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Writes a change row, which tells backups and read replicas that a ledger may have new blocks. Rows that differ in time, ledger or
    /// height do not replace each other.
    /// </summary>
    ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the change rows that sort after a key, in key order. Each row says that a ledger may have got new blocks. Of rows with the
    /// same key, the one with the greatest height comes first. A result shorter than the limit means that there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes up to <paramref name="limit"/> change rows from before a time, oldest first. Each such row says that a ledger may have got
    /// new blocks.
    /// </summary>
    /// <returns>How many it has deleted.</returns>
    ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Stores a ledger's head: the row that describes its newest block when it is closed as idle. It replaces a stored head of the same or
    /// a lower height, and otherwise does nothing.
    /// </summary>
    ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken);

    /// <summary>Reads a ledger's head, which describes its newest block when it was last closed as idle; null if none is stored.</summary>
    ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the ledgers' heads, which describe each ledger's newest block when it was last closed as idle. They come in ordinal order of
    /// ledger names, starting after the given name, or at the first ledger if that is null. A result shorter than the limit means that
    /// there are no more.
    /// </summary>
    ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken);

    /// <summary>Deletes a ledger's head, the stored row that describes its newest block, if there is one.</summary>
    ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken);
}

/// <summary>Collects the damage for <see cref="INoteStore.TakeDamage"/>. Any thread may use it.</summary>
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
/// A stored request to open (wake) a ledger at a due time, so that its timed work goes on after its leader has crashed. A leader writes an
/// alarm with each Paxos prepare. The prepare's slot and ballot are part of the alarm's key, so that a deposed leader cannot delete its
/// successor's alarm.
/// </summary>
/// <param name="Ledger">The ledger, which has one shard.</param>
/// <param name="Slot">The slot of the Paxos prepare with which the alarm was written.</param>
/// <param name="Due">When the ledger must be awake; the default value means immediately.</param>
public sealed record Alarm(LedgerName Ledger, Slot Slot, Ballot Ballot, Timestamp Due)
{
    /// <summary>The sort key that applies if this row is stored as a timer, which reopens an idle ledger for timed work.</summary>
    public TimeKey Key => new(Due, Ledger);

    /// <summary>
    /// True if this alarm is older than the other: it was written with a Paxos prepare for an earlier slot, or with a lower ballot in the
    /// same slot.
    /// </summary>
    internal bool IsBelow(Alarm other) => Slot == other.Slot ? Ballot < other.Ballot : Slot.Number < other.Slot.Number;
}

/// <summary>Describes a ledger's newest block at the time when the ledger last fell asleep, that is, was closed as idle.</summary>
/// <param name="Ledger">The ledger, which has one shard.</param>
/// <param name="Height">The block's height.</param>
/// <param name="Time">The block's time.</param>
public sealed record SleepingHead(LedgerName Ledger, ulong Height, Timestamp Time)
{
    /// <summary>
    /// When the ledger's next timed work, such as an expiry, is due. It is <see cref="Timestamp.Max"/> if there is no such work. It is the
    /// default value if version 1.5 of Synod wrote this row.
    /// </summary>
    public Timestamp Due { get; init; }

    /// <summary>The hash of the ledger's newest block; null if version 1.5 of Synod wrote this row.</summary>
    public Hash256? Hash { get; init; }

    /// <summary>Describes a ledger's newest block, from the state of the ledger's only shard.</summary>
    public static SleepingHead Of(LedgerName ledger, ShardState state) =>
        new(ledger, state.Height, state.HeadTimestamp) { Due = state.NextExpiry ?? Timestamp.Max, Hash = state.HeadHash };
}

/// <summary>
/// Records that a ledger may have got new blocks, up to the block that <paramref name="Head"/> describes. Backups and read replicas use
/// these rows to find the changed ledgers without opening any idle ledger.
/// </summary>
/// <param name="At">When the ledger's leader wrote the row, by that leader's clock.</param>
/// <param name="Head">The ledger's newest block then.</param>
public sealed record ChangeRow(Timestamp At, SleepingHead Head)
{
    /// <summary>How far the clocks of a row's writer and its reader may differ.</summary>
    internal static readonly TimeSpan Overlap = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long change rows, which say that a ledger may have got new blocks, are kept at least. Older rows may have been deleted.
    /// </summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>The key by which change rows are sorted.</summary>
    public TimeKey Key => new(At, Head.Ledger);
}

/// <summary>
/// A sort key of a time and then a ledger's name, in ordinal order. It orders the rows that say when to reopen an idle ledger (timers), and
/// those that say when a ledger may have got new blocks (change rows).
/// </summary>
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
