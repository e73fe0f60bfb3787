using Synod.Ledger;
using Synod.Storage.Sqlite;

namespace Synod.Silo;

/// <summary>One acceptor of a store on nodes.</summary>
/// <param name="Location">Its node's address, or its file.</param>
/// <param name="Votes">Its votes; null if they cannot be read.</param>
/// <param name="Lost">Why they cannot; null if they can.</param>
internal sealed record NodeAcceptor(string Location, ISlotStore? Votes, string? Lost);

/// <summary>
/// A store on nodes, for a command on one of them. The directory's <c>synod.json</c> has the addresses and the path of the key, so the
/// command reaches every node that runs.
/// </summary>
internal sealed class NodeReader : IAsyncDisposable
{
    private readonly string _path;
    private readonly NodeDescription _description;
    private readonly PemCheckpointSigner _signer;
    private readonly NodeLinks _links;
    private readonly List<IAsyncDisposable> _files = [];

    private NodeReader(string path, NodeDescription description, PemCheckpointSigner signer)
    {
        _path = path;
        _description = description;
        _signer = signer;
        _links = new NodeLinks(signer);
        Acceptors = new NodeAcceptors(description, _links, new CryptographicEntropy(), TimeProvider.System);
    }

    /// <summary>The acceptors, with the newest plan that this directory knows. They can be changed while a majority of them runs.</summary>
    public NodeAcceptors Acceptors { get; }

    /// <summary>The keys of callers. They can be used while a majority of the nodes runs.</summary>
    public IAccessStore Keys => new DecidedKeys(Acceptors.TextOf(ReplicatedValue.Keys));

    /// <summary>Opens the store that a directory belongs to; null if it is not the directory of a node.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="connect">Returns the signer for a key at a remote address.</param>
    /// <exception cref="StoreDirectoryException">The directory cannot be read, or has no store yet.</exception>
    /// <exception cref="KeyFileException">The signing key cannot be read.</exception>
    public static NodeReader? Open(string path, Func<Uri, RemoteSigning>? connect) => NodeDirectory.Describe(path) switch
    {
        null => null,
        { Store: null } => throw new StoreDirectoryException($"'{path}' has no store yet: the first start waits for all nodes."),
        var description => new NodeReader(path, description, SigningKeyFile.Open(description.Key, storeIsNew: false, connect)),
    };

    /// <summary>Finds out which acceptors can be read. This directory's is read from its file if its node is down.</summary>
    public async Task<IReadOnlyList<NodeAcceptor>> OpenAcceptorsAsync(CancellationToken cancellationToken)
    {
        try
        {
            // The plan in this directory may be stale: it is updated late, and not at all while its node is down.
            await Acceptors.RefreshAsync(cancellationToken);
        }
        catch (NoQuorumException)
        {
            // A store without a majority must still be readable. The refresh has taken the newest plan of the nodes that answer.
        }

        return await Task.WhenAll(Acceptors.Plan.Acceptors.Select(place => OpenAcceptorAsync(place, cancellationToken)));
    }

    /// <summary>Gives the nodes of some acceptors new names, under which they must answer.</summary>
    /// <inheritdoc cref="NodeAcceptors.RenameAsync" path="/exception"/>
    public Task RenameAsync(IEnumerable<AcceptorPlace> renamed, CancellationToken cancellationToken) =>
        new NodeRenaming(_description.Store!, Acceptors, _links).RunAsync(renamed, cancellationToken);

    /// <summary>Opens this node's index, which has the shards that it leads or follows.</summary>
    /// <exception cref="StoreException">The index cannot be read.</exception>
    public IShardIndex OpenIndex() => Keep(NodeDirectory.OpenIndexToRead(_path, _description.Store!));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var file in _files)
        {
            await file.DisposeAsync();
        }

        _links.Dispose();
        _signer.Dispose();
    }

    private async Task<NodeAcceptor> OpenAcceptorAsync(AcceptorPlace place, CancellationToken cancellationToken)
    {
        var link = _links[place.At];
        var address = place.At;
        var number = place.Number;
        try
        {
            if (number == _description.Place && _description.HasAcceptor && !await AnswersAsync(link, cancellationToken))
            {
                var file = Keep(NodeDirectory.OpenVotesToRead(_path, _description));
                return new NodeAcceptor(file.Path, file, null);
            }

            var votes = link.VotesOf(_description.Store!, number);
            await votes.ReadAsync(ShardKey.Directory, default, cancellationToken);
            return new NodeAcceptor(address, votes, null);
        }
        catch (StoreException e)
        {
            return new NodeAcceptor(address, null, $"{Acceptors.Plan.NameOf(number)} cannot be read. {e.Message}");
        }
    }

    private static async Task<bool> AnswersAsync(NodeLink link, CancellationToken cancellationToken)
    {
        try
        {
            await link.DescribeAsync(cancellationToken);
            return true;
        }
        catch (StoreException)
        {
            return false;
        }
    }

    private T Keep<T>(T file)
        where T : IAsyncDisposable
    {
        _files.Add(file);
        return file;
    }
}
