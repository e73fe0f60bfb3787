namespace Synod.Engine.Ports;

/// <summary>
/// Counts operations in progress, so that one can wait until all have ended, including those that continue after their caller has got its
/// response.
/// </summary>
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

    /// <summary>Completes as soon as no operation is in progress.</summary>
    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return _running == 0 ? Task.CompletedTask : (_idle ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }
}
