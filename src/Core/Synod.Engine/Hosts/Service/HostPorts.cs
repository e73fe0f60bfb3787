using Synod.Engine.Ports;
using Synod.Engine.Repair;

namespace Synod.Engine.Hosts;

/// <summary>The store, key and clocks that a process gives the engine, whether it is a server, a silo or a read replica.</summary>
/// <param name="Acceptors">The store's acceptors.</param>
/// <param name="Index">The shards' index, as this process stores it.</param>
/// <param name="Signer">The signer of checkpoints.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The ledgers' clock.</param>
/// <param name="OriginPrefix">
/// The prefix of all shards' origins, which are the names of their logs in checkpoints (docs/reference/formats.md, "Checkpoint").
/// </param>
public record HostPorts(
    IStoreAcceptors Acceptors, IShardIndex Index, ICheckpointSigner Signer, IEntropy Entropy, TimeProvider Time, string OriginPrefix)
{
    /// <summary>Creates the ports for acceptors that never change. Each is a function that opens it for a shard, or null if lost.</summary>
    public HostPorts(
        IReadOnlyList<Func<ShardKey, IAcceptor>?> acceptors, IShardIndex index, ICheckpointSigner signer, IEntropy entropy,
        TimeProvider time, string originPrefix)
        : this(
            new FixedAcceptors(acceptors.Count, (number, shard) => acceptors[number - 1]?.Invoke(shard)), index, signer, entropy, time,
            originPrefix)
    {
    }

    /// <summary>
    /// The clock for timeouts between processes; <see cref="Time"/> by default. Silos set the real clock, because they start and fail in
    /// real time even when a user's test has stopped the ledgers' clock.
    /// </summary>
    public TimeProvider ProcessTime { get => field ?? Time; init; }

    /// <summary>Stores the newest checkpoints next to the acceptors' votes; null if the index is itself stored with the votes.</summary>
    public ICheckpointLog? Checkpoints { get; init; }

    /// <summary>The store's declared format, which says which versions can open it; null for a store that declares none.</summary>
    public IStoreFormat? Format { get; init; }

    /// <summary>The ports for repairing damaged or missing votes; null for a store without repair.</summary>
    public RepairPorts? Mending { get; init; }

    /// <summary>
    /// Asks the read replicas whether one of them was promoted and has replaced this store; null for a store without read replicas.
    /// </summary>
    public IReplicaProbe? ReplicaProbe { get; init; }

    /// <summary>The witnesses that cosign the service's checkpoints; null for a service that has none.</summary>
    public IWitnesses? Witnesses { get; init; }

    /// <summary>The consortia that the store is a member of; null for a host that cannot be a member.</summary>
    public IMemberships? Memberships { get; init; }

    /// <summary>Reads the current warnings about the store, for operators.</summary>
    public Func<IReadOnlyList<string>> Warnings { get; init; } = () => [];
}
