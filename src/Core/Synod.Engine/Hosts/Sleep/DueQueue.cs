using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// The queue of ledgers that this process must wake, ordered by due time (docs/internals/sleeping.md, "Wakings"). A million timers (stored
/// rows that wake a ledger for timed work) may fall due at once, and must neither fill the memory nor delay newer work. So the queue
/// buffers only the oldest and the newest due timers, hands them out alternately, and tells <see cref="TimerPoll"/> which to read next. Any
/// thread may use it, but reads of timers must not overlap.
/// </summary>
internal sealed class DueQueue
{
    private const int MinBuffered = StoreAlarms.RowsPerPage;

    // After each poll, the timers (stored wake-up times) that fell due within this period are read again. The period is longer than the
    // time between two polls.
    private static readonly TimeSpan RereadPeriod = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();

    // All guarded by _lock. Alarms and timers are the two kinds of stored rows that say when to wake a ledger. _alarms has the alarms of
    // the last poll, _oldest and _newest the buffered timers, and _running those of both kinds that workers have taken.
    private readonly SortedSet<TimeKey> _alarms = new(TimeKey.Order);
    private readonly SortedSet<TimeKey> _oldest = new(TimeKey.Order);
    private readonly SortedSet<TimeKey> _newest = new(TimeKey.Order);
    private readonly List<TimeKey> _running = [];

    // The wake-ups that a worker was serving at any moment since the latest read of the stored timers began. That read may still return
    // their rows, which must not be queued again.
    private readonly HashSet<TimeKey> _served = [];

    // The position at which the scan of all timers (stored wake-up times), oldest first, continues; null once the scan has reached the end.
    private TimeKey? _cursor;
    private Timestamp _newestReadUpTo;
    private bool _isPassDue;
    private bool _isRereadDue;
    private bool _takesNewest;

    /// <summary>The most ledgers that are woken at once: how many wake-ups may be taken from the queue and not yet ended.</summary>
    public int Limit { get; set; } = SleepLoop.WakingsAtOnce;

    private SortedSet<TimeKey>[] Lanes => [_alarms, _oldest, _newest];

    /// <summary>
    /// Replaces the queued alarms with those of a new poll, and requests a new scan of the timers. Both are stored rows that say when to
    /// wake a ledger.
    /// </summary>
    public void Renew(IEnumerable<TimeKey> alarms)
    {
        lock (_lock)
        {
            _alarms.Clear();
            _alarms.UnionWith(alarms.Except(_running));
            _isPassDue = true;
            _isRereadDue = true;
        }
    }

    /// <summary>
    /// Starts a read of the oldest timers (stored rows that wake a ledger for timed work). Pass its result to <see cref="AddOldest"/>.
    /// </summary>
    /// <returns>The key after which to read; null if no read is needed.</returns>
    public TimeKey? BeginOldest(Timestamp now)
    {
        lock (_lock)
        {
            // Do not restart the scan while it is still working through overdue wake-ups. Otherwise ledgers that keep failing at the start
            // of the scan could prevent it from ever reaching the others.
            if (_isPassDue && !IsBehind(now))
            {
                _isPassDue = false;

                // Drop the buffered timers that are not due yet, since they would take up the room of earlier ones. Due timers stay, so
                // that they are eventually served.
                _oldest.RemoveWhere(key => key.Time > now);
                _newestReadUpTo = default;

                // Scan from time 0, since a timer may have been written late, with a time before any position that was already scanned.
                _cursor = default(TimeKey);
            }

            BeginRead();
            return _oldest.Count < MinBuffered ? _cursor : null;
        }
    }

    /// <summary>
    /// Queues the timers (stored wake-up times) that this process must serve, from a page of the oldest ones. <paramref name="next"/> is
    /// the key after which the next page begins, or null at the end.
    /// </summary>
    public void AddOldest(IEnumerable<TimeKey> timers, TimeKey? next)
    {
        lock (_lock)
        {
            _oldest.UnionWith(timers.Where(key => !_served.Contains(key)));
            _cursor = next;
        }
    }

