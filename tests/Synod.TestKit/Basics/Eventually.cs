using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Synod.TestKit;

/// <summary>Waits for a state that no task or event announces. A wait that times out fails with the text of its condition.</summary>
internal static class Eventually
{
    // Only a failing test waits this long. Three machines need minutes to recover when the processors are busy.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    public static Task TrueAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        TrueAsync(() => Task.FromResult(condition()), what);

    public static Task TrueAsync(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        ReadAsync(condition, isTrue => isTrue, what);

    /// <summary>Reads a value until it meets a condition, and returns it. A failure shows the last value.</summary>
    public static async Task<T> ReadAsync<T>(
        Func<Task<T>> read, Func<T, bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var value = await read();
            if (condition(value))
            {
                return value;
            }

            if (waited.Elapsed > Timeout)
            {
                throw new InvalidOperationException($"Waited {Timeout} for {what}. The last value: {value}");
            }

            // The pause grows with the wait: a short wait ends soon, and a long one leaves the processor to the code under test.
            using var pause = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Clamp(waited.ElapsedMilliseconds / 10, 1, 250)));
            await pause.WaitForNextTickAsync();
        }
    }

    /// <summary>Repeats a step without pauses until a condition holds. The step usually advances a fake clock.</summary>
    public static async Task RepeatAsync(Action step, Func<bool> until, [CallerArgumentExpression(nameof(until))] string what = "")
    {
        var waited = Stopwatch.StartNew();
        while (!until())
        {
            if (waited.Elapsed > Timeout)
            {
                throw new InvalidOperationException($"Waited {Timeout} for {what}.");
            }

            step();
            await Task.Yield();
        }
    }
}
