using System.Collections.Concurrent;

namespace Synod.Runtime;

/// <summary>
/// A process's knowledge of the ledgers that sleep: the alarms of its last poll, and the heads of the ledgers that are falling asleep here.
/// Any thread may use it, but polls must not overlap.
/// </summary>
public sealed class AlarmWatch
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Memory = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxReaderPause = TimeSpan.FromSeconds(10);

    private readonly ProcessClock _clock;

    // The heads that were about to be stored, and since when. They may be old and still above the stored ones.
    private readonly ConcurrentDictionary<LedgerName, (LedShard Head, Timestamp Since)> _unstored = new();
    private readonly Lock _lock = new();
    private volatile IReadOnlyList<TimeKey> _due = [];
    private SweepNote? _sweep;
    private volatile bool _isOn;

    // All guarded by _lock.
    private long? _listedAt;
    private DateTimeOffset _polledAt;
    private TimeSpan _pause = TimeSpan.Zero;

    /// <summary>A watch that has not polled yet.</summary>
    /// <param name="store">The acceptors.</param>
    /// <param name="options">The options of the shards.</param>
    /// <param name="clock">The time of the process. It is told of the newest block of any ledger.</param>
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

    /// <summary>True once every process of the store is known to write alarms. Until then all ledgers stay awake.</summary>
    public bool IsOn => _isOn;

    /// <summary>True once sleep has failed to turn on, such as beside an older process. It counts only until <see cref="IsOn"/>.</summary>
    public bool IsRefused { get => Volatile.Read(ref field); internal set => Volatile.Write(ref field, value); }

    /// <summary>True if the store had no ledger when this process started, until it has got the format for timers.</summary>
    public bool IsStoreNew { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The ledgers whose alarms were due at once at the last poll: they are awake, or their leader has gone.</summary>
    /// <remarks>Among many silos, it may lack those that this one does not hold.</remarks>
    public IEnumerable<LedgerName> Armed => _due.Where(alarm => alarm.Time == default).Select(alarm => alarm.Ledger!.Value);

    /// <summary>How many polls have renewed <see cref="Armed"/>.</summary>
    public int Polls { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>How many ledgers had timed work at the last two polls that was due over a minute ago.</summary>
    public int Overdue { get; private set; }

    /// <summary>The earliest alarm of each ledger that had one due soon at the last poll. Timers are not among them.</summary>
    internal IReadOnlyList<TimeKey> Due => _due;

    internal IStoreAcceptors Store { get; }

    internal StoreAlarms Rows { get; }

    internal AlarmFindings Findings { get; }

    internal ShardOptions Options { get; }

    internal TimeProvider Time { get; }

    /// <summary>The newest block of any ledger, as far as this process knows.</summary>
    internal Timestamp NewestBlock => _clock.NewestBlock;

    /// <summary>The sweep as of the last poll, or as this process has written it since; null if there never was one.</summary>
    internal SweepNote? Sweep { get => Volatile.Read(ref _sweep); set => Volatile.Write(ref _sweep, value); }

    // By the wall clock, since alarms are: a step in either direction makes a poll due.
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

    /// <summary>True while a read replica or a subscription polls the heads, through any process.</summary>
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

    /// <summary>The heads of the ledgers that are falling asleep here, or have failed to store their heads.</summary>
    /// <remarks>It also notes that the heads have a reader.</remarks>
    public IEnumerable<LedShard> ListUnstored()
    {
        lock (_lock)
        {
            _listedAt = Time.GetTimestamp();
        }

        return _unstored.Select(one => one.Value.Head);
    }

    /// <summary>Notes that shards have moved between processes, so their alarms are needed now.</summary>
    public void NoteMove() => PollWithin(TimeSpan.Zero);

    /// <summary>Reads the note of the sweep, and the alarms that are due soon.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    /// <exception cref="StoreException">The plan of the acceptors cannot be read.</exception>
    public Task PollAsync(CancellationToken cancellationToken) => PollAsync(askAsync: null, cancellationToken);

    /// <summary>The same, with the alarms from the poller if that answers. All silos then poll next at the full minute.</summary>
    /// <returns>The poller's answer.</returns>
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

        // First, so that a slow store does not spread the silos' requests over several reads.
        var share = askAsync is null ? null : await askAsync(cancellationToken);
        await RefreshPlanAsync(cancellationToken);
        var before = Sweep;
        var sweep = await ReadSweepAsync(cancellationToken);

        // A note that this process has written meanwhile is newer.
        Interlocked.CompareExchange(ref _sweep, sweep, before);
        _clock.Note(new Timestamp(sweep?.NewestBlock ?? 0));

        var due = share?.Due ?? await ReadDueAsync(cancellationToken);
        Overdue = due.Intersect(_due).Count(alarm => alarm.Time != default && alarm.Time.ToDateTimeOffset() < now - PollPeriod);
        _due = due;
        Polls++;

        // The first sweep began only after the format was raised, which keeps older programs out.
        if (sweep is not null)
        {
            _isOn = true;
        }

        return share;
    }

    /// <summary>Reads the plan, which names the acceptors that have the alarms.</summary>
    internal async Task RefreshPlanAsync(CancellationToken cancellationToken) =>
        await StoreHome.TryReadAsync(Store, Store.RefreshAsync, Time, cancellationToken);

    /// <summary>Reads the alarms of all ledgers that are due soon.</summary>
    internal async Task<TimeKey[]> ReadDueAsync(CancellationToken cancellationToken) => Array.ConvertAll(
        await Rows.ReadDueAsync(Timestamp.From(Time.GetUtcNow() + ShardSleep.Lookahead), cancellationToken), alarm => alarm.Key);

    /// <summary>Reads the note of the sweep; null if there is none, or it is damaged.</summary>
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

    /// <summary>Notes that every process of the store writes alarms.</summary>
    internal void TurnOn()
    {
        _isOn = true;
        PollWithin(TimeSpan.Zero);
    }

    /// <summary>Brings the next poll forward, to this long after the last one began.</summary>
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

    /// <summary>Remembers the head of a shard that is about to fall asleep, until it is stored.</summary>
    internal void Remember(LedShard shard) => _unstored[shard.Key.Ledger] = (shard, Timestamp.From(Time.GetUtcNow()));

    /// <summary>Forgets a head that is stored, or whose ledger stays awake and may outgrow it.</summary>
    internal void Forget(LedgerName ledger) => _unstored.TryRemove(ledger, out _);
}
