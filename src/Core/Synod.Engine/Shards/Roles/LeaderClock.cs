using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Keeps the ledger time, the clock that stamps a shard's blocks, for the shard's leader. It starts a <see cref="ShardClock"/> from the
/// time of the <see cref="ProcessClock"/>. While the system clock is too far ahead to be trusted, it puts off that start and refuses
/// writes. Any thread may read it.
/// </summary>
internal sealed partial class LeaderClock(ShardKey key, ShardChain chain, ProcessClock process, ILogger log)
{
    // If the clock jumps ahead at startup, pending transactions and grants (credits with an expiry) may expire early. That counts as
    // harmless if they had at most this long left.
    private static readonly TimeSpan HarmlessEarlyExpiry = TimeSpan.FromDays(1);

    private readonly Lock _lock = new();
    private volatile bool _leads;

    // Both written under _lock. _clock stays null until the system clock is trusted enough to start the ledger time from it.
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
        if (_clock is null && ReadIfClockUntrusted(now, newest) is { } doubt)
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

    /// <summary>Returns the exception for writes while the system clock is not trusted, or null if writes are allowed.</summary>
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

        // Log that the system clock is not trusted only when a write is refused for that reason. While a process starts, a long-idle shard
        // distrusts the system clock until a shard with newer blocks has recovered, and that is not worth a warning.
        lock (_lock)
        {
            Log(reading);
        }

        return new UnavailableException(UnavailableReason.Clock, reading.Problem!);
    }

    /// <summary>
    /// Returns null if the ledger time may start from the system clock. Otherwise returns a reading that refuses writes, and whose time is
    /// derived from the newest block instead of the system clock.
    /// </summary>
    private ClockReading? ReadIfClockUntrusted(ProcessTime now, DateTimeOffset newest)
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
        to - from > HarmlessEarlyExpiry
        && chain.Observe(state => state.NextExpiryAfter(Timestamp.From(from + HarmlessEarlyExpiry)))?.ToDateTimeOffset() <= to;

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
