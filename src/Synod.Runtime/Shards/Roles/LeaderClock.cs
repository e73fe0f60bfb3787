using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <summary>A leader's <see cref="ShardClock"/>, fed with this machine's clocks and the chain. Any thread may read it.</summary>
internal sealed class LeaderClock(ShardKey key, ShardChain chain, TimeProvider time, ILogger log)
{
    private readonly Lock _lock = new();

    // Both guarded by _lock. There is no clock before the shard leads.
    private ShardClock? _clock;
    private ClockReading _lastReading;

    // Why nothing is written; null while the clock is trusted.
    private volatile UnavailableException? _doubt;

    /// <summary>Starts at the time of the newest block, unless it runs already. Only the loop calls it.</summary>
    public void Start()
    {
        var start = chain.State.HeadTimestamp.ToDateTimeOffset();
        var expiry = chain.State.NextExpiryAfter(Timestamp.From(start + ShardClock.ShortReservation));
        lock (_lock)
        {
            _clock ??= new ShardClock(start, expiry?.ToDateTimeOffset());
        }

        Read();
    }

    /// <inheritdoc cref="IShardRole.ReadClock"/>
    public ClockReading Read(bool accepts = false)
    {
        var newest = chain.Read(state => state.HeadTimestamp).ToDateTimeOffset();

        // In this order: a pause between the two then looks like a step of the wall clock, which the next reading undoes.
        var (steady, wall) = (time.GetElapsedTime(0), time.GetUtcNow());
        lock (_lock)
        {
            var clock = _clock ?? throw new UnavailableException(UnavailableReason.Starting, "The shard has no time yet.");
            var reading = clock.Read(wall, steady, newest, accepts);
            if ((reading.State, reading.RefusesWrites) != (_lastReading.State, _lastReading.RefusesWrites))
            {
                _doubt = reading.RefusesWrites ? new UnavailableException(UnavailableReason.Clock, reading.Problem!) : null;
                log.LogWarning(
                    "{Shard}: {Problem}{Writes}", key, reading.Problem ?? "The ledger's time is that of this machine's clock again.",
                    reading.RefusesWrites ? " Until then nothing is written." : "");
            }

            return _lastReading = reading;
        }
    }

    /// <summary>The reason why the clock blocks writes; null if it does not.</summary>
    public UnavailableException? FindDoubt()
    {
        if (_doubt is not null)
        {
            // The clock may have been corrected since.
            Read();
        }

        return _doubt;
    }
}
