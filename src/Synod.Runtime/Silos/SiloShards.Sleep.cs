using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>
/// The shards that a silo holds while ledgers sleep: those that never do, and those that the last poll has found awake.
/// </content>
internal sealed partial class SiloShards
{
    // A ledger that has just woken gets its standby from the next poll. For this long, that standby does not count as lagging.
    private static readonly TimeSpan TimeForStandby = TimeSpan.FromMinutes(2);

    // True if another silo served when this one started.
    private volatile bool _hasStartedBesideOthers;

    /// <summary>The alarms; null without the option that lets ledgers sleep.</summary>
    public AlarmWatch? Alarms { get; }

    /// <summary>The census in this silo's copy of the directory; null while it has none.</summary>
    public LedgerCensus? Census => FindFollowed(ShardKey.Directory)?.Standby.Census ?? FindLed(ShardKey.Directory)?.Census;

    /// <summary>The standbys that are behind, without those of ledgers that have just woken.</summary>
    public IEnumerable<ShardStandby> Lagging => CopyUnderLock(() => _standbys.Values)
        .Where(one => one.Standby.IsBehind && !(one.WokenAt is { } at && _ports.SiloTime.GetElapsedTime(at) < TimeForStandby))
        .Select(one => one.Standby);

    // Also true before sleep is on, since opening all ledgers may take more memory than there is.
    private bool LedgersSleep => Alarms is { IsOn: true } || (Alarms is { IsRefused: false } && !IsJoiningAwakeCluster);

    // No ledger of such a store has ever slept, and its leaders may write no alarms.
    private bool IsJoiningAwakeCluster => _hasStartedBesideOthers && _ports.Format?.FormatAtOpening < StoreFormats.WithSleeping;

    /// <summary>Notes that another silo serves while this one starts. This one then reads the awake ledgers before it joins.</summary>
    public void NoteServingSilo() => _hasStartedBesideOthers = true;

    /// <summary>True for a shard that needs no leader while it is idle.</summary>
    public bool MaySleep(ShardKey shard) => LedgersSleep && Find(shard.Ledger) is { Shards: 1 };

    /// <summary>The shard, if it is led here and is neither waking nor falling asleep.</summary>
    public Shard? FindLed(ShardKey shard)
    {
        lock (_lock)
        {
            return _led.GetValueOrDefault(shard)?.Shard is { IsInTransition: false } led ? led : null;
        }
    }

    /// <summary>The led shards, those of <see cref="AlarmWatch.ListUnstored"/>, and whether ledgers sleep here.</summary>
    public (LedShard[] Heads, bool Sleeps) ListRecent()
    {
        // In this order: a shard is remembered before it falls asleep.
        var led = LedStatus;
        return Alarms is { IsOn: true } ? ([.. led, .. Alarms.ListUnstored()], true) : (led, false);
    }

    /// <summary>A ledger in this silo's copy of the directory; null if the copy lacks it, or if there is none.</summary>
    public LedgerInfo? FindListed(LedgerName ledger) =>
        FindFollowed(ShardKey.Directory)?.Standby.FindListed(ledger) ?? FindLed(ShardKey.Directory)?.FindListed(ledger);

    // Reading all ledgers instead may take more memory than there is, so the start waits for the alarms.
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
                await Task.Delay(LookPeriod, _ports.SiloTime, cancellationToken);
            }
        }
    }

    // The silo that is to lead a ledger wakes it at a limited rate. It reads ahead only what it would take from a silo that serves.
    private bool NeedsStandby(ShardKey armed) =>
        (_cluster.HasJoined ? _cluster.IsLedElsewhere(armed) : _hasStartedBesideOthers) && Find(armed.Ledger) is not null;

    private static IEnumerable<ShardKey> ShardsOf(LedgerInfo ledger) =>
        Enumerable.Range(0, ledger.Shards).Select(number => new ShardKey(ledger.Name, number));

    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2110, Level = LogLevel.Warning, Message = "The alarms cannot be read, so the start waits: {Reason}")]
    private static partial void LogAlarmsUnreadable(ILogger log, string reason);
}
