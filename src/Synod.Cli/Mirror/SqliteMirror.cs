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

    public SqliteMirror(SqliteConnection connection, MirrorScope scope)
        : base(connection, scope) => _connection = connection;

    protected override string EffectiveMonth => "substr(effective_day, 1, 7)";

    protected override string Find(string name) => $"select count(*) from sqlite_master where name = '{name}' collate nocase";

    protected override string FindComment(string view) => $"select sql from sqlite_master where name = '{view}'";

    protected override async Task ConnectAsync(CancellationToken cancellationToken)
    {
        await _connection.OpenAsync(cancellationToken);

        // WAL mode lets others read meanwhile. A power cut may lose the last commits, but never part of one.
        await ExecuteAsync("pragma journal_mode = wal; pragma synchronous = normal; pragma secure_delete = on", cancellationToken);
    }

    protected override Task<string> EffectiveDayAsync(LedgerCalendar calendar, CancellationToken cancellationToken)
    {
        _connection.CreateFunction(
            "day_of", (string time) => Timestamp.TryParse(time, out var moment) ? TextOf(calendar.DayOf(moment)) : null);
        return Task.FromResult("day_of(effective_at)");
    }

    // SQLite adds up amounts over 64 bits as floating-point numbers. Such a balance is null instead of rounded.
    protected override Task CreateAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var exact = string.Join(", ", Sums.Select(sum => $"case typeof({sum}) when 'integer' then {sum} end as {sum}"));
        var query = view.Name == Balances ? $"select account, asset, {exact}, ledger from (\n{view.Query})" : view.Query;
        return ExecuteAsync($"drop view if exists {view.Name}; create view {view.Name} as -- {view.Comment}\n{query}", cancellationToken);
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

    protected override Task InsertAsync<T>(
        MirrorTable<T> table, MirroredLedger ledger, IEnumerable<T> rows, CancellationToken cancellationToken)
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
                values[i].Value = Storable(table.Columns[i].ValueOf(row, ledger));
            }

            insert.ExecuteNonQuery();
        }

        return Task.CompletedTask;
    }

    private static string TextOf(DateOnly day) => day.ToString("O", CultureInfo.InvariantCulture);

    private static object Storable(object? value) => value switch
    {
        null => DBNull.Value,
        DateOnly day => TextOf(day),
        Amount { Value: var amount } when amount <= long.MaxValue => (long)amount,
        Amount or Timestamp => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        _ => value,
    };
}
