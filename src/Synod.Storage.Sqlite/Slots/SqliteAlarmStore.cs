using System.Globalization;
using Synod.Consensus;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>The alarms of one acceptor, in the file of its votes (docs/reference/formats.md, "Alarms").</summary>
/// <remarks>The first write adds the tables, which older programs ignore.</remarks>
internal sealed class SqliteAlarmStore : IAlarmStore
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
          time INTEGER NOT NULL) STRICT, WITHOUT ROWID;

        CREATE TABLE IF NOT EXISTS note (
          name TEXT PRIMARY KEY,
          revision INTEGER NOT NULL,
          text TEXT NOT NULL) STRICT, WITHOUT ROWID;
        """;

    private const string SelectAlarms = "SELECT ledger, slot, round, proposer, due FROM alarm";
    private const string SelectHeads = "SELECT ledger, height, time FROM head";

    private const string RaiseHead = """
        INSERT INTO head (ledger, height, time) VALUES (?1, ?2, ?3)
        ON CONFLICT (ledger) DO UPDATE SET height = excluded.height, time = excluded.time WHERE excluded.height > height
        """;

    private readonly SqliteFile _file;
    private readonly GroupCommit<(string Sql, SqlValue[] Values), bool> _writes;
    private volatile bool _hasTables;

    public SqliteAlarmStore(SqliteFile file) => (_file, _writes) = (file, new(file, Commit));

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO alarm (ledger, slot, round, proposer, due) VALUES (?1, ?2, ?3, ?4, ?5)",
        [.. KeyOf(alarm), alarm.Due.Microseconds], cancellationToken);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) => WriteAsync(
        "DELETE FROM alarm WHERE ledger = ?1 AND slot = ?2 AND round = ?3 AND proposer = ?4", KeyOf(alarm), cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ReadAsync($"{SelectAlarms} WHERE ledger = ?1", [ledger.Value], AlarmIn, cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
        ReadAsync($"{SelectAlarms} WHERE due <= ?1", [until.Microseconds], AlarmIn, cancellationToken);

    public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) =>
        WriteAsync(RaiseHead, [head.Ledger.Value, checked((long)head.Height), head.Time.Microseconds], cancellationToken);

    public async ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        await ReadAsync($"{SelectHeads} WHERE ledger = ?1", [ledger.Value], HeadIn, cancellationToken) is [var head] ? head : null;

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        ReadAsync($"{SelectHeads} WHERE ledger > ?1 ORDER BY ledger LIMIT ?2", [after?.Value ?? " ", limit], HeadIn, cancellationToken);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        WriteAsync("DELETE FROM head WHERE ledger = ?1", [ledger.Value], cancellationToken);

    public async ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) => await ReadAsync(
        "SELECT revision, text FROM note WHERE name = ?1", [name], row => new StoreNote(name, row.Integer(0), row.Text(1)),
        cancellationToken) is [var note] ? note : null;

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO note (name, revision, text) VALUES (?1, ?2, ?3)", [note.Name, note.Revision, note.Text], cancellationToken);

    /// <summary>
    /// Deletes the notes, before leaders that write no alarms use the file. If ledgers ever sleep on it again, a sweep then wakes each one.
    /// Only for the opening, before the file is shared.
    /// </summary>
    /// <exception cref="StoreException">There are notes, and the file cannot be written.</exception>
    public void DeleteNotes()
    {
        if (_file.Read(session => HasTables(session) && HasRow(session, "SELECT 1 FROM note")))
        {
            _file.Write(session => session.Run("DELETE FROM note"));
        }
    }

    private static SqlValue[] KeyOf(Alarm alarm) =>
        [alarm.Ledger.Value, checked((long)alarm.Slot.Number), (long)alarm.Ballot.Round, alarm.Ballot.Proposer.ToString()];

    private static Alarm AlarmIn(Statement.Rows row) => new(
        LedgerName.Parse(row.Text(0)), new Slot((ulong)row.Integer(1)),
        new Ballot((uint)row.Integer(2), new ProposerId(UInt128.Parse(row.Text(3), NumberStyles.HexNumber, CultureInfo.InvariantCulture))),
        new Timestamp(row.Integer(4)));

    private static SleepingHead HeadIn(Statement.Rows row) =>
        new(LedgerName.Parse(row.Text(0)), (ulong)row.Integer(1), new Timestamp(row.Integer(2)));

    private static bool HasRow(SqliteSession session, string sql)
    {
        using var row = session.Query(sql);
        return row.Read();
    }

    private bool HasTables(SqliteSession session) =>
        _hasTables || (_hasTables = HasRow(session, "SELECT 1 FROM sqlite_schema WHERE name = 'note'"));

    private bool[] Commit(SqliteSession session, IReadOnlyList<(string Sql, SqlValue[] Values)> changes)
    {
        var hasTables = HasTables(session);
        session.InTransaction(() =>
        {
            if (!hasTables)
            {
                session.Execute(Schema);
            }

            foreach (var (sql, values) in changes)
            {
                session.Run(sql, values);
            }
        });
        return new bool[changes.Count];
    }

    private async ValueTask WriteAsync(string sql, SqlValue[] values, CancellationToken cancellationToken) =>
        await _writes.WriteAsync((sql, values), cancellationToken);

    private ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        string sql, SqlValue[] values, Func<Statement.Rows, T> parse, CancellationToken cancellationToken) =>
        _file.ReadAsync<IReadOnlyList<T>>(
            session =>
            {
                _file.ThrowIfGone();
                return HasTables(session) ? Select(session, sql, values, parse) : [];
            },
            cancellationToken);

    private List<T> Select<T>(SqliteSession session, string sql, SqlValue[] values, Func<Statement.Rows, T> parse)
    {
        try
        {
            var found = new List<T>();
            using var row = session.Query(sql, values);
            while (row.Read())
            {
                found.Add(parse(row));
            }

            return found;
        }
        catch (FormatException error)
        {
            throw new CorruptRecordException($"The store file '{_file.Path}' has a damaged alarm: {error.Message}", error);
        }
    }
}
