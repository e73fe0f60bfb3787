using System.Text.Json.Serialization;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>The disk of one of several nodes that keep a store together (docs/operate/cluster.md).</summary>
/// <remarks>A write is durable when it returns. Any call may fail with a <see cref="StoreException"/>.</remarks>
public interface INodeDisk
{
    /// <summary>Replaces the node's description.</summary>
    ValueTask DescribeAsync(NodeDescription description);

    /// <summary>Makes the file of the described acceptor, unless it is there.</summary>
    ValueTask CreateVotesAsync(NodeDescription description, CancellationToken cancellationToken);

    /// <summary>Opens the file of the described acceptor, and closes that of an earlier one. A missing file is not made.</summary>
    /// <exception cref="CorruptRecordException">The file is missing or damaged.</exception>
    ValueTask<ISlotStore> OpenVotesAsync(NodeDescription description);

    /// <summary>Deletes the files of an earlier acceptor, if it has any here.</summary>
    ValueTask DeleteVotesAsync(int acceptor) => default;

    /// <summary>Reads the notes; null if there are none.</summary>
    ValueTask<NodeNotes?> ReadNotesAsync();

    /// <summary>Replaces the notes.</summary>
    ValueTask WriteNotesAsync(NodeNotes notes);
}

/// <summary>The nodes that this process can reach.</summary>
public interface INodePeers
{
    /// <summary>The node at an address.</summary>
    INodePeer At(string address);

    /// <summary>Reads an address that a person typed, and returns it as a description has it.</summary>
    /// <exception cref="AcceptorChangeException">It is not an address.</exception>
    string ReadAddress(string typed);
}

/// <summary>The node at one address, which may be this one.</summary>
/// <remarks>Any call may fail with a <see cref="StoreException"/>. A call may never return, so callers set a limit.</remarks>
public interface INodePeer
{
    /// <summary>Reads its description.</summary>
    ValueTask<NodeDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Reads the newest record in each shard that it has heard of an acceptor.</summary>
    ValueTask<IReadOnlyDictionary<ShardKey, VoteMark>> HeardAsync(string store, int acceptor, CancellationToken cancellationToken);

    /// <summary>As <see cref="HeardAsync"/>, but it may leave out the marks that an earlier answer had.</summary>
    /// <param name="position">That answer's <see cref="HeardChanges.Position"/>; null for all marks.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    async ValueTask<HeardChanges> HeardAfterAsync(string store, int acceptor, string? position, CancellationToken cancellationToken) =>
        new(await HeardAsync(store, acceptor, cancellationToken), null);

    /// <summary>Reads how far a change of the acceptors is; null unless this node carries it out.</summary>
    ValueTask<CopyNote?> ReadProgressAsync(string store, CancellationToken cancellationToken) => default;

    /// <summary>Its votes. Calls fail unless it has this acceptor of this store.</summary>
    ISlotStore VotesOf(string store, int acceptor);

    /// <summary>Makes it take a decided plan into its description, and delete the earlier acceptors that the plan has retired.</summary>
    ValueTask KeepPlanAsync(string store, AcceptorPlan plan, CancellationToken cancellationToken);

    /// <summary>Makes it create an empty acceptor for a requested plan that is not decided yet.</summary>
    ValueTask CreateAcceptorAsync(string store, int acceptor, AcceptorPlan requested, CancellationToken cancellationToken);
}

/// <summary>
/// The description of a node: the content of its <c>synod.json</c> (docs/reference/formats.md, "Store on cluster nodes").
/// </summary>
public sealed record NodeDescription
{
    /// <summary>The <see cref="Timeline"/> that begins with this store. All nodes take its id from the store's.</summary>
    public const string NewTimeline = "new";

    /// <summary>The format that the store's entries need: see <see cref="StoreFormats"/>.</summary>
    public required int Format { get; init; }

    /// <summary>The addresses of the nodes that had the first acceptors, in the order of their numbers.</summary>
    public required IReadOnlyList<string> Machines { get; init; }

    /// <summary>16 random bytes, in hex. They name this directory: an emptied one gets new ones.</summary>
    public required string Id { get; init; }

    /// <summary>The path of the signing key on this node.</summary>
    public required string Key { get; init; }

    /// <summary>The hash of the backup that the store began with, in hex; null if it began empty.</summary>
    public string? Backup { get; init; }

    /// <summary>The prefix of the shards' origins; null for the one that follows from the store's id.</summary>
    public string? Origin { get; init; }

    /// <summary>The id of the store's timeline, or <see cref="NewTimeline"/>; null if it was never set back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Timeline { get; init; }

    /// <summary>The store's id, 32 hex digits; null until the first start is complete.</summary>
    public string? Store { get; init; }

    /// <summary>The number of the node's acceptor, at first its place in the list; 0 if it has none, or no store yet.</summary>
    public int Place { get; init; }

    /// <summary>True if the acceptor of its place was made in this directory.</summary>
    public bool HasAcceptor { get; init; }

    /// <summary>The ids of the directories that the store began with; null if they are not known.</summary>
    public IReadOnlyList<string>? Founders { get; init; }

    /// <summary>How many acceptors the store began with, if it began as a single server's. Its files name that number.</summary>
    public int? FirstCount { get; init; }

    /// <summary>The newest plan that this node knows to be decided; null while the acceptors are those of the list.</summary>
    public AcceptorPlan? Plan { get; init; }

    /// <summary><see cref="Plan"/>, or the one that the list stands for.</summary>
    [JsonIgnore]
    public AcceptorPlan Acceptors => Plan ?? AcceptorPlan.First(Machines);
}

/// <summary>How far an acceptor has come in a shard. Its marks never go back, unless it has lost records.</summary>
/// <param name="Slot">The slot of its newest record.</param>
/// <param name="Round">The round of the ballot that it promised there.</param>
/// <param name="Proposer">The proposer of that ballot.</param>
/// <param name="HasVoted">True if it has voted on that ballot.</param>
public readonly record struct VoteMark(ulong Slot, uint Round, UInt128 Proposer, bool HasVoted)
{
    /// <summary>The mark of a record.</summary>
    public static VoteMark Of(Slot slot, SlotState state)
    {
        return new(slot.Number, state.Promised.Round, state.Promised.Proposer.Value, state.Vote?.Ballot == state.Promised);
    }

    /// <summary>True if an acceptor reaches this mark before the other one.</summary>
    public bool IsBefore(VoteMark other) =>
        (Slot, Round, Proposer, HasVoted).CompareTo((other.Slot, other.Round, other.Proposer, other.HasVoted)) < 0;
}

/// <summary>The marks that a node has heard of an acceptor since an earlier answer.</summary>
/// <param name="Position">Names this answer in the next request; null from a node that always sends all marks.</param>
public sealed record HeardChanges(IReadOnlyDictionary<ShardKey, VoteMark> Marks, string? Position);

/// <summary>The facts about votes that a node keeps across restarts. They may be a minute old.</summary>
/// <param name="Heard">For each number that an acceptor has had, from 1, its newest known record in each shard.</param>
/// <param name="Whole">For each shard, the slot up to which this node's acceptor has every vote.</param>
public sealed record NodeNotes(
    IReadOnlyList<IReadOnlyDictionary<ShardKey, VoteMark>> Heard, IReadOnlyDictionary<ShardKey, ulong> Whole);
