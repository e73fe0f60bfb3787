namespace Synod.Engine.Shards;

/// <summary>
/// Permanently erases the metadata of an account, or of a transaction that this shard has decided. Returns null if the shard has no such
/// account or transaction.
/// </summary>
[WireName("erase-metadata")]
public sealed record EraseMetadata([Field(1)] MetadataOwner Owner) : ShardOperation<MetadataErasure?>
{
    /// <inheritdoc/>
    public override bool ObeysFence => true;

    internal override async ValueTask<MetadataErasure?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        shard.Role.RequireOwn(Owner);
        await shard.ConfirmByRoleAsync(default, cancellationToken);
        var entries = await shard.Eraser.PrepareAsync(Owner, cancellationToken);
        if (entries is null)
        {
            return null;
        }

        if (entries.Count == 0)
        {
            return new MetadataErasure(0, []);
        }

        if (shard.Role is ReplicaRole)
        {
            // A read replica gets here only for a deleted ledger whose data it has kept. That ledger's chain has ended, so erase the
            // metadata without recording the erasure in an entry.
            var left = await shard.Eraser.EraseEntriesAsync(entries);
            return new MetadataErasure(entries.Count, [.. left.Missing]);
        }

        // The caller's token ends only the wait, so that the erasure is not left half done.
        return await shard.Eraser.EraseAsync(Owner, entries).WaitAsync(cancellationToken);
    }
}
