namespace Synod.Storage.Sqlite;

/// <summary>
/// Runs asynchronous work on a thread that may wait for the disk. Writes to SQLite then run on that thread, which saves two thread
/// switches for each commit.
/// </summary>
public sealed class BlockingThread : SynchronizationContext
{
    // Both guarded by _posted.
    private readonly Queue<(SendOrPostCallback Run, object? State)> _posted = [];
    private bool _hasEnded;

    private BlockingThread()
    {
    }

    /// <summary>Runs the work and its continuations on the calling thread, which must not be one of the thread pool.</summary>
    public static T Run<T>(Func<Task<T>> work)
    {
        var before = Current;
        var context = new BlockingThread();
        SetSynchronizationContext(context);
        try
        {
            var task = EndHereAsync(work);
            while (context.Take(task) is var (run, state))
            {
                run(state);
            }

            return task.GetAwaiter().GetResult();
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    /// <inheritdoc/>
    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (_posted)
        {
            if (!_hasEnded)
            {
                _posted.Enqueue((d, state));
                Monitor.Pulse(_posted);
                return;
            }
        }

        // A task that the work has started and not awaited continues on the thread pool.
        base.Post(d, state);
    }

    // The work may end on another thread, and this continuation then wakes the waiting one.
    private static async Task<T> EndHereAsync<T>(Func<Task<T>> work) => await work();

    private (SendOrPostCallback Run, object? State)? Take(Task work)
    {
        lock (_posted)
        {
            while (_posted.Count == 0 && !work.IsCompleted)
            {
                Monitor.Wait(_posted);
            }

            _hasEnded = _posted.Count == 0;
            return _hasEnded ? null : _posted.Dequeue();
        }
    }
}
