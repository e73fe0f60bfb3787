using System.Collections.Concurrent;
using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <content>
/// In a large cluster one silo, the poller, reads the ledgers' stored wake-up times (alarms and timers) for all. A silo that gets no
/// response from the poller reads them itself, as every silo does in a small cluster.
/// </content>
internal sealed partial class SleepLoop
{
    /// <summary>
    /// How many ledgers of the whole cluster are woken at once, if one silo (the poller) reads the wake-up times for all. The limit is
    /// cluster-wide because the rows that waking ledgers write are in one storage partition.
    /// </summary>
    public const int WakingsOfPoller = 64;

    // One silo reads the ledgers' wake-up times for the whole cluster. It collects the other silos' requests for this long, and then reads
    // once for all of them. Silos send their requests within about a second after the full minute.
    private static readonly TimeSpan Gathering = TimeSpan.FromSeconds(1.5);

    // A request to the poller (the silo that reads the ledgers' wake-up times for all) is retried only if it failed within this time.
    // Wake-up times are read only two minutes ahead, and two long waits would take longer than that.
    private static readonly TimeSpan MaxWaitBeforeRetry = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<LedgerName, bool> _servedForPoller = new();
    private readonly Lock _lock = new();

    // The next read of the ledgers' wake-up times, which has not begun yet, so that new requests can still share it. Guarded by _lock.
    private Task<AlarmShare?>? _gathered;

    // The last response from the poller, the silo that reads the alarms (the ledgers' wake-up times) for all; null if this silo read the
    // alarms itself, or was the poller.
    private volatile AlarmShare? _pollerResponse;
    private volatile bool _hasPollFailed;
    private volatile bool _haveTimersFailed;

    private bool IsPoller => _host.Peers is { HavePoller: true } && _host.Leads(ShardKey.Directory);

    /// <inheritdoc cref="LedgerService.ShareAlarmsAsync"/>
    public Task<AlarmShare?> ShareAsync()
    {
        if (!IsPoller || _hasPollFailed || _haveTimersFailed)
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
            // Requests from now on need a new read. This read could give them an outdated wake-up row, which would wake a ledger that has
            // since fallen asleep.
            _gathered = null;
        }

        try
        {
            await _watch.RefreshPlanAsync(_stop);
            return new AlarmShare(await _watch.ReadDueAsync(_stop), Overdue);
        }
        catch (Exception e) when (e is NoQuorumException or StoreException or OperationCanceledException)
        {
            // Decline the requests. This silo's own poll reports the failure.
            return null;
        }
    }

    private async Task ReadAlarmsAsync(CancellationToken stop)
    {
        try
        {
            var share = await _watch.PollAsync(_host.Peers is { HavePoller: true } ? AskShareAsync : null, stop);
            _pollerResponse = IsPoller ? null : share;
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

        // Retry once after a pause, since another silo may have taken over reading the wake-up times for the cluster by then.
        await Task.Delay(peers.DrawPause(), _time, stop);
        return peers.HavePoller ? await peers.AskShareAsync(stop) : null;
    }

    private async Task<string?> ServeAsync(TimeKey due, CancellationToken stop)
    {
        if (_host.Leads(new ShardKey(due.Ledger!.Value, 0)))
        {
            return await ServeHereAsync(due, stop);
        }

        // Another silo leads this ledger. Only the poller (the silo that reads the wake-up times for all) forwards timed wake-ups to other
        // silos. Otherwise skipping is safe: the wake-up row stays until the ledger has woken, so the responsible silo will find it.
        return IsPoller && due.Time != default ? await _remote!.ServeAsync(due, _time, stop) : null;
    }

    private bool IsBeingServed(LedgerName ledger) => _queue.IsRunning(ledger) || _servedForPoller.ContainsKey(ledger);
}
