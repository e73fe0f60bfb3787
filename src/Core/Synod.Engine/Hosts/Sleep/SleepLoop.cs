using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>
/// The background loop that lets idle ledgers sleep and wakes them on time (docs/internals/sleeping.md). No process has a sleeping ledger
/// in memory, so its timed work, such as an expiry, is announced by an alarm or timer row in the store. This loop polls those rows and
/// wakes the ledgers that are due. It also asks idle shards to fall asleep, and runs the <see cref="LedgerSweep"/>, which wakes every
/// ledger once when rows may be missing. These tasks run concurrently, so none waits for another or for a poll.
/// </summary>
internal sealed partial class SleepLoop
{
    /// <summary>
    /// How many ledgers are woken at once for due work, and how many for the sweep that visits every ledger. Wakings by client requests are
    /// not limited.
    /// </summary>
    public const int WakingsAtOnce = 16;

    private const int OffersAtOnce = 64;
    private const string MayBeLate = "Timed work of sleeping ledgers may be late.";
    private const string WakingHasFailed = $"{MayBeLate} A waking has failed.";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    // A failed waking is retried every RetryPause for this long, and afterwards only at the regular polls. Each retry reads the wake-up
    // rows of all ledgers, and a damaged ledger may fail for days.
    private static readonly TimeSpan QuickRetriesFor = TimeSpan.FromMinutes(5);

    private readonly AlarmWatch _watch;
    private readonly SleepHost _host;
    private readonly LedgerSweep _sweep;
    private readonly DueQueue _queue = new();
    private readonly TimerPoll _timers;
    private readonly DueWakings _wakings;
    private readonly ChangeRowLoop _changes;
    private readonly LingeringShards _lingering;
    private readonly RemoteWakings? _remote;
    private readonly BackgroundFailures _failures;

    // The ledgers that have fallen asleep here since the last poll began.
    private readonly ConcurrentDictionary<LedgerName, bool> _justAsleep = new();

    // Both are set by RunAsync.
    private CancellationToken _stop;
    private TimeProvider _time;

    // Since when wakings have failed without a break. Used only by the loop.
    private long? _failingSince;

    public SleepLoop(AlarmWatch watch, SleepHost host)
    {
        _watch = watch;
        _host = host;
        _time = watch.Time;
        _failures = new BackgroundFailures(host.Log);
        _sweep = new LedgerSweep(watch, host.LedgerList, TryVisitAsync);
        _timers = new TimerPoll(watch, _queue, shard => IsPoller || host.Leads(shard));
        _wakings = new DueWakings(_queue, watch.Time, (due, stop) => TryServeAsync(ServeAsync(due, stop)));
        _changes = new ChangeRowLoop(watch, host);
        _lingering = new LingeringShards(watch.Time);
        _remote = host.Peers is null ? null : new RemoteWakings(host.Peers);
    }

    private int Overdue => _pollerResponse?.Overdue ?? (_watch.Overdue + _timers.Overdue);

    // The period of the loop: one second, or less if a test sets a shorter SleepAfter.
    private TimeSpan Tick => TimeSpan.FromSeconds(Math.Clamp(_watch.Options.SleepAfter!.Value.TotalSeconds, 0.005, 1));

    public IEnumerable<Trouble> Troubles => [.. _failures.Troubles, .. Trouble.Of(BackgroundWork.Sleep, _watch.Findings.Warnings)];

    /// <summary>
    /// Returns the sleep status of the service, given how many of its ledgers are awake; null until it has the list of ledgers.
    /// </summary>
    public SleepStatus? StatusOf(int awake) => _host.ReadCensus() is { } census
        ? new SleepStatus(awake, Math.Max(0, census.Count - awake), Overdue, _watch.Sweep?.FindSweptKey(census.Signer))
        : null;

