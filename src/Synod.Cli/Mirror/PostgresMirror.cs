using System.Numerics;
using Npgsql;
using NpgsqlTypes;

namespace Synod.Cli;

/// <summary>A mirror in PostgreSQL, in a schema that is named like its ledger or pattern.</summary>
internal sealed class PostgresMirror : MirrorDatabase
{
    private readonly NpgsqlConnection _connection;

    public PostgresMirror(NpgsqlConnection connection, MirrorScope scope)
        : base(connection, scope) => _connection = connection;

    // A cast of a date to text would depend on the reader's DateStyle.
    protected override string EffectiveMonth => "to_char(effective_day, 'YYYY-MM')";

    private string Schema => $"\"{Scope}\"";

    protected override string Find(string name) => $"""
        select count(*) from pg_class c join pg_namespace n on n.oid = c.relnamespace
        where n.nspname = current_schema() and c.relname = '{name}'
        """;

    protected override string FindComment(string view) => $"select obj_description(to_regclass('{Schema}.{view}'), 'pg_class')";

    protected override async Task ConnectAsync(CancellationToken cancellationToken)
    {
        await _connection.OpenAsync(cancellationToken);

        // A crash of the database may lose the last commits. That is safe: the progress is lost with them, so their blocks are read again.
        await ExecuteAsync($"set search_path to {Schema}; set synchronous_commit to off", cancellationToken);
        if (await ReadAsync("select current_schema()", cancellationToken) is DBNull)
        {
            await ExecuteAsync($"create schema {Schema}", cancellationToken);
        }
    }

    protected override async Task<string> EffectiveDayAsync(LedgerCalendar calendar, CancellationToken cancellationToken) =>
        $"(effective_at at time zone '{await FindTimeZoneAsync(calendar, cancellationToken)}')::date";

    // Texts are compared byte for byte, as in the ledger, and many times faster than by the rules of a language.
    protected override string TypeName(ColumnType type) => type switch
    {
        ColumnType.Number => "bigint",
        ColumnType.Amount => "numeric",
        ColumnType.Time => "timestamptz",
        ColumnType.Day => "date",
        ColumnType.Json => "jsonb",
        _ => "text collate \"C\"",
    };

    protected override async Task AddAsync<T>(MirrorTable<T> table, MirrorColumn<T> column, CancellationToken cancellationToken)
    {
        await base.AddAsync(table, column, cancellationToken);
        await ExecuteAsync(CommentOn(table, column), cancellationToken);
    }

    protected override async Task CreateAsync<T>(MirrorTable<T> table, CancellationToken cancellationToken)
    {
        await base.CreateAsync(table, cancellationToken);
        var columns = string.Concat(table.Columns.Select(column => CommentOn(table, column)));
        await ExecuteAsync($"comment on table {table.Name} is '{table.Comment}'; {columns}", cancellationToken);
    }

    // Replaced and not dropped, so that users' dependent views and grants remain. A replacement resets options such as security_invoker,
    // so it repeats them.
    protected override async Task CreateAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var options = await ReadAsync(
            $"select array_to_string(reloptions, ', ') from pg_class where oid = to_regclass('{Schema}.{view.Name}')", cancellationToken);
        var with = options is string { Length: > 0 } ? $" with ({options})" : "";
        await ExecuteAsync(
            $"create or replace view {view.Name}{with} as\n{view.Query};\ncomment on view {view.Name} is '{view.Comment}'",
            cancellationToken);
    }

    protected override async Task InsertAsync<T>(
        MirrorTable<T> table, MirroredLedger ledger, IEnumerable<T> rows, CancellationToken cancellationToken)
    {
        await using var copy = await _connection.BeginBinaryImportAsync(
            $"copy {table.Name} ({table.ColumnNames}) from stdin (format binary)", cancellationToken);
        foreach (var row in rows)
        {
            await copy.StartRowAsync(cancellationToken);
            foreach (var column in table.Columns)
            {
                await WriteAsync(copy, column.Type, column.ValueOf(row, ledger), cancellationToken);
            }
        }

        await copy.CompleteAsync(cancellationToken);
    }

    private static string CommentOn<T>(MirrorTable<T> table, MirrorColumn<T> column) =>
        $"comment on column {table.Name}.{column.Name} is '{column.Comment}';";

    // The database's host may have the ledger's zone only under another name.
    private async Task<string> FindTimeZoneAsync(LedgerCalendar calendar, CancellationToken cancellationToken)
    {
        string[] names = [.. TimeZoneNames.AllOf(calendar.TimeZone)];
        if (names.Length == 1)
        {
            return calendar.TimeZone;
        }

        await using var command = new NpgsqlCommand(
            "select name from pg_timezone_names where name = any($1) order by array_position($1, name) limit 1", _connection);
        command.Parameters.Add(new NpgsqlParameter { Value = names });
        return await command.ExecuteScalarAsync(cancellationToken) as string ?? calendar.TimeZone;
    }

    private static Task WriteAsync(NpgsqlBinaryImporter copy, ColumnType type, object? value, CancellationToken stop) => value switch
    {
        null => copy.WriteNullAsync(stop),
        long number => copy.WriteAsync(number, NpgsqlDbType.Bigint, stop),
        Amount { Value: var amount } when amount <= ulong.MaxValue => copy.WriteAsync((decimal)amount, NpgsqlDbType.Numeric, stop),
        Amount { Value: var amount } => copy.WriteAsync((BigInteger)amount, NpgsqlDbType.Numeric, stop),
        DateOnly day => copy.WriteAsync(day, NpgsqlDbType.Date, stop),
        Timestamp time => copy.WriteAsync(time.ToDateTimeOffset().UtcDateTime, NpgsqlDbType.TimestampTz, stop),
        _ => copy.WriteAsync((string)value, type == ColumnType.Json ? NpgsqlDbType.Jsonb : NpgsqlDbType.Text, stop),
    };
}
