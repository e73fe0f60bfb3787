using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <content>Saving: snapshots, and the files that have to outlast a crash.</content>
public sealed partial class SqliteShardIndex
{
    /// <summary>Makes the appended blocks durable among the votes. It is called before their rows, or a manifest, are saved.</summary>
    /// <remarks>It gets the last block that must be durable, or null for all.</remarks>
    internal Func<(ShardKey Shard, ulong Height)?, ValueTask> BeforeSave { get; set; } = _ => default;

    /// <summary>Does the work of <see cref="DeleteUnusedCopyAsync"/>.</summary>
    internal Func<ShardKey, CancellationToken, Task> DeleteUnusedCopy { get; set; } = (_, _) => Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask<Stream?> SnapshotAsync(ShardKey shard, CancellationToken cancellationToken) =>
        (await SegmentsAsync(shard, cancellationToken)).OpenSnapshot();

    /// <inheritdoc/>
    public async ValueTask SaveSnapshotAsync(
        ShardKey shard, ulong height, Action<Stream> write, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        using var saving = await segments.BeginSaveAsync(cancellationToken);
        if (segments.HasNewerSnapshot(height))
        {
            return;
        }

        // One manifest names both the snapshot and the index's files, so the index is never behind its snapshot. That matters, since a
        // start replays only the blocks after the snapshot.
        var snapshot = await Task.Run(() => segments.WriteSnapshot(height, write), cancellationToken);
        try
        {
            await SaveAsync(segments, snapshot, cancellationToken);
        }
        catch
        {
            segments.Discard(snapshot);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken)
    {
        var segments = await SegmentsAsync(shard, cancellationToken);
        using var writing = await segments.BeginWriteAsync(cancellationToken);
        await BeforeSave(null);
        await WriteAsync(
            session =>
            {
                session.InTransaction(() =>
                {
                    segments.WriteRows(session);
                    IndexWriter.KeepCheckpoint(session, segments.Shard, height, checkpoint);
                });
                segments.ForgetRows();
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask EraseTermsAsync(ShardKey shard, IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        if (terms.Count > 0)
        {
            await EraseAsync(shard, segments => segments.EraseTermsAsync(terms, cancellationToken), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask EraseOtherTermsAsync(ShardKey shard, IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken) =>
        EraseAsync(shard, segments => segments.EraseOtherTermsAsync(kept, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public ValueTask DeleteUnusedCopyAsync(ShardKey shard, CancellationToken cancellationToken) =>
        new(DeleteUnusedCopy(shard, cancellationToken));

    private async ValueTask EraseAsync(ShardKey shard, Func<ShardSegments, ValueTask> erase, CancellationToken cancellationToken)
    {
        // The input files of earlier merges may have the terms too. Saving a manifest deletes those files.
        var segments = await SegmentsAsync(shard, cancellationToken);
        using var saving = await segments.BeginSaveAsync(cancellationToken);
        await Task.Run(() => erase(segments).AsTask(), cancellationToken);
        await SaveAsync(segments, null, cancellationToken);
    }

    // Blocks can be appended during the flush, which is the slowest step.
    private async ValueTask SaveAsync(ShardSegments segments, SnapshotFile? snapshot, CancellationToken cancellationToken)
    {
        ShardManifest manifest;
        using (await segments.BeginWriteAsync(cancellationToken))
        {
            await WriteAsync(session => IndexWriter.RequireNewest(session, segments.Shard, segments.Epoch), cancellationToken);

            // Outside of the SQLite write, so that other shards can go on writing: with many accounts, the file of heads is large.
            manifest = await Task.Run(() => Describe(() => segments.WriteManifest(snapshot)), cancellationToken);
        }

        await Task.Run(segments.FlushSaved, cancellationToken);
        using (await segments.BeginWriteAsync(cancellationToken))
        {
            await BeforeSave(null);
            await WriteAsync(session => Commit(session, segments, manifest, snapshot), cancellationToken);
        }

        await Task.Run(segments.DeleteRetired, CancellationToken.None);
    }

    private static void Commit(SqliteSession session, ShardSegments segments, ShardManifest manifest, SnapshotFile? snapshot)
    {
        session.InDurableTransaction(() =>
        {
            IndexWriter.RequireNewest(session, segments.Shard, segments.Epoch);
            segments.MayBeNamed(snapshot);
            segments.WriteRows(session);
            IndexWriter.SaveManifest(session, segments.Shard, manifest.Encode(segments.ManifestSeed));
            if (manifest.IsSplit)
            {
                FileIdentity.SetSplitIndexFormat(session);
            }
        });
        segments.ForgetRows();
        segments.Saved(manifest);
    }
}
