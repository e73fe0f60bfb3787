using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Shards;
using Synod.Engine.Votes;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <summary>
/// The <see cref="LedgerService"/> of a single server or an embedding application. It runs every shard of every ledger as a loop in this
/// process, and calls the acceptors directly.
/// </summary>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "None of them holds anything to dispose of: no timer, no wait handle.")]
public sealed partial class LocalLedgers : LedgerService, IAsyncDisposable
{
    // How long a start waits for the other acceptors to repair the ledger that lists the read replicas.
    private static readonly TimeSpan RepairWait = TimeSpan.FromSeconds(30);

    private readonly HostParts _parts;
    private readonly HostPorts _ports;
    private readonly ShardOptions _options;
    private readonly CancellationTokenSource _crash = new();
    private readonly CancellationTokenSource _drained = new();
    private readonly CancellationTokenSource _draining = new();
    private readonly ConcurrentDictionary<LedgerName, OpenLedger> _ledgers = new();

    // The running loops that belong to no open ledger. Not a ConcurrentBag: its items are rooted in thread-local storage, which would keep
    // everything that they refer to alive.
    private readonly ConcurrentQueue<Task> _loops = [];
    private readonly ConcurrentDictionary<ShardKey, CheckpointSaver> _keepers = new();
    private readonly SemaphoreSlim _opening = new(1);
    private readonly Shard _ledgerList;
    private readonly AcceptorCheck _quorum;
    private readonly VoteRepair? _repair;
    private readonly Fencing? _fencing;
    private readonly CachedCall<UnavailableException?> _leadership;
    private readonly UnavailableException _starting = new(UnavailableReason.Starting, "The server is starting.");
    private volatile UnavailableException? _unavailable;
    private Task _repairLoop = Task.CompletedTask;

    /// <summary>Creates the service. It serves requests only after <see cref="StartAsync"/>.</summary>
    public LocalLedgers(HostPorts ports, ShardOptions options, ILoggerFactory logs)
    {
        _parts = new HostParts(ports, options, logs, new HostRole { Peers = new OtherServers(this) });
        _ports = ports;
        _options = options;
        _unavailable = _starting;
        _ledgerList = NewShard(new LedgerInfo(LedgerName.Directory, 1, default), 0);
        _repair = _parts.CreateRepair(() => Shards);
        _quorum = new AcceptorCheck(
            ports.Acceptors, options.AcceptorTimeout, ports.Time, number => _repair?.Lost.GetValueOrDefault(number));
        _leadership = new CachedCall<UnavailableException?>(ConfirmLeadershipAsync, ports.Time);
        _fencing = _parts.CreateFencing(() => LedHere.Prepend(_ledgerList), () => [], _ => Task.FromResult<LedgerService>(this));
    }

    /// <inheritdoc/>
    public override UnavailableException? Unavailable =>
        _fencing?.Fence
        ?? _unavailable
        ?? Shards.Select(shard => shard.Unavailable).FirstOrDefault(AffectsAllShards)
        ?? FindWhyNoWrites();

    /// <inheritdoc/>
    public override TimeSpan AheadOfClock => Shards.Select(shard => shard.AheadOfClock).MaxBy(ahead => ahead.Duration());

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings =>
    [
        .. Format.Warnings, .. _ports.Warnings().Union(Troubles.Select(trouble => trouble.Text)),
        .. Shards.SelectMany(shard => shard.Damage).Select(damage => damage.ToString()),
        .. Shard.WarnOfOutages(Shards), .. WebhookWarning.WarningsOf(Shards), .. StateMemory.Warnings,

        // Do not recommend --sleep-after to a server that can join a consortium, because such a server refuses the option.
        .. _ports.Memberships is null ? AdviseSleep(_ports.Acceptors, _options, Census) : [],
    ];

    /// <inheritdoc/>
    public override IReadOnlyList<Trouble> Troubles =>
    [
        .. ProcessTroubles.Of(_ports.Acceptors, _repair, Shards.SelectMany(shard => shard.Troubles)),
        .. Trouble.Of(BackgroundWork.Members, Lies), .. _fencing?.Troubles ?? [], .. DeletionTroubles, .. SleepTroubles,
        .. _parts.Background.Troubles,
    ];

    /// <inheritdoc/>
    public override ServiceRole? Role => _fencing?.Role;

    /// <inheritdoc/>
    public override IReadOnlyList<ReplicaReport> ReplicaReports => _fencing?.ReplicaReports ?? [];

    /// <inheritdoc/>
    public override Timeline TimelineOf(LedgerName ledger) =>
        FindConsortium(ledger)?.Read(state => state.Signers.Newest?.Timeline) is { IsFirst: false } own
            ? own
            : ShardOrigin.TimelineOf(_ports.OriginPrefix);

