using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Azure;
using Azure.Data.Tables;

namespace Synod.Silo;

/// <summary>Grain state and reminders in two Azure tables, which have the names and layouts of Orleans' providers.</summary>
internal sealed class TableGrainState(TableServiceClient account) : IGrainStateStore
{
    private const string StateTable = "OrleansGrainState";
    private const string ReminderTable = "OrleansReminders";
    private const string ServiceIdColumn = "ServiceId";
    private const string Bytes = "bytes";
    private const int RequestsAtOnce = 32;

    /// <summary>
    /// The names of the subscriptions' states, in the order in which a backup reads them before all others. A watch vouches for positions,
    /// and a position for the state of grains.
    /// </summary>
    public static IReadOnlyList<string> ReadFirst { get; } = ["synodwatch", "synodposition"];

    public string Address => account.Uri.GetLeftPart(UriPartial.Path).TrimEnd('/');

    public string Kind => "tables";

    private TableClient States => account.GetTableClient(StateTable);

    private TableClient Reminders => account.GetTableClient(ReminderTable);

    public IStateRows OpenRows(string serviceId, Func<Task> allowHashedRow) => new TableStateRows(States, serviceId, allowHashedRow);

    public void AddReminders(ISiloBuilder silo) => silo.UseAzureTableReminderService(reminders =>
    {
        reminders.TableServiceClient = account;
        reminders.TableName = ReminderTable;
    });

    public Task<GrainTables> InspectAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            // A restore writes its mark before it creates the table of states, so these requests have the opposite order.
            var mark = $"PartitionKey eq '{RestoreMarkOf(serviceId).PartitionKey}'";
            var hasStates = await HasAnyAsync(States, mark, cancellationToken) is not null;
            return await HasAnyAsync(Reminders, mark, cancellationToken) switch
            {
                true => GrainTables.Restoring,
                _ when !hasStates => GrainTables.None,
                null => GrainTables.WithoutReminders,
                false => GrainTables.Both,
            };
        },
        cancellationToken);

    public Task CreateTablesAsync(CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            await Reminders.CreateIfNotExistsAsync(cancellationToken);
            return await States.CreateIfNotExistsAsync(cancellationToken);
        },
        cancellationToken);

    public Task<bool> HasRowsAsync(string serviceId, CancellationToken cancellationToken) => UseAsync(
        async () => await HasAnyAsync(States, IsOf(serviceId), cancellationToken) is true
            || await HasAnyAsync(Reminders, IsOf(serviceId), cancellationToken) is true,
        cancellationToken);

    public Task ReadAsync(string serviceId, Action<GrainRow> add, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            var rest = string.Join(" and ", ReadFirst.Select(name => $"RowKey ne '{name}'"));
            foreach (var names in ReadFirst.Select(name => $"RowKey eq '{name}'").Append(rest))
            {
                await CopyAsync(States, $"{IsOf(serviceId)} and {names}");
            }

            if (await HasAnyAsync(Reminders, IsOf(serviceId), cancellationToken) is true)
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

    public Task RestoreAsync(string serviceId, IEnumerable<GrainRow> rows, CancellationToken cancellationToken) => UseAsync(
        async () =>
        {
            var mark = RestoreMarkOf(serviceId);
            await Reminders.CreateIfNotExistsAsync(cancellationToken);
            await Reminders.UpsertEntityAsync(mark, cancellationToken: cancellationToken);
            await States.CreateIfNotExistsAsync(cancellationToken);

            // An upsert, because the client repeats a request whose response was lost.
            await Parallel.ForEachAsync(
                rows, new ParallelOptions { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = cancellationToken },
                async (row, token) => await (row.IsReminder ? Reminders : States)
                    .UpsertEntityAsync(ToEntity(row, serviceId), TableUpdateMode.Replace, token));
            return await Reminders.DeleteEntityAsync(mark.PartitionKey, mark.RowKey, cancellationToken: cancellationToken);
        },
        cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // A service id has no underscore or quote, and the backtick is the character after the underscore.
    private static string IsOf(string serviceId) => $"PartitionKey ge '{serviceId}_' and PartitionKey lt '{serviceId}`'";

    // It is outside the service's range of keys.
    private static TableEntity RestoreMarkOf(string serviceId) => new($"{serviceId}~restoring", "mark");

    // Null if the table does not exist.
    private static async Task<bool?> HasAnyAsync(TableClient table, string filter, CancellationToken cancellationToken)
    {
        try
        {
            return await table.QueryAsync<TableEntity>(filter, maxPerPage: 1, [nameof(TableEntity.RowKey)], cancellationToken)
                .AnyAsync(cancellationToken);
        }
        catch (RequestFailedException e) when (e.ErrorCode == "TableNotFound")
        {
            return null;
        }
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
