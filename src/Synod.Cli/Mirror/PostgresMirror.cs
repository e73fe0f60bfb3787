using System.Numerics;
using Npgsql;
using NpgsqlTypes;

namespace Synod.Cli;

/// <summary>A mirror in PostgreSQL, in a schema that is named like the ledger.</summary>
internal sealed class PostgresMirror : MirrorDatabase
{
    private readonly NpgsqlConnection _connection;
    private readonly string _schema;
    private string _timeZone = LedgerCalendar.Utc;

    public PostgresMirror(NpgsqlConnection connection, LedgerName ledger)
        : base(connection)
    {
        _connection = connection;
        _schema = $"\"{ledger}\"";
    }

    protected override string EffectiveDay => $"(effective_at at time zone '{_timeZone}')::date";

    protected override string Find(string name) => $"""
        select count(*) from pg_class c join pg_namespace n on n.oid = c.relnamespace
        where n.nspname = current_schema() and c.relname = '{name}'
        """;

    protected override async Task ConnectAsync(CancellationToken cancellationToken)
    {
        await _connection.OpenAsync(cancellationToken);

        // A crash of the database may lose the last commits. That is safe: the progress is lost with them, so their blocks are read again.
        await ExecuteAsync($"set search_path to {_schema}; set synchronous_commit to off", cancellationToken);
        if (await ReadAsync("select current_schema()", cancellationToken) is DBNull)
        {
            await ExecuteAsync($"create schema {_schema}", cancellationToken);
        }

        _timeZone = await FindTimeZoneAsync(cancellationToken);
    }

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

    // Replaced and not dropped, so that users' dependent views and grants remain.
    protected override string CreateOrReplace(string view) => $"create or replace view {view}";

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

    protected override async Task CreateAsync(string view, string comment, string query, CancellationToken cancellationToken)
    {
        await base.CreateAsync(view, comment, query, cancellationToken);
        await ExecuteAsync($"comment on view {view} is '{comment}'", cancellationToken);
    }

    protected override async Task InsertAsync<T>(MirrorTable<T> table, IEnumerable<T> rows, CancellationToken cancellationToken)
    {
        await using var copy = await _connection.BeginBinaryImportAsync(
            $"copy {table.Name} ({table.ColumnNames}) from stdin (format binary)", cancellationToken);
        foreach (var row in rows)
        {
            await copy.StartRowAsync(cancellationToken);
            foreach (var column in table.Columns)
            {
                await WriteAsync(copy, column.Type, column.Of(row), cancellationToken);
            }
        }

        await copy.CompleteAsync(cancellationToken);
    }

    private static string CommentOn<T>(MirrorTable<T> table, MirrorColumn<T> column) =>
        $"comment on column {table.Name}.{column.Name} is '{column.Comment}';";

    // The database's host may have the ledger's zone only under another name.
    private async Task<string> FindTimeZoneAsync(CancellationToken cancellationToken)
    {
        string[] names = [.. TimeZoneNames.AllOf(Calendar.TimeZone)];
        if (names.Length == 1)
        {
            return Calendar.TimeZone;
        }

        await using var command = new NpgsqlCommand(
            "select name from pg_timezone_names where name = any($1) order by array_position($1, name) limit 1", _connection);
        command.Parameters.Add(new NpgsqlParameter { Value = names });
        return await command.ExecuteScalarAsync(cancellationToken) as string ?? Calendar.TimeZone;
    }

    private Task WriteAsync(NpgsqlBinaryImporter copy, ColumnType type, object? value, CancellationToken stop) => value switch
    {
        null => copy.WriteNullAsync(stop),
        long number => copy.WriteAsync(number, NpgsqlDbType.Bigint, stop),
        Amount { Value: var amount } when amount <= ulong.MaxValue => copy.WriteAsync((decimal)amount, NpgsqlDbType.Numeric, stop),
        Amount { Value: var amount } => copy.WriteAsync((BigInteger)amount, NpgsqlDbType.Numeric, stop),
        Timestamp time when type == ColumnType.Day => copy.WriteAsync(Calendar.DayOf(time), NpgsqlDbType.Date, stop),
        Timestamp time => copy.WriteAsync(time.ToDateTimeOffset().UtcDateTime, NpgsqlDbType.TimestampTz, stop),
        _ => copy.WriteAsync((string)value, type == ColumnType.Json ? NpgsqlDbType.Jsonb : NpgsqlDbType.Text, stop),
    };
}
