namespace Synod.Engine.Tests;

/// <summary>How a shard's time follows the wall clock.</summary>
public class ShardClockTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    // The steady clock's reading when the shard started.
    private static readonly TimeSpan Boot = TimeSpan.FromDays(3);

    [Fact]
    public void While_the_wall_clock_is_behind_time_runs_at_nine_tenths_and_an_hour_is_made_up_in_ten()
    {
        var clock = new ShardClock(Noon + Hour);
        AssertTime(Noon + Hour, ClockState.Slow, Read(clock, TimeSpan.Zero));
        AssertTime(Noon + Hour + (54 * Minute), ClockState.Slow, Read(clock, Hour));
        AssertTime(Noon + (10 * Hour), ClockState.Together, Read(clock, 10 * Hour));
        AssertTime(Noon + (11 * Hour), ClockState.Together, Read(clock, 11 * Hour));
    }

    [Fact]
    public void A_clock_that_is_set_back_while_running_ends_nothing_and_keeps_nothing()
    {
        var clock = Started();
        AssertTime(Noon + (9 * Minute), ClockState.Slow, Read(clock, 10 * Minute, -Hour));

        // Once corrected, the wall clock is a minute ahead of the shard's time, which has run slower.
        AssertTime(Noon + (10 * Minute), ClockState.Waits, Read(clock, 11 * Minute));
        AssertTime(Noon + (21 * Minute), ClockState.Together, Read(clock, 21 * Minute));
    }

    [Fact]
    public void A_step_ahead_of_ten_seconds_is_followed_at_once()
    {
        AssertTime(Noon + Minute + (10 * Second), ClockState.Together, Read(Started(), Minute, 10 * Second));
    }

    [Fact]
    public void A_larger_step_is_followed_after_ten_minutes_and_one_that_is_taken_back_never_was()
    {
        var clock = Started();
        AssertTime(Noon + Minute, ClockState.Waits, Read(clock, Minute, Hour));
        AssertTime(Noon + (10 * Minute), ClockState.Waits, Read(clock, 10 * Minute, Hour));
        AssertTime(Noon + (10.5 * Minute), ClockState.Together, Read(clock, 10.5 * Minute));

        AssertTime(Noon + (20 * Minute), ClockState.Waits, Read(clock, 20 * Minute, Hour));
        AssertTime(Noon + (29 * Minute), ClockState.Waits, Read(clock, 29 * Minute, 2 * Hour));
        AssertTime(Noon + (38 * Minute), ClockState.Waits, Read(clock, 38 * Minute, 2 * Hour));
        AssertTime(Noon + (39 * Minute) + (2 * Hour), ClockState.Together, Read(clock, 39 * Minute, 2 * Hour));
    }

    [Fact]
    public void A_person_has_it_follow_at_once()
    {
        var clock = Started();
        Read(clock, Minute, 900 * Day);
        AssertTime(Noon + Minute + (900 * Day), ClockState.Together, Read(clock, Minute, 900 * Day, accepts: true));
    }

    [Fact]
    public void More_than_a_year_is_never_followed_without_a_person()
    {
        var clock = Started();
        Read(clock, Minute, 366 * Day);
        AssertTime(Noon + Hour, ClockState.WaitsForPerson, Read(clock, Hour, 366 * Day));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Time_runs_on_and_gains_at_most_ten_seconds_a_step_under_a_random_wall_clock(int seed)
    {
        var random = new Random(seed);
        var (clock, now, off, before) = (Started(), TimeSpan.Zero, TimeSpan.Zero, Noon);
        for (var i = 0; i < 10_000; i++)
        {
            var (passed, step) = (random.NextDouble() * 20 * Second, TimeSpan.Zero);
            if (random.Next(4) == 0)
            {
                var next = (random.NextDouble() - 0.5) * (random.Next(3) switch { 0 => 20 * Second, 1 => 2 * Hour, _ => 60 * Day });
                (off, step) = (next, (next - off).Duration());
            }

            now += passed;
            var time = Read(clock, now, off).Time.ToDateTimeOffset();
            var gained = time - before - passed;
            Assert.InRange(gained, (-0.1 * passed) - TimeSpan.FromMicroseconds(1), step > TimeSpan.Zero ? 10 * Second : Second / 1000);
            before = time;
        }
    }

    private static ShardClock Started()
    {
        var clock = new ShardClock(Noon);
        Read(clock, TimeSpan.Zero);
        return clock;
    }

    /// <summary>Reads the clock at noon plus <c>after</c>, with a wall clock that is fast by <c>ahead</c>.</summary>
    private static ClockReading Read(ShardClock clock, TimeSpan after, TimeSpan ahead = default, bool accepts = false) =>
        clock.Read(Noon + after + ahead, Boot + after, Noon, accepts);

    private static void AssertTime(DateTimeOffset time, ClockState state, ClockReading reading)
    {
        Assert.Equal((time, state), (reading.Time.ToDateTimeOffset(), reading.State));
        Assert.False(reading.RefusesWrites);
        Assert.Equal(state == ClockState.Together, reading.Problem is null);
    }
}
