namespace Synod.Grains;

/// <content>An idle silo leaves out the ticks between two of its heartbeats, until anything happens.</content>
internal sealed partial class SiloHeartbeats
{
    // Written by the loop. Each tick replaces the signal before it looks for calls, so that no call is missed.
    private volatile TaskCompletionSource _roused = new();
    private volatile bool _mayDoze;

    private void Rouse() => _roused.TrySetResult();

    // Another silo that waits for a shard here, or makes blocks, sends a heartbeat in each of its ticks.
    private void RouseIfNeeded()
    {
        if (!_mayDoze)
        {
            return;
        }

        if (_shards.Health.Failure is not null || Read(rule => !rule.MaySkipTicks || _ports.Clock.NewestBlock != _newestBlock.Time))
        {
            Rouse();
        }
    }

    /// <summary>Waits for the next tick.</summary>
    /// <returns>For how long the silo has dozed by its own choice; zero if it has not.</returns>
    private async Task<TimeSpan> PauseAsync(CancellationToken stop)
    {
        var start = Time.GetTimestamp();
        var period = FailoverRule.IdleBeatPeriod * _tick;
        var planned = _mayDoze ? SharedTimer.UntilNext(period) : TimeSpan.Zero;

        // The last heartbeat is one tick old. If the shared timer is too far off for the next one, that one goes early.
        if (!_mayDoze || planned > period - (0.8 * _tick))
        {
            planned = _mayDoze ? _tick : TimeSpan.Zero;
            await Task.Delay(_tick, Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else
        {
            await Task.WhenAny(SharedTimer.NextAsync(period, Time, stop), _roused.Task);
        }

        // Any more time than planned is lateness.
        _mayDoze = false;
        return TimeSpan.FromTicks(Math.Min(Time.GetElapsedTime(start).Ticks, planned.Ticks));
    }
}
