namespace Synod.Storage.Sqlite;

/// <summary>Finds the rows whose value is outside. Their records are short, and a partial index lists the short records.</summary>
/// <remarks>
/// A missed row would have its value destroyed. SQLite maintains the index under every program, including those that do not know it. The
/// index depends only on a record's length: with any of its bytes in it, SQLite would refuse to overwrite a damaged record.
/// </remarks>
internal static class ShortRecords
{
    /// <summary>Creates the index. Its one column is always 1, so it is ordered by row id.</summary>
    public const string Schema = $"CREATE INDEX IF NOT EXISTS outside_slot ON slot ({IsShort}) WHERE {IsShort};";

    // A record with a value outside has 103 bytes. Bare promises and the stubs of purged ledgers are below this range. SQLite knows a
    // record's length without reading it.
    private const string IsShort = "length(record) BETWEEN 96 AND 128";

    // An open reader keeps the log from being emptied.
    private const int RowsAtOnce = 10_000;

    private const string FindIndex = "SELECT count(*) FROM sqlite_schema WHERE name = 'outside_slot'";
    private const string FindLast = "SELECT ifnull(max(rowid), 0) FROM slot";
    private const string Scan = $"SELECT rowid, record FROM slot WHERE rowid > ?1 AND rowid <= ?1 + ?2 AND {IsShort}";

    private const string Seek = $"""
        SELECT rowid, record FROM slot INDEXED BY outside_slot
        WHERE ({IsShort}) = 1 AND {IsShort} AND rowid > ?1 ORDER BY rowid LIMIT ?2
        """;

    /// <summary>False for a file of an earlier version.</summary>
    public static bool HasIndex(SqliteSession session) => Number(session, FindIndex) > 0;

    /// <summary>The values that rows name. Without the index it reads the whole file.</summary>
    /// <exception cref="CorruptRecordException">A short record is damaged.</exception>
    public static async ValueTask<IReadOnlyList<ValueLocation>> LocationsAsync(SqliteFile file, CancellationToken cancellationToken)
    {
        var places = new List<ValueLocation>();
        var (hasIndex, last) = await file.ReadAsync(session => (HasIndex(session), Number(session, FindLast)), cancellationToken);
        try
        {
            for (var after = 0L; after < last;)
            {
                var found = await file.ReadAsync(session => Collect(session, hasIndex ? Seek : Scan, after, places), cancellationToken);
                after = hasIndex ? found ?? last : after + RowsAtOnce;
            }

            return places;
        }
        catch (FormatException error)
        {
            throw new CorruptRecordException($"The store file '{file.Path}' has a damaged record: {error.Message}", error);
        }
    }

    // Returns the id of the last row that it read; null for none.
    private static long? Collect(SqliteSession session, string query, long after, List<ValueLocation> places)
    {
        long? last = null;
        using var row = session.Query(query, after, RowsAtOnce);
        while (row.Read())
        {
            last = row.Integer(0);
            if (RowRecord.Decode(row.Bytes(1).ToArray()).Location is { } place)
            {
                places.Add(place);
            }
        }

        return last;
    }

    private static long Number(SqliteSession session, string query)
    {
        using var row = session.Query(query);
        return row.Read() ? row.Integer(0) : 0;
    }
}
