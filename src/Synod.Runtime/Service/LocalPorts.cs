namespace Synod.Runtime;

/// <summary>The dependencies that the embedded runtime needs from its host.</summary>
/// <param name="Acceptors">
/// For each acceptor, in the order of their numbers: a function that returns that acceptor for a given shard, or null if the acceptor is
/// lost.
/// </param>
/// <param name="Index">The shards' index on disk.</param>
/// <param name="Signer">The signer of checkpoints.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The clock.</param>
/// <param name="OriginPrefix">
/// The prefix of all shards' origins, which are the names of their logs in checkpoints (docs/reference/formats.md, "Checkpoint").
/// </param>
public sealed record LocalPorts(
    IReadOnlyList<Func<ShardKey, IAcceptor>?> Acceptors,
    IShardIndex Index,
    ICheckpointSigner Signer,
    IEntropy Entropy,
    TimeProvider Time,
    string OriginPrefix)
{
    /// <summary>Creates the dependencies for a store whose acceptors may change. <see cref="Acceptors"/> is then empty.</summary>
    public LocalPorts(
        IStoreAcceptors store, IShardIndex index, ICheckpointSigner signer, IEntropy entropy, TimeProvider time, string originPrefix)
        : this([], index, signer, entropy, time, originPrefix) => Store = store;

    /// <summary>The acceptors of the store.</summary>
    public IStoreAcceptors Store
    {
        get => field ?? new FixedAcceptors(Acceptors.Count, (number, shard) => Acceptors[number - 1]?.Invoke(shard));
        private init;
    }

    /// <summary>Stores the newest checkpoints next to the acceptors' votes; null if the index is itself stored with the votes.</summary>
    public ICheckpointLog? Checkpoints { get; init; }

    /// <summary>The store's declared format; null for a store that declares none.</summary>
    public IStoreFormat? Format { get; init; }

    /// <summary>The dependencies for repairing damaged votes; null for a store without repair.</summary>
    public MendingPorts? Mending { get; init; }

    /// <summary>
    /// Asks the read replicas whether one of them was promoted and has replaced this store; null for a store without read replicas.
    /// </summary>
    public IFollowerProbe? Followers { get; init; }

    /// <summary>The witnesses that cosign the service's checkpoints; null for a service that has none.</summary>
    public IWitnesses? Witnesses { get; init; }

    /// <summary>The consortia that the store is a member of; null for a host that cannot be a member.</summary>
    public IMemberships? Memberships { get; init; }

    /// <summary>Warnings about the store, for operators.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Reads the warnings that come and go while the ledgers run.</summary>
    public Func<IReadOnlyList<string>> PassingWarnings { get; init; } = () => [];
}
