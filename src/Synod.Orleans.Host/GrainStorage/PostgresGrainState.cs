using System.Data;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>Grain state and reminders in a schema of PostgreSQL.</summary>
internal sealed class PostgresGrainState : IGrainStateStore
{
    private const string DefaultSchema = "synod_grains";
    private const string StateTable = "grain_state";
    private const string ReminderTable = "grain_reminders";

    // The votes may be on the same server. With Npgsql's default of 100, one silo's grains could take all its connections.
    private const int MaxConnections = 10;

    private const int RowsInBatch = 100;

    private readonly NpgsqlDataSource _database;

    // PostgresUrl admits only lower-case letters, digits and underscores.
    private readonly string _schema;

    public PostgresGrainState(PostgresUrl url)
    {
        _schema = url.Schema ?? DefaultSchema;
        Address = $"{url.ToString().Split('?')[0]}?schema={_schema}";

        var builder = url.CreateSourceBuilder();
        var settings = builder.ConnectionStringBuilder;
        settings.ApplicationName ??= "synod-grains";
        if (!settings.ShouldSerialize("Maximum Pool Size"))
        {
            settings.MaxPoolSize = MaxConnections;
        }

        _database = builder.Build();
    }

    public string Address { get; }

    public string Kind => "postgres";

    public IStateRows OpenRows(string serviceId, Func<Task> allowHashedRow) =>
        new PostgresStateRows(_database, Quote(StateTable), serviceId, allowHashedRow);

    public void AddReminders(ISiloBuilder silo) => silo.AddReminders().Services.AddSingleton<IReminderTable>(services =>
        new PostgresReminderTable(
            _database, Quote(ReminderTable), services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId));

    // A restore is one transaction, so it is never seen unfinished.
    public Task<GrainTables> InspectAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            var tables = await ListTablesAsync(connection, cancellationToken);
            return !tables.Contains(StateTable) ? GrainTables.None
                : tables.Contains(ReminderTable) ? GrainTables.Both
                : GrainTables.WithoutReminders;
        },
        cancellationToken);

    public Task CreateTablesAsync(CancellationToken cancellationToken) =>
        UseAsync(connection => CreateTablesAsync(connection, cancellationToken), cancellationToken);

    public Task<bool> HasRowsAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            foreach (var table in await ListTablesAsync(connection, cancellationToken))
            {
                await using var any = Command(connection, $"select 1 from {Quote(table)} where service_id = $1 limit 1", serviceId);
                if (await any.ExecuteScalarAsync(cancellationToken) is not null)
                {
                    return true;
                }
            }

            return false;
        },
        cancellationToken);

    // All rows are from one snapshot.
    public Task ReadAsync(string serviceId, Action<GrainRow> add, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await using var snapshot = await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead, cancellationToken);
            foreach (var table in await ListTablesAsync(connection, cancellationToken))
            {
                await using var select = Command(
                    connection, $"select (to_jsonb(one) - 'service_id')::text from {Quote(table)} one where service_id = $1", serviceId);
                await using var row = await select.ExecuteReaderAsync(cancellationToken);
                while (await row.ReadAsync(cancellationToken))
                {
                    add(new GrainRow(table == ReminderTable, row.GetString(0)));
                }
            }

            return true;
        },
        cancellationToken);

    public Task RestoreAsync(string serviceId, IEnumerable<GrainRow> rows, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
            await CreateTablesAsync(connection, cancellationToken);
            foreach (var some in rows.Chunk(RowsInBatch))
            {
                await using var batch = new NpgsqlBatch(connection);
                foreach (var row in some)
                {
                    batch.BatchCommands.Add(InsertOf(row, serviceId));
                }

                await batch.ExecuteNonQueryAsync(cancellationToken);
            }

            await transaction.CommitAsync(cancellationToken);
            return true;
        },
        cancellationToken);

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    private static NpgsqlCommand Command(NpgsqlConnection connection, string sql, string value) =>
        new(sql, connection) { Parameters = { new() { Value = value } } };

    private string Quote(string table) => $"\"{_schema}\".{table}";

    private NpgsqlBatchCommand InsertOf(GrainRow row, string serviceId)
    {
        var table = Quote(row.IsReminder ? ReminderTable : StateTable);
        return new(
            $"insert into {table} select * from jsonb_populate_record(null::{table}, $1::jsonb || jsonb_build_object('service_id', $2))")
        {
            Parameters = { new() { Value = row.Json }, new() { Value = serviceId } },
        };
    }

    private async Task<string[]> ListTablesAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var list = Command(
            connection,
            $"select array(select tablename::text from pg_tables "
            + $"where schemaname = $1 and tablename in ('{StateTable}', '{ReminderTable}'))",
            _schema);
        return (string[])(await list.ExecuteScalarAsync(cancellationToken))!;
    }

    private async Task<int> CreateTablesAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // "if not exists" would need the right to create, also where a schema or a table exists.
        await using var create = connection.CreateCommand();
        create.CommandText = $"""
            do $$ begin
                perform pg_advisory_xact_lock(hashtext('synod {_schema}'));
                if not exists (select from pg_namespace where nspname = '{_schema}') then
                    create schema "{_schema}";
                end if;
                if not exists (select from pg_tables where schemaname = '{_schema}' and tablename = '{StateTable}') then
                    create table {Quote(StateTable)} ({PostgresStateRows.Columns});
                end if;
                if not exists (select from pg_tables where schemaname = '{_schema}' and tablename = '{ReminderTable}') then
                    create table {Quote(ReminderTable)} ({PostgresReminderTable.Columns});
                end if;
            end $$
            """;
        return await create.ExecuteNonQueryAsync(cancellationToken);
    }

    private async Task<T> UseAsync<T>(Func<NpgsqlConnection, Task<T>> use, CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = await _database.OpenConnectionAsync(cancellationToken);
            return await use(connection);
        }
        catch (Exception e) when (e is NpgsqlException or SocketException)
        {
            var message = $"The store of grain state '{Address}' cannot be used: {PostgresTls.DescribeFailure(e) ?? e.Message}";
            throw e is NpgsqlException { IsTransient: false } ? new GrainStateException(message, e) : new StoreException(message, e);
        }
    }
}
