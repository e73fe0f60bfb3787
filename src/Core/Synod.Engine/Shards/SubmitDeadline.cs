namespace Synod.Engine.Shards;

/// <summary>
/// Times out submissions that wait too long. They are watched in the order of their arrival, so one timer is enough for all.
/// </summary>
/// <remarks>
/// The timer may outlive the shard. So this class must not reference the shard's state, or a sleeping ledger would stay in memory.
/// </remarks>
/// <param name="limit">How long a submission may wait.</param>
/// <param name="time">The clock for the timeout.</param>
/// <param name="deciders">
/// The word for those who decide the shard's blocks, "acceptors" or "members", for the timeout's error message.
/// </param>
internal sealed class SubmitDeadline(TimeSpan limit, TimeProvider time, string deciders)
{
    private readonly Lock _lock = new();

    // Both guarded by _lock. The first of the queue has waited longest.
    private readonly LinkedList<(WaitingCommands WaitingCommands, long Since)> _waiting = new();
    private bool _isWatching;

    /// <summary>Starts a submission's timeout.</summary>
    public void Watch(WaitingCommands submission)
    {
        lock (_lock)
        {
            // Skip a submission that the loop has already answered. It would otherwise stay in the list until the loop's next block.
            if (submission.IsFinished)
            {
                return;
            }

            _waiting.AddLast((submission, time.GetTimestamp()));
            if (_isWatching)
            {
                return;
            }

            _isWatching = true;
        }

        _ = WatchAsync();
    }

    /// <summary>Drops the answered submissions. Their commands and results may take megabytes, and refer to the shard's state.</summary>
    public void ForgetAnswered()
    {
        lock (_lock)
        {
            DropFinished();
        }
    }

    /// <summary>Drops an abandoned submission, which would otherwise stay in memory as long as an older one waits.</summary>
    public void Forget(WaitingCommands submission)
    {
        lock (_lock)
        {
            var node = _waiting.First;
            while (node is not null && node.Value.WaitingCommands != submission)
            {
                node = node.Next;
            }

            node?.List!.Remove(node);
        }
    }

    private async Task WatchAsync()
    {
        while (GiveUpOverdue() is { } untilNext)
        {
            await Task.Delay(untilNext, time);
        }
    }

    /// <summary>Fails the overdue submissions, and returns the time until the next one is due; null if none waits.</summary>
    private TimeSpan? GiveUpOverdue()
    {
        lock (_lock)
        {
            DropFinished();
            while (_waiting.First is { Value: var oldest })
            {
                var left = limit - time.GetElapsedTime(oldest.Since);
                if (left > TimeSpan.Zero)
                {
                    // Rounded up: timers truncate to whole milliseconds, so the timer would otherwise fire early again and again.
                    return TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds));
                }

                GiveUp(oldest.WaitingCommands);
                DropFinished();
            }

            _isWatching = false;
            return null;
        }
    }

    private void GiveUp(WaitingCommands submission)
    {
        var late = $"The {deciders} did not decide in time.";
        submission.GiveUp(new CommandResult.Failed(new UnavailableException(UnavailableReason.NoQuorum, late)), ShardLife.Unknown(late));
    }

    private void DropFinished()
    {
        while (_waiting.First is { Value.WaitingCommands.IsFinished: true })
        {
            _waiting.RemoveFirst();
        }
    }
}
