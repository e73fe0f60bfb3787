namespace Synod.Runtime;

/// <summary>Wakes a member's loop, from any thread.</summary>
internal sealed class MemberSignal
{
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private TaskCompletionSource? _waiter;
    private bool _isAwake;

    /// <summary>Ends the present wait, or else the next one.</summary>
    public void Wake()
    {
        lock (_lock)
        {
            _isAwake = _waiter?.TrySetResult() != true;
        }
    }

    /// <summary>Waits for a call of <see cref="Wake"/>, at most for the given time.</summary>
    public async ValueTask WaitAsync(TimeSpan limit, TimeProvider time)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            (_waiter, _isAwake) = (_isAwake ? null : waiter, false);
            if (_waiter is null)
            {
                return;
            }
        }

        using var timer = time.CreateTimer(_ => waiter.TrySetResult(), null, limit, Timeout.InfiniteTimeSpan);
        await waiter.Task;
    }
}
