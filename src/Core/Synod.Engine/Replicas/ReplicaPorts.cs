using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Replicas;

/// <summary>Everything that a read replica needs from its host (docs/operate/followers.md).</summary>
/// <param name="Sources">
/// The services from which the replica copies blocks, and whose histories it compares with its own. The preferred source comes first.
/// </param>
/// <param name="Votes">
/// The store of the replica's only acceptor, which may be a <see cref="BufferedVotes"/>. It must have an <see cref="IAlarmStore"/>. No
/// other process may add blocks to it.
/// </param>
/// <param name="Index">The replica's index.</param>
/// <param name="Notes">Stores the replica's checkpoints, and the evidence against sources that have lied.</param>
/// <param name="Signer">
/// The replica's own signing key. No chain uses it until the replica is promoted to a service that takes writes.
/// </param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The clock.</param>
public sealed record ReplicaPorts(
    IReadOnlyList<IBlockSource> Sources, ISlotStore Votes, IShardIndex Index, IReplicaNotes Notes, ICheckpointSigner Signer,
    IEntropy Entropy, TimeProvider Time)
    : HostPorts(StoreAcceptors.Fixed([Votes]), Index, Signer, Entropy, Time, OriginPrefix: "")
{
    /// <summary>
    /// A read replica with up to this many shards long-polls its source for each shard's next block. With more shards, it polls the
    /// source's list of all shards' heights instead. A source reserves room for this many waiting long polls.
    /// </summary>
    internal int MaxPolledShards { get; init; } = 64;

    /// <summary>
    /// The longest time between two comparisons of a shard with the source's. It applies if the read replica has too many shards to poll
    /// each one (see <see cref="MaxPolledShards"/>).
    /// </summary>
    internal TimeSpan MaxUncompared { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// How often the read replica compares the height and newest block hash of every ledger with the source's. It applies if the source
    /// closes idle ledgers (lets them sleep).
    /// </summary>
    internal TimeSpan MaxUncomparedAsleep { get; init; } = TimeSpan.FromDays(7);

    /// <summary>
    /// If the read replica has more than this many ledgers open, it closes the longest idle ones early. It applies only if the source
    /// closes idle ledgers too (lets them sleep).
    /// </summary>
    internal int MaxOpen { get; init; } = 1_000;

    /// <summary>
    /// If the read replica is a witness: the name under which it cosigns, and the storage for the checkpoints that it has cosigned.
    /// Otherwise null.
    /// </summary>
    public (string Name, ICosignedNotes Notes)? Witness { get; init; }

    /// <summary>
    /// True if the replica keeps and serves ledgers that the source has deleted. A replica that is a witness always keeps them.
    /// </summary>
    public bool KeepsDeleted { get; init; }
}
