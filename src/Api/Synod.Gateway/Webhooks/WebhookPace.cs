namespace Synod.Gateway;

/// <summary>
/// How fast an address may be sent to, by its answers. Each sign of overload halves the requests in flight, and each accepted event adds
/// one. Many threads may share it.
/// </summary>
internal sealed class WebhookPace(TimeProvider time)
{
    /// <summary>The most requests in flight.</summary>
    public const int MaxAtOnce = 32;

    private readonly Lock _lock = new();
    private int _atOnce = MaxAtOnce;
    private (WebhookFailure Cause, DateTimeOffset Until)? _pause;

    /// <summary>How many requests may be in flight now; 0 during a pause.</summary>
    public int AtOnce => Pause is null ? Volatile.Read(ref _atOnce) : 0;

    /// <summary>The answer that has paused all requests, and the time left; null for no pause. After a 410 the pause has no end.</summary>
    public (WebhookFailure Cause, TimeSpan Left)? Pause
    {
        get
        {
            lock (_lock)
            {
                var now = time.GetUtcNow();
                return _pause is var (cause, until) && until > now ? (cause, until - now) : null;
            }
        }
    }

    /// <summary>Takes an answer into account; null for an accepted event.</summary>
    public void Heed(WebhookFailure? failure)
    {
        lock (_lock)
        {
            if (failure is null)
            {
                _atOnce = Math.Min(_atOnce + 1, MaxAtOnce);
            }
            else if (failure.IsFinal || failure.Pause > TimeSpan.Zero)
            {
                _atOnce = Math.Max(_atOnce / 2, 1);
                var until = failure.IsFinal ? DateTimeOffset.MaxValue : time.GetUtcNow() + failure.Pause;
                if (_pause is null || _pause.Value.Until <= until)
                {
                    _pause = (failure, until);
                }
            }
        }
    }
}
