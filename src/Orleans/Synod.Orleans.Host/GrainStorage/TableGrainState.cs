using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Azure;
using Azure.Data.Tables;
using Synod.Orleans;
using Synod.Orleans.AzureTables;

namespace Synod.Silo;

/// <summary>Grain state and reminders in two Azure tables, which have the names and layouts of Orleans' providers.</summary>
internal sealed class TableGrainState(TableServiceClient account) : IGrainStateStore
{
    private const string StateTable = "OrleansGrainState";
    private const string ReminderTable = "OrleansReminders";
    private const string ServiceIdColumn = "ServiceId";
    private const string RestoringColumn = "Restoring";
    private const string AddressColumn = "Address";
    private const string OriginColumn = "Origin";
    private const string Bytes = "bytes";
    private const int RequestsAtOnce = 32;

    public string Address => account.Uri.GetLeftPart(UriPartial.Path).TrimEnd('/');

    public string Kind => "tables";

    private TableClient States => account.GetTableClient(StateTable);

    private TableClient Reminders => account.GetTableClient(ReminderTable);

    public IStateRows OpenRows(string serviceId) => new TableStateRows(States, serviceId);

    public void AddReminders(ISiloBuilder silo) => silo.UseAzureTableReminderService(reminders =>
    {
        reminders.TableServiceClient = account;
        reminders.TableName = ReminderTable;
    });

