using Microsoft.Extensions.Time.Testing;

namespace Synod.Engine.Tests;

/// <summary>A clock that stands still until a test moves it, and that reports each read of the time of day to the test.</summary>
internal sealed class ManualTime() : FakeTimeProvider(new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.Zero))
{
    /// <summary>Called when the time of day is read.</summary>
    public Action WhenAsked { get; set; } = () => { };

    /// <summary>Called with the due time of each new timer.</summary>
    public Action<TimeSpan> WhenTimerIsSet { get; init; } = _ => { };

    /// <summary>How far the time of day is ahead of what it should be. The steady clock is never wrong.</summary>
    public TimeSpan Ahead { get; set; }

    /// <summary>Moves the clock when nothing is runnable, and runs all work that becomes due.</summary>
    public async Task AdvanceAsync(TimeSpan duration)
    {
        await Simulated.RunUntilIdleAsync();
        Advance(duration);
        await Simulated.RunUntilIdleAsync();
    }

    /// <summary>Moves the clock at least once, and until a condition holds.</summary>
    public async Task AdvanceUntilAsync(TimeSpan step, Func<bool> condition)
    {
        var steps = 0;
        do
        {
            Assert.True(steps++ < 100_000, "The condition stays false.");
            await AdvanceAsync(step);
        }
        while (!condition());
    }

    public override DateTimeOffset GetUtcNow()
    {
        WhenAsked();
        return base.GetUtcNow() + Ahead;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        WhenTimerIsSet(dueTime);
        return timer;
    }

    // The timestamp ignores Ahead. The base class would derive it from the overridden time of day.
    public override long GetTimestamp() => base.GetUtcNow().UtcTicks;
}
