using System.Globalization;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;

namespace Synod.Grains;

/// <summary>
/// The grain that places, activates and drains a shard. The logic is in <see cref="Shard"/>, whose loop and calls run on the thread pool.
/// </summary>
/// <remarks>
/// <para>
/// Small calls reach an active shard without this grain, through <see cref="ShardLinks"/>. The grain passes on all others. It is
/// reentrant, so that no call waits for the response to another.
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
    BackgroundTasks background, IGrainFactory grains, ILoggerFactory logs, LeaderMemory memory, LocalShards local, ShardLinks links)
    : Grain, IShardGrain, IShardActivation, IDisposable
{
    private readonly ILogger<ShardGrain> _log = logs.CreateLogger<ShardGrain>();
    private readonly CancellationTokenSource _end = new();
    private readonly CancellationTokenSource _leaving = new();
    private ShardKey? _taken;
    private Shard? _shard;
    private ShardEndpoint? _endpoint;
    private Task _loop = Task.CompletedTask;
    private Task _keeper = Task.CompletedTask;
    private CheckpointSaver? _checkpoints;
    private LocalInbox? _inbox;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var key = ParseKey(this.GetPrimaryKeyString());
        var info = key == ShardKey.Directory ? new LedgerInfo(key.Ledger, 1, default) : silo.Find(key.Ledger);
        info ??= await AskLedgerAsync(key.Ledger, cancellationToken);
        if (info.IsDeleted || silo.IsDeleted(key.Ledger))
        {
            // Activate without a shard, so that each call is refused. Throwing here would make Orleans log an error.
            return;
        }

        _taken = key;
        var standby = await silo.TakeAsync(key, this);
        Lead(parts.CreateLeader(info, key.Number, Acceptors(key), standby), info.Layout);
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

    public Task<object?> CallAsync(IShardCall call, ulong confirmed, CancellationToken cancellationToken) => _endpoint is { } endpoint
        ? OnPool.RunAsync(() => call.ExecuteAsync(endpoint, confirmed, cancellationToken))
        : RefuseAsDeletedAsync(call);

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

    private void Lead(Shard shard, ShardLayout layout)
    {
        var end = _end.Token;
        _shard = shard;
        _loop = OnPool.RunDetachedAsync(() => shard.RunLoopAsync(end));
        IdRegister? register = null;
        var (shards, together) = layout;
        if (shards > 1)
        {
            var all = AllShardsOf(shard, shards);
            var info = new LedgerInfo(shard.Key.Ledger, shards, default) { Together = together };
            var ledger = new LedgerShards(info, all, options, ports.Time);
            _keeper = RunUntilLeavingAsync(BackgroundWork.Holds, stop => ledger.KeepHoldsAsync(shard, logs.CreateLogger<Shard>(), stop));
            register = shard.Key.Number == 0 ? new IdRegister(all, options, ClusterPorts.SiloTime) : null;
        }

        if (ports.Checkpoints is { } log)
        {
            _checkpoints = new CheckpointSaver(shard, log, ports.Time);
            _ = RunUntilLeavingAsync(BackgroundWork.Checkpoints, _checkpoints.RunAsync);
        }

        silo.Lead(shard, _loop, _checkpoints);
        var endpoint = new ShardEndpoint(shard, register, AskLedgerAsync, silo, fencing, memory, options, ports.Time);
        _endpoint = endpoint;
        _inbox = new LocalInbox((call, confirmed) => call.ExecuteAsync(endpoint, confirmed, CancellationToken.None));
        local.Add(shard.Key.ToString(), _inbox);
        _ = ReportAsync(shard);
        if (shard.Sleep is { } sleep)
        {
            _ = EndAfterSleepAsync(sleep);
        }
    }

    private Task RunUntilLeavingAsync(BackgroundWork work, Func<CancellationToken, Task> loop)
    {
        var leaving = _leaving.Token;
        return OnPool.RunDetachedAsync(() => background.RunAsync(work, loop, leaving));
    }

    private void Return()
    {
        if (_inbox is not null)
        {
            local.Remove(_shard!.Key.ToString(), _inbox);
        }

        if (_taken is { } key)
        {
            silo.Return(key, this);
        }
    }

    // Commands are refused with results. Their sender would treat an exception as a lost response, and the outcome as unknown.
    private async Task<object?> RefuseAsDeletedAsync(IShardCall call)
    {
        DeactivateOnIdle();
        var refusal = UnavailableException.Deleted(ParseKey(this.GetPrimaryKeyString()).Ledger);
        return call switch
        {
            SubmitCall submit => new Submitted(await Shard.AnswerAll(submit.Commands, new CommandResult.Failed(refusal)), Time: null),
            UnreadableCall => call,
            _ => throw refusal,
        };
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
        var ledgerList = new RemoteShard(grains, places, ShardKey.Directory, options, _log) { Links = links };
        await ledgerList.RunAsync(ConfirmLeadership.Instance, cancellationToken);
        return await ledgerList.RunAsync(new FindLedger(ledger), cancellationToken) ?? throw new LedgerNotFoundException(ledger.Value);
    }

    /// <summary>Returns all shards of the ledger: the local object for this shard, and a proxy for each other one.</summary>
    private IShard[] AllShardsOf(Shard shard, int shards) =>
    [
        .. Enumerable.Range(0, shards).Select(number => number == shard.Key.Number
            ? (IShard)shard
            : new RemoteShard(grains, places, new ShardKey(shard.Key.Ledger, number), options, _log) { Links = links }),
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

    [LoggerMessage(
        EventId = 2107, Level = LogLevel.Information,
        Message = "Leads {Shard} at height {Height}, from a snapshot at {SnapshotHeight}, after {Ms:0} ms")]
    private partial void LogLeads(ShardKey shard, ulong height, ulong snapshotHeight, double ms);
}
