using System.Collections.Concurrent;
using Orleans.Storage;

namespace Synod.Grains;

/// <summary>The external dependencies of Synod's grains, such as storage, signing key and clock. The silo's host provides them.</summary>
/// <param name="Index">The shards' indexes, as this silo stores them.</param>
/// <param name="Signer">Signs the checkpoints.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The ledger's clock.</param>
/// <param name="OriginPrefix">
/// The prefix of each shard's origin, the name of its log in checkpoints (docs/reference/formats.md, "Checkpoint").
/// </param>
public sealed record ClusterPorts(
    StoreAcceptors Acceptors, IShardIndex Index, ICheckpointSigner Signer, IEntropy Entropy, TimeProvider Time, string OriginPrefix)
{
    private readonly ConcurrentDictionary<int, IGrainStorage?> _lateStorages = [];

    /// <summary>Identifies the store. All silos of a cluster must have the same value, and a silo with another value is refused.</summary>
    public required string Store { get; init; }

    /// <summary>
    /// The grain storages through which slot grains write votes, by acceptor number. It has only the acceptors that existed when the silo
    /// started.
    /// </summary>
    public IReadOnlyDictionary<int, IGrainStorage> SlotStorages { get; init; } = new Dictionary<int, IGrainStorage>();

    /// <summary>
    /// Creates the grain storage of an acceptor that was added after the silo started. If it returns null, shards write that acceptor's
    /// votes directly, without slot grains.
    /// </summary>
    public Func<int, IGrainStorage?> CreateLateSlotStorage { get; init; } = _ => null;

    /// <summary>Stores the shards' newest checkpoints, in addition to their votes; null if the store keeps no checkpoints.</summary>
    public ICheckpointLog? Checkpoints { get; init; }

    /// <summary>The store's record of its last backup; null for a store that keeps no such record.</summary>
    public IBackupNote? BackupNote { get; init; }

    /// <summary>Asks the read replicas whether one of them was promoted; null for a store that has no read replicas.</summary>
    public IFollowerProbe? Followers { get; init; }

    /// <summary>The client for the witnesses that cosign checkpoints; null for a service that has none.</summary>
    public IWitnesses? Witnesses { get; init; }

    /// <summary>The cluster's API keys and rate limits; null for a cluster without access control.</summary>
    public AccessControl? Access { get; init; }

    /// <summary>
    /// Reads and raises the store format, which says which versions can open the store; null for a store that declares no format.
    /// </summary>
    public IStoreFormat? Format { get; init; }

    /// <summary>The dependencies that the repair of damaged or missing votes needs; null for a store that is not repaired.</summary>
    public MendingPorts? Mending { get; init; }

    /// <summary>
    /// Registers a listener for the votes of the acceptor on this silo's node. Does nothing if the silo has no acceptor of its own.
    /// </summary>
    public Action<VoteListener> ListenToVotes { get; init; } = _ => { };

    /// <summary>Reads the warnings about the store, for operators.</summary>
    public Func<IReadOnlyList<string>> Warnings { get; init; } = () => [];

    /// <summary>The failover timeout: a silo that responds to no heartbeat for this long is demoted.</summary>
    public TimeSpan FailoverAfter { get; init; } = FailoverLimit.Default;

    /// <summary>False if the silo publishes no gauge metrics.</summary>
    public bool HasGauges { get; init; } = true;

    /// <summary>The cache of blocks that all shards share.</summary>
    internal BlockCache Cache { get; } = new();

    /// <summary>The clock that all shards and standbys of this silo share.</summary>
    internal ProcessClock Clock { get; } = new(Time) { Id = Guid.NewGuid() };

    /// <summary>
    /// The real clock, for timeouts between silos. Silos start and fail in real time, even when a test has stopped the ledger's clock.
    /// </summary>
    internal static TimeProvider SiloTime => TimeProvider.System;

    /// <summary>The grain storage of an acceptor; null if its slots are not grains.</summary>
    internal IGrainStorage? SlotStorageOf(int acceptor) =>
        SlotStorages.GetValueOrDefault(acceptor) ?? _lateStorages.GetOrAdd(acceptor, CreateLateSlotStorage);

    /// <summary>Returns the subset of these ports that <see cref="SiloShards"/> needs.</summary>
    internal SiloPorts ToSiloPorts()
    {
        var readers = new AcceptorView(
            Acceptors, (number, shard) => Acceptors.VotesOf(number) is { } votes ? new VoteReader(shard, votes) : null);
        return new SiloPorts(Acceptors, new ShardPorts(readers, Index, Signer, Entropy, Time) { Clock = Clock }, SiloTime)
        {
            Format = Format,
            Mending = Mending,
            FailoverAfter = FailoverAfter,
            ReplaysAtOnce = Environment.ProcessorCount,
            HasGauges = HasGauges,
        };
    }
}
