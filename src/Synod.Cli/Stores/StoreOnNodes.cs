using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;
using Synod.Silo;
using Synod.Storage.AzureTables;
using Synod.Storage.Sqlite;

namespace Synod.Cli;

/// <summary>The store of all nodes of a cluster, reached through the directory of one.</summary>
internal sealed class StoreOnNodes(string path, NodeDescription node) : StoreLocation
{
    public override string SigningKeyPath => node.Key;

    public NodeReader Open() =>
        NodeReader.Open(path, KeyVaultKeys.Connect) ?? throw new StoreDirectoryException($"'{path}' is no longer a node's directory.");

    public override async Task<StoreReader> ReadAsync(CancellationToken cancellationToken)
    {
        var nodes = Open();
        var acceptors = await nodes.OpenAcceptorsAsync(cancellationToken);
        var store = new AuditedStore(
            Path.GetFullPath(path), [.. acceptors.Select(one => new AuditedAcceptor(one.Location, one.Votes, one.Lost))], null, null)
        {
            Set = new AcceptorSetId(nodes.Acceptors.Store, nodes.Acceptors.Plan.Set),
            Sets = nodes.Acceptors,
        };
        try
        {
            store = store with { Witness = new IndexReference(nodes.OpenIndex()) };
        }
        catch (StoreException e)
        {
            store = store with { WitnessLost = e.Message };
        }

        return new StoreReader(store, nodes.Keys, new BackupNoteFile(store.Location), nodes);
    }

    public override Task<IAccessStore> OpenKeysAsync(CommandSession session) => Task.FromResult(session.Keep(Open()).Keys);

    public override Task<StoreAcceptors> OpenAcceptorsAsync(CommandSession session) =>
        Task.FromResult<StoreAcceptors>(session.Keep(Open()).Acceptors);

    public override int FormatOf(StoreAcceptors acceptors) => node.Format;
}
