using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>Destroys the rows and files of a deleted shard. A repeat completes an interrupted run.</summary>
/// <remarks>The shard's own row stays, so that no other shard gets its number and its file names. Epoch 0 marks it as purged.</remarks>
internal static class IndexPurge
{
    private const string FindShard = "SELECT id FROM shard WHERE ledger = ?1 AND number = ?2 AND epoch > 0";
    private const string Fence = "UPDATE shard SET epoch = epoch + 1, height = 0 WHERE id = ?1";
    private const string MarkPurged = "UPDATE shard SET epoch = 0 WHERE id = ?1";
    private const string DeleteManifest = "DELETE FROM manifest WHERE shard = ?1";
    private const string DeleteAborts = "DELETE FROM aborted WHERE shard = ?1";

    // In parts, so that other shards can write in between.
    private const string DeleteBlocks =
        "DELETE FROM block WHERE shard = ?1 AND height IN (SELECT height FROM block WHERE shard = ?1 LIMIT 4096)";

    // These rows have transaction ids, and page splits leave copies of rows in the unused part of a page. Only freed pages are zeroed.
    private const string RewriteAborts = """
        CREATE TEMP TABLE kept AS SELECT * FROM aborted;
        DELETE FROM aborted;
        INSERT INTO aborted SELECT * FROM kept;
        DROP TABLE kept;
        """;

    /// <summary>Purges a shard that this process has closed.</summary>
    /// <exception cref="StoreException">The disk failed, or another process keeps the log from being emptied.</exception>
    public static async ValueTask RunAsync(SqliteFile file, SegmentDirectory segments, ShardKey key, CancellationToken cancellationToken)
    {
        if (await file.ReadAsync(session => Find(session, key), cancellationToken) is not { } shard)
        {
            return;
        }

        await file.WriteAsync(session => Begin(session, shard), cancellationToken);
        for (var deleted = 1; deleted > 0;)
        {
            deleted = await file.WriteAsync(session => session.Run(DeleteBlocks, shard), cancellationToken);
        }

        await Task.Run(() => segments.DeleteAll(shard), cancellationToken);
        await file.EmptyLogAsync(cancellationToken);
        await file.WriteAsync(session => session.Run(MarkPurged, shard), cancellationToken);
    }

    private static long? Find(SqliteSession session, ShardKey key)
    {
        using var row = session.Query(FindShard, key.Ledger.Value, key.Number);
        return row.Read() ? row.Integer(0) : null;
    }

    // Durable, so that no manifest names a deleted file after a crash.
    private static bool Begin(SqliteSession session, long shard)
    {
        session.InDurableTransaction(() =>
        {
            session.Run(Fence, shard);
            session.Run(DeleteManifest, shard);
            if (session.Run(DeleteAborts, shard) > 0)
            {
                session.Execute(RewriteAborts);
            }
        });
        return true;
    }
}
