namespace Synod.Client;

/// <summary>
/// How often and how long a call is retried. A request is retried, always with the same id, after a timeout, a lost connection, 408, 429,
/// 502, 504, a 503 with <c>Retry-After</c> and any 5xx of a proxy. Any other response is final.
/// </summary>
public sealed record RetryPolicy
{
    /// <summary>The maximum number of attempts, including the first; 1 for no retries.</summary>
    public int MaxAttempts { get; init; } = 10;

    /// <summary>The longest time for all attempts, and for the waits before and between them.</summary>
    public TimeSpan TotalTime { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The longest time for one attempt.</summary>
    public TimeSpan AttemptTime { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The longest wait after the first attempt; it doubles with each further attempt.</summary>
    public TimeSpan FirstDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest wait between two attempts.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The wait after an attempt: half of the doubled delay, and a random part of the other half, so that clients that failed together do
    /// not retry together. Never less than what the server asked for.
    /// </summary>
    /// <param name="attempt">The attempt that failed, from 1.</param>
    /// <param name="retryAfter">The wait that the server asked for; zero for none.</param>
    /// <param name="random">A random number from 0 to 1.</param>
    public TimeSpan DelayAfter(int attempt, TimeSpan retryAfter, double random)
    {
        var doubled = FirstDelay * Math.Pow(2, Math.Min(attempt - 1, 30));
        var bounded = doubled < MaxDelay ? doubled : MaxDelay;
        var delay = (bounded / 2) + (bounded / 2 * random);
        return delay > retryAfter ? delay : retryAfter;
    }
}

/// <summary>How many attempts were made, and how much of the time is left. Not shared between threads.</summary>
internal sealed class RetrySchedule(RetryPolicy policy, TimeProvider clock, Func<double> jitter)
{
    private readonly long _started = clock.GetTimestamp();

    /// <summary>The attempts so far, the one under way included.</summary>
    public int Attempts { get; private set; } = 1;

    /// <summary>The time that is left, never negative.</summary>
    public TimeSpan Remaining
    {
        get
        {
            var left = policy.TotalTime - clock.GetElapsedTime(_started);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>
    /// How long the next attempt may wait for its turn. Some time is kept for the attempt itself: a write that is sent at the last moment
    /// would end with an unknown outcome.
    /// </summary>
    public TimeSpan Patience => Remaining - (policy.AttemptTime < policy.TotalTime / 10 ? policy.AttemptTime : policy.TotalTime / 10);

    /// <summary>Waits until the next attempt is due. Returns false at once if no attempt is left.</summary>
    public async Task<bool> WaitAsync(TimeSpan? retryAfter, CancellationToken cancellationToken)
    {
        var delay = policy.DelayAfter(Attempts, retryAfter ?? TimeSpan.Zero, jitter());
        if (Attempts >= policy.MaxAttempts || delay >= Remaining)
        {
            return false;
        }

        await Task.Delay(delay, clock, cancellationToken);
        Attempts++;
        ClientTracing.NoteRetry();
        return true;
    }
}