    public Task<TableContent> InspectAsync(string serviceId, GrainTable table, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            // A restore writes its mark before its rows, so these requests have the opposite order.
            var row = await FindAsync(ClientOf(table), IsOf(serviceId), cancellationToken);
            var mark = await FindMarkAsync(ClientOf(table), serviceId, cancellationToken);
            return IsRestoring(mark) ? TableContent.Restoring
                : row is not null ? TableContent.Filled
                : mark is not null ? TableContent.Empty
                : TableContent.Absent;
        },
        cancellationToken);

    public Task CreateTablesAsync(CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            await Reminders.CreateIfNotExistsAsync(cancellationToken);
            return await States.CreateIfNotExistsAsync(cancellationToken);
        },
        cancellationToken);

    // A merge leaves the mark of a restore as it is.
    public Task MarkAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            await Reminders.UpsertEntityAsync(MarkOf(serviceId), TableUpdateMode.Merge, cancellationToken);
            var mark = MarkOf(serviceId);
            mark[AddressColumn] = Address;
            return await States.UpsertEntityAsync(mark, TableUpdateMode.Merge, cancellationToken);
        },
        cancellationToken);

    public Task<string?> ReadMarkedAddressAsync(string serviceId, CancellationToken cancellationToken) =>
        UseAsync(async () => (await FindMarkAsync(States, serviceId, cancellationToken))?.GetString(AddressColumn), cancellationToken);

    public Task<string?> ReadOwnerAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async () => (await FindAsync(States, $"PartitionKey eq '{OwnerOf(serviceId).PartitionKey}'", cancellationToken))
            ?.GetString(OriginColumn),
        cancellationToken);

    public Task WriteOwnerAsync(string serviceId, string origin, CancellationToken cancellationToken)
    {
        var owner = OwnerOf(serviceId);
        owner[OriginColumn] = origin;
        return UseAsync(() => States.UpsertEntityAsync(owner, TableUpdateMode.Replace, cancellationToken), cancellationToken);
    }

    public Task ReadAsync(string serviceId, Action<GrainRow> add, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            var rest = string.Join(" and ", TableStateRows.ReadFirst.Select(name => $"RowKey ne '{name}'"));
            foreach (var names in TableStateRows.ReadFirst.Select(name => $"RowKey eq '{name}'").Append(rest))
            {
                await CopyAsync(States, $"{IsOf(serviceId)} and {names}");
            }

            if (await FindAsync(Reminders, IsOf(serviceId), cancellationToken) is not null)
            {
                await CopyAsync(Reminders, IsOf(serviceId));
            }

            return true;

            async Task CopyAsync(TableClient table, string filter)
            {
                await foreach (var row in table.QueryAsync<TableEntity>(filter, cancellationToken: cancellationToken))
                {
                    add(new GrainRow(table.Name == ReminderTable, ToJson(row, serviceId)));
                }
            }
        },
        cancellationToken);

    public Task RestoreAsync(
        string serviceId, IReadOnlyList<GrainTable> tables, IEnumerable<GrainRow> rows, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            foreach (var table in tables)
            {
                await BeginRestoreAsync(ClientOf(table), serviceId, cancellationToken);
            }

            // An upsert, because the client repeats a request whose response was lost.
            await Parallel.ForEachAsync(
                rows.Where(row => tables.Contains(row.Table)), ManyAtOnce(cancellationToken),
                async (row, token) => await ClientOf(row.Table)
                    .UpsertEntityAsync(ToEntity(row, serviceId), TableUpdateMode.Replace, token));
            foreach (var table in tables)
            {
                await ClientOf(table).UpsertEntityAsync(MarkOf(serviceId), TableUpdateMode.Replace, cancellationToken);
            }

            return true;
        },
        cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // A service id has no underscore or quote, and the backtick is the character after the underscore.
    private static string IsOf(string serviceId) => $"PartitionKey ge '{serviceId}_' and PartitionKey lt '{serviceId}`'";

    // The mark and the owner are outside the service's range of keys.
    private static TableEntity MarkOf(string serviceId) => new($"{serviceId}~mark", "mark");

    private static TableEntity OwnerOf(string serviceId) => new($"{serviceId}~owner", "owner");

    private static bool IsRestoring(TableEntity? mark) => mark?.GetBoolean(RestoringColumn) == true;

    private static ParallelOptions ManyAtOnce(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = cancellationToken };

    private static Task<TableEntity?> FindMarkAsync(TableClient table, string serviceId, CancellationToken cancellationToken) =>
        FindAsync(table, $"PartitionKey eq '{MarkOf(serviceId).PartitionKey}'", cancellationToken);

    // Null also if the table does not exist.
    private static async Task<TableEntity?> FindAsync(TableClient table, string filter, CancellationToken cancellationToken)
    {
        try
        {
            return await table.QueryAsync<TableEntity>(filter, maxPerPage: 1, cancellationToken: cancellationToken)
                .FirstOrDefaultAsync(cancellationToken);
        }
        catch (RequestFailedException e) when (e.ErrorCode == "TableNotFound")
        {
            return null;
        }
    }

    private static async Task BeginRestoreAsync(TableClient table, string serviceId, CancellationToken cancellationToken)
    {
        await table.CreateIfNotExistsAsync(cancellationToken);
        if (!IsRestoring(await FindMarkAsync(table, serviceId, cancellationToken)))
        {
            var mark = MarkOf(serviceId);
            mark[RestoringColumn] = true;
            await table.UpsertEntityAsync(mark, TableUpdateMode.Replace, cancellationToken);
            return;
        }

        // The interrupted restore may have written another copy. No silo has started since, so all these rows are from it.
        string[] keys = [nameof(TableEntity.PartitionKey), nameof(TableEntity.RowKey)];
        await Parallel.ForEachAsync(
            table.QueryAsync<TableEntity>(IsOf(serviceId), select: keys, cancellationToken: cancellationToken),
            ManyAtOnce(cancellationToken),
            async (row, token) => await table.DeleteEntityAsync(row.PartitionKey, row.RowKey, cancellationToken: token));
    }

    // Both tables have only texts and bytes.
    private static string ToJson(TableEntity row, string serviceId)
    {
        var json = new JsonObject();
        foreach (var (name, value) in row.Where(one => one.Key is not ("odata.etag" or nameof(TableEntity.Timestamp) or ServiceIdColumn)))
        {
            json[name] = value is byte[] bytes
                ? new JsonObject { [Bytes] = Convert.ToBase64String(bytes) }
                : Convert.ToString(value, CultureInfo.InvariantCulture);
        }

        json[nameof(TableEntity.PartitionKey)] = row.PartitionKey[serviceId.Length..];
        return json.ToJsonString();
    }

    private static TableEntity ToEntity(GrainRow saved, string serviceId)
    {
        using var json = JsonDocument.Parse(saved.Json);
        var row = new TableEntity();
        foreach (var column in json.RootElement.EnumerateObject())
        {
            row[column.Name] = column.Value.ValueKind == JsonValueKind.Object
                ? column.Value.GetProperty(Bytes).GetBytesFromBase64()
                : column.Value.GetString();
        }

        row.PartitionKey = serviceId + row.PartitionKey;
        if (saved.IsReminder)
        {
            row[ServiceIdColumn] = serviceId;
        }

        return row;
    }

    private TableClient ClientOf(GrainTable table) => table == GrainTable.States ? States : Reminders;

    private async Task<T> UseAsync<T>(Func<Task<T>> use, CancellationToken cancellationToken)
    {
        try
        {
            return await use();
        }
        catch (Exception e) when (TableErrors.IsOfService(e) && !cancellationToken.IsCancellationRequested)
        {
            var failure = TableErrors.Describe($"of grain state '{Address}'", e);
            throw TableErrors.IsOutage(e) ? failure : new GrainStateException(failure.Message, e);
        }
    }
}
