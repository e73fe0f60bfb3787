using Microsoft.Extensions.Logging;

namespace Synod.Grains;

/// <summary>Starts and stops the background loops of a silo, and hands their health warnings to <see cref="BackgroundTasks"/>.</summary>
internal sealed class SiloLoops(
    BackgroundTasks background, ClusterLedgers ledgers, SiloShards shards, SiloReadiness readiness, SiloHeartbeats heartbeats,
    SiloFencing fencing, ClusterPorts ports, ShardOptions options, SubscriptionMonitor subscriptions,
    ILogger<SiloLoops> log) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    // The lifecycle stage just before the silo reads its shards. Loops start here because that read may depend on them: it may need a loop
    // to repair a vote, or to open acceptors that were added since the silo started.
    private const int BeforeShards = ServiceLifecycleStage.ApplicationServices - 1;

    // The lifecycle stage just after the silo has read its shards. Fencing, which asks the read replicas whether one has replaced this
    // cluster, starts here because those replicas are registered in the shards.
    private const int AfterShards = ServiceLifecycleStage.ApplicationServices + 1;

    // A ledger with more blocks than this is never closed as idle, unless all silos share its index. It might otherwise be reopened on a
    // silo whose disk lacks its index, and the first caller would wait while the whole chain is replayed.
    private const ulong MaxBlocksReplayed = 10_000;

    private readonly List<CancellationTokenSource> _stops = [];

    public void Participate(ISiloLifecycle observer)
    {
        background.Watch(ReadTroubles);
        Add(observer, BeforeShards, BackgroundWork.Mending, stop => shards.Repair?.RunAsync(stop) ?? Task.CompletedTask);
        Add(observer, BeforeShards, BackgroundWork.Cluster, heartbeats.RunAsync);
        Add(observer, BeforeShards, BackgroundWork.Deletion, KeepDeletionsAsync);
        Add(observer, BeforeShards, BackgroundWork.Sleep, KeepSleepAsync);
        Add(observer, BeforeShards, BackgroundWork.Change, KeepAcceptorsAsync);
        Add(observer, AfterShards, BackgroundWork.Fencing, stop => fencing.RunAsync(ledgers, stop));
        Add(observer, AfterShards, BackgroundWork.Subscriptions, subscriptions.RunAsync);
        observer.Subscribe(nameof(SiloFencing), AfterShards, stop => fencing.Started.WaitAsync(stop));
    }

    // Cancels the loops here too, because a silo that failed to start is disposed of without being stopped.
    public void Dispose() => _stops.ForEach(stop => stop.Cancel());

    private void Add(ISiloLifecycle observer, int stage, BackgroundWork work, Func<CancellationToken, Task> loop)
    {
        var stop = new CancellationTokenSource();
        var running = Task.CompletedTask;
        _stops.Add(stop);
        observer.Subscribe($"{nameof(SiloLoops)}.{work}", stage, _ => StartAsync(), _ => StopAsync());

        Task StartAsync()
        {
            running = Task.Run(() => background.RunAsync(work, loop, stop.Token));
            return Task.CompletedTask;
        }

        async Task StopAsync()
        {
            await stop.CancelAsync();
            await running;
        }
    }

    private Trouble[] ReadTroubles() =>
    [
        .. shards.Troubles, .. fencing.Fencing?.Troubles ?? [], .. ledgers.DeletionTroubles, .. ledgers.SleepTroubles,
        .. subscriptions.Troubles,
    ];

    private Task KeepDeletionsAsync(CancellationToken stop) =>
        ledgers.KeepDeletionsAsync(after => readiness.Unavailable is null ? shards.DeletionsAfter(after) : null, stop);

    private Task KeepAcceptorsAsync(CancellationToken stop) => ledgers.KeepAcceptorsAsync(
        ports.Acceptors, ports.Mending?.CopyNotes, ports.Format is not null, options, ports.Entropy, ClusterPorts.SiloTime, log, stop);

    private async Task KeepSleepAsync(CancellationToken stop)
    {
        await readiness.Joined.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        await ledgers.KeepSleepAsync(ports.Index.OpensAnywhere ? ulong.MaxValue : MaxBlocksReplayed, ClusterPorts.SiloTime, log, stop);
    }
}
