namespace Synod.Runtime;

/// <summary>Counts work that may go on after its caller has been answered, so that its end can be awaited.</summary>
internal sealed class WorkCount
{
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private int _running;
    private TaskCompletionSource? _idle;

    public void Begin()
    {
        lock (_lock)
        {
            _running++;
        }
    }

    public void End()
    {
        lock (_lock)
        {
            if (--_running == 0)
            {
                _idle?.SetResult();
                _idle = null;
            }
        }
    }

    /// <summary>Completes at the next moment without work.</summary>
    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return _running == 0 ? Task.CompletedTask : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }
}
