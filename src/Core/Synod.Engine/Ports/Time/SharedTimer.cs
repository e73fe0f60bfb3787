using System.Diagnostics.CodeAnalysis;

namespace Synod.Engine.Ports;

/// <summary>
/// Aligns the periodic loops of a process, so that they wake at the same moments. This saves CPU time: waking the timer thread and a pool
/// thread costs more than one iteration of most loops, and requests that are sent together can share a socket write.
/// It gains on idle nodes and servers.
/// </summary>
[SuppressMessage("ApiDesign", "RS0030", Justification = "Only the system's clock has threads to wake. A simulated one is left alone.")]
public static class SharedTimer
{
    // A timer may fire this much early, by the resolution of the system's clock.
    private static readonly TimeSpan Resolution = TimeSpan.FromMilliseconds(20);

    private static readonly long Origin = TimeProvider.System.GetTimestamp();
    private static readonly Lock Gate = new();

    // Guarded by Gate: the running timers, keyed by their due time, which is measured from Origin.
    private static readonly Dictionary<TimeSpan, Task> Running = [];

    /// <summary>
    /// Waits until the next multiple of the period, so that callers wake together. With any clock but the system's, such as a simulated
    /// one, it simply waits for one whole period.
    /// </summary>
    public static Task NextAsync(TimeSpan period, TimeProvider time, CancellationToken cancellationToken)
    {
        if (time != TimeProvider.System || period <= Resolution)
        {
            return Task.Delay(period, time, cancellationToken);
        }

        var now = time.GetElapsedTime(Origin);
        return TimerFor(NextAfter(now, period), now).WaitAsync(cancellationToken);
    }

    /// <summary>For how long <see cref="NextAsync"/> would wait on the system's clock.</summary>
    public static TimeSpan UntilNext(TimeSpan period)
    {
        var now = TimeProvider.System.GetElapsedTime(Origin);
        return NextAfter(now, period) - now;
    }

    /// <summary>
    /// Returns the first multiple of the period that is more than <see cref="Resolution"/> after <paramref name="now"/>. A nearer multiple
    /// is skipped, because its timer may have just fired early.
    /// </summary>
    internal static TimeSpan NextAfter(TimeSpan now, TimeSpan period) =>
        new((((now + Resolution).Ticks / period.Ticks) + 1) * period.Ticks);

    private static Task TimerFor(TimeSpan due, TimeSpan now)
    {
        lock (Gate)
        {
            if (!Running.TryGetValue(due, out var timer))
            {
                // Asynchronous continuations: one loop's round must not hold up the others.
                var fired = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                timer = fired.Task;
                Running.Add(due, timer);
                _ = FireAsync(fired, due, due - now);
            }

            return timer;
        }
    }

    private static async Task FireAsync(TaskCompletionSource fired, TimeSpan due, TimeSpan pause)
    {
        await Task.Delay(pause, TimeProvider.System).ConfigureAwait(false);
        lock (Gate)
        {
            Running.Remove(due);
        }

        fired.SetResult();
    }
}
