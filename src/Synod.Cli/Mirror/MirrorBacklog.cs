namespace Synod.Cli;

/// <summary>The ledgers that a mirror has yet to copy, and the order of their turns. It is not thread-safe.</summary>
internal sealed class MirrorBacklog
{
    /// <summary>How many ledgers are copied at once. Each may hold two batches in memory.</summary>
    public const int MaxCopies = 8;

    /// <summary>How many failed ledgers are tried again at once, beside those. So ledgers that hang delay the others only once.</summary>
    public const int MaxRetries = 2;

    /// <summary>The pause after a failure doubles up to this many polls.</summary>
    public const int MaxPause = 60;

    private readonly Dictionary<LedgerName, Work> _behind = [];
    private readonly Lane _copies = new(MaxCopies);
    private readonly Lane _retries = new(MaxRetries);

    /// <summary>The earliest time at which a waiting ledger was known to be up to date; null for none. Failed ones do not count.</summary>
    public DateTimeOffset? OldestWait => _behind.Values.Where(work => work.Pause == 0).Min(work => (DateTimeOffset?)work.UpToDateAt);

    /// <summary>The ledgers whose last turn has failed, each with the time at which it was last known to be up to date.</summary>
    public IEnumerable<(LedgerName Ledger, DateTimeOffset UpToDateAt)> Failed =>
        _behind.Where(one => one.Value.Pause > 0).Select(one => (one.Key, one.Value.UpToDateAt));

    /// <summary>Queues a ledger, unless it waits already. If it is being copied, it gets another turn afterwards.</summary>
    /// <param name="upToDateAt">When it was last known to be up to date.</param>
    public void Add(LedgerName ledger, DateTimeOffset upToDateAt)
    {
        if (!_behind.TryGetValue(ledger, out var work))
        {
            _behind.Add(ledger, new Work(upToDateAt));
            _copies.Waiting.Enqueue(ledger);
        }
        else if (work.RunsIn is not null)
        {
            work.ChangedAfter ??= upToDateAt;
        }
    }

    /// <summary>Begins the turn of the next ledger; false if none waits, or too many run.</summary>
    public bool TryBeginTurn(out LedgerName ledger) => TryBeginTurn(_copies, out ledger) || TryBeginTurn(_retries, out ledger);

    /// <summary>Ends the turn of a ledger. After a failure, it gets the next one after a pause.</summary>
    public void EndTurn(LedgerName ledger, bool hasFailed)
    {
        var work = _behind[ledger];
        work.RunsIn!.Running--;
        if (hasFailed)
        {
            var pause = Math.Clamp(2 * work.Pause, 1, MaxPause);
            _behind[ledger] = new Work(work.UpToDateAt) { Pause = pause, PollsToWait = pause };
            return;
        }

        _behind.Remove(ledger);
        if (work.ChangedAfter is { } time)
        {
            Add(ledger, time);
        }
    }

    /// <summary>Counts a poll, and queues the failed ledgers whose pause it ends.</summary>
    public void NotePoll()
    {
        foreach (var (ledger, work) in _behind.Where(one => one.Value.PollsToWait > 0))
        {
            work.PollsToWait--;
            if (work.PollsToWait == 0)
            {
                _retries.Waiting.Enqueue(ledger);
            }
        }
    }

    private bool TryBeginTurn(Lane lane, out LedgerName ledger)
    {
        ledger = default;
        if (lane.Running == lane.MaxRunning || !lane.Waiting.TryDequeue(out ledger))
        {
            return false;
        }

        lane.Running++;
        _behind[ledger].RunsIn = lane;
        return true;
    }

    private sealed class Lane(int maxRunning)
    {
        public int MaxRunning => maxRunning;

        public int Running { get; set; }

        public Queue<LedgerName> Waiting { get; } = new();
    }

    private sealed class Work(DateTimeOffset upToDateAt)
    {
        public DateTimeOffset UpToDateAt => upToDateAt;

        /// <summary>The length of the pause after its last failure, in polls; 0 if it has not failed.</summary>
        public int Pause { get; init; }

        public int PollsToWait { get; set; }

        /// <summary>Null unless its turn is running.</summary>
        public Lane? RunsIn { get; set; }

        /// <summary>Set if the ledger has changed during its turn, which may have missed that.</summary>
        public DateTimeOffset? ChangedAfter { get; set; }
    }
}
