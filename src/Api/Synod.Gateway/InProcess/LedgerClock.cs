namespace Synod.Embedded;

/// <summary>
/// The application's clock as the ledgers use it. A timer fires when that clock reaches it, and at the latest when its delay has passed in
/// real time. Otherwise, on a test's stopped clock, a pause of some milliseconds between two attempts would never end.
/// </summary>
/// <remarks>A timer that fires early does no harm, since expiries and deadlines are judged by reading the clock.</remarks>
/// <param name="own">The application's clock.</param>
internal class LedgerClock(TimeProvider own) : TimeProvider
{
    public override long TimestampFrequency => own.TimestampFrequency;

    /// <summary>The clock for the ledgers of an application.</summary>
    public static TimeProvider Over(TimeProvider own) => own == System ? own : new LedgerClock(own);

    public override DateTimeOffset GetUtcNow() => own.GetUtcNow();

    public override long GetTimestamp() => own.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new EitherTimer(own, callback, state, dueTime, period);

    // Both timers call back. Delays, cancellation sources and TimeoutQueue ignore a second call.
    private sealed class EitherTimer(TimeProvider own, TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) : ITimer
    {
        private readonly ITimer _own = own.CreateTimer(callback, state, dueTime, period);
        private readonly ITimer _real = System.CreateTimer(callback, state, dueTime, period);

        public bool Change(TimeSpan dueTime, TimeSpan period) => _own.Change(dueTime, period) & _real.Change(dueTime, period);

        public void Dispose()
        {
            _own.Dispose();
            _real.Dispose();
        }

        public async ValueTask DisposeAsync()
        {
            await _own.DisposeAsync();
            await _real.DisposeAsync();
        }
    }
}
