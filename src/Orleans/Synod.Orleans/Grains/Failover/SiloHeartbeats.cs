using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Riok.Mapperly.Abstractions;
using Synod.Grains.Surrogates;

namespace Synod.Grains;

/// <summary>
/// The failure detector of a silo. It exchanges heartbeats with other silos, so that shards leave a failed silo long before Orleans
/// declares that silo dead.
/// </summary>
/// <remarks>
/// The <see cref="FailoverRule"/> makes the decisions, and this class does its I/O. In each tick it gives the rule the health of this
/// silo's shards, sends the heartbeats that are due, and passes the demoted silos to <see cref="ShardLocations"/>.
/// </remarks>
internal sealed partial class SiloHeartbeats
{
    // The silo counts as idle only after this many ticks without a new block in the cluster. A lack of calls on this silo does not show
    // that the cluster is idle: a client may send all payments to the leader's silo, and the other silos then see only the new blocks.
    private const int TicksUntilIdle = 50;

    private static readonly TimeProvider Time = ClusterPorts.SiloTime;

    private readonly IGrainFactory _grains;
    private readonly LedgerSilos _silos;
    private readonly ShardLocations _places;
    private readonly SiloShards _shards;
    private readonly SiloReadiness _readiness;
    private readonly ClusterPorts _ports;
    private readonly ProcessClock _clock;
    private readonly TimeSpan _acceptorTimeout;
    private readonly BackgroundTasks _background;
    private readonly ILogger _log;
    private readonly TimeSpan _tick;
    private readonly string _address;
    private readonly MemoryReports _reports = new(Time);
    private readonly Lock _lock = new();

    // The heartbeats in flight, each with its recipient.
    private readonly ConcurrentDictionary<Task, string> _unanswered = new();

    // All guarded by _lock.
    private readonly FailoverRule _rule;
    private (long Revision, Demotion[] Demoted) _applied = (0, []);
    private (IReadOnlyList<SiloAddress> Active, string[] Others) _view = ([], []);
    private QuorumProbe? _quorum;
    private bool _isShortOfMemory;
    private (Timestamp Time, long Ticks) _newestBlock;

    public SiloHeartbeats(
        IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, SiloReadiness readiness, ClusterPorts ports,
        ProcessClock clock, ShardOptions options, BackgroundTasks background, ILogger<SiloHeartbeats> log)
    {
        _grains = grains;
        _clock = clock;
        _silos = silos;
        _places = places;
        _shards = shards;
        _readiness = readiness;
        _log = log;
        _ports = ports;
        _acceptorTimeout = options.AcceptorTimeout;
        _background = background;
        _tick = ports.FailoverAfter / FailoverRule.MinTimeout;
        _address = silos.Here.ToParsableString();
        _rule = new FailoverRule(_address, _tick);
        places.Called = ResumeTicks;
        shards.Memory.FindStandby = shard => _reports.Find(places.StandbyOf(shard.ToString()));
        shards.Memory.FindLeader = shard => _reports.Find(places.LeaderOf(shard.ToString()));
    }

    /// <summary>Why a load balancer should avoid this silo; null if there is no reason.</summary>
    public UnavailableException? Unavailable => Read(rule => rule switch
    {
        { ToReportUnready: [var silent, ..] } => ShardLocations.NotReached(SiloAddress.FromParsableString(silent)),
        { IsDemoted: true, IsStandingBy: false, IsSlow: true } =>
            new(UnavailableReason.Starting, "The process is stalled most of the time."),
        _ => null,
    });

    /// <summary>A warning for each demoted silo, which names the silo and the reason.</summary>
    public IEnumerable<string> Warnings => Read(rule => rule.Demoted).Select(Describe);

    /// <summary>
    /// The warnings about demoted silos that hold up a rolling update. Demotions for lack of memory are omitted, because the update may be
    /// what gives the silo more memory.
    /// </summary>
    public IEnumerable<string> Gaps => Read(rule => rule.Demoted).Where(one => one.Cause is not DemotionCause.OutOfMemory).Select(Describe);

    /// <summary>
    /// The current timeout: how long a peer may be silent before this silo demotes it. It grows while this silo is short of CPU time.
    /// </summary>
    public TimeSpan Limit => Read(rule => rule.TimeoutTicks) * _tick;

    /// <summary>
    /// True if this silo exchanges heartbeats only with its neighbours on the <see cref="SiloRing"/>, as in a large cluster, and all is
    /// well: every neighbour responds, and this silo has not lost its shards for lacking a majority of the acceptors.
    /// </summary>
    public bool IsSettledOnRing => Read(rule => rule is { IsOnRing: true, MissesNeighbour: false, IsLeftOut: false });

