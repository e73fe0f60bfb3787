using Npgsql;

namespace Synod.Storage.Postgres.Tests;

/// <summary>
/// One seeded run of the guard's own SQL under simulated processes. The server's identity and clock are variables, and a rollback to a
/// savepoint loses commits.
/// </summary>
/// <param name="patch">Seeds a bug in the statements of <see cref="WriterRow"/>.</param>
internal sealed partial class GuardSimulation(NpgsqlConnection connection, int seed, Func<string, string> patch)
{
    private const string Votes = "'sim.vote'::regclass";
    private const long Born = 1_000_000;

    private readonly Random _random = new(seed);
    private readonly List<Writer> _running = [];
    private readonly List<(WriterRow Row, Commit Known, Statement[] Group)> _delayed = [];

    // Every content that a data directory has had, since one may be old or copied.
    private readonly List<RememberedCommit> _memories = [];
    private (int Now, int Started, int Timeline, int System) _server = (0, 0, 1, 1);
    private bool _hasLost;
    private bool _confirms = true;

    // Set if only the memory of stopped processes knows of the loss.
    private RememberedCommit? _lost;
    private string? _violation;

    private string Variables => $"set sim.now = {_server.Now}; set sim.started = {_server.Started}; "
        + $"set sim.timeline = '{_server.Timeline:X8}'; set sim.system = {_server.System};";

    /// <summary>Replaces the schema <c>sim</c> with that of a script.</summary>
    public static void Install(NpgsqlConnection connection, string script) => new GuardSimulation(connection, 0, sql => sql).Ask(
        "drop schema if exists sim cascade;" + WithVariables(script));

    /// <returns>The first violation; null for none.</returns>
    public string? Run()
    {
        Begin(isLossless: Chance(2));
        var frozen = Start(isOlder: true);
        Commit(frozen);
        _running.Add(Start(isOlder: false));
        PassSeconds(7);
        WorkAndRecover();
        Ask("savepoint backup");
        WorkAndRecover();

        Ask("rollback to backup");
        _hasLost = true;

        // While a process knows of the loss, even a snapshot and a false confirmation are safe.
        _lost = Chance(3) ? new RememberedCommit("", Born, _running[0].Row.Known) : null;
        _confirms = _lost is not null || Chance(2);
        Restart(kind: _random.Next(_confirms ? 0 : 1, 3));
        if (!_confirms || _lost is not null)
        {
            _running.Clear();
            _delayed.Clear();
        }

        _running.Add(_lost is null ? frozen : Start(isOlder: false));
        Work(40);
        Ask("rollback");
        return _violation;
    }

    private static string WithVariables(string sql) => sql
        .Replace("clock_timestamp()", "to_timestamp(current_setting('sim.now')::int)")
        .Replace("pg_postmaster_start_time()", "to_timestamp(current_setting('sim.started')::int)")
        .Replace("pg_walfile_name(pg_current_wal_insert_lsn())", "current_setting('sim.timeline')")
        .Replace("(pg_control_system()).system_identifier", "current_setting('sim.system')::bigint");

    private void Begin(bool isLossless)
    {
        Ask($"begin; update sim.guard set lossless = {isLossless}");
        Ask("insert into sim.item values ('SynodStore', '', '', 1, to_timestamp(1), '{}')");
    }

    private bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    private void Require(bool holds, string otherwise) => _violation ??= holds ? null : $"Seed {seed}: {otherwise}";

    private void WorkAndRecover()
    {
        Work(_random.Next(25));
        Ask($"select sim.confirm_1({Votes})");
        PassSeconds(5);
        Require(Commit(_running[0]), "it stays closed without a loss");
    }

