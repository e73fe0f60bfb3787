namespace Synod.Client;

/// <summary>A subscription's position and failure in one host. Its loop writes, and <see cref="EventWait"/> reads.</summary>
/// <param name="name">The subscription's name.</param>
/// <param name="ledger">Its ledger.</param>
/// <param name="query">Its events.</param>
/// <param name="isShared">True if one host delivers for all that have a subscription of this name.</param>
internal sealed class EventProgress(string name, LedgerName ledger, EventQuery query, bool isShared)
{
    private readonly object _lock = new();
    private string? _cursor;
    private (Exception Cause, string Cursor)? _failure;
    private TaskCompletionSource? _pause;

    // The cursor of the failure that a test has got. Retries fail there again until the test has repaired its handler, so only one that
    // begins after the next poll counts.
    private string? _reportedAt;

    public string Name => name;

    public LedgerName Ledger => ledger;

    public EventQuery Query => query;

    public bool IsShared => isShared;

    /// <summary>The key of the client that reads its events; null for none.</summary>
    public string? ClientKey { get; init; }

    /// <summary>All events up to this cursor are handled.</summary>
    public void Reach(string cursor)
    {
        lock (_lock)
        {
            _cursor = cursor;
        }
    }

    /// <summary>Keeps the first failure for the next poll, even if a retry succeeds before it.</summary>
    public void Fail(Exception cause)
    {
        lock (_lock)
        {
            if (_reportedAt != (_cursor ?? ""))
            {
                _failure ??= (cause, _cursor ?? "");
            }
        }
    }

    /// <summary>Waits before a retry. A poll ends the wait, because a test's clock may stand still.</summary>
    public async Task PauseAsync(TimeSpan delay, TimeProvider time, CancellationToken stop)
    {
        var pause = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _pause = pause;
        }

        await pause.Task.WaitAsync(delay, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _pause = null;
        }
    }

    /// <summary>The cursor, which is null before the loop has begun; and a failure that no poll has returned yet.</summary>
    public (string? Cursor, Exception? Failure) Poll()
    {
        lock (_lock)
        {
            if (_failure is var (cause, cursor))
            {
                _failure = null;
                _reportedAt = cursor;
                return (_cursor, cause);
            }

            if (_pause?.TrySetResult() == true)
            {
                _reportedAt = null;
            }

            return (_cursor, null);
        }
    }
}
