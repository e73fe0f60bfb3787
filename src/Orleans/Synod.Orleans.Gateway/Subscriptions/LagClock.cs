using Synod.Client;

namespace Synod.Orleans;

/// <summary>How far the delivery of one ledger is behind. It uses the times of the events, and makes no request.</summary>
internal sealed class LagClock
{
    // No undelivered event is known to be older. Null if none is known at all.
    private DateTimeOffset? _since;

    public TimeSpan Lag => Now - _since is { Ticks: > 0 } lag ? lag : TimeSpan.Zero;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Starts the clock, unless it runs: the ledger has grown, or cannot be read.</summary>
    public void Start() => _since ??= Now;

    public void Stop() => _since = null;

    /// <summary>The delivery of a page begins.</summary>
    public void Begin(EventSlice page) => _since = page.Events is [var first, ..] ? first.Time.ToDateTimeOffset() : null;

    /// <summary>A page is delivered. The next one may follow its last event closely.</summary>
    public void End(EventSlice page) => _since = page.Events is [.., var last] ? last.Time.ToDateTimeOffset() : null;
}
