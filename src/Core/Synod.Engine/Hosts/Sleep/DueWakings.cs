using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Runs the workers that wake sleeping ledgers when their wake-up times in a <see cref="DueQueue"/> are due. Any thread may use it.
/// </summary>
/// <param name="queue">Has the wake-ups, and limits how many are served at once.</param>
/// <param name="time">The ledgers' clock.</param>
/// <param name="serveAsync">
/// Wakes a ledger, and lets it sleep again. It returns the reason for a failure, or null on success, and never throws.
/// </param>
internal sealed class DueWakings(DueQueue queue, TimeProvider time, Func<TimeKey, CancellationToken, Task<string?>> serveAsync)
{
    private readonly WorkCount _workers = new();
    private FailedWaking? _failed;

    /// <summary>Why a waking has failed lately; null if none has, or that ledger has woken since.</summary>
    public string? Failure => Volatile.Read(ref _failed)?.Reason;

    private Timestamp Now => Timestamp.From(time.GetUtcNow());

    /// <summary>
    /// Starts a worker for each due wake-up of a ledger, up to the queue's limit. A worker keeps taking wake-ups until none is due.
    /// </summary>
    public void Start(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && queue.Take(Now) is { } key)
        {
            _ = WorkAsync(key, stop);
        }
    }

    /// <summary>
    /// Call it at each poll. It clears <see cref="Failure"/> if the failure has not recurred for a whole poll period, since the ledger may
    /// have moved to another process.
    /// </summary>
    public void AgeFailure()
    {
        if (Volatile.Read(ref _failed) is { } failed && !queue.IsRunning(failed.Ledger))
        {
            Interlocked.CompareExchange(ref _failed, failed.IsOld ? null : failed with { IsOld = true }, failed);
        }
    }

    /// <summary>Waits until no worker runs.</summary>
    public Task WhenIdleAsync() => _workers.WhenIdleAsync();

    private async Task WorkAsync(TimeKey first, CancellationToken stop)
    {
        _workers.Begin();
        TimeKey? next = first;
        while (next is { } key)
        {
            var failure = await serveAsync(key, stop);
            Note(key.Ledger!.Value, stop.IsCancellationRequested ? null : failure);
            queue.End(key);
            next = stop.IsCancellationRequested ? null : queue.Take(Now);
        }

        _workers.End();
    }

    private void Note(LedgerName ledger, string? failure)
    {
        if (failure is not null)
        {
            Volatile.Write(ref _failed, new FailedWaking(ledger, failure, IsOld: false));
        }
        else if (Volatile.Read(ref _failed) is { } failed && failed.Ledger == ledger)
        {
            Interlocked.CompareExchange(ref _failed, null, failed);
        }
    }

    private sealed record FailedWaking(LedgerName Ledger, string Reason, bool IsOld);
}
