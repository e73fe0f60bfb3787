namespace Synod.Engine.Consortium;

/// <summary>Wakes a member's loop, from any thread.</summary>
internal sealed class MemberSignal
{
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private TaskCompletionSource? _waiter;
    private bool _isAwake;

    /// <summary>Ends the current <see cref="WaitAsync"/>. If no caller is waiting, the next wait returns at once.</summary>
    public void Wake()
    {
        lock (_lock)
        {
            var hasEndedWait = _waiter is not null && _waiter.TrySetResult();
            _isAwake = !hasEndedWait;
        }
    }

    /// <summary>Waits for a call of <see cref="Wake"/>, at most for the given time.</summary>
    public async ValueTask WaitAsync(TimeSpan limit, TimeProvider time)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_isAwake)
            {
                _isAwake = false;
                _waiter = null;
                return;
            }

            _waiter = waiter;
        }

        using var timer = time.CreateTimer(_ => waiter.TrySetResult(), null, limit, Timeout.InfiniteTimeSpan);
        await waiter.Task;
    }
}
