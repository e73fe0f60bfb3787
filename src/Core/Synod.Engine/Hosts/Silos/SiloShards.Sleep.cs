using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <content>
/// Decides which shards a silo keeps open when idle ledgers may sleep, that is, be closed. It keeps the shards that never sleep, and those
/// that are awake according to the last poll of the alarms, the stored rows that say when a ledger must be woken.
/// </content>
internal sealed partial class SiloShards
{
    // For this long after an idle ledger was reopened, its standby does not count as lagging. The standby starts only at the next poll of
    // which ledgers are open.
    private static readonly TimeSpan TimeForStandby = TimeSpan.FromMinutes(2);

    // True if another silo was already serving when this one started.
    private volatile bool _hasStartedBesideOthers;

    /// <summary>
    /// Polls the alarms, which are the stored rows that say when a ledger must be woken. Null unless the option that lets ledgers sleep is
    /// set.
    /// </summary>
    public AlarmWatch? Alarms => _parts.Alarms;

    /// <summary>The summary of all ledgers, from this silo's copy of the ledger list; null while the silo has no copy.</summary>
    public LedgerCensus? Census => FindFollowed(ShardKey.Directory)?.Standby.Census ?? FindLed(ShardKey.Directory)?.Census;

    /// <summary>The standbys that are behind, without those of idle ledgers that were just reopened.</summary>
    public IEnumerable<ShardStandby> Lagging => CopyUnderLock(() => _standbys.Values)
        .Where(one => one.Standby.IsBehind && !(one.WokenAt is { } at && Time.GetElapsedTime(at) < TimeForStandby))
        .Select(one => one.Standby);

    // True if this silo leaves idle ledgers closed ("asleep"), and opens only the others.
    private bool LedgersSleep => Alarms is not null;

    /// <summary>
    /// Records that another silo is serving while this one starts. This silo then reads the open ledgers that will be assigned to it before
    /// it joins.
    /// </summary>
    public void NoteServingSilo() => _hasStartedBesideOthers = true;

    /// <summary>
    /// Returns true if a shard may sleep, that is, be closed and have no leader while it is idle. Only a ledger with a single shard can
    /// sleep.
    /// </summary>
    public bool MaySleep(ShardKey shard) => LedgersSleep && Find(shard.Ledger) is { Shards: 1 };

    /// <summary>Returns a shard that this silo leads; null if it is not led here, or is just being opened, or closed as idle.</summary>
    public Shard? FindLed(ShardKey shard)
    {
        lock (_lock)
        {
            return _led.GetValueOrDefault(shard)?.Shard is { IsInTransition: false } led ? led : null;
        }
    }

    /// <summary>
    /// Returns the head (newest height and hash) of each shard that is led here. It adds the heads of shards that were closed as idle, as
    /// long as those are not stored yet (<see cref="AlarmWatch.ListUnstored"/>). Also returns whether this silo closes idle ledgers.
    /// </summary>
    public (LedShard[] Heads, bool Sleeps) ListRecent()
    {
        // Read the led shards first, and the unstored heads second. An idle shard's head is added to the unstored heads before the shard
        // closes. So in this order, a shard that closes meanwhile is in at least one of the two.
        var led = LedStatus;
        return Alarms is not null ? ([.. led, .. Alarms.ListUnstored()], true) : (led, false);
    }

    /// <summary>
    /// Looks up a ledger in this silo's copy of the ledger list; null if the ledger is not listed, or the silo has no copy.
    /// </summary>
    public LedgerInfo? FindListed(LedgerName ledger) =>
        FindFollowed(ShardKey.Directory)?.Standby.FindListed(ledger) ?? FindLed(ShardKey.Directory)?.FindListed(ledger);

    // Learns at the silo's start which ledgers to open, by reading the alarms: the stored rows that say when a ledger must be woken. It
    // retries until it succeeds, because the alternative of opening all ledgers may take more memory than there is.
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
                await Task.Delay(CheckPeriod, Time, cancellationToken);
            }
        }
    }

    // Returns true if an open ledger needs a standby on this silo. Before this silo has joined, it does if another silo is serving, since
    // this silo may take the ledger over. After joining, it does if another silo leads the ledger. The ledgers that this silo should lead
    // get no standby, and are instead opened at a limited rate.
    private bool NeedsStandby(ShardKey armed) =>
        (_cluster.HasJoined ? _cluster.IsLedElsewhere(armed) : _hasStartedBesideOthers) && Find(armed.Ledger) is not null;

    private static IEnumerable<ShardKey> ShardsOf(LedgerInfo ledger) =>
        Enumerable.Range(0, ledger.Shards).Select(number => new ShardKey(ledger.Name, number));

    /// <seealso href="docs/operate/runbooks.md#a-start-waits"/>
    [LoggerMessage(EventId = 2110, Level = LogLevel.Warning, Message = "The alarms cannot be read, so the start waits: {Reason}")]
    private static partial void LogAlarmsUnreadable(ILogger log, string reason);
}
