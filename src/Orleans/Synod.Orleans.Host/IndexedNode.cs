using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Votes on the disks of several nodes, and an index on this one's.</summary>
internal sealed class IndexedNode(NodeStore node, Storage.Sqlite.SqliteShardIndex index, Action<string> onWait) : Store
{
    public NodeStore Node => node;

    public override string Id => node.Id;

    public override string Origin => node.Origin;

    public override StoreAcceptors Acceptors => node.Acceptors;

    public override IShardIndex Index => index;

    public override ICheckpointSigner Signer => node.Signer;

    public override IAccessStore Keys { get; } = new DecidedKeys(node.Acceptors.TextOf(ReplicatedValue.Keys));

    public override IStoreFormat Format => node;

    public override RepairPorts Mending => node.Mending(index);

    public override IBackupNote BackupNote => new Storage.Sqlite.BackupNoteFile(node.Root);

    public override IReadOnlyList<string> Warnings => node.Warnings;

    public override IReadOnlyList<string> PassingWarnings => node.Missing;

    protected override IEnumerable<string> AcceptorDirectories => [node.Root];

    /// <inheritdoc cref="NodeStore.OpenAsync"/>
    public static async Task<IndexedNode> OpenAsync(
        NodeLocation location, Action<NodeWait> waiting, Action<string> onWait, CancellationToken cancellationToken)
    {
        var retries = new StartRetries(why => waiting(new NodeWait("The node has no API keys yet.", why))) { AssumesOutage = true };
        var node = await NodeStore.OpenAsync(location, waiting, cancellationToken, retries.RunAsync);
        try
        {
            return new IndexedNode(node, node.OpenIndex(), onWait) { IsNew = node.IsNew };
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public override Task RunStartStepAsync(Func<Task> run, CancellationToken cancellationToken) =>
        new StartRetries(onWait) { AssumesOutage = true }.RunAsync(run, cancellationToken);

    public override async ValueTask DisposeAsync()
    {
        await index.DisposeAsync();
        await node.DisposeAsync();
    }
}