    /// <summary>
    /// Starts a read of the newest due timers (stored wake-up times), so that they need not wait behind a backlog of older ones. Pass its
    /// result to <see cref="AddNewest"/>.
    /// </summary>
    /// <returns>The time after which to read; null if there is no backlog, or nothing is due beyond it.</returns>
    public Timestamp? BeginNewest(Timestamp now)
    {
        lock (_lock)
        {
            BeginRead();
            if (_isRereadDue)
            {
                // Read the recent timers (stored wake-up times) again. Since the last read, a timer's ledger may have moved to this
                // process, or its waking may have failed. Such a timer must not wait for the scan of the backlog.
                _isRereadDue = false;
                var recent = Timestamp.From(now.ToDateTimeOffset() - RereadPeriod);
                if (recent < _newestReadUpTo)
                {
                    _newestReadUpTo = recent;
                }
            }

            if (_cursor is not { } cursor)
            {
                return null;
            }

            var after = cursor.Time > _newestReadUpTo ? cursor.Time : _newestReadUpTo;
            return after < now ? after : null;
        }
    }

    /// <summary>
    /// Queues the timers (stored wake-up times) from a read that covered the times up to <paramref name="upTo"/>. Only the newest are kept.
    /// The scan from the oldest timers reaches the others later.
    /// </summary>
    public void AddNewest(IEnumerable<TimeKey> timers, Timestamp upTo)
    {
        lock (_lock)
        {
            _newest.UnionWith(timers.Where(key => !_served.Contains(key)));
            while (_newest.Count > MinBuffered)
            {
                _newest.Remove(_newest.Min);
            }

            _newestReadUpTo = upTo;
        }
    }

    /// <summary>
    /// Hands a due wake-up to a worker, which must call <see cref="End"/> afterwards. Alarms that are due at once come first: their ledgers
    /// should be awake already. Otherwise it alternates between the oldest and the newest due wake-up.
    /// </summary>
    /// <returns>Null if no wake-up is due, or <see cref="Limit"/> wake-ups are already being served.</returns>
    public TimeKey? Take(Timestamp now)
    {
        lock (_lock)
        {
            var due = Lanes.Where(lane => lane.Count > 0 && lane.Min.Time <= now).ToArray();
            if (due.Length == 0 || _running.Count >= Limit)
            {
                return null;
            }

            var key = due.Select(lane => lane.Min).Min(TimeKey.Order);
            if (key.Time != default)
            {
                if (_takesNewest)
                {
                    key = due.Select(lane => lane.GetViewBetween(default, TimeKey.After(now)).Max).Max(TimeKey.Order);
                }

                _takesNewest = !_takesNewest;
            }

            Array.ForEach(due, lane => lane.Remove(key));
            _running.Add(key);
            _served.Add(key);
            return key;
        }
    }

    /// <summary>Marks a wake-up from <see cref="Take"/> as finished, so that another can be taken.</summary>
    public void End(TimeKey key)
    {
        lock (_lock)
        {
            var wasTaken = _running.Remove(key);
            Invariant.Require(wasTaken, "A key ends once after it was taken.");
        }
    }

    /// <summary>True if a worker is handling a due wake-up of this ledger now.</summary>
    public bool IsRunning(LedgerName ledger)
    {
        lock (_lock)
        {
            return _running.Exists(key => key.Ledger == ledger);
        }
    }

    /// <summary>Returns the earliest due time in the queue; null if the queue is empty.</summary>
    public Timestamp? FindFirst()
    {
        lock (_lock)
        {
            return Lanes.Where(lane => lane.Count > 0).Min(lane => (Timestamp?)lane.Min.Time);
        }
    }

    private bool IsBehind(Timestamp now) => _cursor is { } cursor && cursor.Time <= now;

    private void BeginRead()
    {
        _served.Clear();
        _served.UnionWith(_running);
    }
}
