namespace Synod.Runtime;

/// <summary>
/// Admits the readers that pause a ledger's shards one at a time, in the order of their arrival. So this process pauses a shard for at most
/// a fifth of the time.
/// </summary>
internal sealed class PauseBudget(TimeProvider time)
{
    // The least time from the start of a pause to the start of the next, in lengths of the first.
    private const int Spacing = 5;

    private readonly Lock _lock = new();

    // Guarded by _lock. Completes when all readers so far have had their turn, or have given up.
    private Task _queue = Task.CompletedTask;

    // Used only by the reader whose turn it is.
    private (long Start, TimeSpan Length) _last = (time.GetTimestamp(), TimeSpan.Zero);

    /// <summary>Runs an attempt in its turn.</summary>
    /// <param name="attempt">Begins pauses. If it does not throw, it has ended them.</param>
    /// <param name="length">After this time the pauses end by themselves.</param>
    /// <param name="patience">How long to wait for the turn.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">The turn has not come in time.</exception>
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
            // An attempt that outlasts its pauses continues outside its turn.
        }
        finally
        {
            turn.SetResult();
        }

        return await (running ?? throw CrossShardLedger.TooBusy);
    }
}
