using System.Data;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Configuration;
using Synod.Orleans;
using Synod.Storage.Postgres;

namespace Synod.Silo;

/// <summary>Grain state and reminders in a schema of PostgreSQL.</summary>
internal sealed class PostgresGrainState : IGrainStateStore
{
    private const string DefaultSchema = "synod_grains";
    private const string StateTable = "grain_state";
    private const string ReminderTable = "grain_reminders";

    // A service's mark and its owner are rows under ids that no service can have.
    private const string MarkSuffix = "~mark";
    private const string OwnerSuffix = "~owner";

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

    public IStateRows OpenRows(string serviceId) => new PostgresStateRows(_database, Quote(StateTable), serviceId);

    public void AddReminders(ISiloBuilder silo) => silo.AddReminders().Services.AddSingleton<IReminderTable>(services =>
        new PostgresReminderTable(
            _database, Quote(ReminderTable), services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId));

    // A restore is one transaction, so it is never seen unfinished.
    public Task<TableContent> InspectAsync(string serviceId, GrainTable table, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            var name = NameOf(table);
            return !(await ListTablesAsync(connection, cancellationToken)).Contains(name) ? TableContent.Absent
                : await HasRowAsync(serviceId) ? TableContent.Filled
                : await HasRowAsync(serviceId + MarkSuffix) ? TableContent.Empty
                : TableContent.Absent;

            async Task<bool> HasRowAsync(string id)
            {
                await using var any = Command(connection, $"select 1 from {Quote(name)} where service_id = $1 limit 1", id);
                return await any.ExecuteScalarAsync(cancellationToken) is not null;
            }
        },
        cancellationToken);

    public Task CreateTablesAsync(CancellationToken cancellationToken) =>
        UseAsync(connection => CreateTablesAsync(connection, cancellationToken), cancellationToken);

    public Task MarkAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await MarkAsync(connection, serviceId, GrainTables.Both, cancellationToken);
            await using var record = Command(
                connection, $"update {Quote(StateTable)} set etag = $2 where service_id = $1", serviceId + MarkSuffix);
            record.Parameters.Add(new() { Value = Address });
            return await record.ExecuteNonQueryAsync(cancellationToken);
        },
        cancellationToken);

    public Task<string?> ReadMarkedAddressAsync(string serviceId, CancellationToken cancellationToken) =>
        ReadTextAsync(serviceId + MarkSuffix, cancellationToken);

    public Task<string?> ReadOwnerAsync(string serviceId, CancellationToken cancellationToken) =>
        ReadTextAsync(serviceId + OwnerSuffix, cancellationToken);

    public Task WriteOwnerAsync(string serviceId, string origin, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await using var upsert = Command(
                connection,
                $"insert into {Quote(StateTable)} values ($1, '', '', '', $2, '') "
                + "on conflict (service_id, grain_type, grain_key, state_name) do update set etag = $2",
                serviceId + OwnerSuffix);
            upsert.Parameters.Add(new() { Value = origin });
            return await upsert.ExecuteNonQueryAsync(cancellationToken);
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

    public Task RestoreAsync(
        string serviceId, IReadOnlyList<GrainTable> tables, IEnumerable<GrainRow> rows, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
            await CreateTablesAsync(connection, cancellationToken);
            await MarkAsync(connection, serviceId, tables, cancellationToken);
            foreach (var some in rows.Where(row => tables.Contains(row.Table)).Chunk(RowsInBatch))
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

    private static string NameOf(GrainTable table) => table == GrainTable.States ? StateTable : ReminderTable;

    private string Quote(string table) => $"\"{_schema}\".{table}";

    private NpgsqlBatchCommand InsertOf(GrainRow row, string serviceId)
    {
        var table = Quote(NameOf(row.Table));
        return new(
            $"insert into {table} select * from jsonb_populate_record(null::{table}, $1::jsonb || jsonb_build_object('service_id', $2))")
        {
            Parameters = { new() { Value = row.Json }, new() { Value = serviceId } },
        };
    }

    // A mark's or an owner's row has its text in the column of the etag.
    private Task<string?> ReadTextAsync(string id, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            await using var select = Command(connection, $"select etag from {Quote(StateTable)} where service_id = $1 and etag <> ''", id);
            return (string?)await select.ExecuteScalarAsync(cancellationToken);
        },
        cancellationToken);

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

    private async Task<bool> MarkAsync(
        NpgsqlConnection connection, string serviceId, IReadOnlyList<GrainTable> tables, CancellationToken cancellationToken)
    {
        foreach (var table in tables)
        {
            var blanks = table == GrainTable.States ? "'', '', '', '', ''" : "0, '', '', '', '', 'epoch', '0', ''";
            await using var mark = Command(
                connection, $"insert into {Quote(NameOf(table))} values ($1, {blanks}) on conflict do nothing", serviceId + MarkSuffix);
            await mark.ExecuteNonQueryAsync(cancellationToken);
        }

        return true;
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
