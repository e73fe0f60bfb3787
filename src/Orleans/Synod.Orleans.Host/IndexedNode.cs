using Synod.Storage.Tables;

namespace Synod.Silo;

/// <summary>Votes on the disks of several nodes, and an index on this one's.</summary>
internal sealed class IndexedNode(NodeStore machines, Storage.Sqlite.SqliteShardIndex index, Action<string> onWait) : Store
{
    public NodeStore Machines => machines;

    public override string Id => machines.Id;

    public override string Origin => machines.Origin;

    public override StoreAcceptors Acceptors => machines.Acceptors;

    public override IShardIndex Index => index;

    public override ICheckpointSigner Signer => machines.Signer;

    public override IAccessStore Keys { get; } = new DecidedKeys(machines.Acceptors.TextOf(ReplicatedValue.Keys));

    public override IStoreFormat Format => machines;

    public override RepairPorts Mending => machines.Mending(index);

    public override IBackupNote BackupNote => new Storage.Sqlite.BackupNoteFile(machines.Root);

    public override IReadOnlyList<string> Warnings => machines.Warnings;

    public override IReadOnlyList<string> PassingWarnings => machines.Missing;

    protected override IEnumerable<string> AcceptorDirectories => [machines.Root];

    /// <inheritdoc cref="NodeStore.OpenAsync"/>
    public static async Task<IndexedNode> OpenAsync(
        NodeLocation location, Action<NodeWait> waiting, Action<string> onWait, CancellationToken cancellationToken)
    {
        var retries = new StartRetries(why => waiting(new NodeWait("The node has no API keys yet.", why))) { AssumesOutage = true };
        var machines = await NodeStore.OpenAsync(location, waiting, cancellationToken, retries.RunAsync);
        try
        {
            return new IndexedNode(machines, machines.OpenIndex(), onWait) { IsNew = machines.IsNew };
        }
        catch
        {
            await machines.DisposeAsync();
            throw;
        }
    }

    public override Task RunStartStepAsync(Func<Task> run, CancellationToken cancellationToken) =>
        new StartRetries(onWait) { AssumesOutage = true }.RunAsync(run, cancellationToken);

    public override async ValueTask DisposeAsync()
    {
        await index.DisposeAsync();
        await machines.DisposeAsync();
    }
}
