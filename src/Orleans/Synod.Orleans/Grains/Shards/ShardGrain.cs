using System.Globalization;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Synod.Grains;

/// <summary>
/// The grain that hosts a shard. The logic is in <see cref="Shard"/>, whose loop runs on this activation's scheduler for the activation's
/// whole life.
/// </summary>
/// <remarks>
/// <para>
/// It is reentrant, so that callers can queue commands while the loop waits for acceptors. Otherwise no command could join the next block
/// until the previous caller had its response, and the loop itself would wait behind the callers.
/// </para>
/// <para>
/// While silos see the cluster differently, a shard may have a second activation, which is a second proposer. The two depose each other
/// until one is gone. Neither acknowledges a block that is not chosen.
/// </para>
/// <para>Activating it normally calls no other silo: it starts from the chain that this silo has read as the shard's standby.</para>
/// <para>
/// Orleans must not collect it as idle, since Orleans sees only calls and not the loop's work. It deactivates when its shard moves or was
/// closed as idle.
/// </para>
/// </remarks>
[GrainType(GrainTypes.Shard)]
[GrainDirectory(ComputedDirectory.Name)]
[Immovable]
[KeepAlive]
[Reentrant]
internal sealed partial class ShardGrain(
    ClusterPorts ports, HostParts parts, SiloShards silo, SiloFencing fencing, ShardLocations places, ShardOptions options,
    BackgroundTasks background, IGrainFactory grains, ILoggerFactory logs, LocalShards? local = null)
    : Grain, IShardGrain, IShardActivation, IDisposable
{
    private readonly ILogger<ShardGrain> _log = logs.CreateLogger<ShardGrain>();
    private readonly CancellationTokenSource _end = new();
    private readonly CancellationTokenSource _leaving = new();
    private ShardKey? _taken;
    private Shard? _shard;

    // The register that keeps transaction ids unique across shards. Null except in shard 0 of a ledger with several shards.
    private IdRegister? _register;
    private Task _loop = Task.CompletedTask;
    private Task _keeper = Task.CompletedTask;
    private CheckpointSaver? _checkpoints;
    private LocalInbox? _inbox;

    // The refusal for a call that arrives while an idle ledger is being closed. The caller retries, which activates the grain again.
    private static UnavailableException FallingAsleep => new(UnavailableReason.Draining, "The ledger is falling asleep.");

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // The call that activates this grain may carry a block height in its request context (see ConfirmedHeight). Remove that height, so
        // that the shard's loop does not inherit it.
        _ = ConfirmedHeight.Receive();
        var key = ParseKey(this.GetPrimaryKeyString());
        var info = key == ShardKey.Directory ? new LedgerInfo(key.Ledger, 1, default) : silo.Find(key.Ledger);
        info ??= await AskLedgerAsync(key.Ledger, cancellationToken);
        if (info.IsDeleted || silo.IsDeleted(key.Ledger))
        {
            // Activate without a shard, so that each call is refused. Throwing here would make Orleans log an error.
            return;
        }

        var (shards, together) = info.Layout;
        _taken = key;
        var standby = await silo.TakeAsync(key, this);
        _shard = parts.CreateLeader(info, key.Number, Acceptors(key), standby);
        _loop = _shard.RunLoopAsync(_end.Token);
        if (shards > 1)
        {
            var all = AllShardsOf(_shard, shards);
            var ledger = new LedgerShards(new LedgerInfo(key.Ledger, shards, default) { Together = together }, all, options, ports.Time);
            _keeper = background.RunAsync(
                BackgroundWork.Holds, stop => ledger.KeepHoldsAsync(_shard, logs.CreateLogger<Shard>(), stop), _leaving.Token);
            if (key.Number == 0)
            {
                _register = new IdRegister(all, options, ClusterPorts.SiloTime);
            }
        }

        if (ports.Checkpoints is { } log)
        {
            _checkpoints = new CheckpointSaver(_shard, log, ports.Time);
            background.Start(BackgroundWork.Checkpoints, _checkpoints.RunAsync, _leaving.Token);
        }

        silo.Lead(_shard, _loop, _checkpoints);
        _inbox = new LocalInbox(ExecuteAllAsync, TaskScheduler.Current);
        local?.Add(key.ToString(), _inbox);
        _ = ReportAsync(_shard);
        if (_shard.Sleep is { } sleep)
        {
            _ = EndAfterSleepAsync(sleep);
        }
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_inbox is not null)
        {
            await Task.WhenAny(_inbox.CloseAsync().WaitAsync(cancellationToken));
        }

        await _leaving.CancelAsync();
        if (_checkpoints is not null)
        {
            await _checkpoints.KeepAsync();
        }

        _shard?.Drain();
        try
        {
            await Task.WhenAll(_loop, _keeper).WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Waiting callers get "outcome unknown".
            await _end.CancelAsync();
        }

        Return();
    }

    public void Deactivate(string why) => GrainContext.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, why));

    public void Dispose()
    {
        // Unregister here too, because OnDeactivateAsync does not run if the silo is killed or the activation fails halfway.
        Return();
        _leaving.Cancel();
        _end.Cancel();
        _leaving.Dispose();
        _end.Dispose();
    }

    /// <exception cref="FormatException">The text is not a shard's key.</exception>
    public static ShardKey ParseKey(string text) =>
        text.Split('/') is [var ledger, var number]
            ? new ShardKey(LedgerName.Parse(ledger), int.Parse(number, NumberStyles.None, CultureInfo.InvariantCulture))
            : throw new FormatException($"'{text}' is not ledger/shard.");

    private void Return()
    {
        if (_inbox is not null)
        {
            local?.Remove(_shard!.Key.ToString(), _inbox);
        }

        if (_taken is { } key)
        {
            silo.Return(key, this);
        }
    }

    private UnavailableException RefuseAsDeleted()
    {
        DeactivateOnIdle();
        return UnavailableException.Deleted(ParseKey(this.GetPrimaryKeyString()).Ledger);
    }

    private DecoratedAcceptors Acceptors(ShardKey key)
    {
        var feed = new StandbyFeed(grains, places, key);
        return new DecoratedAcceptors(ports.Acceptors, (number, _) => Open(number) is { } one ? new FeedingAcceptor(one, feed) : null);

        // Opens an acceptor. It uses the injected grain factory: after a change of acceptors any thread may call this, and
        // Grain.GrainFactory throws outside an activation.
        IAcceptor? Open(int number)
        {
            if (ports.Votes.VotesOf(number) is not { } votes)
            {
                return null;
            }

            return ports.HasSlotGrains ? new GrainAcceptor(grains, key, number, votes) : ports.Votes.Open(number, key);
        }
    }

    // Asks the leader of the ledger list about a ledger that may have been created or deleted a moment ago. Its leadership is confirmed
    // first, since a deposed leader may have missed that change.
    private async Task<LedgerInfo> AskLedgerAsync(LedgerName ledger, CancellationToken cancellationToken)
    {
        var ledgerList = new RemoteShard(grains, places, ShardKey.Directory, options, _log);
        await ledgerList.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await ledgerList.RunAsync(new FindLedger(ledger), cancellationToken) ?? throw new LedgerNotFoundException(ledger.Value);
    }

    /// <summary>Returns all shards of the ledger: the local object for this shard, and a proxy for each other one.</summary>
    private IShard[] AllShardsOf(Shard shard, int shards) =>
    [
        .. Enumerable.Range(0, shards).Select(number => number == shard.Key.Number
            ? (IShard)shard
            : new RemoteShard(grains, places, new ShardKey(shard.Key.Ledger, number), options, _log) { Local = local }),
    ];

    private async Task EndAfterSleepAsync(ShardSleep sleep)
    {
        await _loop;
        if (sleep.IsClosed)
        {
            DeactivateOnIdle();
        }
    }

    private async Task ReportAsync(Shard shard)
    {
        try
        {
            var recovery = await shard.Recovered;
            LogLeads(shard.Key, recovery.Height, recovery.SnapshotHeight, recovery.Duration.TotalMilliseconds);
        }
        catch (UnavailableException)
        {
            // The shard did not recover. Nothing is logged here, since its responses to callers name the cause.
        }
    }

    /// <summary>
    /// Runs an operation on the shard. If the shard has written its final block, the ledger is being deleted. The ledger list is then asked
    /// whether the deletion is complete, and if so the operation is refused.
    /// </summary>
    private async Task<T> UseUnlessDeletedAsync<T>(Func<Shard, ValueTask<T>> use, CancellationToken cancellationToken, bool isUse = true)
    {
        var answer = await UseShardAsync(use, cancellationToken, isUse);
        if (_shard!.HasLastBlock && (await AskLedgerAsync(_shard.Key.Ledger, cancellationToken)).IsDeleted)
        {
            throw UnavailableException.Deleted(_shard.Key.Ledger);
        }

        return answer;
    }

    /// <summary>Calls the shard, and keeps it from being closed as idle during the call.</summary>
    private async Task<T> UseShardAsync<T>(Func<Shard, ValueTask<T>> use, CancellationToken cancellationToken, bool isUse = true)
    {
        var shard = _shard ?? throw RefuseAsDeleted();
        if (shard.Sleep is { } sleep && !sleep.TryBeginCall())
        {
            throw FallingAsleep;
        }

        try
        {
            await AwaitCurrentAsync(shard, ConfirmedHeight.Receive(), cancellationToken);
            return await ServiceAnswer.OfAsync(() => use(shard));
        }
        finally
        {
            shard.Sleep?.EndCall(isUse);
        }
    }

    // Waits until the shard has started, and has reached the height that its caller has had confirmed.
    private async ValueTask AwaitCurrentAsync(Shard shard, ulong confirmed, CancellationToken cancellationToken)
    {
        try
        {
            await shard.Started.WaitAsync(options.SubmitTimeout, ports.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The caller's call then fails with the reason.
        }

        if (confirmed > 0 && confirmed > shard.Status.Height)
        {
            await shard.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        }
    }

    [LoggerMessage(
        EventId = 2107, Level = LogLevel.Information,
        Message = "Leads {Shard} at height {Height}, from a snapshot at {SnapshotHeight}, after {Ms:0} ms")]
    private partial void LogLeads(ShardKey shard, ulong height, ulong snapshotHeight, double ms);
}
