using Synod.Simulation;

namespace Synod.Engine.Tests;

/// <summary>The scheduler on which the other tests run.</summary>
public class SchedulerTests
{
    private readonly TimeProvider _time = Simulated.Time;

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public async Task Time_moves_only_when_nothing_is_runnable(int days)
    {
        var (start, duration) = (_time.GetUtcNow(), TimeSpan.FromDays(days));
        using var timer = new CancellationTokenSource(duration, _time);
        var work = WorkAsync(1_000);

        await Simulated.RunUntilIdleAsync();
        Assert.Equal((true, false, start), (work.IsCompleted, timer.IsCancellationRequested, _time.GetUtcNow()));

        await Simulated.AdvanceAsync(duration);
        Assert.Equal((true, start + duration), (timer.IsCancellationRequested, _time.GetUtcNow()));
    }

    [Fact]
    public void A_wait_that_cannot_end_fails_with_its_condition() => AssertFails("() => false", () => Simulated.UntilAsync(() => false));

    [Fact]
    public void An_endless_loop_fails_by_its_steps() => AssertFails("circles", () => WorkAsync(int.MaxValue));

    [Fact]
    public void Work_for_the_thread_pool_fails_the_test_even_if_it_is_not_awaited() => AssertFails("thread pool", () =>
    {
        _ = RealThreads.Run(() => Task.CompletedTask);
        return Task.CompletedTask;
    });

    [Fact]
    public void The_exception_of_a_test_is_rethrown() => Assert.Throws<FormatException>(() => Simulated.Run(async () =>
    {
        await Task.Yield();
        throw new FormatException();
    }));

    private static void AssertFails(string words, Func<Task> test) =>
        Assert.Contains(words, Assert.Throws<SimulationFailedException>(() => Simulated.Run(test)).Message, StringComparison.Ordinal);

    private static async Task WorkAsync(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            await Task.Yield();
        }
    }
}