    /// <summary>True while a heartbeat to a silo is in flight.</summary>
    public bool Awaits(SiloAddress silo) => _unanswered.Select(call => call.Value).Contains(silo.ToParsableString());

    /// <summary>Processes another silo's heartbeat, and returns this silo's heartbeat as the response.</summary>
    public Heartbeat Answer(Heartbeat beat)
    {
        _clock.Note(beat.NewestBlock);
        _reports.Note(beat.Memory);
        _shards.NoteHeartbeat();
        Change(rule => rule.Adopt(beat));
        ResumeTicksIfNeeded();
        return Read(BeatOf);
    }

    public Task RunAsync(CancellationToken stop) => MemoryShortage.OutlastAsync(() => BeatAsync(stop), Time);

    private async Task BeatAsync(CancellationToken stop)
    {
        var last = Time.GetTimestamp();
        var skipped = TimeSpan.Zero;
        while (!stop.IsCancellationRequested)
        {
            var now = Time.GetTimestamp();
            await _background.TryRoundAsync(BackgroundWork.Cluster, "The silo could not send its heartbeats, and tries again.", () =>
            {
                // Only an active silo ticks. A silo that is leaving keeps its last list of demoted silos, to route the requests that it
                // still serves.
                if (_readiness.NotJoined is null && _silos.IsActive)
                {
                    Tick(Time.GetElapsedTime(last, now), skipped);
                }

                return Task.CompletedTask;
            });
            last = now;
            skipped = await PauseAsync(stop);
        }
    }

    private static string Describe(Demotion demotion) =>
        $"{SiloAddress.FromParsableString(demotion.Silo).Endpoint} is demoted, and leads no shard. {demotion.Reason}";

    private T Read<T>(Func<FailoverRule, T> read)
    {
        lock (_lock)
        {
            return read(_rule);
        }
    }

    private Heartbeat BeatOf(FailoverRule rule) => rule.Beat(Time.GetUtcNow()) with
    {
        NewestBlock = _clock.NewestBlock,
        Memory = _shards.Memory.ReportAs(_address, _isShortOfMemory),
    };

    private void Tick(TimeSpan sinceLast, TimeSpan skipped)
    {
        var active = _silos.Active;
        var health = _shards.Health;
        lock (_lock)
        {
            if (!ReferenceEquals(_view.Active, active))
            {
                _view = (active, [.. active.Where(silo => !silo.Equals(_silos.Here)).Select(silo => silo.ToParsableString())]);
                _reports.KeepOnly(_view.Others);
            }

            _isShortOfMemory = health.IsShortOfMemory;
            _resumeSignal = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var newest = _clock.NewestBlock;
            _newestBlock = (newest, newest == _newestBlock.Time ? _newestBlock.Ticks + 1 : 0);
            var isIdle = !_places.ForgetCalls() && _newestBlock.Ticks >= TicksUntilIdle;

            // After a pause that has skipped ticks, report this silo as not idle, so that it sends a heartbeat now. The pause counts as
            // skipped ticks, and not as a delay from overload.
            health = health with { QuorumWait = _quorum?.Wait ?? TimeSpan.Zero, IsIdle = isIdle && skipped == TimeSpan.Zero };
            if (skipped > _tick)
            {
                _rule.Skipped((int)Math.Round(skipped / _tick) - 1);
                sinceLast -= skipped - _tick;
            }

            _rule.Suspect(Array.ConvertAll(_places.TickCalls(), silo => silo.ToParsableString()));
            _rule.Tick(_view.Others, _ports.HasSharedStorage ? health.Excuse(_acceptorTimeout) : health, sinceLast);
            Apply(_rule.IsBeatDue);
            _quorum = _rule.NeedsQuorumProbe ? _quorum ?? new QuorumProbe(_ports.Acceptors, _acceptorTimeout, Time) : null;
            _quorum?.Ask();
            _maySkipTicks = isIdle && _rule.MaySkipTicks && health.LongestTurn <= _tick;
        }
    }

    private void Change(Action<FailoverRule> change)
    {
        lock (_lock)
        {
            change(_rule);
            if (_applied.Revision != _rule.Revision)
            {
                Apply(isBeatDue: false);
            }
        }
    }

