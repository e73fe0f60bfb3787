using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>All versions of a transaction's metadata, oldest first; null if there is no such transaction.</summary>
/// <param name="Id">The transaction.</param>
[WireName("read-metadata-versions")]
public sealed record ReadMetadataVersions([Field(1)] TransactionId Id)
    : ShardOperation<IReadOnlyList<MetadataVersion>?>, ILedgerQuery<IReadOnlyList<MetadataVersion>?>
{
    /// <inheritdoc/>
    public string Kind => "read-metadata-versions";

    async ValueTask<IReadOnlyList<MetadataVersion>?> ILedgerQuery<IReadOnlyList<MetadataVersion>?>.ExecuteAsync(
        LedgerShards ledger, CancellationToken cancellationToken)
    {
        await ledger.ConfirmAsync(cancellationToken);
        return await ledger.FindShardAsync(Id, cancellationToken) is { } home ? await home.RunAsync(this, cancellationToken) : null;
    }

    internal override async ValueTask<IReadOnlyList<MetadataVersion>?> ExecuteAsync(
        LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Local, cancellationToken);
        if (await shard.Reads.PlaceOfAsync(Id, cancellationToken) is not { } place)
        {
            return null;
        }

        var entries = await shard.Reads.VersionsOfAsync(place, cancellationToken);
        var versions = new MetadataVersion[entries.Count];
        for (var revision = 0; revision < versions.Length; revision++)
        {
            var index = entries[^(revision + 1)];
            var block = await shard.Reads.Blocks.OfEntryAsync(index, cancellationToken);
            versions[revision] = new MetadataVersion(
                revision, block.Place(shard.Key.Number, index), block.MetadataOf(index),
                block.AttachmentOf(index) is { } attachment ? attachment.Salt.ToArray() : default(ReadOnlyMemory<byte>?),
                await shard.Reads.AuthorOfAsync(block.Row, index, cancellationToken));
        }

        return versions;
    }
}