    /// <inheritdoc/>
    public override async ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        Unavailable
        ?? await _quorum.FindProblemAsync(cancellationToken)
        ?? await _leadership.Ask().Answer.WaitAsync(cancellationToken);

    /// <inheritdoc/>
    public override async ValueTask<ServiceStatus> StatusAsync(CancellationToken cancellationToken) => AddSleep(new([
        new ProcessStatus(ProcessStatus.Server, await CheckAsync(cancellationToken))
        {
            Copies = await _quorum.ReadAsync(cancellationToken),
            Warnings = Warnings,
            Mending = _repair?.Summaries ?? [],
            MissingVotes = _repair?.MissingVotes,
            Witnessed = Shard.SummarizeWitnesses(Shards),
            Disk = _ports.Index.Disk,
            Led = [.. Shards.Select(shard => shard.Status)],
        }])
    {
        Format = await Format.TryReadAsync(),
    });

    /// <summary>Measures and limits the memory that the state of all shards uses.</summary>
    public StateMemory StateMemory => _parts.Memory;

    /// <summary>
    /// The registry of the processes that serve this store, including this one; null if no other process can use the store.
    /// </summary>
    public IStoreProcesses? Processes { get; set; }

    /// <summary>All awake shards, starting with the shard of the ledger list.</summary>
    public IEnumerable<Shard> Shards => OpenShards.Where(shard => !shard.IsInTransition);

    /// <inheritdoc/>
    protected override ICheckpointSigner Signer => _ports.Signer;

    /// <inheritdoc/>
    protected internal override IShard LedgerList => _ledgerList;

    /// <inheritdoc/>
    protected override IEnumerable<Shard> LedHere =>
        _ledgers.SelectMany(ledger => ledger.Value.Shards).Where(shard => !shard.IsInTransition);

    /// <inheritdoc/>
    protected override LedgerShards LedgerListShards =>
        new(new LedgerInfo(LedgerName.Directory, 1, default), [_ledgerList], _options, _ports.Time);

    private IEnumerable<Shard> OpenShards => _ledgers.Values
        .OrderBy(l => l.Router.Info.Name.Value, StringComparer.Ordinal)
        .SelectMany(l => l.Shards)
        .Prepend(_ledgerList);

    private IEnumerable<Task> Loops => _loops.Concat(_ledgers.Values.SelectMany(ledger => ledger.Loops));

    /// <summary>Recovers the shards of all ledgers that cannot sleep, which keeps their previous leader from writing.</summary>
    /// <returns>How each shard was recovered, the ledger list's first.</returns>
    /// <exception cref="UnavailableException">A shard has a fault that needs an operator.</exception>
    public async Task<IReadOnlyList<KeyValuePair<ShardKey, ShardRecovery>>> StartAsync(CancellationToken cancellationToken)
    {
        // Start vote repair and the refresh of the acceptor plan (the record of which acceptors the store has) before the shards. A shard's
        // recovery may need repaired votes, or a plan that another process has written.
        _repairLoop = _repair is null
            ? Task.CompletedTask
            : _parts.Background.RunAsync(BackgroundWork.Mending, _repair.RunAsync, _drained.Token);
        RunUntilDrain(BackgroundWork.Change, stop => KeepAcceptorsAsync(
            _ports.Acceptors, _ports.Mending?.CopyNotes, _ports.Format is not null, _options, _ports.Entropy, _ports.Time,
            _parts.Logs.CreateLogger<Shard>(), stop));
        _loops.Enqueue(Run(_ledgerList, _drained.Token));
        await _ledgerList.Recovered.WaitAsync(cancellationToken);
        var sleep = await PrepareSleepAsync(cancellationToken);
        var ledgers = LetsLedgersSleep ? Census.AlwaysAwake : await _ledgerList.RunAsync(ListAllLedgers.Instance, cancellationToken);
        foreach (var info in ledgers.Where(ledger => !ledger.IsDeleted))
        {
            Open(info);
        }

        var recovered = new List<KeyValuePair<ShardKey, ShardRecovery>>();
        foreach (var shard in OpenShards)
        {
            try
            {
                // A shard that waits for memory, or for the repair of a vote, must not hold up the others.
                await shard.Started.WaitAsync(cancellationToken);
                if (shard.IsRecovered)
                {
                    recovered.Add(new(shard.Key, await shard.Recovered));
                }
            }
            catch (UnavailableException e) when (e.InnerException is CorruptRecordException damage && MayStartWithout(shard, damage))
            {
                // The log, the status and the shard's responses name the damage.
            }

            // Tell the process clock the time of the shard's newest block. A leader does that during its recovery, but a consortium's shard
            // does not.
            _parts.Clock.Note(shard.Read(state => state.HeadTimestamp));
        }

        // Marks the service as available, unless a drain has begun in the meantime.
        Interlocked.CompareExchange(ref _unavailable, null, _starting);
        RunUntilDrain(BackgroundWork.Sleep, stop => sleep?.RunAsync(_ports.Time, stop) ?? Task.CompletedTask);
        if (_ledgerList.Deletions.Count > 0)
        {
            WakeDeletions();
        }

        return recovered;
    }

