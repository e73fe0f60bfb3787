using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Synod.Storage.Sqlite;

/// <summary>One connection with its prepared statements. One thread at a time uses it.</summary>
internal sealed class SqliteSession : IDisposable
{
    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, Statement> _statements = new(StringComparer.Ordinal);
    private readonly string _synchronous = "";
    private SqliteTransaction? _transaction;

    /// <summary>Connects to an existing file; a missing one is an error and is not created.</summary>
    /// <exception cref="SqliteException">The file cannot be opened.</exception>
    public SqliteSession(string path, SqliteFileOptions options, bool writes)
        : this(path, options.ReadsOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWrite, options.IsExclusive)
    {
        _synchronous = $"PRAGMA synchronous = {(options.SyncsEveryCommit ? "FULL" : "NORMAL")};";
        try
        {
            // Commits never checkpoint: SqliteFile does, and explains why.
            Execute($"""
                PRAGMA busy_timeout = {options.BusyTimeoutMs};
                PRAGMA wal_autocheckpoint = 0;
                {_synchronous}
                PRAGMA cache_size = -{(writes ? options.WriterCacheKib : options.ReaderCacheKib)};
                PRAGMA query_only = {(writes ? "OFF" : "ON")};
                PRAGMA secure_delete = {(options.OverwritesDeleted ? "ON" : "OFF")};
                """);
            if (writes)
            {
                // The mode is stored in the file, but an outside tool may have changed it.
                Execute($"PRAGMA journal_mode = {(options.HasLog ? "WAL" : "MEMORY")};");
            }

            if (options.MaxPageCount is { } pages && writes)
            {
                Execute($"PRAGMA max_page_count = {pages};");
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private SqliteSession(string path, SqliteOpenMode mode, bool isExclusive)
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = mode,
            Pooling = false,
            Vfs = isExclusive ? "unix-excl" : null,

            // The provider retries a busy file with sleeps of its own, which are coarser than SQLite's wait. Its shortest timeout, one
            // second, ends these retries once SQLite has given up.
            DefaultTimeout = 1,
        };
        _connection = new SqliteConnection(settings.ToString());
        try
        {
            _connection.Open();

            // On macOS a plain flush only reaches the drive's cache, which a power cut empties.
            var fullSync = Disk.UsesFullSync ? "ON" : "OFF";
            Execute($"""
                PRAGMA fullfsync = {fullSync};
                PRAGMA checkpoint_fullfsync = {fullSync};
                PRAGMA trusted_schema = OFF;
                PRAGMA cell_size_check = ON;
                PRAGMA temp_store = MEMORY;
                """);
        }
        catch
        {
            _connection.Dispose();
            throw;
        }
    }

    /// <summary>Connects to a new, empty file.</summary>
    public static SqliteSession CreateFile(string path, bool isExclusive = false) => new(path, SqliteOpenMode.ReadWriteCreate, isExclusive);

    /// <summary>True if SQLite fell back to reading only, since the file may not be written.</summary>
    public bool IsReadOnly => raw.sqlite3_db_readonly(_connection.Handle, "main") == 1;

    /// <summary>The file's path as SQLite has it, links resolved: its log is beside it.</summary>
    public string FilePath => _connection.DataSource;

    /// <summary>How many pages this connection has written into the write-ahead log, since it was opened or the count was reset.</summary>
    public long PagesWritten => CountPagesWritten(forget: false);

    /// <summary>SQLite's version.</summary>
    public static Version Version { get; } = Version.Parse(raw.sqlite3_libversion().utf8_to_string());

    /// <summary>Resets <see cref="PagesWritten"/>.</summary>
    public void ForgetPagesWritten() => CountPagesWritten(forget: true);

    /// <summary>Runs SQL that is not worth keeping prepared.</summary>
    public void Execute(string sql)
    {
        using var command = _connection.CreateCommand();
        command.CommandText = sql;
        command.Transaction = _transaction;
        command.ExecuteNonQuery();
    }

    /// <summary>Runs a statement and returns how many rows it changed.</summary>
    public int Run(string sql, params ReadOnlySpan<SqlValue> values) => Prepared(sql).Run(values);

    /// <summary>The rows of a query; dispose of them before the same SQL runs again.</summary>
    public Statement.Rows Query(string sql, params ReadOnlySpan<SqlValue> values) =>
        Prepared(sql).Query(values);

    /// <summary>Runs <paramref name="work"/> in a transaction that holds the write lock from its beginning.</summary>
    public void InTransaction(Action work) => InTransaction(deferred: false, () =>
    {
        work();
        return true;
    });

    /// <summary>
    /// As <see cref="InTransaction(Action)"/>, and durable when it returns, even if the file does not flush every commit.
    /// </summary>
    public void InDurableTransaction(Action work)
    {
        Execute("PRAGMA synchronous = FULL;");
        try
        {
            InTransaction(work);
        }
        finally
        {
            Execute(_synchronous);
        }
    }

    /// <summary>Runs several statements on one snapshot of the file.</summary>
    public T InSnapshot<T>(Func<T> read) => InTransaction(deferred: true, read);

    public void Dispose()
    {
        foreach (var statement in _statements.Values)
        {
            statement.Dispose();
        }

        _connection.Dispose();
    }

    private T InTransaction<T>(bool deferred, Func<T> work)
    {
        using var transaction = _connection.BeginTransaction(deferred);
        _transaction = transaction;
        try
        {
            var result = work();
            transaction.Commit();
            return result;
        }
        finally
        {
            _transaction = null;
        }
    }

    private int CountPagesWritten(bool forget)
    {
        const int CacheWrite = 9; // SQLITE_DBSTATUS_CACHE_WRITE
        _ = raw.sqlite3_db_status(_connection.Handle, CacheWrite, out var pages, out _, forget ? 1 : 0);
        return pages;
    }

    private Statement Prepared(string sql)
    {
        if (!_statements.TryGetValue(sql, out var statement))
        {
            _statements.Add(sql, statement = new Statement(_connection, sql));
        }

        return statement;
    }
}
