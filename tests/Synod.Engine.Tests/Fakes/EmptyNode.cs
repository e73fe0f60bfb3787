using System.Globalization;
using Synod.Ledger;
using Synod.Storage.Memory;

namespace Synod.Engine.Tests;

/// <summary>One of three nodes of a store without votes. Its address is its number.</summary>
internal sealed class EmptyNode(int place) : INodeDisk, INodePeers, INodePeer
{
    private readonly MemorySlotStore _votes = new();

    /// <summary>Thrown when the notes are written; null for nothing.</summary>
    public Exception? NotesFailure { get; set; }

    public INodePeer At(string address) => new EmptyNode(int.Parse(address, CultureInfo.InvariantCulture));

    public string ReadAddress(string typed) => typed;

    public ValueTask<NodeDescription> DescribeAsync(CancellationToken cancellationToken) => new(new NodeDescription
    {
        Format = 1,
        Machines = ["1", "2", "3"],
        Id = $"{place}",
        Key = "signing.key",
        Store = "5e7",
        Place = place,
        HasAcceptor = true,
    });

    public ValueTask<IReadOnlyDictionary<ShardKey, VoteMark>> HeardAsync(string store, int acceptor, CancellationToken cancellationToken) =>
        new(new Dictionary<ShardKey, VoteMark>());

    public ISlotStore VotesOf(string store, int acceptor) => _votes;

    public ValueTask KeepPlanAsync(string store, AcceptorPlan plan, CancellationToken cancellationToken) => default;

    public ValueTask CreateAcceptorAsync(string store, int acceptor, AcceptorPlan requested, CancellationToken cancellationToken) =>
        default;

    public ValueTask DescribeAsync(NodeDescription description) => default;

    public ValueTask CreateVotesAsync(NodeDescription description, CancellationToken cancellationToken) => default;

    public ValueTask<ISlotStore> OpenVotesAsync(NodeDescription description) => new(_votes);

    public ValueTask<NodeNotes?> ReadNotesAsync() => default;

    public ValueTask WriteNotesAsync(NodeNotes notes) => NotesFailure is null ? default : throw NotesFailure;
}
