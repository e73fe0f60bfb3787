using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Data.Tables;

namespace Synod.Storage.AzureTables;

/// <summary>One table of a storage account.</summary>
/// <remarks>
/// Failed requests are retried (<see cref="TableServices"/>), so a conditional write whose first answer was lost may conflict with itself.
/// After such a conflict the row is read, and the write counts as done if the row has exactly the intended content.
/// </remarks>
/// <param name="start">Is told of outages.</param>
internal sealed class AzureTable(TableServiceClient service, string name, StartRetries? start = null) : IStoreTable
{
    public static readonly string[] PartitionKeyOnly = [nameof(TableEntity.PartitionKey)];

    private readonly TableClient _table = service.GetTableClient(name);

    public string Where { get; } = $"'{service.Uri.AbsoluteUri.TrimEnd('/')}', table {name}";

    public async ValueTask CreateIfMissingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AskAsync(() => _table.CreateIfNotExistsAsync(cancellationToken), cancellationToken);
        }
        catch (RepeatedWriteConflictException)
        {
            // An earlier attempt, whose answer was lost, created it.
        }
    }

    public async ValueTask DropAsync(CancellationToken cancellationToken) =>
        await AskAsync(() => _table.DeleteAsync(cancellationToken), cancellationToken);

    public async ValueTask<TableRow?> GetAsync(string partitionKey, string rowKey, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(
            () => _table.GetEntityIfExistsAsync<TableEntity>(partitionKey, rowKey, null, cancellationToken), cancellationToken);
        if (answer.HasValue)
        {
            return RowOf(answer.Value!);
        }

        // The client reports a missing table like a missing row, which would pass for an empty slot.
        var why = new RequestFailedException(answer.GetRawResponse());
        return TableErrors.IsRowNotFound(why) ? null : throw TableErrors.Describe(Where, why);
    }

    public async ValueTask<string?> WriteAsync(TableRow row, string? version, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await AskAsync(
                () => version is null
                    ? _table.AddEntityAsync(EntityOf(row), cancellationToken)
                    : _table.UpdateEntityAsync(EntityOf(row), new ETag(version), TableUpdateMode.Replace, cancellationToken),
                cancellationToken);
            return answer.Headers.ETag?.ToString() ?? throw new StoreException($"The store {Where}: a write has no version.");
        }
        catch (StoreException error) when (error.InnerException is RequestFailedException failed && TableErrors.IsConflict(failed))
        {
            return null;
        }
        catch (RepeatedWriteConflictException)
        {
            // Another process may have written the same row: then nothing is left to do.
            var found = await GetAsync(row.PartitionKey, row.RowKey, cancellationToken);
            return found is not null && HasSameData(found, row) ? found.Version : null;
        }
    }

    public async ValueTask PutAsync(TableRow row, CancellationToken cancellationToken)
    {
        try
        {
            await AskAsync(() => _table.UpsertEntityAsync(EntityOf(row), TableUpdateMode.Replace, cancellationToken), cancellationToken);
        }
        catch (RepeatedWriteConflictException error)
        {
            throw new StoreException($"The store {Where} has refused a write that was sent again.", error);
        }
    }

    public async ValueTask<IReadOnlyList<T>> QueryAsync<T>(
        KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
        where T : class
    {
        var rows = _table.QueryAsync<TableEntity>(FilterOf(range), cancellationToken: cancellationToken)
            .Select(RowOf).Select(parse).OfType<T>().Take(limit);
        return await AskAsync(() => rows.ToListAsync(cancellationToken).AsTask(), cancellationToken);
    }

    public async ValueTask DeleteAsync(TableRow row, CancellationToken cancellationToken)
    {
        try
        {
            await AskAsync(() => _table.DeleteEntityAsync(row.PartitionKey, row.RowKey, ETag.All, cancellationToken), cancellationToken);
        }
        catch (RepeatedWriteConflictException)
        {
            // An earlier attempt, whose answer was lost, deleted it.
        }
    }

    public ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(KeyRange range, int limit, CancellationToken cancellationToken) =>
        FirstPageAsync(FilterOf(range), limit, properties: null, cancellationToken);

    /// <summary>Reads a page with the given properties, or with all. The filter must be a range of keys, to avoid a table scan.</summary>
    public async ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(
        string filter, int limit, string[]? properties, CancellationToken cancellationToken) =>
        await AskAsync<IReadOnlyList<TableRow>>(
            async () =>
            {
                // A page may be empty although rows follow it.
                await foreach (var page in _table.QueryAsync<TableEntity>(filter, limit, properties, cancellationToken).AsPages())
                {
                    if (page.Values.Count > 0)
                    {
                        return [.. page.Values.Select(RowOf)];
                    }
                }

                return [];
            },
            cancellationToken);

    private static string FilterOf(KeyRange range)
    {
        (string Test, string? Key)[] conditions =
        [
            ("PartitionKey eq", range.PartitionKey.Only), ("PartitionKey gt", range.PartitionKey.After),
            ("PartitionKey lt", range.PartitionKey.Before),
            ("RowKey eq", range.RowKey.Only), ("RowKey gt", range.RowKey.After), ("RowKey lt", range.RowKey.Before),
        ];
        return string.Join(
            " and ", conditions.Where(one => one.Key is not null).Select(one => one.Test + TableClient.CreateQueryFilter($" {one.Key}")));
    }

    private static TableEntity EntityOf(TableRow row)
    {
        var entity = new TableEntity(row.PartitionKey, row.RowKey);
        foreach (var (property, value) in row.Values)
        {
            entity[property] = value;
        }

        return entity;
    }

    private static TableRow RowOf(TableEntity entity)
    {
        var row = new TableRow(entity.PartitionKey, entity.RowKey) { Version = entity.ETag.ToString(), WrittenAt = entity.Timestamp };
        foreach (var property in entity.Keys.Where(IsData))
        {
            row[property] = entity[property];
        }

        return row;
    }

    private static bool IsData(string property) =>
        property is not ("PartitionKey" or "RowKey" or "Timestamp") && !property.StartsWith("odata.", StringComparison.Ordinal);

    private static bool HasSameData(TableRow row, TableRow other) =>
        row.Values.Count == other.Values.Count && other.Values.All(property => AreEqual(row[property.Key], property.Value));

    private static bool AreEqual(object? value, object other) =>
        value is byte[] one && other is byte[] two ? one.AsSpan().SequenceEqual(two) : Equals(value, other);

    private async Task<T> AskAsync<T>(Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await ask();
        }
        catch (Exception error) when (TableErrors.IsOfService(error))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (TableErrors.IsOutage(error))
            {
                start?.NoteOutage();
            }

            throw TableErrors.Describe(Where, error);
        }
    }
}

/// <summary>A write was sent more than once, and the last answer is a conflict: perhaps with itself.</summary>
internal sealed class RepeatedWriteConflictException() : Exception("A repeated write found another version.");

/// <summary>
/// Distinguishes the conflict of a retried write from other conflicts. It precedes the retry policy, so it sees the final answer.
/// </summary>
internal sealed class RepeatedWrites : HttpPipelinePolicy
{
    public override async ValueTask ProcessAsync(HttpMessage message, ReadOnlyMemory<HttpPipelinePolicy> pipeline)
    {
        await ProcessNextAsync(message, pipeline);
        if (message.ProcessingContext.RetryNumber > 0 && message.Request.Method != RequestMethod.Get
            && message.Response.Status is 404 or 409 or 412)
        {
            throw new RepeatedWriteConflictException();
        }
    }

    public override void Process(HttpMessage message, ReadOnlyMemory<HttpPipelinePolicy> pipeline) =>
        throw new NotSupportedException("All requests are asynchronous.");
}
