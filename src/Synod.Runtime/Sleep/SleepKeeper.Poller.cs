using System.Collections.Concurrent;

namespace Synod.Runtime;

/// <content>One poller for many silos. A silo that gets no answer from it polls for itself, as among few.</content>
internal sealed partial class SleepKeeper
{
    /// <summary>How many ledgers the poller wakes at once in the whole cluster. One partition has the alarms of them all.</summary>
    public const int WakingsOfPoller = 64;

    // Silos ask in their first tick after the full minute.
    private static readonly TimeSpan Gathering = TimeSpan.FromSeconds(1.5);

    // Two long waits would outlast the two minutes for which timers are read ahead.
    private static readonly TimeSpan MaxWaitBeforeRetry = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<LedgerName, bool> _servedForPoller = new();
    private readonly Lock _lock = new();

    // The read that has not begun yet. Guarded by _lock.
    private Task<AlarmShare?>? _gathered;

    // The answer to the last poll; null if this silo has read for itself, or was the poller.
    private volatile AlarmShare? _share;
    private volatile bool _hasPollFailed;
    private volatile bool _haveTimersFailed;

    private bool IsPoller => _host.Peers is { HavePoller: true } && _host.Leads(ShardKey.Directory);

    /// <inheritdoc cref="LedgerService.ShareAlarmsAsync"/>
    public Task<AlarmShare?> ShareAsync()
    {
        if (!IsPoller || !_watch.IsOn || _hasPollFailed || _haveTimersFailed)
        {
            return Task.FromResult<AlarmShare?>(null);
        }

        lock (_lock)
        {
            return _gathered ??= GatherAsync();
        }
    }

    /// <inheritdoc cref="LedgerService.ServeTimerAsync"/>
    public async Task<string?> ServeForPollerAsync(TimeKey timer)
    {
        var ledger = timer.Ledger!.Value;
        _servedForPoller[ledger] = true;
        var failure = await TryServeAsync(ServeHereAsync(timer, _stop));
        _servedForPoller.TryRemove(ledger, out _);
        return failure;
    }

    private async Task<AlarmShare?> GatherAsync()
    {
        await Task.Delay(Gathering, _time, CancellationToken.None);
        lock (_lock)
        {
            // A later request needs a later read: an older alarm would wake a ledger that has fallen asleep since.
            _gathered = null;
        }

        try
        {
            await _watch.RefreshPlanAsync(_stop);
            return new AlarmShare(await _watch.ReadDueAsync(_stop), Overdue);
        }
        catch (Exception e) when (e is NoQuorumException or StoreException or OperationCanceledException)
        {
            // This silo's own poll reports it.
            return null;
        }
    }

    private async Task ReadAlarmsAsync(CancellationToken stop)
    {
        try
        {
            var share = await _watch.PollAsync(_watch.IsOn && _host.Peers is { HavePoller: true } ? AskShareAsync : null, stop);
            _share = IsPoller ? null : share;
            _queue.Limit = IsPoller ? WakingsOfPoller : WakingsAtOnce;
            _hasPollFailed = false;
        }
        catch
        {
            _hasPollFailed = true;
            throw;
        }
    }

    private async Task<AlarmShare?> AskShareAsync(CancellationToken stop)
    {
        var peers = _host.Peers!;
        var start = _time.GetTimestamp();
        var share = await peers.AskShareAsync(stop);
        if (share is not null || IsPoller || _time.GetElapsedTime(start) > MaxWaitBeforeRetry)
        {
            return share;
        }

        // The poller may have a successor by then.
        await Task.Delay(peers.DrawPause(), _time, stop);
        return peers.HavePoller ? await peers.AskShareAsync(stop) : null;
    }

    private async Task<string?> ServeAsync(TimeKey due, CancellationToken stop)
    {
        if (_host.Leads(new ShardKey(due.Ledger!.Value, 0)))
        {
            return await ServeHereAsync(due, stop);
        }

        // The row stays until its ledger has woken, so whichever silo polls for that ledger now finds it.
        return IsPoller && due.Time != default ? await _remote!.ServeAsync(due, _time, stop) : null;
    }

    private bool IsBeingServed(LedgerName ledger) => _queue.IsRunning(ledger) || _servedForPoller.ContainsKey(ledger);
}
