using System.Collections.Concurrent;

namespace Synod.Silo;

/// <summary>The connections to all nodes that were asked so far.</summary>
/// <param name="signer">The signing key, which admits this process to their ports.</param>
/// <param name="maxSilence">A connection that is silent for so long is closed; null for twelve seconds.</param>
/// <param name="here">This node; null for a command.</param>
internal sealed class NodeLinks(PemCheckpointSigner signer, TimeSpan? maxSilence = null, NodeLocation? here = null)
    : INodePeers, IDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<NodeLink>> _links = [];

    public NodeLink this[string address] =>
        _links.GetOrAdd(address, static (address, links) => new(() => links.Create(address)), this).Value;

    public INodePeer At(string address) => this[address];

    public string ReadAddress(string typed)
    {
        try
        {
            return NodeList.Parse(typed).Addresses is [var only] ? only : throw new FormatException("Give each node a different --at.");
        }
        catch (FormatException e)
        {
            throw new AcceptorChangeException(e.Message, e);
        }
    }

    public void Dispose() => _links.Values.ToList().ForEach(link => link.Value.Dispose());

    private NodeLink Create(string address) => new(
        address, new PeerCertificates(signer), maxSilence ?? Timeouts.NodeSilence,
        here?.Nodes.NamedLikeThisHost(here.Own.Port) == address ? here.Own.Address : null);
}
