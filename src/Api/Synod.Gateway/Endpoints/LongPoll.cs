namespace Synod.Gateway;

/// <summary>
/// A read that waits for new data. It holds its turn (<see cref="AnswerTurns"/>) while reading, but not while waiting. So waiting readers
/// hold up no others, and a block that wakes a thousand of them is not copied for all at once.
/// </summary>
/// <param name="call">The request.</param>
/// <param name="wait">How long all waits may take together.</param>
internal sealed class LongPoll(GatewayCall call, LedgerName ledger, TimeSpan wait)
{
    private long? _firstWait;

    /// <summary>Reads the current data, without waiting for new data.</summary>
    /// <exception cref="UnavailableException">The host began to stop before there was an answer.</exception>
    public async Task<T> ReadAsync<T>(ILedgerQuery<T> query)
    {
        call.Errors.ThrowIfAny();
        await call.Turn.TakeAsync(ledger);
        return await call.RunUntilStopAsync(ledger, query);
    }

    /// <summary>Waits until it is worth reading again; false, at once, if the time is over.</summary>
    /// <param name="query">Creates the waiting query from the remaining time.</param>
    /// <param name="answered">Gets its answer.</param>
    /// <exception cref="UnavailableException">The host began to stop meanwhile.</exception>
    public async Task<bool> WaitAsync<T>(Func<TimeSpan, ILedgerQuery<T>> query, Action<T>? answered = null)
    {
        var left = _firstWait is { } start ? wait - call.Time.GetElapsedTime(start) : wait;
        _firstWait ??= call.Time.GetTimestamp();

        // Timers count whole milliseconds: a shorter wait would end at once, again and again.
        if (left.TotalMilliseconds < 1)
        {
            return false;
        }

        call.Turn.End();
        var answer = await call.RunUntilStopAsync(ledger, query(left));
        answered?.Invoke(answer);
        return true;
    }
}
