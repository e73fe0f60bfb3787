using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Synod.Ledger;

namespace Synod.Storage.Tables;

/// <summary>
/// The signed checkpoints in one table service, against which an audit checks the chain. The table <c>SynodCheckpoints</c> has the newest
/// checkpoint of each shard. If the table <c>SynodIndex</c> of an older version still exists, that table supplies a checkpoint for each
/// block that it has indexed.
/// </summary>
public sealed class StoredCheckpoints : IStoredCheckpoints
{
    /// <summary>The table of the newest checkpoints.</summary>
    public const string TableName = "SynodCheckpoints";

    private const string Newest = "newest";
    private const int Page = 1_000;
    private const int RowsAtOnce = 64;

    // The cache below is cleared after this many writes. Otherwise it would keep entries for shards that were closed as idle, or have moved
    // to another silo.
    private const int WritesRemembered = 1 << 17;

    // The height and row version of each shard's checkpoint as this process last wrote it. With the version, the next conditional write
    // needs no read first.
    private readonly ConcurrentDictionary<ShardKey, (ulong Height, string Version)> _written = new();
    private readonly IStoreTable _newest;
    private readonly IStoreTable _legacyIndex;
    private int _writes;

    internal StoredCheckpoints(ITableService service)
    {
        _newest = service.Table(TableName);
        _legacyIndex = service.Table("SynodIndex");
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> HeightAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        var (newest, older) = await HeightsAsync(Partition(shard), cancellationToken);
        return Math.Max(newest, older);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ReadAsync(ShardKey shard, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var from = "b!";
        while (await _legacyIndex.ExistsAsync(cancellationToken))
        {
            var rows = await _legacyIndex.FirstPageAsync(
                KeyRange.In(Partition(shard), after: from, before: "b!:"), Page, cancellationToken);
            foreach (var row in rows)
            {
                yield return NoteOf(row);
            }

            if (rows.Count == 0)
            {
                break;
            }

            from = rows[^1].RowKey;
        }

        if (await _newest.GetIfTableExistsAsync(Partition(shard), Newest, cancellationToken) is { } newest)
        {
            yield return NoteOf(newest);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> DeleteOlderAsync(CancellationToken cancellationToken)
    {
        if (!await _legacyIndex.ExistsAsync(cancellationToken))
        {
            return false;
        }

        // Each shard is a partition, so the first row after a partition belongs to the next shard.
        var shard = "";
        while (await _legacyIndex.FirstPageAsync(KeyRange.Partitions(after: shard), 1, cancellationToken) is [var next])
        {
            shard = next.PartitionKey;
            var (newest, older) = await HeightsAsync(shard, cancellationToken);
            TableStoreException.ThrowIf(newest >= older ? null
                : $"The newest signature of shard {shard.Replace('_', '/')} is only in the old index, which stays. Have this version of "
                    + "Synod serve that ledger first: it signs within a minute.");
        }

        await _legacyIndex.DropAsync(cancellationToken);
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken)
    {
        // Remove the cached version before using it, so that after any failure the next call reads the row again.
        if (_written.TryRemove(shard, out var last) && height > last.Height
            && await TryWriteAsync(shard, height, note, last.Version, cancellationToken))
        {
            return;
        }

        var found = await FindOrCreateTableAsync(shard, cancellationToken);
        if (height > HeightOf(found))
        {
            // A conflict needs no retry: the process that wrote first has stored a checkpoint that is about as recent.
            await TryWriteAsync(shard, height, note, found?.Version, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken) =>
        await _newest.GetIfTableExistsAsync(Partition(shard), Newest, cancellationToken) is { } row ? CheckpointOf(row) : null;

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken)
    {
        if (await _newest.GetIfTableExistsAsync(Partition(shard), Newest, cancellationToken) is { } row && CheckpointOf(row) == read)
        {
            await _newest.DeleteAsync(row, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        var range = KeyRange.In(Partition(shard));
        foreach (var table in new[] { _legacyIndex, _newest })
        {
            while (await table.ExistsAsync(cancellationToken)
                && await table.FirstPageAsync(range, RowsAtOnce, cancellationToken) is { Count: > 0 } rows)
            {
                await Task.WhenAll(rows.Select(row => table.DeleteAsync(row, cancellationToken).AsTask()));
            }
        }
    }

    /// <summary>
    /// Copies each shard's newest checkpoint to another table service, unless that service already has one for the shard.
    /// </summary>
    internal async Task CopyToAsync(StoredCheckpoints other, CancellationToken cancellationToken)
    {
        if (!await _newest.ExistsAsync(cancellationToken))
        {
            return;
        }

        await other._newest.CreateIfMissingAsync(cancellationToken);
        var range = KeyRange.All;
        while (await _newest.FirstPageAsync(range, RowsAtOnce, cancellationToken) is [.., var last] rows)
        {
            await Task.WhenAll(rows.Select(row => other._newest.WriteAsync(row, version: null, cancellationToken).AsTask()));
            range = KeyRange.Partitions(after: last.PartitionKey);
        }
    }

    private static string Partition(ShardKey shard) => string.Create(CultureInfo.InvariantCulture, $"{shard.Ledger}_{shard.Number}");

    private async ValueTask<bool> TryWriteAsync(
        ShardKey shard, ulong height, string note, string? version, CancellationToken cancellationToken)
    {
        var row = new TableRow(Partition(shard), Newest) { ["Height"] = checked((long)height), ["Checkpoint"] = note };
        if (await _newest.WriteAsync(row, version, cancellationToken) is not { } written)
        {
            return false;
        }

        if (Interlocked.Increment(ref _writes) % WritesRemembered == 0)
        {
            _written.Clear();
        }

        _written[shard] = (height, written);
        return true;
    }

    private async ValueTask<TableRow?> FindOrCreateTableAsync(ShardKey shard, CancellationToken cancellationToken)
    {
        try
        {
            return await _newest.GetAsync(Partition(shard), Newest, cancellationToken);
        }
        catch (MissingTableException)
        {
            await _newest.CreateIfMissingAsync(cancellationToken);
            return null;
        }
    }

    private async ValueTask<(ulong Newest, ulong Older)> HeightsAsync(string partition, CancellationToken cancellationToken) => (
        HeightOf(await _newest.GetIfTableExistsAsync(partition, Newest, cancellationToken)),
        HeightOf(await _legacyIndex.GetIfTableExistsAsync(partition, "head", cancellationToken)));

    private static StoredCheckpoint CheckpointOf(TableRow row) => new(HeightOf(row), NoteOf(row));

    // A missing or mistyped height reads as 0 instead of throwing, so that the next checkpoint can replace the damaged row.
    private static ulong HeightOf(TableRow? row) => row?["Height"] is long height and > 0 ? (ulong)height : 0;

    private static string NoteOf(TableRow row) => row["Checkpoint"] as string ?? "";
}
