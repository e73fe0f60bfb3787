using System.Collections.Concurrent;
using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// One process's view of the sleeping ledgers (docs/internals/sleeping.md). It has the alarms of the last poll, which are the stored rows
/// that say when a ledger must be woken. It also has the heads of the ledgers that are falling asleep in this process. Any thread may use
/// it, but polls must not overlap.
/// </summary>
public sealed class AlarmWatch
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Memory = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxReaderPause = TimeSpan.FromSeconds(10);

    private readonly ProcessClock _clock;

    // The heads (newest blocks) that ledgers falling asleep in this process have not stored yet, each with the time when it was added. Even
    // an old entry may be newer than the stored head, if the write has failed.
    private readonly ConcurrentDictionary<LedgerName, (LedShard Head, Timestamp Since)> _unstored = new();
    private readonly Lock _lock = new();
    private volatile IReadOnlyList<TimeKey> _due = [];
    private SweepNote? _sweep;

    // All guarded by _lock.
    private long? _listedAt;
    private DateTimeOffset _polledAt;
    private TimeSpan _pause = TimeSpan.Zero;

    /// <summary>Creates a watch that has not polled yet.</summary>
    /// <param name="store">The acceptors.</param>
    /// <param name="options">The options of the shards.</param>
    /// <param name="clock">The process's clock. Each poll tells it the recorded time of the newest block of any ledger.</param>
    /// <param name="time">The ledgers' clock.</param>
    /// <exception cref="NotSupportedException">The acceptors keep no alarms.</exception>
    public AlarmWatch(IStoreAcceptors store, ShardOptions options, ProcessClock clock, TimeProvider time)
    {
        if (!store.KeepsAlarms)
        {
            throw new NotSupportedException(
                $"{nameof(options.SleepAfter)} needs a store that keeps alarms: a directory, Azure tables or PostgreSQL. Leave it out.");
        }

        Store = store;
        _clock = clock;
        Time = time;
        Options = options;
        Findings = new AlarmFindings(time);
        Rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = Findings.AddDamage };
    }

    /// <summary>
    /// True if the store had no ledgers when this process started. It is reset once the <see cref="ChangesNote"/> is stored, which
    /// then says that the change rows are complete from the start.
    /// </summary>
    public bool IsStoreNew { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>
    /// The ledgers that the store marked as awake at the last poll, by an alarm row that is due at once. Each is really awake, or its
    /// leader has ended without falling asleep.
    /// </summary>
    /// <remarks>
    /// In a large cluster, where one silo polls for all, it may lack the ledgers that this silo neither leads nor follows.
    /// </remarks>
    public IEnumerable<LedgerName> Armed => _due.Where(alarm => alarm.Time == default).Select(alarm => alarm.Ledger!.Value);

    /// <summary>How many polls have renewed <see cref="Armed"/>.</summary>
    public int Polls { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>How many ledgers had timed work at the last two polls that was due over a minute ago.</summary>
    public int Overdue { get; private set; }

    /// <summary>
    /// The earliest alarm (a stored row that says when to wake a ledger) of each ledger that had one due soon at the last poll. Timers, the
    /// other kind of wake-up row, are not included.
    /// </summary>
    internal IReadOnlyList<TimeKey> Due => _due;

    internal IStoreAcceptors Store { get; }

    internal StoreAlarms Rows { get; }

    internal AlarmFindings Findings { get; }

    internal ShardOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>The time of the newest block of any ledger, as far as this process knows.</summary>
    internal Timestamp NewestBlock => _clock.NewestBlock;

    /// <summary>
    /// The progress record of the <see cref="LedgerSweep"/> (which wakes every ledger once), as last read or written by this process; null
    /// if there never was a sweep.
    /// </summary>
    internal SweepNote? Sweep { get => Volatile.Read(ref _sweep); set => Volatile.Write(ref _sweep, value); }

    // True if the stored wake-up times (alarms) should be polled again. The interval is measured by the wall clock, because alarms are due
    // at wall-clock times. A jump of the clock in either direction makes a poll due.
    internal bool IsPollDue
    {
        get
        {
            lock (_lock)
            {
                return (Time.GetUtcNow() - _polledAt).Duration() >= _pause;
            }
        }
    }

    /// <summary>True while a read replica or a subscription polls the ledgers' newest blocks, through any process.</summary>
    internal bool HasReaders
    {
        get
        {
            lock (_lock)
            {
                return _listedAt is { } at && Time.GetElapsedTime(at) < MaxReaderPause;
            }
        }
    }

    /// <summary>
    /// Returns the heads (newest blocks) of the ledgers that are falling asleep in this process, or that have failed to store their heads.
    /// </summary>
    /// <remarks>As a side effect, it makes <see cref="HasReaders"/> true for the next ten seconds.</remarks>
    public IEnumerable<LedShard> ListUnstored()
    {
        lock (_lock)
        {
            _listedAt = Time.GetTimestamp();
        }

        return _unstored.Select(one => one.Value.Head);
    }

    /// <summary>
    /// Makes the next poll due at once. Call it when shards have moved between processes, since this process may now have to wake them.
    /// </summary>
    public void NoteMove() => PollWithin(TimeSpan.Zero);

    /// <summary>
    /// Reads the alarms (stored rows that say when to wake a ledger) that are due soon, and the progress of the sweep that wakes every
    /// ledger once.
    /// </summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">The plan of the acceptors cannot be read.</exception>
    public Task PollAsync(CancellationToken cancellationToken) => PollAsync(askAsync: null, cancellationToken);

    /// <summary>
    /// Polls like the public overload, but first requests the alarms (the ledgers' wake-up times) through <paramref name="askAsync"/> from
    /// the poller: the silo that reads them for the whole cluster. The next poll is then at the full minute, so that all silos ask at the
    /// same time.
    /// </summary>
    /// <returns>The poller's response; null if this process has read the alarms itself.</returns>
    internal async Task<AlarmShare?> PollAsync(Func<CancellationToken, Task<AlarmShare?>>? askAsync, CancellationToken cancellationToken)
    {
        var now = Time.GetUtcNow();
        lock (_lock)
        {
            _polledAt = now;
            _pause = askAsync is null ? PollPeriod : PollPeriod - TimeSpan.FromTicks(now.UtcTicks % PollPeriod.Ticks);
        }

        foreach (var old in _unstored.Where(one => one.Value.Since <= Timestamp.From(now - Memory)))
        {
            _unstored.TryRemove(old);
        }

        // Ask the poller before reading anything from the store. A slow store would make the silos' requests arrive too far apart to share
        // one read.
        var share = askAsync is null ? null : await askAsync(cancellationToken);
        await RefreshPlanAsync(cancellationToken);
        var before = Sweep;
        var sweep = await ReadSweepAsync(cancellationToken);

        // Keep the current record if this process has written one during the read, since that one is newer.
        Interlocked.CompareExchange(ref _sweep, sweep, before);
        _clock.Note(new Timestamp(sweep?.NewestBlock ?? 0));

        var due = share?.Due ?? await ReadDueAsync(cancellationToken);
        Overdue = due.Intersect(_due).Count(alarm => alarm.Time != default && alarm.Time.ToDateTimeOffset() < now - PollPeriod);
        _due = due;
        Polls++;
        return share;
    }

    /// <summary>
    /// Reloads the store's <see cref="AcceptorPlan"/>, so that the ledgers' wake-up rows are read from the current acceptors.
    /// </summary>
    internal async Task RefreshPlanAsync(CancellationToken cancellationToken) =>
        await StoreHome.TryReadAsync(Store, Store.RefreshAsync, Time, cancellationToken);

    /// <summary>Reads the alarms (stored rows that say when to wake a ledger) that are due soon, for all ledgers of the store.</summary>
    internal async Task<TimeKey[]> ReadDueAsync(CancellationToken cancellationToken) => Array.ConvertAll(
        await Rows.ReadDueAsync(Timestamp.From(Time.GetUtcNow() + ShardSleep.Lookahead), cancellationToken), alarm => alarm.Key);

    /// <summary>Reads the progress record of the sweep, which wakes every ledger once; null if there is none, or it is damaged.</summary>
    internal async Task<SweepNote?> ReadSweepAsync(CancellationToken cancellationToken)
    {
        var note = await Rows.ReadNoteAsync<SweepNote>(SweepNote.Name, cancellationToken);
        if (note is null || note.IsValid())
        {
            return note;
        }

        Findings.AddDamage($"The note '{SweepNote.Name}' beside the alarms is damaged.");
        return null;
    }

    /// <summary>Makes the next poll due no later than <paramref name="pause"/> after the start of the last poll.</summary>
    internal void PollWithin(TimeSpan pause)
    {
        lock (_lock)
        {
            if (pause < _pause)
            {
                _pause = pause;
            }
        }
    }

    /// <summary>Remembers the head (newest block) of a shard that is about to fall asleep, until that head is stored.</summary>
    internal void Remember(LedShard shard) => _unstored[shard.Key.Ledger] = (shard, Timestamp.From(Time.GetUtcNow()));

    /// <summary>
    /// Removes the head (newest block) that <see cref="Remember"/> has kept. Call it when the head is stored, or when the ledger stays
    /// awake and so may get newer blocks.
    /// </summary>
    internal void Forget(LedgerName ledger) => _unstored.TryRemove(ledger, out _);
}