    private void Apply(bool isBeatDue)
    {
        // Send the heartbeats before changing the placement, so that other silos are sent the new list of demoted silos before any call
        // that was routed by that list.
        var beat = BeatOf(_rule);
        var recipients = _rule.Recipients(isBeatDue, isListNew: _applied.Revision != _rule.Revision);

        // Send a report of low memory to all silos, and not only to neighbours: any silo may lead a shard whose standby is here.
        var tellsAll = isBeatDue && (_isShortOfMemory || _shards.Memory.IsTight);
        foreach (var silo in tellsAll ? recipients.Union(_view.Others) : recipients)
        {
            _ = SendAsync(silo, beat, timeout: 4 * _rule.TimeoutTicks * _tick);
        }

        _places.Avoid(
            [.. _rule.Demoted.Select(one => SiloAddress.FromParsableString(one.Silo)), .. Announced()],
            [.. _rule.ToRefuseCallsFor.Select(SiloAddress.FromParsableString)]);
        foreach (var demotion in _rule.Demoted.Except(_applied.Demoted).Where(one => one.Cause is not DemotionCause.JustStarted))
        {
            LogDemoted(Describe(demotion), (_rule.TimeoutTicks * _tick).TotalSeconds);
        }

        var returned = _applied.Demoted.Select(one => one.Silo).Except(_rule.Demoted.Select(one => one.Silo));
        foreach (var silo in returned.Where(silo => _silos.Active.Contains(SiloAddress.FromParsableString(silo))))
        {
            LogReturned(silo);
        }

        _applied = (_rule.Revision, _rule.Demoted);
    }

    private async Task SendAsync(string silo, Heartbeat beat, TimeSpan timeout)
    {
        using var late = new CancellationTokenSource(timeout, Time);
        var start = Time.GetTimestamp();

        // The caller holds the lock, so the await below yields even if the call fails at once.
        var call = _grains.GetGrain<ISiloGrain>(silo).BeatAsync(beat, late.Token);
        _unanswered[call] = silo;
        await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        _unanswered.TryRemove(call, out _);
        if (call.IsCompletedSuccessfully)
        {
            var answer = await call;
            _clock.Note(answer.NewestBlock);
            _reports.Note(answer.Memory);
            Change(rule => rule.Answered(silo, answer, Time.GetElapsedTime(start), Time.GetUtcNow()));
        }
        else if (!late.IsCancellationRequested)
        {
            Change(rule => rule.Failed(silo));
        }
    }

    /// <summary>A silo is demoted, and leads no shard.</summary>
    /// <seealso href="docs/operate/cluster.md#node-failures"/>
    [LoggerMessage(EventId = 2101, Level = LogLevel.Warning, Message = "{Demotion} The limit here is {Seconds:0.0} s.")]
    private partial void LogDemoted(string demotion, double seconds);

    [LoggerMessage(EventId = 2102, Level = LogLevel.Information, Message = "{Silo} is no longer demoted.")]
    private partial void LogReturned(string silo);
}

[GenerateSerializer, Alias("synod.Heartbeat")]
internal readonly record struct HeartbeatSurrogate(
    long Version, string[] Silos, string[] Reasons, bool CanTakeOver, DateTimeOffset Clock, Timestamp NewestBlock,
    string[]? OutageSilos, int[]? OutageNumbers, int[]? OutageStages, string? Sender, long StateLimit, long StateBytes,
    bool IsShortOfMemory);

[RegisterConverter, Mapper]
internal sealed partial class HeartbeatConverter : IGeneratedConverter<Heartbeat, HeartbeatSurrogate>
{
    public Heartbeat FromSurrogate(HeartbeatSurrogate surrogate) => Map(
        surrogate,
        list: new(surrogate.Version, [.. surrogate.Silos.Zip(surrogate.Reasons, (silo, reason) => new Demotion(silo, reason))]),
        memory: surrogate.Sender is { } sender
            ? new(sender, surrogate.StateLimit, surrogate.StateBytes) { IsShort = surrogate.IsShortOfMemory }
            : null,
        outages:
        [
            .. (surrogate.OutageSilos ?? []).Zip(surrogate.OutageNumbers ?? [], surrogate.OutageStages ?? [])
                .Select(one => new SiloOutage(one.First, one.Second, (OutageStage)one.Third)),
        ]);

    [MapperRequiredMapping(RequiredMappingStrategy.Target)]
    private partial Heartbeat Map(HeartbeatSurrogate surrogate, Demotions list, MemoryReport? memory, IReadOnlyList<SiloOutage> outages);

    public HeartbeatSurrogate ToSurrogate(Heartbeat value) => new(
        value.List.Version, [.. value.List.Silos.Select(one => one.Silo)], [.. value.List.Silos.Select(one => one.Reason)],
        value.CanTakeOver, value.Clock, value.NewestBlock,
        [.. value.Outages.Select(one => one.Silo)], [.. value.Outages.Select(one => one.Number)],
        [.. value.Outages.Select(one => (int)one.Stage)], value.Memory?.Silo, value.Memory?.Limit ?? 0, value.Memory?.Bytes ?? 0,
        value.Memory?.IsShort ?? false);
}
