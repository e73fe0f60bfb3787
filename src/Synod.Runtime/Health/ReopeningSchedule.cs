namespace Synod.Runtime;

/// <summary>
/// Decides when a shard that has run out of memory is loaded again: after a growing pause, and once the heap has room for the state that it
/// had. One caller at a time may use it.
/// </summary>
/// <param name="memory">Measures the heap; null to wait only for the pause.</param>
/// <param name="time">The clock of the pauses.</param>
/// <param name="entropy">Spreads the pauses, so that shards that have failed together do not load together.</param>
internal sealed class ReopeningSchedule(StateMemory? memory, TimeProvider time, IEntropy entropy)
{
    // Each failure in a row asks for a quarter more room, up to twice the estimate. The estimate may be too low.
    private const double RoomPerFailure = 0.25;
    private const double MaxRoomFactor = 2;

    // A pause is random, between its base and twice that. So a shard returns within a minute of its memory.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(16);

    // The estimate may also be too high, so after this time a load begins without room. It stops itself before the heap is full.
    private static readonly TimeSpan MinPatience = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxPatience = TimeSpan.FromHours(1);

    // A shard that has answered for this long starts with the shortest pause again.
    private static readonly TimeSpan Stable = TimeSpan.FromMinutes(1);

    private TimeSpan _basePause = MinPause;
    private TimeSpan _patience = MinPatience;
    private TimeSpan _pause;
    private long _pausedAt;
    private long _failedAt;
    private long? _loadedAt;
    private long _stateBytes;
    private int _failures;

    /// <summary>The rest of the present pause. It is rounded up, since timers count whole milliseconds.</summary>
    public TimeSpan Wait =>
        TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, (_pause - time.GetElapsedTime(_pausedAt)).TotalMilliseconds)));

    private long NeededBytes => (long)(_stateBytes * Math.Min(MaxRoomFactor, 1 + (RoomPerFailure * (_failures - 1))));

    /// <summary>Begins a pause.</summary>
    /// <param name="stateBytes">The size that the dropped state had reached.</param>
    public void NoteFailure(long stateBytes)
    {
        if (_loadedAt is { } loadedAt && time.GetElapsedTime(loadedAt) >= Stable)
        {
            _basePause = MinPause;
            _patience = MinPatience;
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

    /// <summary>Waits for at least the room for a state of this size, such as that of all shards that are loaded together.</summary>
    public void RaiseStateBytes(long stateBytes) => _stateBytes = Math.Max(_stateBytes, stateBytes);

    /// <summary>Notes that the shard is whole again.</summary>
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

        if (time.GetElapsedTime(_failedAt) >= _patience)
        {
            _patience = Doubled(_patience, MaxPatience);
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
