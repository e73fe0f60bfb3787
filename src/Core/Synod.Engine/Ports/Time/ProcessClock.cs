namespace Synod.Engine.Ports;

/// <summary>
/// Decides whether the wall clock can be trusted, and provides the time from which each shard of the process starts. It compares the wall
/// clock with the newest block of any shard, because a single idle shard cannot tell whether much time has passed or the clock is wrong.
/// The class is thread-safe.
/// </summary>
/// <param name="time">This machine's clocks.</param>
public sealed class ProcessClock(TimeProvider time)
{
    private readonly Lock _lock = new();

    // All guarded by _lock. If the wall clock is more than ShardClock.FarAhead past the newest block, _clock stays null until an operator
    // confirms that the wall clock is right.
    private ShardClock? _clock;
    private TimeSpan _settlesAt;
    private DateTimeOffset? _firstWall;
    private TimeSpan? _steady;
    private DateTimeOffset _certain = DateTimeOffset.UnixEpoch;
    private Timestamp _newest;

    /// <summary>Identifies this process, so that readings of its monotonic clock are never compared with those of another silo.</summary>
    public Guid Id { get; init; }

    /// <summary>The time of the newest block that any shard has reported to this clock; the default value if none has.</summary>
    public Timestamp NewestBlock
    {
        get
        {
            lock (_lock)
            {
                return _newest;
            }
        }
    }

    /// <summary>Records the time of a block of any shard. The default value, which an empty chain reports, is ignored.</summary>
    public void Note(Timestamp block)
    {
        if (block != default)
        {
            Read(block, accepts: false);
        }
    }

    /// <summary>Trusts the wall clock from now on, even if shards later report blocks whose times are far behind it.</summary>
    public void Accept() => Read(default, accepts: true);

    /// <summary>Notes the time of a shard's newest block, and reads the clocks.</summary>
    /// <param name="block">The time of the shard's newest block; the default value if the chain is empty.</param>
    /// <param name="accepts">True if an operator has confirmed that the wall clock is right.</param>
    internal ProcessTime Read(Timestamp block, bool accepts)
    {
        lock (_lock)
        {
            // Read the monotonic clock first. If the thread pauses between the two reads, the wall clock then only seems to jump ahead, and
            // the next reading corrects that.
            var steady = time.GetElapsedTime(0);
            var wall = time.GetUtcNow();
            _certain += steady - (_steady ?? steady);
            _steady = steady;
            _firstWall = _firstWall ?? wall;
            if (block > _newest)
            {
                _newest = block;
            }

            // Only blocks from before this process started count as independent evidence of the time. A later block may have been stamped
            // by the very wall clock that is being checked.
            if (block.ToDateTimeOffset() is var written && written < _firstWall && written > _certain)
            {
                _certain = written;
            }

            var newest = _newest.ToDateTimeOffset();
            if (accepts || (_clock is null && (_newest == default || wall - newest <= ShardClock.FarAhead)))
            {
                _clock ??= new ShardClock(wall);
                _settlesAt = accepts ? steady : steady + ShardClock.CorrectionTimeout;
            }

            var trusted = _clock?.Read(wall, steady, newest, accepts).Time.ToDateTimeOffset();
            return new ProcessTime(wall, steady, _certain, trusted > wall ? wall : trusted, IsSettled: steady >= _settlesAt);
        }
    }
}

/// <summary>A reading of a <see cref="ProcessClock"/>.</summary>
/// <param name="Wall">The wall clock.</param>
/// <param name="Steady">The monotonic clock, which only measures elapsed time.</param>
/// <param name="Certain">
/// A lower bound for the true time that does not rely on the wall clock: the time of the newest block from before the process started, plus
/// the monotonic time that has elapsed since the process saw that block.
/// </param>
/// <param name="Trusted">
/// The wall clock's time, minus any forward jump that is not trusted yet; null if the wall clock is so far ahead that an operator must
/// confirm it.
/// </param>
/// <param name="IsSettled">
/// True once an operator has confirmed the wall clock, or the process has run for <see cref="ShardClock.CorrectionTimeout"/>. A wall clock
/// that was wrong at startup is usually corrected within that time.
/// </param>
internal readonly record struct ProcessTime(
    DateTimeOffset Wall, TimeSpan Steady, DateTimeOffset Certain, DateTimeOffset? Trusted, bool IsSettled);
