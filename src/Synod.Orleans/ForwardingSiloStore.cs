using Synod.Hosting;

namespace Synod.Orleans;

/// <summary>A silo's store over one that servers use too. A subclass adds the grain storage of the slots.</summary>
public abstract class ForwardingSiloStore(Store store) : SiloStore
{
    /// <inheritdoc/>
    public override string Id => store.Id;

    /// <inheritdoc/>
    public override string Place => store.Place;

    /// <inheritdoc/>
    public override bool IsNew { get; init; } = store.IsNew;

    /// <inheritdoc/>
    public override string Origin => store.Origin;

    /// <inheritdoc/>
    public override StoreAcceptors Acceptors => store.Acceptors;

    /// <inheritdoc/>
    public override IShardIndex Index => store.Index;

    /// <inheritdoc/>
    public override ICheckpointSigner Signer => store.Signer;

    /// <inheritdoc/>
    public override IAccessStore? Keys => store.Keys;

    /// <inheritdoc/>
    public override IStoreFormat? Format => store.Format;

    /// <inheritdoc/>
    public override ICheckpointLog? Checkpoints => store.Checkpoints;

    /// <inheritdoc/>
    public override MendingPorts? Mending => store.Mending;

    /// <inheritdoc/>
    public override IReadOnlyList<string> Warnings => store.Warnings;

    /// <inheritdoc/>
    public override IReadOnlyList<string> IndexWarnings => store.IndexWarnings;

    /// <inheritdoc/>
    public override IBackupNote? BackupNote => store.BackupNote;

    /// <inheritdoc/>
    public override Task<string>? Upgraded => store.Upgraded;

    /// <inheritdoc/>
    public override Task RunStartStepAsync(Func<Task> run, CancellationToken cancellationToken) =>
        store.RunStartStepAsync(run, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return store.DisposeAsync();
    }
}
