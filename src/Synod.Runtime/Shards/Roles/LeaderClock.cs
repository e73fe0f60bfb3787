using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>A leader's <see cref="ShardClock"/>, which starts from the time of its process. Any thread may read it.</summary>
internal sealed partial class LeaderClock(ShardKey key, ShardChain chain, ProcessClock process, ILogger log)
{
    // Expiring this much earlier harms no reservation and no grant.
    private static readonly TimeSpan ShortReservation = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private volatile bool _leads;

    // Both written under _lock. There is no clock while the wall clock of the start is in doubt.
    private volatile ShardClock? _clock;
    private (ClockState State, bool RefusesWrites) _logged;

    /// <summary>Starts the clock, unless it runs already. The chain must be recovered.</summary>
    public void Start()
    {
        _leads = true;
        Read();
    }

    /// <inheritdoc cref="IShardRole.ReadClock"/>
    public ClockReading Read(bool accepts = false)
    {
        if (!_leads)
        {
            throw new UnavailableException(UnavailableReason.Starting, "The shard has no time yet.");
        }

        var head = chain.Observe(state => state.HeadTimestamp);
        var newest = head.ToDateTimeOffset();
        var now = process.Read(head, accepts);
        if (_clock is null && DoubtOfStart(now, newest) is { } doubt)
        {
            return doubt;
        }

        lock (_lock)
        {
            _clock ??= new ShardClock(now.Trusted!.Value);
            var reading = _clock.Read(now.Wall, now.Steady, newest, accepts);
            Log(reading);
            return reading;
        }
    }

    /// <summary>The reason why the clock blocks writes; null if it does not.</summary>
    public UnavailableException? FindDoubt()
    {
        if (!_leads || _clock is not null)
        {
            return null;
        }

        var reading = Read();
        if (!reading.RefusesWrites)
        {
            return null;
        }

        // Logged only here: while a process starts, a quiet shard doubts the clock until a busier one is recovered.
        lock (_lock)
        {
            Log(reading);
        }

        return new UnavailableException(UnavailableReason.Clock, reading.Problem!);
    }

    /// <summary>The shard's time without the wall clock, if that clock must not be followed yet; otherwise null.</summary>
    private ClockReading? DoubtOfStart(ProcessTime now, DateTimeOffset newest)
    {
        var certain = now.Certain > newest ? now.Certain : newest;
        if (now.Trusted is { } trusted && (now.IsSettled || !PassesDistantExpiry(certain, trusted)))
        {
            return null;
        }

        var state = now.Trusted is null ? ClockState.WaitsForPerson : ClockState.Waits;
        return new ClockReading(Timestamp.From(certain), certain - now.Wall, state, RefusesWrites: true);
    }

    private bool PassesDistantExpiry(DateTimeOffset from, DateTimeOffset to) =>
        to - from > ShortReservation
        && chain.Observe(state => state.NextExpiryAfter(Timestamp.From(from + ShortReservation)))?.ToDateTimeOffset() <= to;

    private void Log(ClockReading reading)
    {
        if ((reading.State, reading.RefusesWrites) != _logged)
        {
            _logged = (reading.State, reading.RefusesWrites);
            LogClock(
                log, key, reading.Problem ?? "The ledger's time follows this host's clock again.",
                reading.RefusesWrites ? " Until then nothing is written." : "");
        }
    }

    /// <summary>A shard's time differs from the system clock, or follows it again.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-clock-is-wrong"/>
    [LoggerMessage(EventId = 2210, Level = LogLevel.Warning, Message = "{Shard}: {Problem}{Writes}")]
    private static partial void LogClock(ILogger log, ShardKey shard, string problem, string writes);
}
