namespace Synod.Runtime;

/// <summary>
/// The time of a process, from which each of its shards starts. It judges the wall clock by the newest block of any shard, since a quiet
/// shard cannot tell a long pause from a wrong clock. Any thread may use it.
/// </summary>
/// <param name="time">This machine's clocks.</param>
public sealed class ProcessClock(TimeProvider time)
{
    private readonly Lock _lock = new();

    // All guarded by _lock. There is no clock while the wall clock is too far ahead of every block.
    private ShardClock? _clock;
    private TimeSpan _settlesAt;
    private DateTimeOffset? _firstWall;
    private TimeSpan? _steady;
    private DateTimeOffset _certain = DateTimeOffset.UnixEpoch;
    private Timestamp _newest;

    /// <summary>Tells this process's steady clock from those of the other silos.</summary>
    public Guid Id { get; init; }

    /// <summary>The time of the newest block that was noted; the default before the first.</summary>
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

    /// <summary>Notes the time of a block of any shard. The default, which an empty chain has, is ignored.</summary>
    public void Note(Timestamp block)
    {
        if (block != default)
        {
            Read(block, accepts: false);
        }
    }

    /// <summary>Takes the wall clock as right, however far ahead it is of the blocks that are noted later.</summary>
    public void Accept() => Read(default, accepts: true);

    /// <summary>Notes the time of a shard's newest block, and reads the clocks.</summary>
    /// <param name="block">The default for an empty chain.</param>
    /// <param name="accepts">True if a person says that the wall clock is right.</param>
    internal ProcessTime Read(Timestamp block, bool accepts)
    {
        lock (_lock)
        {
            // In this order: a pause between the two then looks like a step of the wall clock, which the next reading undoes.
            var steady = time.GetElapsedTime(0);
            var wall = time.GetUtcNow();
            _certain += steady - (_steady ?? steady);
            _steady = steady;
            _firstWall = _firstWall ?? wall;
            if (block > _newest)
            {
                _newest = block;
            }

            // A block from after the start may have its time from this very wall clock, so it does not confirm that clock.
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
/// <param name="Steady">The steady clock, which only measures elapsed time.</param>
/// <param name="Certain">The newest block from before the process started, plus the time since. It owes nothing to the wall clock.</param>
/// <param name="Trusted">The wall clock without the steps that are not followed yet; null if only a person can confirm it.</param>
/// <param name="IsSettled">True once the wall clock of the start has had time to be corrected, or was accepted.</param>
internal readonly record struct ProcessTime(
    DateTimeOffset Wall, TimeSpan Steady, DateTimeOffset Certain, DateTimeOffset? Trusted, bool IsSettled);
