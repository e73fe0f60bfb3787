namespace Synod.Embedded;

/// <summary>A test's clock as the ledgers use it, adjusted so that a step by exactly the timeout of a reservation ends it.</summary>
internal sealed class TestClock(TimeProvider own) : LedgerClock(own)
{
    private long _readings;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The clock for the ledgers of a test. The system's clock needs no adjustment.</summary>
    public static TimeProvider Of(TimeProvider own) => own == System ? own : new TestClock(own);

    // Block times advance by a microsecond even if the clock stands still. To keep up, each reading adds a microsecond too.
    public override DateTimeOffset GetUtcNow() =>
        base.GetUtcNow().AddTicks(Interlocked.Increment(ref _readings) * TimeSpan.TicksPerMicrosecond);

    // Derived from GetUtcNow, the only method that many test clocks override.
    // A ledger distrusts a jump of the time of day that the timestamps do not show.
    public override long GetTimestamp() => GetUtcNow().UtcTicks;
}
