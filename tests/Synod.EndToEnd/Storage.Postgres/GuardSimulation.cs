using Npgsql;

namespace Synod.Storage.Postgres.Tests;

/// <summary>
/// One seeded run of the guard's own SQL under simulated processes. The server's identity and clock are variables, and a rollback to a
/// savepoint loses commits.
/// </summary>
internal sealed class GuardSimulation(NpgsqlConnection connection, int seed)
{
    private const string Votes = "'sim.vote'::regclass";

    private readonly Random _random = new(seed);
    private readonly List<Writer> _running = [];
    private readonly List<string> _delayed = [];
    private int _writers;
    private (int Now, int Started, int Timeline, int System) _server = (0, 0, 1, 1);
    private bool _hasLost;
    private bool _confirms = true;
    private string? _violation;

    private string Variables => $"set sim.now = {_server.Now}; set sim.started = {_server.Started}; "
        + $"set sim.timeline = '{_server.Timeline:X8}'; set sim.system = {_server.System};";

    /// <summary>Replaces the schema <c>sim</c> with that of a script.</summary>
    public static void Install(NpgsqlConnection connection, string script) => new GuardSimulation(connection, 0).Ask(
        "drop schema if exists sim cascade;" + script
            .Replace("clock_timestamp()", "to_timestamp(current_setting('sim.now')::int)")
            .Replace("pg_postmaster_start_time()", "to_timestamp(current_setting('sim.started')::int)")
            .Replace("pg_walfile_name(pg_current_wal_insert_lsn())", "current_setting('sim.timeline')")
            .Replace("(pg_control_system()).system_identifier", "current_setting('sim.system')::bigint"));

    /// <returns>The first violation; null for none.</returns>
    public string? Run()
    {
        Ask($"begin; update sim.guard set lossless = {Chance(2)}");
        var frozen = new Writer(++_writers);
        Commit(frozen);
        _running.Add(new Writer(++_writers));
        PassSeconds(7);
        WorkAndRecover();
        Ask("savepoint backup");
        WorkAndRecover();

        Ask("rollback to backup");
        _hasLost = true;

        // While a process that knows of the loss runs, even a snapshot and a false confirmation are safe.
        _confirms = Chance(2);
        Restart(kind: _random.Next(_confirms ? 0 : 1, 3));
        if (!_confirms)
        {
            _running.Clear();
            _delayed.Clear();
        }

        _running.Add(frozen);
        Work(40);
        Ask("rollback");
        return _violation;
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
                _running.Add(new Writer(++_writers));
                break;
            case 1 when writer != _running[0]:
                _running.Remove(writer);
                break;
            case 2:
                // The response is lost.
                Check(writer.NextGroup());
                break;
            case 3:
                _delayed.Add(writer.NextGroup());
                break;
            case 4 when _delayed.Count > 0:
                Check(_delayed[0]);
                _delayed.RemoveAt(0);
                break;
            case 5:
                Check($"select sim.verdict_1({writer.Arguments})");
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

    private bool Commit(Writer writer)
    {
        var isOpen = Check(writer.NextGroup());
        writer.Known = isOpen ? writer.Sent : writer.Known;
        return isOpen;
    }

    private bool Check(string sql)
    {
        var verdict = Ask(sql);
        Require(_hasLost || verdict != "marked", "it is marked without a loss");
        Require(!_hasLost || verdict != "open", "it serves after a loss");
        return verdict == "open";
    }

    private string? Ask(string sql)
    {
        using var command = new NpgsqlCommand(Variables + sql, connection);
        return command.ExecuteScalar() as string;
    }

    private sealed class Writer(int id)
    {
        public long Sent { get; private set; }

        public long Known { get; set; }

        public string Arguments => $"'{id:D32}', {Known}, {Votes}";

        public string NextGroup() =>
            $$"""select verdict from sim.cast_1({{Arguments}}, {{++Sent}}, null, false, '{}', '{}', '{}', '{}', '{}', '{}')""";
    }
}