    /// <summary>Runs <see cref="ChangeRowLoop.KeepAsync"/>, and reports a failure as a health warning.</summary>
    public Task KeepChangesAsync(CancellationToken stop) => TryAsync("Backups and read replicas may read all heads.", async () =>
    {
        await _changes.KeepAsync(stop);
        return null;
    });

    /// <summary>Works until it is stopped. It never throws.</summary>
    /// <param name="time">The clock for pauses.</param>
    /// <param name="stop">Ends it.</param>
    public async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        _stop = stop;
        _time = time;
        using var meter = CreateGauges();
        var polling = Task.CompletedTask;
        var reading = Task.CompletedTask;
        var pruning = Task.CompletedTask;
        var offering = Task.CompletedTask;
        var sweeping = Task.CompletedTask;
        try
        {
            while (true)
            {
                if (polling.IsCompleted && _watch.IsPollDue)
                {
                    polling = PollAsync(stop);
                }

                if (reading.IsCompleted)
                {
                    reading = ReadTimersAsync(stop);
                }

                WakeDue(stop);
                if (_host.ReadCensus() is { } census)
                {
                    if (pruning.IsCompleted && _changes.IsPruneDue)
                    {
                        pruning = PruneAsync(stop);
                    }

                    if (offering.IsCompleted)
                    {
                        offering = OfferAsync(census, stop);
                    }

                    if (sweeping.IsCompleted)
                    {
                        sweeping = SweepAsync(time, stop);
                    }
                }

                foreach (var finding in _watch.Findings.TakeUnlogged())
                {
                    LogFinding(_host.Log, finding);
                }

                await Task.Delay(FindPause(), time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await Task.WhenAll(polling, reading, pruning, offering, sweeping);
            await _wakings.WhenIdleAsync();
        }
    }

    private static bool MaySleep(Shard shard, LedgerCensus census) => shard.IsAtRest && shard.Key.Ledger != census.OldestOpen?.Name;

    /// <summary>Returns how long the loop should pause: one <see cref="Tick"/>, or less if a ledger is due sooner.</summary>
    private TimeSpan FindPause()
    {
        var left = _queue.FindFirst()?.ToDateTimeOffset() - _watch.Time.GetUtcNow();

        // Round up to whole milliseconds. Task.Delay would end a shorter wait at once, and the loop would spin.
        return left > TimeSpan.Zero && left < Tick ? TimeSpan.FromMilliseconds(Math.Ceiling(left.Value.TotalMilliseconds)) : Tick;
    }

    private Meter CreateGauges()
    {
        var meter = new Meter(ShardTracing.Name);
        Add("awake", "Ledgers that are awake in this process.", () => _host.Led().Count(shard => shard.Key.Number == 0));
        Add("listed", "All ledgers of the service, awake or asleep.", () => _host.ReadCensus()?.Count ?? 0);
        Add("overdue", "Ledgers of the service that sleep although their work was due over a minute ago.", () => Overdue);
        return meter;

        void Add(string name, string description, Func<int> read) =>
            meter.CreateObservableGauge($"synod.ledgers.{name}", () => (double)read(), "{ledger}", description);
    }

    private async Task PollAsync(CancellationToken stop)
    {
        var hasPolled = false;
        await TryAsync(MayBeLate, async () =>
        {
            // List the awake shards before reading the alarms, the rows that make this loop wake a ledger. Otherwise a ledger that falls
            // asleep during the read would be woken again by the alarm that it had while awake.
            Shard[] led = [.. _host.Led()];
            _justAsleep.Clear();
            await ReadAlarmsAsync(stop);
            var unarmed = FindUnarmed(led);
            _host.ForgetUnused();
            _wakings.AgeFailure();
            _queue.Renew(ListDue(led));
            _wakings.Start(stop);
            await RestoreAlarmsAsync(unarmed, stop);
            if (_pollerResponse is null)
            {
                await _timers.CountOverdueAsync(stop);
            }

            await KeepChangesAsync(stop);
            hasPolled = true;
            return Overdue > 0 ? $"{Overdue} sleeping ledgers are over a minute late for timed work." : null;
        });

        // Poll again soon only if the poll itself failed. If ledgers are merely overdue, an earlier poll would only add load.
        if (!hasPolled)
        {
            _watch.PollWithin(RetryPause);
        }
    }

    /// <summary>
    /// Returns the alarms (wake-up times) of the ledgers that this process must wake. A ledger that must never sleep, but is not awake, is
    /// included as due at once.
    /// </summary>
    private TimeKey[] ListDue(Shard[] led)
    {
        var awake = led.Select(shard => shard.Key.Ledger).ToHashSet();
        var alwaysAwake = _host.ReadCensus()?.AlwaysAwake.Select(ledger => new TimeKey(default, ledger.Name)) ?? [];
        return
        [
            .. alwaysAwake.Union(_watch.Due)
                .Where(key => key.Ledger is { } ledger && !WasAwake(ledger) && _host.Leads(new ShardKey(ledger, 0))),
        ];

        bool WasAwake(LedgerName ledger) => awake.Contains(ledger) || IsBeingServed(ledger) || _justAsleep.ContainsKey(ledger);
    }

    private void WakeDue(CancellationToken stop)
    {
        _wakings.Start(stop);
        var failure = _wakings.Failure;
        Report(WakingHasFailed, failure);
        _failingSince = failure is null ? null : _failingSince ?? _time.GetTimestamp();
        if (_failingSince is { } since && _time.GetElapsedTime(since) < QuickRetriesFor)
        {
            // The next poll tries again.
            _watch.PollWithin(RetryPause);
        }
    }

    private async Task ReadTimersAsync(CancellationToken stop)
    {
        _haveTimersFailed = !await TryAsync($"{MayBeLate} The timers cannot be read.", async () =>
        {
            if (_pollerResponse is null)
            {
                await _timers.FillAsync(stop);
            }

            return null;
        });
        _wakings.Start(stop);
    }

    private Task<bool> PruneAsync(CancellationToken stop) => TryAsync("Old change rows cannot be deleted now.", async () =>
    {
        await _changes.PruneAsync(stop);
        return null;
    });

    /// <summary>
    /// Returns the awake shards whose alarms may be lost. An alarm is the stored row that marks a ledger as awake. These shards were awake
    /// before the last poll, but that poll did not find their alarms.
    /// </summary>
    private Shard[] FindUnarmed(Shard[] led)
    {
        var armed = _watch.Armed.ToHashSet();
        return [.. led.Where(shard => shard.Sleep is not null && !armed.Contains(shard.Key.Ledger))
            .OrderBy(shard => shard.Key.Ledger.Value, StringComparer.Ordinal)];
    }

    // Makes the leaders of awake ledgers store their lost alarms again. An alarm is the row that gets a ledger woken after a crash. The
    // sweep that wakes every ledger would not restore it, since it writes nothing for a ledger that is already awake.
    private async Task RestoreAlarmsAsync(Shard[] unarmed, CancellationToken stop)
    {
        var wasLost = await Workers.RunAsync(unarmed, WakingsAtOnce, shard => shard.RestoreAlarmAsync(stop), stop);
        foreach (var shard in unarmed.Where((_, i) => wasLost[i]))
        {
            _watch.Findings.AddLoss($"The ledger '{shard.Key.Ledger}' had lost its alarm. Its leader has stored it again.");
        }
    }

    /// <summary>
    /// Wakes a due ledger, waits for its timed work, and asks it to fall asleep again. This keeps the number of ledgers that are awake only
    /// for timed work small.
    /// </summary>
    /// <returns>Why the ledger could not be woken; null on success.</returns>
    private async Task<string?> ServeHereAsync(TimeKey due, CancellationToken stop)
    {
        var key = new ShardKey(due.Ledger!.Value, 0);
        try
        {
            if (await VisitAsync(key.Ledger, new VisitShard(), stop) is { } failure)
            {
                return failure;
            }
        }
        catch (LedgerNotFoundException)
        {
            // The ledger was deleted, so drop its rows. They survived on an acceptor that was unreachable during the purge.
            await _watch.Rows.DropAsync(key.Ledger, stop);
            await _watch.Rows.DropTimersAsync(due, stop);
            return null;
        }

        if (_host.FindLed(key) is { Sleep: not null } shard)
        {
            await FinishVisitAsync(shard, due.Time, stop);
        }

        return null;
    }

    private async Task FinishVisitAsync(Shard shard, Timestamp due, CancellationToken stop)
    {
        // Let the shard's leader delete the timers (wake-up rows) that caused this waking. It deletes only timers that earlier leaders
        // wrote, which is safe even if it has itself been replaced.
        if (due != default)
        {
            await shard.DeleteTimersAsync(due, stop);
        }

        try
        {
            await shard.AwaitTimedWorkAsync(Timestamp.From(_watch.Time.GetUtcNow()), stop);
        }
        catch (UnavailableException)
        {
            // Nothing to report here. Either the shard has ended, and its alarm will wake it again, or its own status reports the failure.
            return;
        }

        var next = due != default && _watch.HasReaders ? _lingering.Add(shard) : shard;
        if (next is not null && _host.ReadCensus() is { } census && MaySleep(next, census))
        {
            await TryOfferAsync(next, stop);
        }
    }

    private async Task<string?> TryVisitAsync(LedgerName ledger, VisitShard visit, CancellationToken stop)
    {
        try
        {
            return await VisitAsync(ledger, visit, stop);
        }
        catch (LedgerNotFoundException)
        {
            // It was deleted after it was listed.
            return null;
        }
    }

    /// <returns>Why the ledger could not be woken, or does not use the expected signing key yet; null on success.</returns>
    private async Task<string?> VisitAsync(LedgerName name, VisitShard visit, CancellationToken stop)
    {
        try
        {
            var ledger = await ServiceAnswer.OfAsync(() => _host.FindAsync(name, stop));
            if (ledger.Info.Members is not null)
            {
                return null;
            }

            var visits = ledger.Shards.Select(shard => ServiceAnswer.OfAsync(() => shard.RunAsync(visit, stop)).AsTask());
            var answers = await Task.WhenAll(visits);
            return answers.Contains(false) ? $"The leader of the ledger '{name}' does not have the new signing key yet." : null;
        }
        catch (UnavailableException e)
        {
            return e.Reason == UnavailableReason.Deleted ? null : $"The ledger '{name}' does not wake: {e.Message}";
        }
    }

    private Task<bool> OfferAsync(LedgerCensus census, CancellationToken stop) => TryAsync("Some ledgers stay awake.", async () =>
    {
        // A shard lingers (stays awake for a moment) after its timed work. It is added to the lingering shards while IsBeingServed is still
        // true. So check IsBeingServed first and the lingering shards second: this order cannot miss such a shard.
        Shard[] resting = [.. _host.Led().Where(shard => MaySleep(shard, census) && !IsBeingServed(shard.Key.Ledger))];
        Shard[] idle = [.. resting.Except(_lingering.List()).OrderBy(shard => shard.Key.Ledger.Value, StringComparer.Ordinal)];
        await Workers.RunAsync(idle, OffersAtOnce, shard => TryOfferAsync(shard, stop), stop);
        return null;
    });

    /// <returns>True if the shard has fallen asleep.</returns>
    private async Task<bool> TryOfferAsync(Shard shard, CancellationToken stop)
    {
        var sleep = shard.Sleep!;
        var (height, size) = shard.Read(state => (state.Height, state.TreeSize));
        try
        {
            if (height > _host.MaxBlocks || sleep.BusyAtTreeSize == size || await Webhooks.HasWorkAsync(shard, stop))
            {
                sleep.BusyAtTreeSize = size;
                return false;
            }

            if (sleep.KeepCheckpointAsync is { } prepare && !await prepare())
            {
                sleep.Postpone();
                return false;
            }

            _watch.Remember(shard.Status);
            await shard.OfferSleepAsync(size).WaitAsync(_watch.Options.SubmitTimeout, _time, stop);
        }
        catch (Exception e) when (e is UnavailableException or StoreException or NoQuorumException or TimeoutException)
        {
            // The shard's own status reports the reason.
            sleep.Postpone();
        }

        if (sleep.HasFallenAsleep)
        {
            _justAsleep[shard.Key.Ledger] = true;
        }

        if (sleep.HasFallenAsleep || !sleep.IsClosed)
        {
            _watch.Forget(shard.Key.Ledger);
        }
        else
        {
            // The shard has closed without falling asleep properly. It may have timed work, and its stored alarm still says to wake it at
            // once, so poll again soon.
            _watch.PollWithin(RetryPause);
        }

        return sleep.HasFallenAsleep;
    }

    private async Task SweepAsync(TimeProvider time, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var start = time.GetTimestamp();

            // The pause keeps this value if the step throws.
            TimeSpan? pause = RetryPause;
            await TryAsync("Timed work of ledgers that the sweep has not reached may be late.", async () =>
            {
                await _sweep.RestartForDamageAsync(stop);
                var signer = _host.ReadCensus()?.Signer;
                pause = signer is not null && _host.Leads(ShardKey.Directory) ? await _sweep.StepAsync(signer, stop) : null;
                return pause is null ? _sweep.FindStall(signer, time) : _sweep.Warning;
            });
            if (pause is null)
            {
                return;
            }

            try
            {
                var left = pause.Value - time.GetElapsedTime(start);
                await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, stop);
            }
            catch (OperationCanceledException)
            {
                // The loop checks the token itself.
            }
        }
    }

    /// <summary>
    /// Runs some work, and reports its failure as a health warning until a later run succeeds. Returns false if the work failed.
    /// </summary>
    /// <param name="harm">The consequence of a failure, in a sentence.</param>
    /// <param name="work">The work. To fail, it throws or returns the reason. It returns null on success.</param>
    private async Task<bool> TryAsync(string harm, Func<Task<string?>> work)
    {
        try
        {
            var failure = await work();
            Report(harm, failure);
            return failure is null;
        }
        catch (Exception e)
        {
            Report(harm, _stop.IsCancellationRequested ? null : e.Message, e);
            return _stop.IsCancellationRequested;
        }
    }

    /// <summary>
    /// Awaits a waking, and returns its failure as text, which may go to another silo. An unexpected exception is also reported in this
    /// process, where its stack trace is available.
    /// </summary>
    private async Task<string?> TryServeAsync(Task<string?> waking)
    {
        try
        {
            return await waking;
        }
        catch (Exception e)
        {
            if (!BackgroundFailures.IsOutage(e) && !_stop.IsCancellationRequested)
            {
                Report(WakingHasFailed, e.Message, e);
            }

            return e.Message;
        }
    }

    /// <summary>Reports a failure as a health warning, or clears that warning if <paramref name="failure"/> is null.</summary>
    private void Report(string harm, string? failure, Exception? cause = null)
    {
        if (failure is null)
        {
            _failures.Clear(harm);
            return;
        }

        _failures.Report(harm, new Trouble(BackgroundWork.Sleep, $"{harm} {failure}"), cause);
    }

    /// <summary>An alarm of a sleeping ledger is damaged or was lost.</summary>
    /// <seealso href="docs/operate/tenants.md#troubleshooting"/>
    [LoggerMessage(EventId = 2611, Level = LogLevel.Warning, Message = "{Finding}")]
    private static partial void LogFinding(ILogger log, string finding);
}
