using System.Text.Json.Serialization;
using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>The disk of one of several nodes that keep a store together (docs/operate/cluster.md).</summary>
/// <remarks>A write is durable when it returns. Any call may fail with a <see cref="StoreException"/>.</remarks>
public interface INodeDisk
{
    /// <summary>Replaces the node's description, which is its <c>synod.json</c>.</summary>
    ValueTask DescribeAsync(NodeDescription description);

    /// <summary>Creates the vote file of the acceptor that the given node description names, unless the file exists.</summary>
    ValueTask CreateVotesAsync(NodeDescription description, CancellationToken cancellationToken);

    /// <summary>
    /// Opens the vote file of the acceptor that the description names, and closes the file of this node's previous acceptor. It does not
    /// create a missing file.
    /// </summary>
    /// <exception cref="CorruptRecordException">The file is missing or damaged.</exception>
    ValueTask<ISlotStore> OpenVotesAsync(NodeDescription description);

    /// <summary>Deletes the files of a former acceptor, if this node has any.</summary>
    ValueTask DeleteVotesAsync(int acceptor) => default;

    /// <summary>Reads what this node has saved about how far each acceptor has voted; null if it has saved nothing.</summary>
    ValueTask<NodeNotes?> ReadNotesAsync();

    /// <summary>Replaces what this node has saved about how far each acceptor has voted.</summary>
    ValueTask WriteNotesAsync(NodeNotes notes);
}

/// <summary>The nodes that this process can reach.</summary>
public interface INodePeers
{
    /// <summary>The node at an address.</summary>
    INodePeer At(string address);

    /// <summary>Parses an address that an operator typed, and returns it in the form that a <see cref="NodeDescription"/> uses.</summary>
    /// <exception cref="AcceptorChangeException">It is not an address.</exception>
    string ReadAddress(string typed);
}

/// <summary>The node at one address, which may be this one.</summary>
/// <remarks>Any call may fail with a <see cref="StoreException"/>. A call may never return, so callers set a limit.</remarks>
public interface INodePeer
{
    /// <summary>Reads the node's description, which is the content of its <c>synod.json</c>.</summary>
    ValueTask<NodeDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Asks this peer how far it has seen the given acceptor vote: the acceptor's newest known record in each shard. A node asks this about
    /// its own acceptor, and compares the response with its vote file to find out whether it has lost votes.
    /// </summary>
    ValueTask<IReadOnlyDictionary<ShardKey, VoteMark>> HeardAsync(string store, int acceptor, CancellationToken cancellationToken);

    /// <summary>
    /// Asks this peer how far it has seen the given acceptor vote in each shard. Unlike <see cref="HeardAsync"/>, it is incremental: the
    /// peer may omit the shards for which it has nothing new since an earlier response.
    /// </summary>
    /// <param name="position">The <see cref="ObservedChanges.Position"/> of the earlier response; null to get all shards.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    async ValueTask<ObservedChanges> HeardAfterAsync(string store, int acceptor, string? position, CancellationToken cancellationToken) =>
        new(await HeardAsync(store, acceptor, cancellationToken), null);

    /// <summary>Reads the progress of a change of the acceptors; null unless this peer is the node that carries out the change.</summary>
    ValueTask<CopyNote?> ReadProgressAsync(string store, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Returns remote access to the peer's votes. Calls on the result fail unless the peer hosts the given acceptor of the given store.
    /// </summary>
    ISlotStore VotesOf(string store, int acceptor);

    /// <summary>
    /// Tells the peer to save a decided plan (the store's record of its acceptors) in its <see cref="NodeDescription"/>. The peer also
    /// deletes the acceptors that it hosted and that the plan has retired.
    /// </summary>
    ValueTask KeepPlanAsync(string store, AcceptorPlan plan, CancellationToken cancellationToken);

    /// <summary>Tells the peer to create an empty acceptor for a change of the acceptors that is requested but not decided yet.</summary>
    ValueTask CreateAcceptorAsync(string store, int acceptor, AcceptorPlan requested, CancellationToken cancellationToken);
}

/// <summary>
/// The description of a node: the content of its <c>synod.json</c> (docs/reference/formats.md, "Store on cluster nodes").
/// </summary>
public sealed record NodeDescription
{
    /// <summary>
    /// A placeholder value for <see cref="Timeline"/>. It means that this store begins a new timeline, that is, a new history after a
    /// recovery with data loss. All nodes derive the timeline's real id from the store's id.
    /// </summary>
    public const string NewTimeline = "new";

