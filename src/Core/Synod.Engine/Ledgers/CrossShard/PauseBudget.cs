namespace Synod.Engine.Ledgers;

/// <summary>
/// Limits how much readers can slow down writes. A read of consistent sums may briefly pause a ledger's shards. This class admits such
/// reads one at a time, in order of arrival, and spaces them so that this process pauses a shard for at most a fifth of the time.
/// </summary>
internal sealed class PauseBudget(TimeProvider time)
{
    // The minimum time from the start of one pause of the shards' writes to the start of the next, as a multiple of the first pause's
    // length.
    private const int Spacing = 5;

    private readonly Lock _lock = new();

    // Guarded by _lock. Completes when all readers so far have had their turn, or have given up.
    private Task _queue = Task.CompletedTask;

    // Used only by the reader whose turn it is.
    private (long Start, TimeSpan Length) _last = (time.GetTimestamp(), TimeSpan.Zero);

    /// <summary>
    /// Waits for the earlier readers and for the required gap after the last pause, and then runs a read that pauses the shards.
    /// </summary>
    /// <param name="attempt">The read. It pauses the shards, and has resumed them when it returns without an exception.</param>
    /// <param name="length">The time after which paused shards resume on their own.</param>
    /// <param name="patience">How long to wait for the earlier readers.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">The earlier readers did not finish in time.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> attempt, TimeSpan length, TimeSpan patience, CancellationToken cancellationToken)
    {
        // Synchronous continuations: otherwise WhenAll would leave the caller's scheduler.
        var turn = new TaskCompletionSource();
        Task earlier;
        lock (_lock)
        {
            earlier = _queue;
            _queue = Task.WhenAll(earlier, turn.Task);
        }

        Task<T>? running = null;
        try
        {
            await earlier.WaitAsync(patience, time, cancellationToken);
            if ((Spacing * _last.Length) - time.GetElapsedTime(_last.Start) is { Ticks: > 0 } rest)
            {
                await Task.Delay(rest, time, cancellationToken);
            }

            _last = (time.GetTimestamp(), length);
            running = attempt();
            await running.WaitAsync(length, time, cancellationToken);
            _last.Length = TimeSpan.FromTicks(Math.Min(length.Ticks, time.GetElapsedTime(_last.Start).Ticks));
        }
        catch (TimeoutException)
        {
            // If the read has started, the shards that it paused have resumed on their own by now. So the read continues while the next
            // reader is admitted. If the read has not started, the wait for earlier readers timed out, which is reported below.
        }
        finally
        {
            turn.SetResult();
        }

        return await (running ?? throw CrossShardLedger.TooBusy);
    }
}
