namespace Synod.Grains;

/// <content>
/// Saves CPU time on an idle silo: the loop skips the ticks between two heartbeats, and resumes ticking as soon as there is work or a
/// fault.
/// </content>
internal sealed partial class SiloHeartbeats
{
    // Both fields are written by the heartbeat loop. The signal ends the loop's idle pause early. Each tick replaces the signal before it
    // checks for new calls to shards, so a call is either seen by that check or sets the new signal.
    private volatile TaskCompletionSource _resumeSignal = new();
    private volatile bool _maySkipTicks;

    private void ResumeTicks() => _resumeSignal.TrySetResult();

    // Ends the idle pause of the failure detector if a silo is unhealthy or a new block exists. It runs for each incoming heartbeat. That
    // is often enough, because a silo that waits for a shard here, or makes blocks, sends a heartbeat in each of its ticks.
    private void ResumeTicksIfNeeded()
    {
        if (!_maySkipTicks)
        {
            return;
        }

        if (_shards.Health.Failure is not null || Read(rule => !rule.MaySkipTicks || _clock.NewestBlock != _newestBlock.Time))
        {
            ResumeTicks();
        }
    }

    /// <summary>
    /// Waits for the next tick. An idle silo waits until its next heartbeat is due, or until <see cref="ResumeTicks"/> is called.
    /// </summary>
    /// <returns>How long the silo has deliberately paused in order to skip ticks; zero after an ordinary wait for one tick.</returns>
    private async Task<TimeSpan> PauseAsync(CancellationToken stop)
    {
        var start = Time.GetTimestamp();
        var period = FailoverRule.IdleBeatPeriod * _tick;
        var planned = _maySkipTicks ? SharedTimer.UntilNext(period) : TimeSpan.Zero;

        // The last heartbeat was sent one tick ago. If the timer that idle loops share would fire too late for the next heartbeat, wait
        // only one tick and send that heartbeat early.
        if (!_maySkipTicks || planned > period - (0.8 * _tick))
        {
            planned = _maySkipTicks ? _tick : TimeSpan.Zero;
            await Task.Delay(_tick, Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else
        {
            await Task.WhenAny(SharedTimer.NextAsync(period, Time, stop), _resumeSignal.Task);
        }

        // Only the planned time counts as skipped. Any further delay means that the silo is overloaded, and the failure detector must see
        // that.
        _maySkipTicks = false;
        return TimeSpan.FromTicks(Math.Min(Time.GetElapsedTime(start).Ticks, planned.Ticks));
    }
}
