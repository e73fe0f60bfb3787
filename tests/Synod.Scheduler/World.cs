namespace Synod.Simulation;

/// <summary>
/// Virtual time and everything that is to happen in it: one thread, one queue, one seed. What is due at the same moment
/// happens in an order that the seed draws, so that every run is another interleaving.
/// </summary>
public sealed class World
{
    // A hundred times what a run takes.
    private const long MostSteps = 2_000_000;

    private readonly PriorityQueue<Happening, (long At, ulong Tie, long Sequence)> _queue = new();
    private readonly SimRandom _order;
    private readonly SimRandom _ticks;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private long _sequence;

    // The stack trace of the first call from another thread; null if there was none.
    private volatile string? _escape;

    /// <summary>A world in which nothing has happened.</summary>
    public World(ulong seed, bool keepTranscript)
    {
        var root = new SimRandom(seed);
        Random = root.Fork();
        _order = root.Fork();
        _ticks = root.Fork();
        Transcript = new Transcript(keepTranscript);
    }

    /// <summary>The random generator for setting up this world.</summary>
    public SimRandom Random { get; }

    /// <summary>What has happened.</summary>
    public Transcript Transcript { get; }

    /// <summary>The time since the beginning.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The part of <see cref="Now"/> in which nothing was runnable. That is all of it, unless <see cref="IsTicking"/>.</summary>
    public TimeSpan Waited { get; private set; }

    /// <summary>True if time also passes at each reading of a clock, so that no two readings agree.</summary>
    public bool IsTicking { get; set; }

    /// <summary>How many things have happened.</summary>
    public long Steps { get; private set; }

    /// <summary>True if nothing can happen before time passes.</summary>
    public bool IsIdle => !_queue.TryPeek(out _, out var next) || next.At > Now.Ticks;

    /// <summary>What ended the run early; null if nothing did.</summary>
    public SimulationFailedException? Failure { get; private set; }

    /// <summary>The time, for a process that reads its clock.</summary>
    public TimeSpan ReadClock()
    {
        if (IsTicking && !HasEscaped())
        {
            // The long steps stand for a preempted thread. They put deadlines between two readings.
            Now += TimeSpan.FromMicroseconds(_ticks.Between(1, _ticks.Chance(0.02) ? 2_000 : 10));
        }

        return Now;
    }

    /// <summary>Adds a line to the transcript. A line with a stack trace fails the run, because it may differ between runs.</summary>
    public void Log(string line)
    {
        if (HasEscaped())
        {
            return;
        }

        Transcript.Add(Now, line);
        if (Transcript.HasStackTrace(line))
        {
            Fail(new SimulationFailedException(WorldCheckers.Deterministic, $"There is a stack trace in the transcript: {line}"));
        }
    }

    /// <summary>Ends the run: the first failure is the one that counts.</summary>
    public void Fail(SimulationFailedException failure)
    {
        if (Failure is null)
        {
            // Leaves out the message, whose stack trace may differ between builds.
            Log($"FAILED {failure.Checker}");
            Failure = failure;
        }
    }

    /// <summary>
    /// Runs a checker that is called from the code under test. A failure is recorded here, because that code might catch the exception.
    /// </summary>
    public void Check(Action check)
    {
        try
        {
            check();
        }
        catch (SimulationFailedException failure)
        {
            Fail(failure);
            throw;
        }
    }

    /// <summary>Schedules an action. It is dropped if its owner has crashed by then, and delayed while its owner is paused.</summary>
    public void Schedule(TimeSpan after, SimProcess? owner, Action action)
    {
        if (HasEscaped())
        {
            return;
        }

        Enqueue((Now + after).Ticks, new Happening(owner, action));
    }

    /// <summary>True if the caller is not on the world's thread. The run is then not repeatable, and fails.</summary>
    public bool HasEscaped()
    {
        if (Environment.CurrentManagedThreadId == _thread)
        {
            return false;
        }

        _escape ??= Environment.StackTrace;
        return true;
    }

    /// <summary>Lets the next thing happen.</summary>
    /// <returns>False if nothing is left, or the run has failed.</returns>
    public bool Step()
    {
        if (Failure is not null || !_queue.TryDequeue(out var next, out var key))
        {
            return false;
        }

        var wait = TimeSpan.FromTicks(Math.Max(0, key.At - Now.Ticks));
        Now += wait;
        Waited += wait;
        if (next.Owner is { IsAlive: false })
        {
            return true;
        }

        if (next.Owner is { } owner && owner.PausedUntil > Now)
        {
            Enqueue(owner.PausedUntil.Ticks, next);
            return true;
        }

        Steps++;
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(next.Owner?.Context);
        try
        {
            next.Action();
        }
        catch (SimulationFailedException failure)
        {
            Fail(failure);
        }
        catch (Exception e)
        {
            Fail(new SimulationFailedException(WorldCheckers.NoCrash, e.ToString(), e));
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }

        if (_escape is { } escape)
        {
            Fail(new SimulationFailedException(WorldCheckers.Deterministic, $"The code left the thread that it was given:\n{escape}"));
        }

        return true;
    }

    /// <summary>Lets things happen until a condition holds.</summary>
    /// <returns>False if the time was over first, or the run has failed.</returns>
    public bool RunUntil(Func<bool> condition, TimeSpan limit)
    {
        while (!condition())
        {
            if (Steps > MostSteps)
            {
                Fail(new SimulationFailedException(WorldCheckers.Progress, "It turns in circles."));
            }

            if (Now > limit || !Step())
            {
                return false;
            }
        }

        return Failure is null;
    }

    private void Enqueue(long at, Happening happening) =>
        _queue.Enqueue(happening, (at, _order.Next(), _sequence++));

    private readonly record struct Happening(SimProcess? Owner, Action Action);
}
