using System.Runtime.CompilerServices;

namespace Synod.Simulation;

/// <summary>
/// Runs a test in a <see cref="World"/> of its own. Time moves only when nothing is runnable, and the limit counts steps, so the speed of
/// the machine cannot change the result.
/// </summary>
public sealed class Simulated
{
    private static readonly ThreadLocal<Simulated?> Running = new();

    private readonly World _world = new(seed: 1, keepTranscript: false);
    private readonly List<Wait> _waits = [];
    private readonly SimProcess _process;

    private Simulated() => _process = new SimProcess(_world, "test", 1);

    /// <summary>True inside of a simulated test.</summary>
    public static bool IsRunning => Running.Value is not null;

    /// <summary>The test's virtual clock. When all tasks wait, it jumps to the next timer.</summary>
    public static TimeProvider Time => Current._process.Time;

    private static Simulated Current =>
        Running.Value ?? throw new InvalidOperationException("This code needs the thread of a [SimulatedFact] or [SimulatedTheory].");

    /// <summary>Runs a test to its end on the calling thread, and rethrows its exception.</summary>
    /// <exception cref="SimulationFailedException">The test cannot end, or has used another thread.</exception>
    public static void Run(Func<Task> test)
    {
        var (outer, context, run) = (Running.Value, SynchronizationContext.Current, new Simulated());
        Running.Value = run;
        SynchronizationContext.SetSynchronizationContext(run._process.Context);
        try
        {
            ThreadPoolWatch.Run(() => run.Complete(test()), run.FailForPool);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
            Running.Value = outer;
        }
    }

    /// <summary>From now on, <see cref="Time"/> also advances at each reading.</summary>
    public static void StartTicking() => Current._world.IsTicking = true;

    /// <summary>Completes after the first step that makes a condition true. Time passes meanwhile.</summary>
    public static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var wait = new Wait(condition, what, new TaskCompletionSource());
        Current._waits.Add(wait);
        return wait.Done.Task;
    }

    /// <summary>Completes when nothing else is runnable. No time passes.</summary>
    public static Task RunUntilIdleAsync() => UntilAsync(() => Current._world.IsIdle);

    /// <summary>Lets virtual time pass for one task, beside the others.</summary>
    public static Task PassAsync(TimeSpan duration) => Current._process.PassAsync(duration);

    /// <summary>Lets time pass, and runs all work that becomes due.</summary>
    public static async Task AdvanceAsync(TimeSpan duration)
    {
        await Current._process.PassAsync(duration);
        await RunUntilIdleAsync();
    }

    /// <summary>Repeats a call until it returns true, with growing pauses of virtual time: about an hour in all.</summary>
    public static async Task RepeatAsync(Func<Task<bool>> attempt, [CallerArgumentExpression(nameof(attempt))] string what = "")
    {
        for (var pause = 1; !await attempt(); pause++)
        {
            Assert.True(pause < 3_000, $"Still false after {pause} attempts: {what}");
            await AdvanceAsync(TimeSpan.FromMilliseconds(pause));
        }
    }

    private void Complete(Task test)
    {
        while (_world.RunUntil(() => test.IsCompleted || _waits.Exists(wait => wait.Condition()), TimeSpan.MaxValue) && !test.IsCompleted)
        {
            var met = _waits.First(wait => wait.Condition());
            _waits.Remove(met);
            met.Done.SetResult();
        }

        if (_world.Failure is not null || !test.IsCompleted)
        {
            var why = _world.Failure?.Message ?? "The test cannot end: nothing is runnable, and no timer is set.";
            throw new SimulationFailedException(
                _world.Failure?.Checker ?? WorldCheckers.Progress, why + string.Concat(_waits.Select(wait => $"\nAwaited: {wait.What}")));
        }

        test.GetAwaiter().GetResult();
    }

    private void FailForPool() => _world.Fail(
        new SimulationFailedException(WorldCheckers.Deterministic, $"Work was queued to the thread pool:\n{Environment.StackTrace}"));

    private sealed record Wait(Func<bool> Condition, string What, TaskCompletionSource Done);
}
