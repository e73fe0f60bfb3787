using System.Globalization;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Manages the shards that are open on this silo: those that it leads, and those that it follows as a standby in order to lead them next.
/// </summary>
/// <remarks>
/// A failover is fast only if the next leader already has the shard's state. So a starting silo reads its shards before it becomes active.
/// After that, a check runs each second and after each demotion. It starts and ends standbys, activates the shards that this silo should
/// lead, and deactivates those that have moved away. Orleans is behind <see cref="ISiloCluster"/>, so the simulator runs this class too.
/// </remarks>
internal sealed partial class SiloShards : IDisposable
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ClosingPause = TimeSpan.FromMilliseconds(20);

    private readonly ISiloCluster _cluster;
    private readonly HostParts _parts;
    private readonly StandbySettings _settings;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _replays;
    private readonly RivalWatch _rivals;

    private readonly Lock _lock = new();

    // Guarded by _lock. A shard is never in both dictionaries.
    private readonly Dictionary<ShardKey, Led> _led = [];
    private readonly Dictionary<ShardKey, RunningStandby> _standbys = [];

    // The deleted ledgers that were closed. Guarded by _lock.
    private readonly HashSet<LedgerName> _closed = [];

    // The newest call that activates each shard. Used only by the periodic check.
    private readonly Dictionary<ShardKey, Task> _waking = [];

    private readonly ShardGauges? _gauges;
    private volatile Dictionary<LedgerName, LedgerInfo> _ledgers = [];
    private Task _watching = Task.CompletedTask;
    private int _failures;

    public SiloShards(ISiloCluster cluster, HostParts parts, StandbySettings settings)
    {
        _cluster = cluster;
        _parts = parts;
        _settings = settings;
        _replays = new SemaphoreSlim(settings.ReplaysAtOnce);
        _log = parts.Logs.CreateLogger<SiloShards>();
        _rivals = new RivalWatch(Time, _log);
        _majority = new AcceptorCheck(parts.Ports.Acceptors, parts.Options.AcceptorTimeout, Time);
        Repair = parts.CreateRepair(() => LedHere);
        if (settings.HasGauges)
        {
            _gauges = new ShardGauges(() => LedHere, () => StandbysHere, () => cluster.IsDemoted) { Memory = Memory };
        }
    }

    /// <summary>Counts and limits the state of the shards that are led or followed here.</summary>
    public StateMemory Memory => _parts.Memory;

    /// <summary>Repairs the votes of the shards; null for a store that is not repaired.</summary>
    public VoteRepair? Repair { get; }

    /// <summary>The shards that are led here, without those that are just being opened, or closed as idle.</summary>
    public IReadOnlyList<Shard> LedHere =>
        CopyUnderLock(() => _led.Values.Select(led => led.Shard).OfType<Shard>().Where(shard => !shard.IsInTransition));

    /// <summary>The status of the shards that are led here.</summary>
    public LedShard[] LedStatus => [.. LedHere.Select(shard => shard.Status)];

    /// <summary>The standbys that run on this silo.</summary>
    public IReadOnlyList<ShardStandby> StandbysHere => CopyUnderLock(() => _standbys.Values.Select(followed => followed.Standby));

    /// <summary>A health warning for each background task of the shards and their acceptors that is failing now.</summary>
    public IReadOnlyList<Trouble> Troubles => ProcessTroubles.Of(
        _parts.Ports.Acceptors, Repair,
        [.. LedHere.SelectMany(shard => shard.Troubles), .. StandbysHere.SelectMany(one => one.Troubles), .. _rivals.Troubles]);

    /// <summary>The state of the shards, for the <see cref="FailoverRule"/>.</summary>
    public ShardsHealth Health
    {
        get
        {
            var led = LedHere;
            var dropped = CopyUnderLock(() => _standbys.Values.Select(one => one.Standby).Where(standby => standby.IsOutOfMemory));
            return new ShardsHealth(
                led.Select(FailureOf).FirstOrDefault(why => why is not null),
                led.Select(shard => shard.TurnTime).DefaultIfEmpty().Max(),
                !Lagging.Any() && !led.Any(shard => _cluster.IsLedElsewhere(shard.Key)))
            {
                LacksMajority = _lacksMajority,
                IsShortOfMemory = dropped.Length > 0 || led.Any(shard => shard.IsOutOfMemory),
                HasLessRoomThanLeader = dropped.Any(standby => Memory.FindLeader(standby.Key) is not { IsShort: true }),
            };
        }
    }

    /// <summary>
    /// The largest difference between the ledger time of a shard that is led here and this node's clock; negative if the shard is behind.
    /// </summary>
    public TimeSpan AheadOfClock => LedHere.Select(shard => shard.AheadOfClock).DefaultIfEmpty().MaxBy(ahead => ahead.Duration());

    /// <summary>How many shards all ledgers have, as far as this silo has read the ledger list.</summary>
    public int Known => Census is { } census ? census.Count + census.Spread.Sum(ledger => ledger.Shards - 1) : 0;

    private TimeProvider Time => _parts.Ports.ProcessTime;

    /// <summary>Returns a ledger's entry in the ledger list; null if this silo has not read that entry yet.</summary>
    public LedgerInfo? Find(LedgerName ledger) => LedgersSleep ? FindListed(ledger) : _ledgers.GetValueOrDefault(ledger);

    /// <summary>
    /// Returns true if this silo knows that a ledger is deleted. Its shards must then not be opened, since a shard without votes would
    /// start a new chain.
    /// </summary>
    public bool IsDeleted(LedgerName ledger)
    {
        lock (_lock)
        {
            return _closed.Contains(ledger) || Find(ledger)?.IsDeleted == true;
        }
    }

    /// <summary>Ends the leaders and standbys of a deleted ledger permanently.</summary>
    public async Task CloseAsync(LedgerName ledger)
    {
        RunningStandby[] followed;
        lock (_lock)
        {
            _closed.Add(ledger);

            // Return early if the ledger is not open here. A starting silo closes every ledger that was ever deleted, and must not scan all
            // its shards for each.
            if (Find(ledger) is { } known && !ShardsOf(known).Any(key => _standbys.ContainsKey(key) || _led.ContainsKey(key)))
            {
                return;
            }

            followed = [.. _standbys.Values.Where(one => one.Standby.Key.Ledger == ledger)];
            Array.ForEach(followed, one => _standbys.Remove(one.Standby.Key));
        }

        await Task.WhenAll(followed.Select(one => one.EndAsync()));
        while (!_stopping.IsCancellationRequested)
        {
            var left = CopyUnderLock(() => _led.Where(one => one.Key.Ledger == ledger));
            if (left.Length == 0)
            {
                return;
            }

            // Skip activations that are still starting. A later iteration ends them.
            foreach (var (_, led) in left.Where(one => one.Value.Shard is not null))
            {
                led.End("The ledger was deleted.");
            }

            await Task.Delay(ClosingPause, Time);
        }
    }

    /// <summary>Passes a leader's blocks to the shard's standby, if it is followed here.</summary>
    /// <returns>True if the standby gets the blocks from this silo's acceptor anyway.</returns>
    public bool Hear(ShardKey shard, ulong first, ReadOnlyMemory<byte>[] blocks) => FindFollowed(shard)?.HearLeader(first, blocks) == true;

    /// <summary>Passes a vote of this silo's own acceptor to the shard's standby, if it is followed here.</summary>
    public void HearAcceptor(ShardKey shard, ulong height, ReadOnlyMemory<byte> block) => FindFollowed(shard)?.HearAcceptor(height, block);

    /// <summary>Stops following a shard that this silo is about to lead.</summary>
    /// <returns>Its standby, for the leader to start from; null if there was none.</returns>
    public async Task<ShardStandby?> TakeAsync(ShardKey key, IShardActivation leader)
    {
        RunningStandby? followed;
        lock (_lock)
        {
            if (_closed.Contains(key.Ledger))
            {
                throw UnavailableException.Deleted(key.Ledger);
            }

            _led[key] = new Led(leader);
            _standbys.Remove(key, out followed);
        }

        if (followed is null)
        {
            return null;
        }

        await followed.DisposeAsync();
        return followed.Standby;
    }

    /// <summary>Registers a shard's running leader, after its activation has called <see cref="TakeAsync"/>.</summary>
    public void Lead(Shard shard, Task loop, CheckpointSaver? checkpoints)
    {
        lock (_lock)
        {
            if (_led.TryGetValue(shard.Key, out var led))
            {
                _led[shard.Key] = led with { Shard = shard, Loop = loop, Checkpoints = checkpoints };
            }
        }
    }

    /// <summary>Records that the shard is no longer led here.</summary>
    public void Return(ShardKey key, IShardActivation leader)
    {
        lock (_lock)
        {
            if (_led.TryGetValue(key, out var led) && led.Leader == leader)
            {
                _led.Remove(key);
            }
        }
    }

    /// <summary>
    /// Starts the standbys of the shards that will be assigned to this silo, and waits until they have read their chains. It calls no other
    /// silo, and may be called again.
    /// </summary>
    public async Task ReadAsync(Func<ShardKey, bool> isHeld, CancellationToken cancellationToken)
    {
        Follow(ShardKey.Directory);
        await FirstReadsAsync(cancellationToken);
        await PollFirstAsync(cancellationToken);
        await ApplyPlacementAsync(isHeld);
        await FirstReadsAsync(cancellationToken);
    }

    /// <summary>Starts the periodic check, which opens and closes shards as the placement changes.</summary>
    public void Watch() => _watching = _cluster.RunAsync(() => MemoryShortage.OutlastAsync(WatchAsync, Time));

    /// <summary>Stops the periodic check, and lets the shards that are led here finish their work.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        _stopping.Cancel();
        await _watching;
        var led = CopyUnderLock(() => _led.Values);

        // The checkpoints are saved while the shards still answer.
        await Task.WhenAll(led.Select(shard => shard.Checkpoints?.KeepAsync() ?? Task.CompletedTask));
        Array.ForEach(led, shard => shard.Shard?.Drain());
        await Task.WhenAll(led.Select(shard => shard.Loop)).WaitAsync(cancellationToken);
    }

    /// <summary>Ends the standbys.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        RunningStandby[] all;
        lock (_lock)
        {
            all = [.. _standbys.Values];
            _standbys.Clear();
        }

        await Task.WhenAll(all.Select(followed => followed.EndAsync())).WaitAsync(cancellationToken);
    }

    public void Dispose()
    {
        _gauges?.Dispose();
        _stopping.Dispose();
        _replays.Dispose();
    }

    // Returns the failure for which this silo should demote itself, or null. A lack of memory counts only if the standby's silo is not
    // short of memory too. A shard that fits nowhere would otherwise demote each silo in turn.
    private string? FailureOf(Shard shard) =>
        shard.IsOutOfMemory && Memory.FindStandby(shard.Key) is not { IsShort: true } ? Demotion.OutOfMemory : shard.Failure;

    private RunningStandby? FindFollowed(ShardKey shard)
    {
        lock (_lock)
        {
            return _standbys.GetValueOrDefault(shard);
        }
    }

    // Returns a shard that is led here. Unlike FindLed, it also finds one that is just being opened, or closed as idle.
    private Shard? FindLeader(ShardKey shard)
    {
        lock (_lock)
        {
            return _led.GetValueOrDefault(shard)?.Shard;
        }
    }

    private T[] CopyUnderLock<T>(Func<IEnumerable<T>> read)
    {
        lock (_lock)
        {
            return [.. read()];
        }
    }

    private async Task FirstReadsAsync(CancellationToken cancellationToken)
    {
        var all = CopyUnderLock(() => _standbys.Values);
        var reads = Task.WhenAll(all.Select(followed => followed.FirstRead));
        while (await Task.WhenAny(reads, Task.Delay(ReportPeriod, Time, cancellationToken)) != reads)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var late = all.Where(followed => !followed.FirstRead.IsCompleted).ToArray();
            var heights = late.Take(4).Select(
                one => one.Standby.Chain.Progress?.TrimEnd('.')
                    ?? string.Create(CultureInfo.InvariantCulture, $"{one.Standby.Key} is at block {one.Standby.Height}"));
            var stall = late.Select(one => one.Stall).FirstOrDefault(why => why is not null);
            var progress = $"{string.Join(", ", heights)}. {stall}".TrimEnd();
            _cluster.ReportStart($"The silo reads {late.Length} of {all.Length} shards before it joins: {progress}");
            LogReading(_log, late.Length, all.Length, progress);
        }
    }

    private async Task WatchAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            var moved = _cluster.Moved;
            await _parts.Background.TryRoundAsync(
                BackgroundWork.Cluster, "The silo could not check its shards, and will retry.", CheckAsync);
            await moved.WaitAsync(CheckPeriod, Time, _stopping.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task CheckAsync()
    {
        await ApplyPlacementAsync(_cluster.Holds);
        ActivateOwnShards();
        NoteMoves();
        ConfirmAfterMove();
        LookForRivals();
        LeaveIfDiskFails();
        LookAtMajority();
    }

    /// <summary>Activates the shards that this silo should lead, but for which it still runs only a standby.</summary>
    private void ActivateOwnShards()
    {
        if (!_cluster.HasJoined)
        {
            return;
        }

        Array.ForEach([.. _waking.Where(call => call.Value.IsCompleted)], call => _waking.Remove(call.Key));
        foreach (var key in CopyUnderLock(() => _standbys.Keys).Where(_cluster.Leads))
        {
            if (!_waking.ContainsKey(key))
            {
                _waking[key] = WakeAsync(key);
            }
        }
    }

    // Failures are ignored: the shard keeps its standby, so the next check tries again.
    private async Task WakeAsync(ShardKey key) => await _cluster.ActivateAsync(key, _stopping.Token)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    /// <summary>
    /// Makes the silo leave the cluster if it keeps failing to write the index of a shard that it leads, and no demotion has moved that
    /// shard away. Leaving is safe: no vote depends on the index disk, and other silos have their own.
    /// </summary>
    private void LeaveIfDiskFails()
    {
        Shard? failed;
        lock (_lock)
        {
            // Only a failure of the local store counts. Leaving would not cure a lost majority, which has another inner exception, or a
            // damaged record, which needs an operator.
            failed = _led.Values.Select(led => led.Shard).FirstOrDefault(
                shard => shard?.Unavailable?.InnerException is StoreException { IsOfBlobs: false } and not CorruptRecordException
                    && !_cluster.IsLedElsewhere(shard.Key));
        }

        // Wait long enough for a demotion, which costs less than leaving. The time that a demotion takes grows with the failover timeout.
        var maxFailures = Math.Max(5, (int)(4 * _settings.FailoverAfter / CheckPeriod));
        _failures = failed is null ? 0 : _failures + 1;
        if (_failures == maxFailures && _cluster.HasOthers)
        {
            LogLeaving(_log, failed!.Key, failed.Unavailable?.Message);
            _cluster.Leave();
        }
    }

    /// <summary>Starts following the shards assigned to this silo, and gives up those assigned to others.</summary>
    private async Task ApplyPlacementAsync(Func<ShardKey, bool> isHeld)
    {
        if (!LedgersSleep)
        {
            await ReadLedgersAsync();
        }

        var held = ListHeld(isHeld).Append(ShardKey.Directory).ToHashSet();
        RunningStandby[] left;
        Led[] moved;
        lock (_lock)
        {
            Invariant.Require(!_standbys.Keys.Any(_led.ContainsKey), "A shard is never both led and followed.");
            Invariant.Require(!_standbys.Keys.Any(key => _closed.Contains(key.Ledger)), "A closed ledger has no standby.");

            // Skip activations that are still starting. A later check ends them.
            moved = [.. _led.Where(led => led.Value.Shard is not null && _cluster.IsLedElsewhere(led.Key)).Select(led => led.Value)];
            var foreign = _standbys.Keys.Where(key => !held.Contains(key)).ToArray();
            left = [.. foreign.Select(key => _standbys[key])];
            Array.ForEach(foreign, key => _standbys.Remove(key));
        }

        foreach (var key in held)
        {
            Follow(key);
        }

        Array.ForEach(moved, led => led.End("Another silo leads the shard."));
        await Task.WhenAll(left.Select(followed => followed.EndAsync()));
    }

    // Refreshes the cached list of ledgers. Every silo leads or stands by for the ledger list, so this needs no call to another silo.
    private async Task ReadLedgersAsync()
    {
        ShardStandby? standby;
        Shard? leader;
        lock (_lock)
        {
            standby = _standbys.GetValueOrDefault(ShardKey.Directory)?.Standby;
            leader = _led.GetValueOrDefault(ShardKey.Directory)?.Shard;
        }

        var height = standby?.Height ?? leader?.Status.Height;
        if (height == _listedAt)
        {
            return;
        }

        try
        {
            var ledgers = standby?.Ledgers;
            if (ledgers is null && leader is not null)
            {
                ledgers = await leader.RunAsync(ListAllLedgers.Instance, CancellationToken.None);
            }

            if (ledgers is not null && ChangesIn(ledgers) > ChangesIn(_ledgers.Values))
            {
                _ledgers = ledgers.ToDictionary(ledger => ledger.Name);
            }

            _listedAt = height;
        }
        catch (UnavailableException)
        {
            // The ledger list's leader is unavailable now. The next check reads the list again.
        }

        // Tells which of two lists of ledgers is newer, by counting their creations and deletion steps, a number that only grows. A new
        // standby of the ledger list starts with an older list, which must not replace a newer one.
        static int ChangesIn(IEnumerable<LedgerInfo> ledgers) => ledgers.Sum(ledger => 1 + (ledger.Deletion?.Step ?? 0));
    }

    private void Follow(ShardKey key)
    {
        lock (_lock)
        {
            if (!_stopping.IsCancellationRequested && !_led.ContainsKey(key) && !_standbys.ContainsKey(key) && !IsDeleted(key.Ledger))
            {
                var ports = _parts.PortsOfReader(_settings.Readers) with { FirstSet = Find(key.Ledger)?.FirstSet ?? default };
                var standby = new ShardStandby(key, ports, _parts.Options, _parts.Logs.CreateLogger<ShardStandby>());
                _standbys[key] = new RunningStandby(standby, _replays, Time, _cluster.RunAsync, _log)
                {
                    WokenAt = _cluster.HasJoined && MaySleep(key) ? Time.GetTimestamp() : null,
                };
            }
        }
    }

    [LoggerMessage(EventId = 2108, Level = LogLevel.Information, Message = "Reading {Late} of {All} shards before joining: {Progress}")]
    private static partial void LogReading(ILogger log, int late, int all, string progress);

    /// <seealso href="docs/operate/runbooks.md#a-silo-has-left-the-cluster"/>
    [LoggerMessage(
        EventId = 2109, Level = LogLevel.Critical,
        Message = "The silo leaves the cluster, since {Shard} cannot keep its index here: {Reason}")]
    private static partial void LogLeaving(ILogger log, ShardKey shard, string? reason);

    private sealed record Led(IShardActivation Leader)
    {
        public Shard? Shard { get; init; }

        public Task Loop { get; init; } = Task.CompletedTask;

        public CheckpointSaver? Checkpoints { get; init; }

        public void End(string why)
        {
            // Drain the shard first. Orleans deactivates a grain only after its running calls, and until then the shard would compete with
            // the new leader.
            Shard?.Drain();
            Leader.Deactivate(why);
        }
    }
}