    /// <summary>
    /// The store's format: see <see cref="StoreFormats"/>. Until the node has a store, it is the highest format that a new one may get.
    /// </summary>
    public required int Format { get; init; }

    /// <summary>The addresses of the nodes that had the first acceptors, in the order of their numbers.</summary>
    public required IReadOnlyList<string> Machines { get; init; }

    /// <summary>The id of this node's data directory: 16 random bytes, in hex. A directory that was emptied gets a new id.</summary>
    public required string Id { get; init; }

    /// <summary>The path of the signing key on this node.</summary>
    public required string Key { get; init; }

    /// <summary>The hash of the backup that the store began with, in hex; null if it began empty.</summary>
    public string? Backup { get; init; }

    /// <summary>
    /// The common prefix of the shards' origins, which are their names in checkpoints; null to derive the prefix from the store's id.
    /// </summary>
    public string? Origin { get; init; }

    /// <summary>
    /// The id of the store's timeline, which is its history since a recovery with data loss; null if there has been no such recovery. The
    /// value <see cref="NewTimeline"/> means that the id is derived from the store's id.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Timeline { get; init; }

    /// <summary>The store's id, 32 hex digits; null until the first start is complete.</summary>
    public string? Store { get; init; }

    /// <summary>
    /// The number of the node's acceptor, which is initially the node's position in <see cref="Machines"/>; 0 if the node has no acceptor,
    /// or no store yet.
    /// </summary>
    public int Place { get; init; }

    /// <summary>True if the acceptor with the number <see cref="Place"/> was created in this data directory.</summary>
    public bool HasAcceptor { get; init; }

    /// <summary>The <see cref="Id"/> of each data directory that the store began with; null if they are not known.</summary>
    public IReadOnlyList<string>? Founders { get; init; }

    /// <summary>
    /// The number of acceptors that the store began with, if it was converted from a single server's store; otherwise null. The vote files
    /// of such a store still record that number.
    /// </summary>
    public int? FirstCount { get; init; }

    /// <summary>
    /// The newest plan (the store's record of its acceptors) that this node knows to be decided; null while the store still has its initial
    /// acceptors, one on each of the <see cref="Machines"/>.
    /// </summary>
    public AcceptorPlan? Plan { get; init; }

    /// <summary>
    /// The store's current record of its acceptors: <see cref="Plan"/>, or else the initial record with one acceptor on each of the
    /// <see cref="Machines"/>.
    /// </summary>
    [JsonIgnore]
    public AcceptorPlan Acceptors => Plan ?? AcceptorPlan.First(Machines);
}

/// <summary>
/// An acceptor's progress in one shard: the slot and ballot of its newest record. Progress only moves forward, so an acceptor whose
/// progress has gone back has lost records.
/// </summary>
/// <param name="Slot">The slot of its newest record.</param>
/// <param name="Round">The round of the ballot that it promised there.</param>
/// <param name="Proposer">The proposer of that ballot.</param>
/// <param name="HasVoted">True if it has voted on that ballot.</param>
public readonly record struct VoteMark(ulong Slot, uint Round, UInt128 Proposer, bool HasVoted)
{
    /// <summary>Returns the progress that an acceptor's record of a slot represents.</summary>
    public static VoteMark Of(Slot slot, SlotState state)
    {
        return new(slot.Number, state.Promised.Round, state.Promised.Proposer.Value, state.Vote?.Ballot == state.Promised);
    }

    /// <summary>True if this mark represents less progress than the other mark.</summary>
    public bool IsBefore(VoteMark other) =>
        (Slot, Round, Proposer, HasVoted).CompareTo((other.Slot, other.Round, other.Proposer, other.HasVoted)) < 0;
}

/// <summary>
/// A node's response to <see cref="INodePeer.HeardAfterAsync"/>: the progress of an acceptor that the node has seen since its earlier
/// response.
/// </summary>
/// <param name="Position">The cursor to pass in the next request; null from a node that always reports all shards.</param>
public sealed record ObservedChanges(IReadOnlyDictionary<ShardKey, VoteMark> Marks, string? Position);

/// <summary>
/// What a node knows about the progress of all acceptors, saved across restarts. The saved values may be up to a minute out of date.
/// </summary>
/// <param name="Heard">
/// For each acceptor, its newest known record in each shard. The list has one item for every acceptor number ever used, starting with 1.
/// </param>
/// <param name="Whole">For each shard, the slot up to which this node's acceptor has every vote.</param>
public sealed record NodeNotes(
    IReadOnlyList<IReadOnlyDictionary<ShardKey, VoteMark>> Heard, IReadOnlyDictionary<ShardKey, ulong> Whole);
