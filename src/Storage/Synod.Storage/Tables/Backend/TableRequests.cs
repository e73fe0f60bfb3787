namespace Synod.Storage.Tables;

/// <summary>Extension methods for <see cref="IStoreTable"/> that work the same way on every backend.</summary>
public static class TableRequests
{
    /// <summary>True if the table exists. It needs only the permission to read rows.</summary>
    public static async ValueTask<bool> ExistsAsync(this IStoreTable table, CancellationToken cancellationToken)
    {
        try
        {
            await table.GetAsync("no such", "row", cancellationToken);
            return true;
        }
        catch (MissingTableException)
        {
            return false;
        }
    }

    /// <summary>Reads a row, or returns null if the row or the table does not exist.</summary>
    internal static async ValueTask<TableRow?> GetIfTableExistsAsync(
        this IStoreTable table, string partitionKey, string rowKey, CancellationToken cancellationToken)
    {
        try
        {
            return await table.GetAsync(partitionKey, rowKey, cancellationToken);
        }
        catch (MissingTableException)
        {
            return null;
        }
    }

    /// <summary>Reads the rows of a range, or returns an empty list if the table does not exist.</summary>
    internal static async ValueTask<IReadOnlyList<TableRow>> ReadIfTableExistsAsync(
        this IStoreTable table, KeyRange range, CancellationToken cancellationToken)
    {
        try
        {
            return await table.QueryAsync(range, int.MaxValue, row => row, cancellationToken);
        }
        catch (MissingTableException)
        {
            return [];
        }
    }

    /// <summary>Runs a write. If the table is missing, creates it and repeats the write.</summary>
    internal static async ValueTask WriteOrCreateAsync(this IStoreTable table, Func<ValueTask> write, CancellationToken cancellationToken)
    {
        try
        {
            await write();
        }
        catch (MissingTableException)
        {
            await table.CreateIfMissingAsync(cancellationToken);
            await write();
        }
    }

    /// <summary>Reads all rows of a partition.</summary>
    internal static ValueTask<IReadOnlyList<TableRow>> ReadPartitionAsync(
        this IStoreTable table, string partitionKey, CancellationToken cancellationToken) =>
        table.QueryAsync(KeyRange.In(partitionKey), int.MaxValue, row => row, cancellationToken);
}
