using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Time.Testing;

namespace Synod.Engine.Tests;

public sealed class SharedTimerTests
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    [Theory]
    [InlineData(0, 500, 500)]
    [InlineData(730, 500, 1_000)]
    [InlineData(730, 1_000, 1_000)]
    [InlineData(996, 500, 1_500)]
    [InlineData(1_003, 500, 1_500)]
    public void Loops_wake_once_at_each_multiple_of_their_period_even_if_the_timer_is_early(int now, int period, int next) =>
        Assert.Equal(next, SharedTimer.NextAfter(TimeSpan.FromMilliseconds(now), TimeSpan.FromMilliseconds(period)).TotalMilliseconds);

    [Fact]
    [SuppressMessage("ApiDesign", "RS0030", Justification = "Only the system's clock has shared timers. The test waits for none.")]
    public void A_loop_that_is_stopped_leaves_the_timer_to_the_others()
    {
        using var stop = new CancellationTokenSource();
        var stopped = SharedTimer.NextAsync(Month, TimeProvider.System, stop.Token);
        var other = SharedTimer.NextAsync(Month, TimeProvider.System, default);

        stop.Cancel();

        Assert.True(stopped.IsCanceled);
        Assert.False(other.IsCompleted);
        Assert.Same(other, SharedTimer.NextAsync(Month, TimeProvider.System, default));
    }

    [Fact]
    public async Task On_another_clock_a_pause_takes_its_whole_period()
    {
        var time = new FakeTimeProvider();
        time.Advance(TimeSpan.FromSeconds(0.7));
        var pause = SharedTimer.NextAsync(TimeSpan.FromSeconds(1), time, default);

        time.Advance(TimeSpan.FromSeconds(0.9));
        Assert.False(pause.IsCompleted);

        time.Advance(TimeSpan.FromSeconds(0.1));
        await pause;
    }
}
