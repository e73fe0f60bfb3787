using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Synod.TestKit;

/// <summary>Waits for a state that no task or event announces. A wait that times out fails with the text of its condition.</summary>
internal static class Eventually
{
    // For the long tier, the drill and the benchmarks, whose clusters recover by their production deadlines.
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromMinutes(4);

    // One attempt counts for no longer than this, so a process that is starved or suspended uses up little of its limit.
    private static readonly TimeSpan LongestAttempt = TimeSpan.FromSeconds(1);

    /// <summary>A shorter limit for the waits of the current test.</summary>
    public static AsyncLocal<TimeSpan?> Limit { get; } = new();

    public static Task TrueAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        TrueAsync(() => Task.FromResult(condition()), what);

    public static Task TrueAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        ReadAsync(condition, isTrue => isTrue, what);

    /// <summary>Reads a value until it meets a condition, and returns it. A failure shows the last value.</summary>
    public static async Task<T> ReadAsync<T>(
        Func<Task<T>> read, Func<T, bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        using var wait = new Wait(what);
        while (true)
        {
            var value = await read();
            if (condition(value))
            {
                return value;
            }

            if (wait.IsOverAfterAttempt())
            {
                throw new InvalidOperationException($"{wait} The last value: {value}");
            }

            // The pause grows with the wait: a short wait ends soon, and a long one leaves the processor to the code under test.
            using var pause = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Clamp(wait.Counted.TotalMilliseconds / 10, 1, 250)));
            await pause.WaitForNextTickAsync();
        }
    }

    /// <summary>Repeats a step without pauses until a condition holds. The step usually advances a fake clock.</summary>
    public static async Task RepeatAsync(Action step, Func<bool> until, [CallerArgumentExpression(nameof(until))] string what = "")
    {
        using var wait = new Wait(what);
        while (!until())
        {
            if (wait.IsOverAfterAttempt())
            {
                throw new InvalidOperationException($"{wait}");
            }

            step();
            await Task.Yield();
        }
    }

    private sealed class Wait(string what) : IDisposable
    {
        private readonly FixtureTime _time = new("A wait for " + what.ReplaceLineEndings(" "));
        private readonly TimeSpan _limit = Limit.Value ?? RecoveryLimit;
        private long _attemptStart = Stopwatch.GetTimestamp();

        public TimeSpan Counted { get; private set; }

        /// <summary>Counts an attempt that has failed. Returns true if the limit has passed.</summary>
        public bool IsOverAfterAttempt()
        {
            var attempt = Stopwatch.GetElapsedTime(_attemptStart);
            _attemptStart = Stopwatch.GetTimestamp();
            Counted += attempt < LongestAttempt ? attempt : LongestAttempt;
            return Counted > _limit;
        }

        public override string ToString() => $"Waited {_limit} for {what}.";

        public void Dispose()
        {
            // Most waits take milliseconds, and would only fill the file of times.
            if (Counted > LongestAttempt)
            {
                _time.Dispose();
            }
        }
    }
}
