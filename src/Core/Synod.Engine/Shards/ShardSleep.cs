using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Decides when a shard is idle enough to fall asleep, that is, to be unloaded until its next use. The host registers each call here, so
/// the shard never falls asleep during a call. Any thread may use it.
/// </summary>
public sealed class ShardSleep
{
    /// <summary>
    /// How long before its next timed work, such as an expiry, a ledger is woken or kept awake. It is longer than the interval at which the
    /// stored wake-up times of sleeping ledgers are polled.
    /// </summary>
    internal static readonly TimeSpan Lookahead = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Postponement = TimeSpan.FromMinutes(1);

    // The time that a woken shard needs to get a standby: the standby silo notices the shard at its next poll, and then reads the chain.
    private static readonly TimeSpan TimeForStandby = TimeSpan.FromMinutes(2);

    private readonly TimeSpan _after;
    private readonly TimeProvider _time;
    private readonly long? _wokenAt;
    private readonly Lock _lock = new();

    // All guarded by _lock. _usedAt is null until the first call that counts as use, so a shard woken only for background work is idle.
    private int _calls;
    private long? _usedAt;
    private long? _postponedAt;
    private (ulong Size, TaskCompletionSource Answer)? _offer;
    private volatile bool _isClosed;

    internal ShardSleep(TimeSpan after, TimeProvider time, bool isFromStandby)
    {
        _after = after;
        _time = time;
        _wokenAt = isFromStandby ? null : time.GetTimestamp();
    }

    /// <summary>
    /// True once the shard accepts no more calls. Its host then waits for it to end, and opens a new shard for the next call.
    /// </summary>
    public bool IsClosed => _isClosed;

    /// <summary>
    /// True if the shard has fallen asleep cleanly: it has stored its newest block's height and hash, and a wake-up for any timed work.
    /// </summary>
    internal bool HasFallenAsleep { get; set; }

    /// <summary>True if the shard woke so recently that a standby silo cannot be expected to have loaded it yet.</summary>
    internal bool HasJustWoken => _wokenAt is { } since && _time.GetElapsedTime(since) < TimeForStandby;

    /// <summary>
    /// A callback that stores the shard's checkpoint before it falls asleep, and returns false if that failed. The host's background task
    /// for checkpoints sets it.
    /// </summary>
    internal Func<Task<bool>>? KeepCheckpointAsync { get; set; }

    /// <summary>
    /// The shard's number of entries when a check last kept it awake, because it had webhook work or its chain was too long. That check is
    /// not repeated until the shard has more entries.
    /// </summary>
    internal ulong? BusyAtTreeSize { get; set; }

    /// <summary>True if no call is running, and the last use is long enough ago.</summary>
    internal bool IsIdle
    {
        get
        {
            lock (_lock)
            {
                return _calls == 0 && HasPassed(_usedAt, _after) && HasPassed(_postponedAt, Postponement);
            }
        }
    }

    /// <summary>
    /// Registers a running call, which keeps the shard awake until <see cref="EndCall"/>. Returns false if the shard is closed.
    /// </summary>
    public bool TryBeginCall()
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return false;
            }

            _calls++;
            return true;
        }
    }

    /// <summary>Ends a call that was counted.</summary>
    /// <param name="isUse">True to restart the idle timer. False for background work, after which the shard may sleep at once.</param>
    public void EndCall(bool isUse)
    {
        lock (_lock)
        {
            _calls--;
            if (isUse)
            {
                _usedAt = _time.GetTimestamp();
            }
        }
    }

    /// <summary>
    /// Keeps the shard awake for a minute, after an attempt to fall asleep has failed and an immediate retry would fail too.
    /// </summary>
    internal void Postpone()
    {
        lock (_lock)
        {
            _postponedAt = _time.GetTimestamp();
        }
    }

    /// <summary>
    /// Asks the shard's loop to fall asleep, provided that the shard still has exactly <paramref name="size"/> entries. The task completes
    /// when the loop has declined or has ended.
    /// </summary>
    internal Task Offer(ulong size)
    {
        lock (_lock)
        {
            var answer = _offer?.Answer ?? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _offer = (size, answer);
            return answer.StayOnScheduler();
        }
    }

    /// <summary>
    /// Returns the number of entries that was passed to the pending <see cref="Offer"/> of sleep, or null if none is pending.
    /// </summary>
    internal ulong? FindOffer()
    {
        lock (_lock)
        {
            return _isClosed ? null : _offer?.Size;
        }
    }

    /// <summary>Completes the task of the pending <see cref="Offer"/> of sleep, if there is one.</summary>
    internal void EndOffer()
    {
        lock (_lock)
        {
            _offer?.Answer.SetResult();
            _offer = null;
        }
    }

    /// <summary>Closes the shard to further calls if it is idle. Returns true if the shard is closed.</summary>
    internal bool TryClose()
    {
        lock (_lock)
        {
            if (!_isClosed && IsIdle)
            {
                _isClosed = true;
            }

            return _isClosed;
        }
    }

    /// <summary>Closes the shard to further calls, after its loop has ended.</summary>
    internal void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    private bool HasPassed(long? since, TimeSpan period) => since is not { } start || _time.GetElapsedTime(start) >= period;
}