    private void Work(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            Step(_running[_random.Next(_running.Count)]);
        }
    }

    private void Step(Writer writer)
    {
        switch (_random.Next(12))
        {
            case 0:
                _running.Add(Start(isOlder: _lost is null && Chance(3)));
                break;
            case 1 when writer != _running[0]:
                Stop(writer);
                break;
            case 2:
                // The response is lost.
                Check(writer.NextGroup());
                writer.Row.Abandon();
                break;
            case 3:
                _delayed.Add((writer.Row, writer.Row.Known, writer.NextGroup()));
                writer.Row.Abandon();
                break;
            case 4 when _delayed.Count > 0:
                Require(!Check(_delayed[0].Group) || _delayed[0].Known == _delayed[0].Row.Known, "an overtaken group commits");
                _delayed.RemoveAt(0);
                break;
            case 5 when writer.Row.Known.Number > 0:
                Check(writer.Row.Guard("verdict_1"));
                break;
            case 6 when Chance(2):
                Restart(_random.Next(3));
                break;
            case 7 when _confirms:
                Ask($"select sim.confirm_1({Votes})");
                break;
            case 8 or 9:
                PassSeconds(1);
                break;
            default:
                Commit(writer);
                break;
        }
    }

    // 0 keeps the identity, 1 is a promotion, and 2 is another server.
    private void Restart(int kind) =>
        _server = (_server.Now, _server.Started + 1, _server.Timeline + (kind == 1 ? 1 : 0), _server.System + (kind == 2 ? 1 : 0));

    private void PassSeconds(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _server.Now++;
            _running.OrderBy(_ => _random.Next()).ToList().ForEach(writer => Commit(writer));
        }
    }

    // A process of version 1.7 keeps one id, remembers nothing, and deletes its row.
    private Writer Start(bool isOlder) => Start(isOlder, _memories.Count > 0 ? _lost ?? _memories[_random.Next(_memories.Count)] : null);

    private Writer Start(bool isOlder, RememberedCommit? memory)
    {
        var id = new byte[16];
        _random.NextBytes(id);
        List<RememberedCommit> remembered = [new("", Born + 1, new Commit(new Guid(id), long.MaxValue))];
        if (memory is not null)
        {
            remembered.Add(memory);
        }

        return new Writer(
            new WriterRow("sim", new Guid(id), isOlder ? [] : [.. remembered], isOlder ? int.MaxValue : _random.Next(1, 4)), isOlder);
    }

    private void Stop(Writer writer)
    {
        _running.Remove(writer);
        if (Chance(2) && Commit(writer))
        {
            Send([writer.Row.Close(isRemembered: !writer.IsOlder)]);
        }
    }

    private bool Commit(Writer writer)
    {
        if (Judge(writer.NextGroup()) is not "open" and var verdict)
        {
            Send(writer.IsOlder ? [] : writer.Row.After(verdict));
            return false;
        }

        writer.Row.Acknowledge();
        if (!writer.IsOlder)
        {
            _memories.Add(new RememberedCommit("", Born, writer.Row.Known));
        }

        return true;
    }

    private bool Check(Statement[] request) => Judge(request) == "open";

    private string Judge(Statement[] request)
    {
        var verdict = Send(request)!;
        Require(_hasLost || verdict is not ("marked" or "behind"), "it is marked without a loss");
        Require(_hasLost || verdict is not ("forgot" or "noted"), "a memory closes it without a loss");
        Require(!_hasLost || verdict != "open", "it serves after a loss");
        Require(_lost is null || verdict == "forgot", "a process with a lost commit gets past its memory");
        return verdict;
    }

    // Returns the first value of the second statement.
    private string? Send(Statement[] request)
    {
        Ask("");
        return Array.ConvertAll(request, statement =>
        {
            using var command = new NpgsqlCommand(WithVariables(patch(statement.Sql)), connection);
            command.Parameters.AddRange(Array.ConvertAll(statement.Values, value => new NpgsqlParameter { Value = value }));
            return command.ExecuteScalar() as string;
        }).ElementAtOrDefault(1);
    }

    private void Ask(string sql)
    {
        using var command = new NpgsqlCommand(Variables + sql, connection);
        command.ExecuteNonQuery();
    }

    private sealed record Writer(WriterRow Row, bool IsOlder)
    {
        public Statement[] NextGroup() => Row.NextGroup([], isBeat: false, isLossless: null);
    }
}
