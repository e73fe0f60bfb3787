namespace Synod.Orleans;

/// <summary>Hands the first failure of a subscription to a test that waits for it, even if a retry has succeeded meanwhile.</summary>
/// <remarks>
/// After a test has got a failure, retries fail again until the test has repaired its grain. So only an attempt that begins after the
/// test's next poll counts.
/// </remarks>
internal sealed class FailureMailbox
{
    private readonly Lock _lock = new();

    // All guarded by _lock.
    private Exception? _failure;
    private long _polls;
    private long _countsFrom;

    /// <summary>How often a test has polled. An attempt notes this as it begins, and a rise ends the pause before a retry.</summary>
    public long Polls
    {
        get
        {
            lock (_lock)
            {
                return _polls;
            }
        }
    }

    /// <param name="cause">The failure.</param>
    /// <param name="pollsAtStart">The <see cref="Polls"/> when the attempt began.</param>
    public void Post(Exception cause, long pollsAtStart)
    {
        lock (_lock)
        {
            if (pollsAtStart >= _countsFrom)
            {
                _failure ??= cause;
            }
        }
    }

    /// <summary>The failure that no poll has returned yet; null for none.</summary>
    public Exception? Poll()
    {
        lock (_lock)
        {
            _polls++;
            if (_failure is not { } failure)
            {
                return null;
            }

            _failure = null;
            _countsFrom = _polls + 1;
            return failure;
        }
    }
}
