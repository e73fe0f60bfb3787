namespace Synod.Engine.Votes;

/// <summary>
/// Shares one query among many callers. Its answer is cached for a second, and no second query starts while one is running.
/// </summary>
/// <param name="ask">Runs the query.</param>
/// <param name="time">The clock that measures the age of the cached answer.</param>
public sealed class CachedCall<T>(Func<Task<T>> ask, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    // Both guarded by _lock. _last is the latest query, which yields its answer and its completion time. _start is when that query began.
    private Task<(T Value, long Time)>? _last;
    private long _start;

    /// <summary>Starts the query, unless one is running or its answer is cached.</summary>
    /// <returns>The answer, and the timestamp at which its query began.</returns>
    public (Task<T> Answer, long Start) Ask()
    {
        lock (_lock)
        {
            if (_last is null or { IsFaulted: true }
                || (_last.IsCompletedSuccessfully && time.GetElapsedTime(_last.Result.Time) >= Fresh))
            {
                _last = AskAsync();
                _start = time.GetTimestamp();
            }

            return (ValueOfAsync(_last), _start);
        }
    }

    private static async Task<T> ValueOfAsync(Task<(T Value, long Time)> answer) => (await answer).Value;

    private async Task<(T Value, long Time)> AskAsync()
    {
        // Yield first: the caller holds the lock, and a query that runs synchronously would otherwise run under it.
        await Task.Yield();
        var value = await ask();
        return (value, time.GetTimestamp());
    }
}
