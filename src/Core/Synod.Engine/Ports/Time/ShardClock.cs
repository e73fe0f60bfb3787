namespace Synod.Engine.Ports;

/// <summary>
/// Computes a shard's ledger time, which stamps its blocks and decides expiries (docs/concepts/time.md). This time advances with the
/// monotonic clock, and converges on the wall clock instead of jumping with it. So a wrong jump of the wall clock neither expires pending
/// transactions early nor keeps them pending too long.
/// </summary>
/// <param name="start">A time that is known to be right (<see cref="ProcessClock"/>).</param>
internal sealed class ShardClock(DateTimeOffset start)
{
    /// <summary>If the wall clock is at most this far ahead of the shard's time, the shard's time jumps to it at once.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(10);

    /// <summary>
    /// After the wall clock has jumped forward, the shard waits this long before it moves its own time forward too. Most accidental jumps
    /// are reverted within this time.
    /// </summary>
    public static readonly TimeSpan CorrectionTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// If the wall clock jumps forward by more than this, the shard adopts the new time only after an operator confirms it, because a
    /// block's time can never be taken back.
    /// </summary>
    public static readonly TimeSpan FarAhead = TimeSpan.FromDays(365);

    private DateTimeOffset _time = start;
    private TimeSpan? _steady;

    // A forward jump of the wall clock that the shard has not followed yet: its size, and the monotonic time at which it was first seen.
    private (TimeSpan Ahead, TimeSpan Since)? _step;

    /// <summary>Advances the shard's time according to the given clock readings, and returns it.</summary>
    /// <param name="wall">The wall clock.</param>
    /// <param name="steady">The monotonic clock, which only measures elapsed time.</param>
    /// <param name="newest">The time of the newest block.</param>
    /// <param name="accepts">True if an operator has confirmed that the wall clock is right.</param>
    public ClockReading Read(DateTimeOffset wall, TimeSpan steady, DateTimeOffset newest, bool accepts = false)
    {
        var passed = Max(steady - (_steady ?? steady), TimeSpan.Zero);
        _steady = Max(steady, _steady ?? steady);
        var time = Max(newest, _time + passed);
        var ahead = wall - time;
        var follows = ahead <= TimeSpan.Zero || accepts || IsTrusted(ahead, steady);
        if (!follows)
        {
            _time = time;
            return new ClockReading(
                Timestamp.From(time), -ahead, ahead > FarAhead ? ClockState.WaitsForPerson : ClockState.Waits, RefusesWrites: false);
        }

        // If the wall clock is behind, the shard's time runs at 90% speed. The wall clock then catches up, and the shard's time never stops
        // or goes back.
        _time = Max(wall, Max(newest, _time + (passed * 0.9)));
        _step = null;
        return new ClockReading(
            Timestamp.From(_time), _time - wall, _time - wall > Tolerance ? ClockState.Slow : ClockState.Together, RefusesWrites: false);
    }

    private bool IsTrusted(TimeSpan ahead, TimeSpan steady)
    {
        if (ahead <= Tolerance)
        {
            return true;
        }

        if (_step is not { } step || (ahead - step.Ahead).Duration() > Tolerance)
        {
            _step = step = (ahead, steady);
        }

        return ahead <= FarAhead && steady - step.Since >= CorrectionTimeout;
    }

    private static T Max<T>(T a, T b)
        where T : IComparable<T> => a.CompareTo(b) >= 0 ? a : b;
}

/// <summary>A reading of a shard's clock.</summary>
/// <param name="Time">The shard's time.</param>
/// <param name="Ahead">How far the shard's time is ahead of the wall clock; negative if it is behind.</param>
/// <param name="State">How the shard's clock handles its offset from the wall clock.</param>
/// <param name="RefusesWrites">
/// True if the shard must refuse writes because the right time is in doubt after a start. The wall clock may be right or wrong, and a wrong
/// guess could make a pending transaction expire at the wrong time.
/// </param>
internal readonly record struct ClockReading(Timestamp Time, TimeSpan Ahead, ClockState State, bool RefusesWrites)
{
    /// <summary>Describes the problem; null while the clocks agree.</summary>
    public string? Problem => State switch
    {
        ClockState.Together => null,
        ClockState.Slow =>
            $"This host's clock is {Difference} behind the ledger's time. That time runs at 90% speed until the clock has caught up.",
        ClockState.Waits =>
            $"This host's clock is {Difference} ahead of the ledger's time, which catches up in ten minutes. "
            + "To catch up at once, run `synod clock accept`.",
        _ =>
            $"This host's clock is {Difference} ahead of the ledger's time. If the clock is right, run `synod clock accept`.",
    };

    /// <summary>
    /// Returns a reading without protection against clock jumps: the wall clock's time, or the newest block's time if that is later.
    /// </summary>
    public static ClockReading Unguarded(TimeProvider clock, Timestamp newest)
    {
        var wall = Timestamp.From(clock.GetUtcNow());
        var time = wall > newest ? wall : newest;
        return new ClockReading(time, time.ToDateTimeOffset() - wall.ToDateTimeOffset(), ClockState.Together, RefusesWrites: false);
    }

    // The offset from the wall clock in whole seconds, formatted as 01:00:00, or as 30.00:00:00 if it has days.
    private string Difference => TimeSpan.FromSeconds(Math.Round(Ahead.Duration().TotalSeconds)).ToString("c");
}

/// <summary>The relation of a shard's time to the wall clock.</summary>
internal enum ClockState
{
    /// <summary>The shard's time equals the wall clock, or the difference is negligible.</summary>
    Together,

    /// <summary>The wall clock is behind, so the shard's time runs slower until they meet.</summary>
    Slow,

    /// <summary>The wall clock is ahead. The shard's time will follow it after <see cref="ShardClock.CorrectionTimeout"/>.</summary>
    Waits,

    /// <summary>The wall clock is far ahead. The shard's time will follow it only if an operator confirms it.</summary>
    WaitsForPerson,
}
