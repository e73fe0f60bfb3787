using System.Globalization;
using Synod.Consensus;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Storage.Sqlite;

/// <summary>The alarms of one acceptor, in the file of its votes (docs/reference/formats.md, "Alarms").</summary>
/// <remarks>The first write adds the tables, which older programs ignore.</remarks>
internal sealed class SqliteAlarmStore : IAlarmStore
{
    private const string SelectAlarms = "SELECT ledger, slot, round, proposer, due FROM alarm";
    private const string SelectTimers = "SELECT ledger, slot, round, proposer, due FROM timer";
    private const string SelectChanges = "SELECT ledger, height, time, due, hash, at FROM change";
    private const string SelectNotes = "SELECT name, revision, text FROM note";
    private const string NotesBetween = $"{SelectNotes} WHERE name > ?1 AND name < ?2 ORDER BY name";
    private const string IsNoErasure = "name NOT GLOB 'erasure_*'";
    private const string OldChanges = "SELECT at, ledger, height FROM change WHERE at < ?1 ORDER BY at LIMIT ?2";

    // Version 1.5 raises a head and leaves its due time and hash, which then are those of another height.
    private const string SelectHeads =
        "SELECT ledger, height, time, iif(due_height = height, due, 0), iif(due_height = height, hash, NULL) FROM head";

    private const string SelectHeadsWithoutDue = "SELECT ledger, height, time, 0, NULL FROM head";

    private const string RaiseHead = """
        INSERT INTO head (ledger, height, time, due, due_height, hash) VALUES (?1, ?2, ?3, ?4, ?2, ?5)
        ON CONFLICT (ledger) DO UPDATE SET height = ?2, time = ?3, due = ?4, due_height = ?2, hash = ?5 WHERE ?2 >= height
        """;

    private readonly SqliteFile _file;
    private readonly GroupCommit<(string Sql, SqlValue[] Values), bool> _writes;
    private readonly AlarmTables _tables = new();
    private readonly AlarmDamage _damage = new();

    public SqliteAlarmStore(SqliteFile file)
    {
        _file = file;
        _writes = new(file, Commit);
    }

    public ValueTask SetAsync(Alarm alarm, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO alarm (ledger, slot, round, proposer, due) VALUES (?1, ?2, ?3, ?4, ?5)",
        [.. KeyOf(alarm), alarm.Due.Microseconds], cancellationToken);

