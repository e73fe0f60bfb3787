namespace Synod.Storage.Tables;

/// <summary>Rows in the ordinal order of their keys, with conditional writes. A write is durable when it returns.</summary>
/// <remarks>
/// Conflicts and missing rows are return values. Reads and writes of a missing table throw <see cref="MissingTableException"/>. Every other
/// failure is a <see cref="StoreException"/>, and leaves the outcome of a write unknown.
/// </remarks>
public interface IStoreTable
{
    /// <summary>The table's place, for an operator.</summary>
    string Where { get; }

    /// <summary>Creates the table if it is missing.</summary>
    ValueTask CreateIfMissingAsync(CancellationToken cancellationToken);

    /// <summary>Deletes the table and its rows.</summary>
    ValueTask DropAsync(CancellationToken cancellationToken);

    /// <summary>Reads a row; null if it is not there.</summary>
    ValueTask<TableRow?> GetAsync(string partitionKey, string rowKey, CancellationToken cancellationToken);

    /// <summary>Replaces a row if it still has the given version. With a null version, inserts the row if it does not exist.</summary>
    /// <returns>The row's new version; null if another one was found and nothing was written.</returns>
    ValueTask<string?> WriteAsync(TableRow row, string? version, CancellationToken cancellationToken);

    /// <summary>Inserts a row, or replaces it regardless of its version.</summary>
    ValueTask PutAsync(TableRow row, CancellationToken cancellationToken);

    /// <summary>Deletes a row if it is there, regardless of its version.</summary>
    ValueTask DeleteAsync(TableRow row, CancellationToken cancellationToken);

    /// <summary>Reads the rows of a range. Fewer than the limit means that it has no more.</summary>
    /// <remarks>A row for which <paramref name="parse"/> returns null is skipped, and does not count.</remarks>
    ValueTask<IReadOnlyList<T>> QueryAsync<T>(KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
        where T : class;

    /// <summary>Reads the first rows of a range, up to a limit of at most 1,000. Only an empty page means that it has no more.</summary>
    ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(KeyRange range, int limit, CancellationToken cancellationToken);
}

/// <summary>The service has answered that a table does not exist.</summary>
public sealed class MissingTableException(string message, Exception? inner = null) : StoreException(message, inner);
