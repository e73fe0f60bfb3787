using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Synod.Cli;

/// <summary>A mirror in a file of SQLite.</summary>
internal sealed class SqliteMirror : MirrorDatabase
{
    private const string Balances = "balances";

    private static readonly string[] Sums =
        ["balance", "debits_posted", "credits_posted", "debits_pending", "credits_pending", "normal_balance"];

    private readonly SqliteConnection _connection;

    public SqliteMirror(SqliteConnection connection)
        : base(connection) => _connection = connection;

    protected override string EffectiveDay => "day_of(effective_at)";

    protected override string Find(string name) => $"select count(*) from sqlite_master where name = '{name}' collate nocase";

    protected override async Task ConnectAsync(CancellationToken cancellationToken)
    {
        await _connection.OpenAsync(cancellationToken);
        _connection.CreateFunction("day_of", (string time) => Timestamp.TryParse(time, out var moment) ? DayOf(moment) : null);

        // WAL mode lets others read meanwhile. A power cut may lose the last commits, but never part of one.
        await ExecuteAsync("pragma journal_mode = wal; pragma synchronous = normal; pragma secure_delete = on", cancellationToken);

        // An older version's view shows rounded sums. One that a user has changed stays.
        var (view, comment, query) = Array.Find(MirrorSchema.Views, one => one.Name == Balances);
        if (await ReadAsync($"select sql from sqlite_master where name = '{view}'", cancellationToken) is string stored
            && stored.EndsWith(query, StringComparison.Ordinal))
        {
            await using var transaction = await _connection.BeginTransactionAsync(cancellationToken);
            await CreateAsync(view, comment, query, cancellationToken);
            await transaction.CommitAsync(cancellationToken);
        }
    }

    // SQLite adds up amounts over 64 bits as floating-point numbers. Such a sum is null instead of rounded.
    protected override Task CreateAsync(string view, string comment, string query, CancellationToken cancellationToken)
    {
        var exact = string.Join(", ", Sums.Select(sum => $"case typeof({sum}) when 'integer' then {sum} end as {sum}"));
        var select = view == Balances ? $"select account, asset, {exact} from (\n{query})" : query;
        return base.CreateAsync(view, comment, select, cancellationToken);
    }

    // The connection has no busy handler, so a checkpoint that a reader blocks returns 1 at once.
    protected override async Task<bool> TryScrubAsync(CancellationToken cancellationToken) =>
        await ReadAsync("pragma wal_checkpoint(truncate)", cancellationToken) is 0L;

    // Amounts have no column type: a numeric column would round values over 64 bits.
    protected override string TypeName(ColumnType type) => type switch
    {
        ColumnType.Number => "integer",
        ColumnType.Amount => "",
        _ => "text",
    };

    protected override string CreateOrReplace(string view) => $"drop view if exists {view}; create view {view}";

    protected override Task InsertAsync<T>(MirrorTable<T> table, IEnumerable<T> rows, CancellationToken cancellationToken)
    {
        using var insert = _connection.CreateCommand();
        var values = table.Columns.Select(column => insert.Parameters.Add(new SqliteParameter("@" + column.Name, null))).ToArray();
        insert.CommandText =
            $"insert into {table.Name} ({table.ColumnNames}) values ({string.Join(", ", values.Select(value => value.ParameterName))})";
        foreach (var row in rows)
        {
            cancellationToken.ThrowIfCancellationRequested();
            for (var i = 0; i < values.Length; i++)
            {
                values[i].Value = ValueOf(table.Columns[i].Type, table.Columns[i].Of(row));
            }

            insert.ExecuteNonQuery();
        }

        return Task.CompletedTask;
    }

    private string DayOf(Timestamp moment) => Calendar.DayOf(moment).ToString("O", CultureInfo.InvariantCulture);

    private object ValueOf(ColumnType type, object? value) => value switch
    {
        null => DBNull.Value,
        Timestamp moment when type == ColumnType.Day => DayOf(moment),
        Amount { Value: var amount } when amount <= long.MaxValue => (long)amount,
        Amount or Timestamp => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        _ => value,
    };
}
