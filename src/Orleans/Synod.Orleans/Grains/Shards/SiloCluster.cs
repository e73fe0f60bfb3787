using Microsoft.Extensions.Hosting;

namespace Synod.Grains;

/// <summary>
/// Implements <see cref="ISiloCluster"/> with Orleans, so that <see cref="SiloShards"/> can look up the placement and activate shard
/// grains.
/// </summary>
internal sealed class SiloCluster(IGrainFactory grains, ShardLocations places, SiloReadiness readiness, IHostApplicationLifetime host)
    : ISiloCluster
{
    public bool HasJoined => readiness.NotJoined is null;

    public bool IsDemoted => places.Demoted.Contains(places.Here);

    public bool HasOthers => places.HasOthers;

    public bool MayHaveOthers => places.MayHaveOthers;

    public object Layout => places.Layout;

    public Task Moved => places.Moved;

    public bool Holds(ShardKey shard) => places.IsHeldHere(shard.ToString());

    public bool Leads(ShardKey shard) => places.Here.Equals(places.LeaderOf(shard.ToString()));

    public bool IsLedElsewhere(ShardKey shard) =>
        places.IsActive && places.LeaderOf(shard.ToString()) is { } leader && !leader.Equals(places.Here);

    public Task ActivateAsync(ShardKey shard, CancellationToken cancellationToken) =>
        grains.GetGrain<IShardGrain>(shard.ToString())
            .CallAsync(new OperationCall<bool>(new VisitShard()), confirmed: 0, cancellationToken);

    public Task RunAsync(Func<Task> work) => Task.Run(async () =>
    {
        ShardTracing.BeginBackground();
        await work();
    });

    public void ReportStart(string message) => readiness.Starting(message);

    public void Leave() => host.StopApplication();
}

/// <summary>Starts and stops <see cref="SiloShards"/> with its silo.</summary>
internal sealed class ShardStages(SiloShards shards, ISiloCluster cluster, ClusterPorts ports)
    : ILifecycleParticipant<ISiloLifecycle>
{
    public void Participate(ISiloLifecycle observer)
    {
        ports.ListenToVotes(shards.HearAcceptor);
        ports.Access?.CountIn(shards.Memory);

        // Read the shards in a stage before the silo becomes active, since no calls are routed to it until then.
        observer.Subscribe(nameof(SiloShards), ServiceLifecycleStage.ApplicationServices, ReadAsync, shards.EndAsync);

        // At shutdown this stage stops first, so the shards finish their work while this silo can still host their slot grains.
        observer.Subscribe(nameof(SiloShards), ServiceLifecycleStage.Active, WatchAsync, shards.DrainAsync);
    }

    private Task ReadAsync(CancellationToken cancellationToken) => shards.ReadAsync(cluster.Holds, cancellationToken);

    private Task WatchAsync(CancellationToken cancellationToken)
    {
        shards.Watch();
        return Task.CompletedTask;
    }
}
