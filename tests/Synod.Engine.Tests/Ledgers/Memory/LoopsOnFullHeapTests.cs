using System.Diagnostics.CodeAnalysis;

namespace Synod.Engine.Tests;

/// <summary>Loops that no caller could restart go on after the heap was full for a moment.</summary>
public class LoopsOnFullHeapTests
{
    [Fact]
    public async Task A_loop_starts_again_after_a_shortage_even_if_its_pause_fails_too()
    {
        var time = new FullHeapTime { Failures = 2 };
        var starts = 0;

        await MemoryShortage.OutlastAsync(
            () =>
            {
                starts++;
                time.CreateTimer(_ => { }, null, TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan).Dispose();
                return Task.CompletedTask;
            },
            time);

        Assert.Equal(2, starts);
    }

    [Fact]
    public Task Any_other_failure_ends_the_loop() => Assert.ThrowsAsync<InvalidOperationException>(
        () => MemoryShortage.OutlastAsync(() => throw new InvalidOperationException(), Simulated.Time));

    [Fact]
    public async Task A_batcher_sends_again_after_its_loop_has_run_out_of_memory()
    {
        var time = new FullHeapTime { Failures = 1 };
        var batcher = new VoteQueue<int, int>(EchoAsync, time, maxVotes: 1);

        Assert.Equal(1, await batcher.CallAsync(1, default));
        Assert.Equal(0, time.Failures);
        Assert.Equal(2, await batcher.CallAsync(2, default));

        static async Task<int[]> EchoAsync(int[] calls)
        {
            await Simulated.PassAsync(TimeSpan.FromMilliseconds(1));
            return calls;
        }
    }

    /// <summary>A clock whose first timers cannot be allocated.</summary>
    private sealed class FullHeapTime : TimeProvider
    {
        public int Failures { get; set; }

        [SuppressMessage("Usage", "CA2201", Justification = "It stands in for the runtime.")]
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (Failures > 0)
            {
                Failures--;
                throw new OutOfMemoryException();
            }

            return Simulated.Time.CreateTimer(callback, state, dueTime, period);
        }
    }
}
