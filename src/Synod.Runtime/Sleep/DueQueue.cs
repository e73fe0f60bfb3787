namespace Synod.Runtime;

/// <summary>
/// The ledgers that one process is to wake, by their due times (docs/internals/sleeping.md, "Wakings"). It holds only some of the timers,
/// and says which to read next. Any thread may use it, but reads of timers must not overlap.
/// </summary>
internal sealed class DueQueue
{
    private const int MinBuffered = StoreAlarms.RowsPerPage;

    // Longer than the time between two polls.
    private static readonly TimeSpan RereadPeriod = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();

    // All guarded by _lock. The alarms are those of the last poll.
    private readonly SortedSet<TimeKey> _alarms = new(TimeKey.Order);
    private readonly SortedSet<TimeKey> _oldest = new(TimeKey.Order);
    private readonly SortedSet<TimeKey> _newest = new(TimeKey.Order);
    private readonly List<TimeKey> _running = [];

    // The keys that were running at any moment since the newest read began. That read may still show their rows.
    private readonly HashSet<TimeKey> _served = [];

    // Where the pass over the timers goes on; null after its end.
    private TimeKey? _cursor;
    private Timestamp _newestReadUpTo;
    private bool _isPassDue;
    private bool _isRereadDue;
    private bool _takesNewest;

    /// <summary>How many keys may be taken at once.</summary>
    public int Limit { get; set; } = SleepKeeper.WakingsAtOnce;

    private SortedSet<TimeKey>[] Lanes => [_alarms, _oldest, _newest];

    /// <summary>Takes the alarms of a poll, and asks for a new pass over the timers.</summary>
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

    /// <summary>Begins a read for <see cref="AddOldest"/>.</summary>
    /// <returns>The key after which to read; null if no read is needed.</returns>
    public TimeKey? BeginOldest(Timestamp now)
    {
        lock (_lock)
        {
            // A pass through a backlog ends first. Otherwise ledgers that fail could keep it from ever reaching the others.
            if (_isPassDue && !IsBehind(now))
            {
                _isPassDue = false;

                // Those that are not due yet would hold the room of earlier ones. The others stay, so that their turn comes.
                _oldest.RemoveWhere(key => key.Time > now);
                _newestReadUpTo = default;

                // From time 0, since a late write may lie before any later position.
                _cursor = default(TimeKey);
            }

            BeginRead();
            return _oldest.Count < MinBuffered ? _cursor : null;
        }
    }

    /// <summary>Takes the timers of a page that are this process's, and the key after which the next page begins.</summary>
    public void AddOldest(IEnumerable<TimeKey> timers, TimeKey? next)
    {
        lock (_lock)
        {
            _oldest.UnionWith(timers.Where(key => !_served.Contains(key)));
            _cursor = next;
        }
    }

    /// <summary>Begins a read for <see cref="AddNewest"/>, which passes the backlog.</summary>
    /// <returns>The time after which to read; null if there is no backlog, or nothing is due beyond it.</returns>
    public Timestamp? BeginNewest(Timestamp now)
    {
        lock (_lock)
        {
            BeginRead();
            if (_isRereadDue)
            {
                // A recent timer may have moved here since it was read, or its waking has failed. It must not wait for the pass.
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

    /// <summary>Takes timers that were read up to a time. The pass reaches those that it does not keep.</summary>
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

    /// <summary>Takes a due key, until <see cref="End"/>: one that is due at once, or else the oldest and the newest in turn.</summary>
    /// <returns>Null if none is due, or <see cref="Limit"/> are taken.</returns>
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

    /// <summary>Ends the waking for a key that was taken.</summary>
    public void End(TimeKey key)
    {
        lock (_lock)
        {
            var wasTaken = _running.Remove(key);
            Invariant.Require(wasTaken, "A key ends once after it was taken.");
        }
    }

    /// <summary>True if a key of this ledger is taken.</summary>
    public bool IsRunning(LedgerName ledger)
    {
        lock (_lock)
        {
            return _running.Exists(key => key.Ledger == ledger);
        }
    }

    /// <summary>The time of the first key; null if there is none.</summary>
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