    public ValueTask DeleteAsync(Alarm alarm, CancellationToken cancellationToken) => WriteAsync(
        "DELETE FROM alarm WHERE ledger = ?1 AND slot = ?2 AND round = ?3 AND proposer = ?4", KeyOf(alarm), cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ReadAsync(session => ReadAlarms(session, "WHERE ledger = ?1", [ledger.Value]), cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueAsync(Timestamp until, CancellationToken cancellationToken) =>
        ReadAsync(session => ReadAlarms(session, "WHERE due <= ?1", [until.Microseconds]), cancellationToken);

    public ValueTask SetTimerAsync(Alarm timer, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO timer (ledger, slot, round, proposer, due) VALUES (?1, ?2, ?3, ?4, ?5)",
        [.. KeyOf(timer), timer.Due.Microseconds], cancellationToken);

    public ValueTask DeleteTimerAsync(Alarm timer, CancellationToken cancellationToken) => WriteAsync(
        "DELETE FROM timer WHERE ledger = ?1 AND slot = ?2 AND round = ?3 AND proposer = ?4 AND due = ?5",
        [.. KeyOf(timer), timer.Due.Microseconds], cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadTimersAsync(TimeKey key, CancellationToken cancellationToken) =>
        ReadAsync(session => ReadTimers(session, "WHERE due = ?1 AND ledger = ?2", ValuesOf(key)), cancellationToken);

    public ValueTask<IReadOnlyList<Alarm>> ReadDueTimersAsync(
        TimeKey after, Timestamp until, int limit, CancellationToken cancellationToken) => ReadAsync(
        session => ReadTimers(
            session, "WHERE (due, ledger) > (?1, ?2) AND due <= ?3 ORDER BY due, ledger", [.. ValuesOf(after), until.Microseconds])
            .Take(limit),
        cancellationToken);

    public ValueTask AddChangeAsync(ChangeRow change, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO change (ledger, height, time, due, hash, at) VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
        [.. ValuesOf(change.Head), change.At.Microseconds], cancellationToken);

    public ValueTask<IReadOnlyList<ChangeRow>> ReadChangesAsync(TimeKey after, int limit, CancellationToken cancellationToken) => ReadAsync(
        session => ReadChanges(session, "WHERE (at, ledger) > (?1, ?2) ORDER BY at, ledger, height DESC", ValuesOf(after)).Take(limit),
        cancellationToken);

    public async ValueTask<int> DeleteChangesAsync(Timestamp before, int limit, CancellationToken cancellationToken)
    {
        SqlValue[] values = [before.Microseconds, (long)limit];
        var old = await ReadAsync(
            session => _tables.AreComplete(session) ? Select(session, "change", OldChanges, values, row => row.Text(1)) : [],
            cancellationToken);
        if (old.Count > 0)
        {
            await WriteAsync($"DELETE FROM change WHERE (at, ledger, height) IN ({OldChanges})", values, cancellationToken);
        }

        return old.Count;
    }

    public ValueTask RaiseHeadAsync(SleepingHead head, CancellationToken cancellationToken) =>
        WriteAsync(RaiseHead, ValuesOf(head), cancellationToken);

    public async ValueTask<SleepingHead?> FindHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        (await ReadAsync(session => ReadHeads(session, "WHERE ledger = ?1", [ledger.Value]), cancellationToken)).SingleOrDefault();

    public ValueTask<IReadOnlyList<SleepingHead>> ReadHeadsAsync(LedgerName? after, int limit, CancellationToken cancellationToken) =>
        ReadAsync(
            session => ReadHeads(session, "WHERE ledger > ?1 ORDER BY ledger", [after?.Value ?? " "]).Take(limit), cancellationToken);

    public ValueTask DeleteHeadAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        WriteAsync("DELETE FROM head WHERE ledger = ?1", [ledger.Value], cancellationToken);

    public async ValueTask<StoreNote?> ReadNoteAsync(string name, CancellationToken cancellationToken) =>
        (await ReadAsync(session => Select(session, "note", $"{SelectNotes} WHERE name = ?1", [name], NoteIn), cancellationToken))
        .SingleOrDefault();

    public ValueTask<IReadOnlyList<StoreNote>> ReadNotesAsync(
        string after, string before, int limit, CancellationToken cancellationToken) =>
        ReadAsync(session => Select(session, "note", NotesBetween, [after, before], NoteIn).Take(limit), cancellationToken);

    public ValueTask DeleteNoteAsync(string name, CancellationToken cancellationToken) =>
        WriteAsync("DELETE FROM note WHERE name = ?1", [name], cancellationToken);

    public ValueTask WriteNoteAsync(StoreNote note, CancellationToken cancellationToken) => WriteAsync(
        "INSERT OR REPLACE INTO note (name, revision, text) VALUES (?1, ?2, ?3)", [note.Name, note.Revision, note.Text], cancellationToken);

    public IReadOnlyList<string> TakeDamage() => _damage.Take();

    public long CountDamage() => _damage.Count;

    /// <summary>
    /// Deletes the notes, so that a sweep follows once ledgers sleep. Those of unfinished erasures stay. Only while no other thread uses
    /// the file.
    /// </summary>
    /// <exception cref="StoreException">There are notes, and the file cannot be written.</exception>
    public void DeleteNotes()
    {
        try
        {
            if (_file.Read(session =>
                _tables.Exist(session) && Select(session, "note", $"{SelectNotes} WHERE {IsNoErasure}", [], NoteIn).Any()))
            {
                _file.Write(session => session.Run($"DELETE FROM note WHERE {IsNoErasure}"));
            }
        }
        catch (StoreException error) when (AlarmTables.MayBeDamaged(error))
        {
            if (_file.Write(RecreateDamaged) == 0)
            {
                throw;
            }
        }
    }

    /// <summary>Recreates the tables that are damaged, or have a damaged row. Only while no other thread uses the file.</summary>
    /// <returns>How many there were.</returns>
    /// <exception cref="StoreException">The file cannot be read or written.</exception>
    public int Mend() => _file.Write(session =>
    {
        if (!_tables.Exist(session))
        {
            return 0;
        }

        var count = RecreateDamaged(session);
        var withBadRows = new List<string>();
        if (HasDamagedRow(ReadAlarms(session, "", [])))
        {
            withBadRows.Add("alarm");
        }

        if (HasDamagedRow(ReadHeads(session, "", [])))
        {
            withBadRows.Add("head");
        }

        if (HasDamagedRow(ReadTimers(session, "", [])))
        {
            withBadRows.Add("timer");
        }

        if (HasDamagedRow(ReadChanges(session, "", [])))
        {
            withBadRows.Add("change");
        }

        if (withBadRows.Count > 0)
        {
            AlarmTables.Recreate(session, withBadRows);
        }

        return count + withBadRows.Count;
    });

    private static SqlValue[] KeyOf(Alarm alarm) =>
        [alarm.Ledger.Value, checked((long)alarm.Slot.Number), (long)alarm.Ballot.Round, alarm.Ballot.Proposer.ToString()];

    // A space precedes every name.
    private static SqlValue[] ValuesOf(TimeKey key) => [key.Time.Microseconds, key.Ledger?.Value ?? " "];

    private static SqlValue[] ValuesOf(SleepingHead head) =>
        [head.Ledger.Value, checked((long)head.Height), head.Time.Microseconds, head.Due.Microseconds, head.Hash?.ToString() ?? ""];

    private static Alarm AlarmIn(Statement.Rows row)
    {
        // No leader could delete a key in another spelling, so it would wake its ledger at every poll.
        var proposer = new ProposerId(UInt128.Parse(row.Text(3), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        if (proposer.ToString() != row.Text(3))
        {
            throw new FormatException("The proposer has another spelling.");
        }

        var ballot = new Ballot(checked((uint)row.Integer(2)), proposer);
        return new Alarm(LedgerName.Parse(row.Text(0)), new Slot(checked((ulong)row.Integer(1))), ballot, TimeIn(row, 4));
    }

    private static SleepingHead HeadIn(Statement.Rows row) =>
        new(LedgerName.Parse(row.Text(0)), checked((ulong)row.Integer(1)), TimeIn(row, 2)) { Due = TimeIn(row, 3), Hash = HashIn(row, 4) };

    private static Hash256? HashIn(Statement.Rows row, int column)
    {
        if (row.Text(column) is null or "")
        {
            return null;
        }

        return Hash256.TryParse(row.Text(column), out var hash) ? hash : throw new FormatException("The hash is not 64 hex digits.");
    }

    private static StoreNote NoteIn(Statement.Rows row) => new(row.Text(0), row.Integer(1), row.Text(2) ?? "");

    private static Timestamp TimeIn(Statement.Rows row, int column)
    {
        var time = new Timestamp(row.Integer(column));
        return time.Microseconds >= 0 && time <= Timestamp.Max ? time : throw new FormatException("The time is out of range.");
    }

    private bool HasDamagedRow<T>(IEnumerable<T> rows)
    {
        _damage.Take();
        _ = rows.Count();
        return _damage.Take().Count > 0;
    }

    private int RecreateDamaged(SqliteSession session)
    {
        var damaged = AlarmTables.FindDamaged(session);
        if (damaged.Length > 0)
        {
            AlarmTables.Recreate(session, damaged);
        }

        foreach (var table in damaged)
        {
            _damage.Add($"The store file '{_file.Path}': the table '{table}' was damaged, and has been recreated. Check the disk.");
        }

        return damaged.Length;
    }

    private bool[] Commit(SqliteSession session, IReadOnlyList<(string Sql, SqlValue[] Values)> changes)
    {
        _tables.Write(session, () =>
        {
            foreach (var (sql, values) in changes)
            {
                session.Run(sql, values);
            }
        });
        return new bool[changes.Count];
    }

    private async ValueTask WriteAsync(string sql, SqlValue[] values, CancellationToken cancellationToken) =>
        await RunAsync(() => _writes.WriteAsync((sql, values), cancellationToken), cancellationToken);

    private ValueTask<IReadOnlyList<T>> ReadAsync<T>(Func<SqliteSession, IEnumerable<T>> read, CancellationToken cancellationToken)
    {
        return RunAsync(() => _file.ReadAsync(Read, cancellationToken), cancellationToken);

        IReadOnlyList<T> Read(SqliteSession session)
        {
            _file.ThrowIfGone();
            return _tables.Exist(session) ? [.. read(session)] : [];
        }
    }

    // A leader that cannot store its alarm takes no payment, so a damaged table must not wait for an operator.
    private async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> run, CancellationToken cancellationToken)
    {
        try
        {
            return await run();
        }
        catch (StoreException error) when (AlarmTables.MayBeDamaged(error))
        {
            await _file.WriteAsync(RecreateDamaged, cancellationToken);
            return await run();
        }
    }

    private IEnumerable<Alarm> ReadAlarms(SqliteSession session, string where, SqlValue[] values) =>
        Select(session, "alarm", $"{SelectAlarms} {where}", values, AlarmIn);

    private IEnumerable<Alarm> ReadTimers(SqliteSession session, string where, SqlValue[] values) =>
        _tables.AreComplete(session) ? Select(session, "timer", $"{SelectTimers} {where}", values, AlarmIn) : [];

    private IEnumerable<ChangeRow> ReadChanges(SqliteSession session, string where, SqlValue[] values) => _tables.AreComplete(session)
        ? Select(session, "change", $"{SelectChanges} {where}", values, row => new ChangeRow(TimeIn(row, 5), HeadIn(row)))
        : [];

    private IEnumerable<SleepingHead> ReadHeads(SqliteSession session, string where, SqlValue[] values) =>
        Select(session, "head", $"{(_tables.AreComplete(session) ? SelectHeads : SelectHeadsWithoutDue)} {where}", values, HeadIn);

    private IEnumerable<T> Select<T>(SqliteSession session, string table, string sql, SqlValue[] values, Func<Statement.Rows, T> parse)
        where T : class
    {
        using var row = session.Query(sql, values);
        while (row.Read())
        {
            if (TryParse(table, row, parse) is { } parsed)
            {
                yield return parsed;
            }
        }
    }

    private T? TryParse<T>(string table, Statement.Rows row, Func<Statement.Rows, T> parse)
        where T : class
    {
        try
        {
            return parse(row);
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentNullException)
        {
            _damage.Add(
                $"The store file '{_file.Path}': a row of '{row.Text(0)}' in the table '{table}' is damaged, and is skipped. "
                + "Run 'synod mend' if this warning stays.");
            return null;
        }
    }
}