    /// <summary>
    /// Polls the read replicas once, to check that none has replaced this store. A host calls it after the start, and before it accepts the
    /// first command.
    /// </summary>
    /// <exception cref="UnavailableException">Another store has taken this one's place, or the list of ledgers does not answer.</exception>
    public async Task AskReplicasAsync(CancellationToken cancellationToken)
    {
        var start = _ports.Time.GetTimestamp();
        var canRepair = _repair is not null && _ports.Acceptors.Plan.Acceptors.Count > 1;
        while (true)
        {
            try
            {
                if (_fencing is not null)
                {
                    await _fencing.AskAsync(cancellationToken);
                }

                ThrowIfUnavailable();
                return;
            }
            catch (UnavailableException e) when (canRepair && e == _fencing?.Blocked && _ports.Time.GetElapsedTime(start) < RepairWait)
            {
                // The ledger that lists the read replicas is damaged, so wait for its repair. Failing now would end the process and the
                // repair with it, and every later start would meet the same damage.
                await Task.Delay(_options.BackoffMax, _ports.Time, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Keeps polling the read replicas in the background, until the service shuts down, or learns that a replica has replaced it.
    /// </summary>
    /// <param name="time">The clock of the pauses.</param>
    /// <param name="fenced">
    /// Called with the reason if a read replica has replaced this process, after the attempt to record that in the ledgers.
    /// </param>
    public void WatchReplicas(TimeProvider time, Action<UnavailableException> fenced) =>
        RunUntilDrain(BackgroundWork.Fencing, async stop =>
        {
            if (_fencing is null)
            {
                return;
            }

            await _fencing.RunAsync(time, stop);
            if (_fencing.Fence is { } fence)
            {
                fenced(fence);
            }
        });

    /// <summary>
    /// Waits for the background work that continues after commands are answered: first the remaining shards' parts of cross-shard
    /// transactions, and then the requests to the acceptors that were slower than the majority.
    /// </summary>
    internal async Task WhenIdleAsync()
    {
        await Task.WhenAll(_ledgers.Values.Select(ledger => ledger.Router.Across.Background.WhenIdleAsync()));
        await Task.WhenAll(Shards.Select(shard => shard.AcceptorRequests.WhenIdleAsync()));
    }

    /// <summary>Shuts down gracefully: refuses new requests, finishes the waiting commands, takes snapshots, and stops all loops.</summary>
    public Task DrainAsync() => DrainAsync(new(UnavailableReason.Draining, "The server is shutting down."));

    /// <inheritdoc cref="DrainAsync()"/>
    /// <param name="why">The exception for new requests.</param>
    public async Task DrainAsync(UnavailableException why)
    {
        _unavailable = why;
        _draining.Cancel();
        await Task.WhenAll(_keepers.Values.Select(keeper => keeper.KeepAsync()));
        await _opening.WaitAsync();
        try
        {
            foreach (var shard in OpenShards)
            {
                shard.Drain();
            }
        }
        finally
        {
            _opening.Release();
        }

        await Task.WhenAll(Loops);
        _drained.Cancel();
        await _repairLoop;
    }

    /// <summary>Ends without draining. Unanswered commands have an unknown outcome, as after a crash.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_crash.IsCancellationRequested)
        {
            return;
        }

        // Cancels synchronously, since CancelAsync would use the thread pool.
        _crash.Cancel();
        _draining.Cancel();
        _drained.Cancel();
        await Task.WhenAll(Loops.Append(_repairLoop)).ContinueWith(
            static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Current);
    }

    /// <inheritdoc/>
    protected override LedgerShards? FindOpen(LedgerName name) =>
        _ledgers.TryGetValue(name, out var ledger) && !ledger.IsClosed ? ledger.Router : null;

    /// <inheritdoc/>
    protected internal override async Task<LedgerShards> OpenAsync(LedgerInfo info)
    {
        OpenLedger ledger;
        await _opening.WaitAsync();
        try
        {
            // Check under the lock: a shard that started after the drain would never be told to stop.
            ThrowIfUnavailable();
            ThrowIfDeleted(info.Name);
            ledger = Open(info);
        }
        finally
        {
            _opening.Release();
        }

        if (ledger.IsClosed)
        {
            // The ledger is falling asleep, or another process has taken it over. Wait for its loop, and open it again. Forget is called
            // here too, because a loop that ended before the ledger was added to _ledgers could not remove it.
            await Task.WhenAll(ledger.Loops);
            Forget(ledger.Shards[0]);
            if (ledger.Shards[0].IsDeposed)
            {
                await _ledgerList.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
            }

            return await OpenAsync(info);
        }

        if (ledger.Router.Shards[0] is WakingShard waking)
        {
            await waking.RunAsync(new VisitShard(), CancellationToken.None);
        }
        else
        {
            await Task.WhenAll(ledger.Shards.Select(s => s.Started));
        }

        return ledger.Router;
    }

    /// <inheritdoc/>
    protected override Task<LedShard[]> ListLedAsync() =>
        Task.FromResult(LedHere.Append(_ledgerList).Select(shard => shard.Status).ToArray());

    /// <inheritdoc/>
    protected override void ThrowIfUnavailable()
    {
        if ((_fencing?.Fence ?? _unavailable) is { } unavailable)
        {
            throw new UnavailableException(unavailable.Reason, unavailable.Message, unavailable);
        }
    }

    // True for a failure that affects the whole service. All shards use the same acceptors and are taken over by the same process, so such
    // a failure of one shard also applies to idle shards that have not noticed it yet.
    private static bool AffectsAllShards(UnavailableException? why) =>
        why is { Reason: UnavailableReason.NoQuorum or UnavailableReason.Fenced or UnavailableReason.Standby };

    // True if the server may start although this shard is damaged. It may not if the shard's index has blocks that the votes lack: the
    // whole store may then have been rolled back, which would also undo revocations of API keys. An index that is merely unreadable does
    // not suggest a rollback.
    private bool MayStartWithout(Shard shard, CorruptRecordException damage)
    {
        var hasDamagedIndex = shard.Damage.Any(found => found.Block is null);
        var isNeededForFencing = _options.SleepAfter is not null && shard.Key.Ledger == Census.OldestOpen?.Name;
        return damage.IsOfOneShard || (hasDamagedIndex && !isNeededForFencing && Census.Count > 1);
    }

    // Checks that this process still leads the ledger list. Without writes, a shard does not notice that another process has taken over.
    private async Task<UnavailableException?> ConfirmLeadershipAsync()
    {
        try
        {
            await _ledgerList.RunAsync(ConfirmLeadership.Instance, CancellationToken.None);
            return null;
        }
        catch (UnavailableException e)
        {
            return AffectsAllShards(e) ? e : null;
        }
    }

    private OpenLedger Open(LedgerInfo info) => _ledgers.GetOrAdd(info.Name, name =>
    {
        var shards = Enumerable.Range(0, info.Shards).Select(number => NewShard(info, number)).ToArray();
        var maySleep = shards[0].Sleep is not null;
        var ledger = new LedgerShards(info, maySleep ? [WakeOnCall(shards[0])] : (IReadOnlyList<IShard>)shards, _options, _ports.Time)
        {
            Log = _parts.Logs.CreateLogger<LedgerShards>(),
        };

        // The loop outlives the request that wakes the ledger, so it must not inherit that request's tracing context.
        using AsyncFlowControl? flow = maySleep ? ExecutionContext.SuppressFlow() : null;
        var end = CancellationTokenSource.CreateLinkedTokenSource(_drained.Token);
        var loops = new List<Task>();
        foreach (var shard in shards)
        {
            var loop = Run(shard, end.Token);
            loops.Add(maySleep ? ForgetAfterAsync(loop, shard) : loop);
            if (shards.Length > 1)
            {
                var log = _parts.Logs.CreateLogger<Shard>();
                _parts.Background.Start(BackgroundWork.Holds, stop => ledger.KeepHoldsAsync(shard, log, stop), end.Token);
            }
        }

        return new OpenLedger(ledger, shards, loops, end);
    });

    private Shard NewShard(LedgerInfo ledger, int number) => _parts.CreateLeader(ledger, number, _ports.Acceptors);

    private void RunUntilDrain(BackgroundWork work, Func<CancellationToken, Task> loop) =>
        _loops.Enqueue(_parts.Background.RunAsync(work, loop, _draining.Token));

    private Task Run(Shard shard, CancellationToken end)
    {
        var loop = shard.RunLoopAsync(_crash.Token);
        if (_ports.Checkpoints is { } log)
        {
            var keeper = new CheckpointSaver(shard, log, _ports.Time);
            _keepers[shard.Key] = keeper;
            _parts.Background.Start(BackgroundWork.Checkpoints, keeper.RunAsync, end);
        }

        return loop;
    }

    private sealed record OpenLedger(LedgerShards Router, IReadOnlyList<Shard> Shards, List<Task> Loops, CancellationTokenSource End)
    {
        public bool IsClosed => Shards[0].Sleep?.IsClosed == true;
    }
}
