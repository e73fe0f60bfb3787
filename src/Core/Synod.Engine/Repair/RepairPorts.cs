using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>One of a store's acceptors, as repair accesses it.</summary>
/// <param name="Votes">The acceptor's vote store; null if the acceptor is lost.</param>
/// <param name="IsOwn">True if this process repairs the acceptor. False if it is on another node, which checks and repairs it.</param>
public sealed record RepairedAcceptor(int Number, ISlotStore? Votes, bool IsOwn = true);

/// <summary>The ports that <see cref="VoteRepair"/> needs from its host.</summary>
/// <param name="Acceptors">
/// Returns the acceptors that the store has now. It must return an empty list, which pauses repair, while a majority of them may lack a
/// chosen block, as during a change of the acceptors.
/// </param>
/// <param name="Notes">Saves the progress of the scrub, the weekly verification of stored votes.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The node's clock.</param>
public sealed record RepairPorts(Func<IReadOnlyList<RepairedAcceptor>> Acceptors, ICheckNotes Notes, IEntropy Entropy, TimeProvider Time)
{
    /// <summary>
    /// True if the scrub, the weekly verification of stored votes, reads every record. It is false for a store in which reading costs
    /// money, where the scrub only looks for missing records.
    /// </summary>
    public bool ChecksRecords { get; init; } = true;

    /// <summary>Saves the progress of a change of the acceptors across restarts; null if the progress is not saved.</summary>
    public ICopyNotes? CopyNotes { get; init; }

    /// <inheritdoc cref="ClusterNode.WhyNotVoting"/>
    public UnavailableException? WhyNotVoting => Node?.WhyNotVoting;

    /// <summary>
    /// The cluster node whose acceptor is repaired; null if the store is not on nodes. A node knows the heights of all chains, and fetches
    /// its missed votes itself.
    /// </summary>
    internal ClusterNode? Node { get; private init; }

    /// <summary>The store's acceptors, used to notice when their set changes; null if the set is fixed.</summary>
    internal IStoreAcceptors? Store { get; private init; }

    /// <summary>Creates the ports for a process that repairs all acceptors of a store.</summary>
    public static RepairPorts Of(StoreAcceptors store, ICheckNotes notes, IEntropy entropy, TimeProvider time) =>
        new(() => BaseOf(store, _ => true), notes, entropy, time) { Store = store };

    /// <summary>Creates the ports for a cluster node, which repairs only its own acceptor. The node must have started.</summary>
    public static RepairPorts Of(ClusterNode machine, ICheckNotes notes, IEntropy entropy, TimeProvider time) =>
        new(() => BaseOf(machine.Acceptors, number => number == machine.Description.Place), notes, entropy, time)
        {
            Node = machine,
            Store = machine.Acceptors,
        };

    private static RepairedAcceptor[] BaseOf(StoreAcceptors store, Func<int, bool> isOwn) =>
        store.Plan is { Stage: not ChangeStage.Binding } plan
            ? [.. plan.Acceptors.Select(place => new RepairedAcceptor(place.Number, store.VotesOf(place.Number), isOwn(place.Number)))]
            : [];
}
