using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>The queries of an index's tables.</summary>
internal static class IndexReader
{
    internal const string SelectShard = "SELECT id, height FROM shard WHERE ledger = ?1 AND number = ?2";

    internal const string SelectAborted = """
        SELECT entry FROM aborted
        WHERE shard = (SELECT id FROM shard WHERE ledger = ?1 AND number = ?2) AND id = ?3
        """;

    internal const string SelectAbortedIds = "SELECT id FROM aborted WHERE shard = ?1";

    internal const string SelectManifest = "SELECT content FROM manifest WHERE shard = ?1";

    private const string SelectBlock = """
        SELECT height, hash, first_index, entry_count, timestamp, checkpoint FROM block
        WHERE shard = (SELECT id FROM shard WHERE ledger = ?1 AND number = ?2)
        """;

    internal const string ByHeight = SelectBlock + " AND height = ?3";
    internal const string FromHeight = SelectBlock + " AND height >= ?3 ORDER BY height";
    internal const string ByEntry = SelectBlock + " AND first_index <= ?3 ORDER BY first_index DESC, height DESC LIMIT 1";
    internal const string ByTime = SelectBlock + " AND timestamp <= ?3 ORDER BY timestamp DESC LIMIT 1";

    /// <summary>The newest block that any process has appended.</summary>
    public static ulong Height(SqliteSession session, ShardKey key) => Shard(session, key)?.Height ?? 0;

    /// <summary>A shard's number, and the newest block that any process has appended; null if it has none.</summary>
    public static (long Id, ulong Height)? Shard(SqliteSession session, ShardKey key)
    {
        using var row = session.Query(SelectShard, key.Ledger.Value, key.Number);
        return row.Read() ? (row.Integer(0), (ulong)row.Integer(1)) : null;
    }

    /// <summary>The manifest of a shard.</summary>
    /// <exception cref="FormatException">The row is damaged.</exception>
    public static ShardManifest Manifest(SqliteSession session, SipKey key, long shard)
    {
        using var row = session.Query(SelectManifest, shard);
        return row.Read() ? ShardManifest.Decode(row.Bytes(0).ToArray(), ShardManifest.Seed(key, shard)) : ShardManifest.Empty;
    }

    /// <summary>The filter of a shard's aborts in the table.</summary>
    /// <exception cref="FormatException">A row is damaged.</exception>
    public static AbortFilter FilterOfAborts(SqliteSession session, long shard, AbortedIds all)
    {
        var filter = new AbortFilter(all);
        using var row = session.Query(SelectAbortedIds, shard);
        for (var count = 0; row.Read(); count++)
        {
            if (count == AbortFilter.MaxRead)
            {
                filter.MarkIncomplete();
                break;
            }

            filter.Add(TransactionId.Parse(row.Text(0)));
        }

        return filter;
    }

    public static Dictionary<TransactionId, ulong> Aborts(
        SqliteSession session, ShardKey key, IReadOnlyCollection<TransactionId> ids)
    {
        var aborts = new Dictionary<TransactionId, ulong>();
        foreach (var id in ids)
        {
            using var row = session.Query(SelectAborted, key.Ledger.Value, key.Number, id.Value);
            if (row.Read())
            {
                aborts[id] = (ulong)row.Integer(0);
            }
        }

        return aborts;
    }

    /// <exception cref="FormatException">The row is lost or damaged.</exception>
    public static BlockRow? BlockAtHeight(SqliteSession session, ShardKey key, ulong height) =>
        Block(session, ByHeight, key, Clamped(height)) ?? session.InSnapshot(() =>
        {
            // The row may have been saved since the first query.
            var row = Block(session, ByHeight, key, Clamped(height));
            return row is null && height > 0 && height <= Height(session, key) ? throw Lost(key, height) : row;
        });

    public static List<BlockRow> Blocks(SqliteSession session, ShardKey key, ulong first, int limit)
    {
        var rows = new List<BlockRow>();
        using var row = session.Query(FromHeight, key.Ledger.Value, key.Number, Clamped(first));
        while (rows.Count < limit && row.Read() && (ulong)row.Integer(0) == first + (ulong)rows.Count)
        {
            rows.Add(BlockOf(row));
        }

        return rows;
    }

    /// <exception cref="FormatException">A row is lost or damaged.</exception>
    public static BlockRow? BlockOfEntry(SqliteSession session, ShardKey key, ulong index)
    {
        var row = Block(session, ByEntry, key, Clamped(index));
        if (row is not null && index - row.FirstIndex < (ulong)row.EntryCount)
        {
            return row;
        }

        session.InSnapshot(() => RequireNeighbours(session, key, row));
        return null;
    }

    /// <exception cref="FormatException">A row is lost or damaged.</exception>
    public static BlockRow? BlockAtTime(SqliteSession session, ShardKey key, Timestamp time) =>
        session.InSnapshot(() => RequireNeighbours(session, key, Block(session, ByTime, key, time.Microseconds)));

    // Rows have no checksum. A search that misses its row finds a neighbour, and would give the balances after another block.
    private static BlockRow? RequireNeighbours(SqliteSession session, ShardKey key, BlockRow? found)
    {
        var height = found?.Height ?? 0;
        var first = Math.Max(height, 2) - 1;
        var last = Math.Min(height + 2, Height(session, key));
        if (last < first)
        {
            return found;
        }

        var rows = Blocks(session, key, first, (int)(last - first + 1));
        if (first + (ulong)rows.Count <= last)
        {
            throw Lost(key, first + (ulong)rows.Count);
        }

        foreach (var (row, next) in rows.Zip(rows.Skip(1)))
        {
            if (next.Timestamp < row.Timestamp || next.FirstIndex != row.FirstIndex + (ulong)row.EntryCount)
            {
                throw new FormatException($"The rows of blocks {row.Height} and {next.Height} of {key} contradict each other.");
            }
        }

        return found;
    }

    private static FormatException Lost(ShardKey key, ulong height) => new($"The row of block {height} of {key} is lost.");

    private static BlockRow? Block(SqliteSession session, string sql, ShardKey key, long value)
    {
        using var row = session.Query(sql, key.Ledger.Value, key.Number, value);
        return row.Read() ? BlockOf(row) : null;
    }

    private static BlockRow BlockOf(Statement.Rows row)
    {
        var hash = row.Bytes(1);
        return hash.Length != Hash256.Size
            ? throw new FormatException("A block's hash does not have 32 bytes.")
            : new BlockRow(
                (ulong)row.Integer(0),
                new Hash256(hash),
                (ulong)row.Integer(2),
                (int)row.Integer(3),
                new Timestamp(row.Integer(4)),
                row.Text(5));
    }

    // No stored position is long.MaxValue or above, so all of these give the same result.
    private static long Clamped(ulong value) => (long)Math.Min(value, long.MaxValue);
}
