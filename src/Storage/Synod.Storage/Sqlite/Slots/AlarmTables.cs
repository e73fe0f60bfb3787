using Microsoft.Data.Sqlite;

namespace Synod.Storage.Sqlite;

/// <summary>The tables of <see cref="SqliteAlarmStore"/> in one file. Their rows are derived, so a damaged table is replaced.</summary>
internal sealed class AlarmTables
{
    private const string Schema = """
        CREATE TABLE IF NOT EXISTS alarm (
          ledger TEXT NOT NULL,
          slot INTEGER NOT NULL,
          round INTEGER NOT NULL,
          proposer TEXT NOT NULL,
          due INTEGER NOT NULL,
          PRIMARY KEY (ledger, slot, round, proposer)) STRICT, WITHOUT ROWID;
        CREATE INDEX IF NOT EXISTS alarm_due ON alarm (due);

        CREATE TABLE IF NOT EXISTS head (
          ledger TEXT PRIMARY KEY,
          height INTEGER NOT NULL,
          time INTEGER NOT NULL,
          due INTEGER NOT NULL DEFAULT 0,
          due_height INTEGER NOT NULL DEFAULT 0,
          hash TEXT) STRICT, WITHOUT ROWID;

        CREATE TABLE IF NOT EXISTS note (
          name TEXT PRIMARY KEY,
          revision INTEGER NOT NULL,
          text TEXT NOT NULL) STRICT, WITHOUT ROWID;
        """;

    private const string TimerSchema = """
        CREATE TABLE IF NOT EXISTS timer (
          ledger TEXT NOT NULL,
          slot INTEGER NOT NULL,
          round INTEGER NOT NULL,
          proposer TEXT NOT NULL,
          due INTEGER NOT NULL,
          PRIMARY KEY (due, ledger, slot, round, proposer)) STRICT, WITHOUT ROWID;

        CREATE TABLE IF NOT EXISTS change (
          at INTEGER NOT NULL,
          ledger TEXT NOT NULL,
          height INTEGER NOT NULL,
          time INTEGER NOT NULL,
          due INTEGER NOT NULL,
          hash TEXT,
          PRIMARY KEY (at, ledger, height DESC)) STRICT, WITHOUT ROWID;
        """;

    private const string AddDue = """
        ALTER TABLE head ADD COLUMN due INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE head ADD COLUMN due_height INTEGER NOT NULL DEFAULT 0;
        """;

    private const string FindTables = "SELECT 1 FROM sqlite_schema WHERE name = 'note'";
    private const string FindDue = "SELECT 1 FROM pragma_table_info('head') WHERE name = 'due'";
    private const string FindHash = "SELECT 1 FROM pragma_table_info('head') WHERE name = 'hash'";

    private static readonly string[] FirstNames = ["alarm", "head", "note"];
    private static readonly string[] Names = [.. FirstNames, "timer", "change"];

    private volatile bool _exist;
    private volatile bool _isComplete;

    /// <summary>True if the failure of a statement may come from a table that is damaged or gone.</summary>
    public static bool MayBeDamaged(StoreException error) => error.InnerException is SqliteException cause && IsOfTable(cause);

    /// <summary>The tables that are gone, or fail SQLite's check. Call it outside a transaction, which damage makes read-only.</summary>
    public static string[] FindDamaged(SqliteSession session)
    {
        // This connection may have cached a page before it was damaged.
        session.Execute("PRAGMA shrink_memory");
        var names = HasRow(session, FindHash) ? Names : FirstNames;
        return [.. names.Where(name => !IsSound(session, name))];
    }

    /// <summary>Replaces tables by empty ones. The notes go with them, so that a sweep follows.</summary>
    public static void Recreate(SqliteSession session, IEnumerable<string> names) => session.InTransaction(() =>
    {
        // DROP TABLE fails on a damaged tree, and might free pages of the votes. This leaves the tree's pages unused until a VACUUM.
        session.Execute("PRAGMA writable_schema = ON");
        session.Execute($"DELETE FROM sqlite_schema WHERE tbl_name IN ('note', '{string.Join("', '", names)}')");
        session.Execute("PRAGMA writable_schema = RESET");
        session.Execute(Schema);
        session.Execute(TimerSchema);
    });

    /// <summary>False before the first write.</summary>
    public bool Exist(SqliteSession session)
    {
        if (!_exist && HasRow(session, FindTables))
        {
            _exist = true;
        }

        return _exist;
    }

    /// <summary>False while the tables are as version 1.5 made them: no timers, no change rows, and heads without time or hash.</summary>
    public bool AreComplete(SqliteSession session)
    {
        if (!_isComplete && HasRow(session, FindHash))
        {
            _isComplete = true;
        }

        return _isComplete;
    }

    /// <summary>Runs writes in one transaction, which first adds the tables and columns that are missing.</summary>
    public void Write(SqliteSession session, Action write)
    {
        var isComplete = Exist(session) && AreComplete(session);
        session.InTransaction(() =>
        {
            if (!isComplete)
            {
                Complete(session);
            }

            write();
        });
    }

    // Looks again under the write lock, since another process may have been faster.
    private static void Complete(SqliteSession session)
    {
        if (!HasRow(session, FindTables))
        {
            session.Execute(Schema);
        }

        if (!HasRow(session, FindDue))
        {
            session.Execute(AddDue);
        }

        if (!HasRow(session, FindHash))
        {
            session.Execute("ALTER TABLE head ADD COLUMN hash TEXT");
        }

        session.Execute(TimerSchema);
    }

    private static bool IsOfTable(SqliteException error) => SqliteErrors.IsDamage(error) || SqliteErrors.IsOfStatement(error);

    private static bool IsSound(SqliteSession session, string name)
    {
        try
        {
            using var row = session.Query($"PRAGMA integrity_check({name})");
            return row.Read() && row.Text(0) == "ok";
        }
        catch (SqliteException error) when (IsOfTable(error))
        {
            return false;
        }
    }

    private static bool HasRow(SqliteSession session, string sql)
    {
        using var row = session.Query(sql);
        return row.Read();
    }
}
