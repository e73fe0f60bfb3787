using System.Runtime.InteropServices;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>The statements that change an index's tables, each within a transaction of the writing connection.</summary>
internal static class IndexWriter
{
    private const string InsertShard = "INSERT INTO shard (ledger, number, height, epoch) VALUES (?1, ?2, 0, 0) RETURNING id";
    private const string UpdateHeight = "UPDATE shard SET height = max(height, ?2) WHERE id = ?1";
    private const string UpdateEpoch = "UPDATE shard SET epoch = epoch + 1 WHERE id = ?1 RETURNING epoch";
    private const string SelectEpoch = "SELECT epoch FROM shard WHERE id = ?1";

    private const string UpsertManifest = """
        INSERT INTO manifest (shard, content) VALUES (?1, ?2)
        ON CONFLICT (shard) DO UPDATE SET content = excluded.content
        """;

    private const string IntoBlock = "INSERT INTO block (shard, height, hash, first_index, entry_count, timestamp, checkpoint) VALUES ";
    private const string BlockValues = "(?1, ?, ?, ?, ?, ?, ?)";
    private const string UnlessThere = " ON CONFLICT (shard, height) DO NOTHING";
    private const string InsertBlock = IntoBlock + BlockValues + UnlessThere;

    // A statement costs about as much as a row.
    private const int RowsAtOnce = 32;
    private static readonly string InsertBlocks = IntoBlock + string.Join(", ", Enumerable.Repeat(BlockValues, RowsAtOnce)) + UnlessThere;

    private const string UpdateCheckpoint = "UPDATE block SET checkpoint = ?3 WHERE shard = ?1 AND height = ?2 AND checkpoint = ''";
    private const string SelectHash = "SELECT hash FROM block WHERE shard = ?1 AND height = ?2";

    private const string UpsertAborted = """
        INSERT INTO aborted (shard, id, entry) VALUES (?1, ?2, ?3)
        ON CONFLICT (shard, id) DO UPDATE SET entry = max(entry, excluded.entry)
        """;

    /// <summary>
    /// Takes over a shard: returns its number, and a new epoch for this process. Manifests of earlier epochs are refused from now
    /// on.
    /// </summary>
    /// <exception cref="FormatException">There are no epochs left.</exception>
    public static (long Shard, uint Epoch) TakeOver(SqliteSession session, ShardKey key)
    {
        var shard = IndexReader.Shard(session, key)?.Id ?? QueryInteger(session, InsertShard, key.Ledger.Value, key.Number);
        var epoch = QueryInteger(session, UpdateEpoch, shard);
        return epoch is > 0 and <= LinePosition.MaxEpoch
            ? (shard, (uint)epoch)
            : throw new FormatException($"Shard {key} was opened {epoch} times, more often than an index can count.");
    }

    /// <summary>Checks that no other process has taken the shard over.</summary>
    /// <exception cref="StoreException">There is a newer epoch.</exception>
    public static void RequireNewest(SqliteSession session, long shard, uint epoch)
    {
        if (QueryInteger(session, SelectEpoch, shard) != epoch)
        {
            throw new StoreException("Another process writes this index now. Blocks that this one adds are not saved.");
        }
    }

    /// <summary>Saves the manifest of a shard.</summary>
    public static void SaveManifest(SqliteSession session, long shard, byte[] content) => session.Run(UpsertManifest, shard, content);

    /// <summary>Raises the height of the newest block in the tables.</summary>
    public static void RaiseHeight(SqliteSession session, long shard, ulong height) =>
        session.Run(UpdateHeight, shard, Integer(height));

    /// <summary>Appends the rows of blocks. They may exist already, from an earlier process or a concurrent one.</summary>
    /// <exception cref="FormatException">There is another block at one of these heights.</exception>
    public static void AppendRows(SqliteSession session, long shard, IEnumerable<BlockRow> rows)
    {
        var values = new List<SqlValue>();
        foreach (var some in rows.Chunk(RowsAtOnce))
        {
            if (some.Length < RowsAtOnce || Insert(InsertBlocks, some) < RowsAtOnce)
            {
                Array.ForEach(some, Append);
            }
        }

        void Append(BlockRow row)
        {
            if (Insert(InsertBlock, row) == 0)
            {
                using var there = session.Query(SelectHash, shard, Integer(row.Height));
                if (!there.Read() || !there.Bytes(0).SequenceEqual(row.Hash.ToArray()))
                {
                    throw new FormatException($"It has another block {row.Height}.");
                }
            }
        }

        int Insert(string sql, params ReadOnlySpan<BlockRow> some)
        {
            values.Clear();
            values.Add(shard);
            foreach (var (height, hash, first, count, time, checkpoint) in some)
            {
                values.AddRange(Integer(height), hash.ToArray(), Integer(first), count, time.Microseconds, checkpoint);
            }

            return session.Run(sql, CollectionsMarshal.AsSpan(values));
        }
    }

    /// <summary>Adds a checkpoint to a block's row that has none.</summary>
    public static void KeepCheckpoint(SqliteSession session, long shard, ulong height, string checkpoint) =>
        session.Run(UpdateCheckpoint, shard, Integer(height), checkpoint);

    /// <summary>Saves an aborted attempt at a transaction, if it is the newest.</summary>
    public static void AppendAbort(SqliteSession session, long shard, TransactionId id, ulong entry) =>
        session.Run(UpsertAborted, shard, id.Value, Integer(entry));

    /// <summary>
    /// Converts a number to SQLite's signed integer. The maximum value is refused, since queries use it as the exclusive upper bound of all
    /// positions.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The number is too high.</exception>
    public static long Integer(ulong value) => value < long.MaxValue
        ? (long)value
        : throw new ArgumentOutOfRangeException(nameof(value), value, "The index holds heights and positions below 2^63 - 1.");

    private static long QueryInteger(SqliteSession session, string sql, params ReadOnlySpan<SqlValue> values)
    {
        using var row = session.Query(sql, values);
        row.Read();
        return row.Integer(0);
    }
}
