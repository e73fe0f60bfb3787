namespace Synod.Engine.Ports;

/// <summary>
/// Decides when a shard that has run out of memory is loaded again: after a growing pause, and once the heap has room for the state that it
/// had. One caller at a time may use it.
/// </summary>
/// <param name="memory">Measures the heap; null to wait only for the pause.</param>
/// <param name="time">The clock of the pauses.</param>
/// <param name="entropy">Spreads the pauses, so that shards that have failed together do not load together.</param>
internal sealed class ReopeningSchedule(StateMemory? memory, TimeProvider time, IEntropy entropy)
{
    // Each time that a shard runs out of memory again in a row, its next load requires 25% more free memory, up to twice the estimated size
    // of its state. The reason is that the estimate may be too low.
    private const double RoomPerFailure = 0.25;
    private const double MaxRoomFactor = 2;

    // The bounds of the base pause before a shard that ran out of memory is loaded again. The base doubles each time, and the actual pause
    // is 1 to 2 times the base, at random. So a shard reloads within a minute after memory has become free.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(16);

    // The bounds of the wait after which a shard is loaded even though the heap seems too full for it, since the estimate of its state's
    // size may be too high. The wait doubles each time. Such a load aborts itself before the heap is full.
    private static readonly TimeSpan MinForcedLoadDelay = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxForcedLoadDelay = TimeSpan.FromHours(1);

    // If a shard has been available for this long, its next failure starts the backoff from the beginning.
    private static readonly TimeSpan Stable = TimeSpan.FromMinutes(1);

    private TimeSpan _basePause = MinPause;
    private TimeSpan _forcedLoadDelay = MinForcedLoadDelay;
    private TimeSpan _pause;
    private long _pausedAt;
    private long _failedAt;
    private long? _loadedAt;
    private long _stateBytes;
    private int _failures;

    /// <summary>
    /// The time left of the pause before the shard may try to load again. It is rounded up, since timers count whole milliseconds.
    /// </summary>
    public TimeSpan Wait =>
        TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, (_pause - time.GetElapsedTime(_pausedAt)).TotalMilliseconds)));

    private long NeededBytes => (long)(_stateBytes * Math.Min(MaxRoomFactor, 1 + (RoomPerFailure * (_failures - 1))));

    /// <summary>Records that the shard has run out of memory, and begins the pause before the next load.</summary>
    /// <param name="stateBytes">The size that the dropped state had reached.</param>
    public void NoteFailure(long stateBytes)
    {
        if (_loadedAt is { } loadedAt && time.GetElapsedTime(loadedAt) >= Stable)
        {
            _basePause = MinPause;
            _forcedLoadDelay = MinForcedLoadDelay;
            _stateBytes = 0;
            _failures = 0;
        }

        _loadedAt = null;
        _failedAt = time.GetTimestamp();
        RaiseStateBytes(stateBytes);
        _failures++;
        memory?.NoteShortage();
        BeginPause();
    }

    /// <summary>
    /// Makes the next load wait for enough free memory for a state of at least this size. A read replica passes the total of all shards
    /// that it loads together.
    /// </summary>
    public void RaiseStateBytes(long stateBytes) => _stateBytes = Math.Max(_stateBytes, stateBytes);

    /// <summary>Records that the shard is completely loaded again.</summary>
    public void NoteLoaded() => _loadedAt ??= time.GetTimestamp();

    /// <summary>True if the shard may be loaded now. Otherwise ask again after <see cref="Wait"/>.</summary>
    public bool TryBeginLoad()
    {
        if (Wait > TimeSpan.Zero)
        {
            return false;
        }

        if (memory is null || memory.HasRoomFor(NeededBytes, time))
        {
            return true;
        }

        if (time.GetElapsedTime(_failedAt) >= _forcedLoadDelay)
        {
            _forcedLoadDelay = Doubled(_forcedLoadDelay, MaxForcedLoadDelay);
            return true;
        }

        BeginPause();
        return false;
    }

    private static TimeSpan Doubled(TimeSpan period, TimeSpan max) => 2 * period < max ? 2 * period : max;

    private void BeginPause()
    {
        Span<byte> random = stackalloc byte[1];
        entropy.Fill(random);
        _pause = _basePause * (1 + (random[0] / 256.0));
        _pausedAt = time.GetTimestamp();
        _basePause = Doubled(_basePause, MaxPause);
    }
}
