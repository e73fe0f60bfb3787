using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>
/// Decides which shards a silo keeps open while idle ledgers may sleep: the shards that never sleep, and those that the last poll of the
/// alarms found awake.
/// </content>
internal sealed partial class SiloShards
{
    // A ledger that has just woken gets its standby from the next poll. For this long, that standby does not count as lagging.
    private static readonly TimeSpan TimeForStandby = TimeSpan.FromMinutes(2);

    // True if another silo was already serving when this one started.
    private volatile bool _hasStartedBesideOthers;

    /// <summary>
    /// Polls the alarms, which are the stored rows that say when a ledger must be woken. Null unless the option that lets ledgers sleep is
    /// set.
    /// </summary>
    public AlarmWatch? Alarms { get; }

    /// <summary>The summary of all ledgers, from this silo's copy of the ledger directory; null while the silo has no copy.</summary>
    public LedgerCensus? Census => FindFollowed(ShardKey.Directory)?.Standby.Census ?? FindLed(ShardKey.Directory)?.Census;

    /// <summary>The standbys that are behind, without those of ledgers that have just woken.</summary>
    public IEnumerable<ShardStandby> Lagging => CopyUnderLock(() => _standbys.Values)
        .Where(one => one.Standby.IsBehind && !(one.WokenAt is { } at && _ports.SiloTime.GetElapsedTime(at) < TimeForStandby))
        .Select(one => one.Standby);

    // True if this silo opens only the awake ledgers. That already holds while sleep is still being turned on, since opening all ledgers
    // may take more memory than there is.
    private bool LedgersSleep => Alarms is { IsOn: true } || (Alarms is { IsRefused: false } && !IsJoiningAwakeCluster);

    // True if this silo joins a running cluster whose store format predates sleeping. No ledger there has ever slept, and its leaders may
    // write no alarms, so the alarms do not show which ledgers are awake.
    private bool IsJoiningAwakeCluster => _hasStartedBesideOthers && _ports.Format?.FormatAtOpening < StoreFormats.WithSleeping;

    /// <summary>
    /// Records that another silo is serving while this one starts. This silo then reads its awake ledgers before it joins.
    /// </summary>
    public void NoteServingSilo() => _hasStartedBesideOthers = true;

    /// <summary>
    /// Returns true if a shard may sleep, and so needs no leader while it is idle. Only a ledger with a single shard can sleep.
    /// </summary>
    public bool MaySleep(ShardKey shard) => LedgersSleep && Find(shard.Ledger) is { Shards: 1 };

    /// <summary>Returns a shard that this silo leads; null if it is not led here, or is waking or falling asleep.</summary>
    public Shard? FindLed(ShardKey shard)
    {
        lock (_lock)
        {
            return _led.GetValueOrDefault(shard)?.Shard is { IsInTransition: false } led ? led : null;
        }
    }

    /// <summary>
    /// Returns the heads of the shards that are led here, plus the heads that are not stored yet (<see cref="AlarmWatch.ListUnstored"/>).
    /// Also returns whether ledgers sleep on this silo.
    /// </summary>
    public (LedShard[] Heads, bool Sleeps) ListRecent()
    {
        // Read the led shards first. A shard joins the unstored heads before it falls asleep, so in this order it cannot be missed in both.
        var led = LedStatus;
        return Alarms is { IsOn: true } ? ([.. led, .. Alarms.ListUnstored()], true) : (led, false);
    }

    /// <summary>
    /// Looks up a ledger in this silo's copy of the ledger directory; null if the ledger is not listed, or the silo has no copy.
    /// </summary>
    public LedgerInfo? FindListed(LedgerName ledger) =>
        FindFollowed(ShardKey.Directory)?.Standby.FindListed(ledger) ?? FindLed(ShardKey.Directory)?.FindListed(ledger);

    // Reads the alarms at the silo's start, to learn which ledgers are awake. It retries until it succeeds, because the alternative of
    // opening all ledgers may take more memory than there is.
    private async Task PollFirstAsync(CancellationToken cancellationToken)
    {
        if (_cluster.MayHaveOthers)
        {
            NoteServingSilo();
        }

        Alarms?.IsStoreNew = Census is { Count: 0 };
        while (Alarms is not null)
        {
            try
            {
                await Alarms.PollAsync(cancellationToken);
                return;
            }
            catch (Exception e) when (e is NoQuorumException or StoreException)
            {
                _cluster.ReportStart($"The silo cannot read the alarms of sleeping ledgers: {e.Message}");
                LogAlarmsUnreadable(_log, e.Message);
                await Task.Delay(CheckPeriod, _ports.SiloTime, cancellationToken);
            }
        }
    }

    // Returns true if an awake ledger needs a standby here. After joining, that is so if another silo leads it: this silo's own ledgers are
    // instead woken at a limited rate. Before joining, it is so only if another silo is serving, from which this silo may take the ledger
    // over.
    private bool NeedsStandby(ShardKey armed) =>
        (_cluster.HasJoined ? _cluster.IsLedElsewhere(armed) : _hasStartedBesideOthers) && Find(armed.Ledger) is not null;

    private static IEnumerable<ShardKey> ShardsOf(LedgerInfo ledger) =>
        Enumerable.Range(0, ledger.Shards).Select(number => new ShardKey(ledger.Name, number));

    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2110, Level = LogLevel.Warning, Message = "The alarms cannot be read, so the start waits: {Reason}")]
    private static partial void LogAlarmsUnreadable(ILogger log, string reason);
}
