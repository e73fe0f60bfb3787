using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>The shard's time.</content>
public sealed partial class Shard
{
    // How far a caller's clock may be ahead: a read as of such a time waits for it.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(10);

    // Timers count whole milliseconds, and may be that much early.
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    private readonly Lock _clockLock = new();

    // Both guarded by _clockLock. There is no clock before the shard leads.
    private ShardClock? _clock;
    private ClockReading _lastReading;

    // Why nothing is written; null while the clock is trusted.
    private volatile UnavailableException? _clockDoubt;

    /// <summary>How far the shard's time is ahead of this machine's clock; less than 0 if it is behind.</summary>
    public TimeSpan AheadOfClock => Unavailable is null ? ReadClock().Ahead : TimeSpan.Zero;

    /// <summary>How long ago something was, by the shard's time.</summary>
    internal TimeSpan TimeSince(Timestamp then) => Now().ToDateTimeOffset() - then.ToDateTimeOffset();

    /// <inheritdoc/>
    public ValueTask<TimeSpan> AcceptClockAsync(CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        var before = ReadClock();
        ReadClock(accepts: true);

        // Not the difference of the two readings, which would count a pause of this thread as a step.
        return new(before.State is ClockState.Waits or ClockState.WaitsForPerson ? -before.Ahead : TimeSpan.Zero);
    }

    /// <inheritdoc/>
    public ValueTask ReachAsync(Timestamp time, CancellationToken cancellationToken) =>
        ReachAsync(new AsOf(null, time), cancellationToken);

    /// <inheritdoc cref="ILeadership.ReachAsync"/>
    private async ValueTask ReachAsync(AsOf asOf, CancellationToken cancellationToken)
    {
        ThrowIfUnreadable();
        if (!IsPast(asOf))
        {
            // Another leader may have made the block.
            await ConfirmAsync(cancellationToken);
        }

        while (!IsPast(asOf))
        {
            if (Read(state => state.Stage.HasEnded))
            {
                throw UnavailableException.Deleted(Key.Ledger);
            }

            var clock = ReadClock();
            var ahead = asOf.Time is { } time ? time.ToDateTimeOffset() - clock.Time.ToDateTimeOffset() : TimeSpan.MaxValue;
            if (ahead > ClockTolerance)
            {
                var (height, newest) = _chain.Read(s => (s.Height, s.HeadTimestamp));
                throw new NotYetException(
                    (asOf.Time is null ? $"There is no block {asOf.Height} yet" : $"The time {asOf.Time} has not come yet")
                    + $": the newest block of shard {Key.Number} is {height}, of {newest}.{(clock.Problem is { } why ? " " + why : "")}");
            }

            if (ahead > TimeSpan.Zero)
            {
                await Task.Delay(ahead + TimerResolution, _ports.Time, cancellationToken);
            }
            else
            {
                await ConfirmAsync(asOf.Time!.Value, cancellationToken);
            }
        }
    }

    private bool IsPast(AsOf asOf) => _chain.Read(s => asOf.Time is { } time ? time <= s.HeadTimestamp : (asOf.Height ?? 0) <= s.Height);

    private void StartClock()
    {
        var start = _chain.State.HeadTimestamp.ToDateTimeOffset();
        var expiry = _chain.State.NextExpiryAfter(Timestamp.From(start + ShardClock.ShortReservation));
        lock (_clockLock)
        {
            _clock ??= new ShardClock(start, expiry?.ToDateTimeOffset());
        }

        ReadClock();
    }

    private Timestamp Now() => ReadClock().Time;

    private ClockReading ReadClock(bool accepts = false)
    {
        if (IsOfConsortium || IsCopy)
        {
            return ReadMemberClock();
        }

        var newest = _chain.Read(state => state.HeadTimestamp).ToDateTimeOffset();

        // In this order: a pause between the two then looks like a step of the wall clock, which the next reading undoes.
        var (steady, wall) = (_ports.Time.GetElapsedTime(0), _ports.Time.GetUtcNow());
        lock (_clockLock)
        {
            var clock = _clock ?? throw new UnavailableException(UnavailableReason.Starting, "The shard has no time yet.");
            var reading = clock.Read(wall, steady, newest, accepts);
            if ((reading.State, reading.RefusesWrites) != (_lastReading.State, _lastReading.RefusesWrites))
            {
                _clockDoubt = reading.RefusesWrites ? new UnavailableException(UnavailableReason.Clock, reading.Problem!) : null;
                _log.LogWarning(
                    "{Shard}: {Problem}{Writes}", Key, reading.Problem ?? "The ledger's time is that of this machine's clock again.",
                    reading.RefusesWrites ? " Until then nothing is written." : "");
            }

            return _lastReading = reading;
        }
    }

    /// <summary>The reason why the clock blocks writes; null if it does not.</summary>
    private UnavailableException? FindClockDoubt()
    {
        if (_clockDoubt is not null)
        {
            // The clock may have been corrected since.
            ReadClock();
        }

        return _clockDoubt;
    }
}
