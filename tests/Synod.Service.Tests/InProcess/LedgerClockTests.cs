using Microsoft.Extensions.Time.Testing;
using Synod.Embedded;

namespace Synod.InProcess.Tests;

public class LedgerClockTests
{
    private readonly FakeTimeProvider _own = new();

    [Fact]
    public void A_wait_ends_when_the_clock_of_the_application_reaches_it()
    {
        using var wait = new CancellationTokenSource(TimeSpan.FromDays(7), LedgerClock.Over(_own));

        _own.Advance(TimeSpan.FromDays(6));
        Assert.False(wait.IsCancellationRequested);
        _own.Advance(TimeSpan.FromDays(1));
        Assert.True(wait.IsCancellationRequested);
    }

    [Fact]
    public async Task A_short_pause_ends_although_the_clock_stands_still()
    {
        var (clock, ended) = (LedgerClock.Over(_own), new TaskCompletionSource());
        var start = clock.GetTimestamp();

        await using var timer = clock.CreateTimer(_ => ended.TrySetResult(), null, TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);

        await ended.Task;
        Assert.Equal((_own.Start, TimeSpan.Zero), (clock.GetUtcNow(), clock.GetElapsedTime(start)));
    }

    [Fact]
    public void The_clock_of_the_machine_is_used_as_it_is() => Assert.Same(TimeProvider.System, LedgerClock.Over(TimeProvider.System));
}
