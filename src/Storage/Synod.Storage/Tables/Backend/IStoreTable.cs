namespace Synod.Storage.Tables;

/// <summary>
/// A table of small rows, sorted by the ordinal order of their keys. It supports conditional writes, and a write is durable when it
/// returns.
/// </summary>
/// <remarks>
/// Conflicts and missing rows are return values. Reads and writes of a missing table throw <see cref="MissingTableException"/>. Every other
/// failure is a <see cref="StoreException"/>, and leaves the outcome of a write unknown.
/// </remarks>
public interface IStoreTable
{
    /// <summary>Describes where the table is, for use in messages to an operator.</summary>
    string Where { get; }

    /// <summary>Creates the table if it is missing.</summary>
    ValueTask CreateIfMissingAsync(CancellationToken cancellationToken);

    /// <summary>Deletes the table and its rows.</summary>
    ValueTask DropAsync(CancellationToken cancellationToken);

    /// <summary>Reads a row, or returns null if the row does not exist.</summary>
    ValueTask<TableRow?> GetAsync(string partitionKey, string rowKey, CancellationToken cancellationToken);

    /// <summary>Replaces a row if it still has the given version. With a null version, inserts the row if it does not exist.</summary>
    /// <returns>The row's new version, or null if the stored row did not meet the condition and nothing was written.</returns>
    ValueTask<string?> WriteAsync(TableRow row, string? version, CancellationToken cancellationToken);

    /// <summary>Inserts a row, or replaces it regardless of its version.</summary>
    ValueTask PutAsync(TableRow row, CancellationToken cancellationToken);

    /// <summary>Deletes a row if it is there, regardless of its version.</summary>
    ValueTask DeleteAsync(TableRow row, CancellationToken cancellationToken);

    /// <summary>
    /// Reads up to <paramref name="limit"/> rows of a range. A result shorter than the limit means that the range has no more rows.
    /// </summary>
    /// <remarks>A row for which <paramref name="parse"/> returns null is skipped, and does not count toward the limit.</remarks>
    ValueTask<IReadOnlyList<T>> QueryAsync<T>(KeyRange range, int limit, Func<TableRow, T?> parse, CancellationToken cancellationToken)
        where T : class;

    /// <summary>
    /// Reads the first page of a range: up to <paramref name="limit"/> rows, where the limit is at most 1,000. More rows can follow even a
    /// short page. Only an empty page means that the range has no more rows.
    /// </summary>
    ValueTask<IReadOnlyList<TableRow>> FirstPageAsync(KeyRange range, int limit, CancellationToken cancellationToken);
}

/// <summary>The table service was reached, and reported that the table does not exist.</summary>
public sealed class MissingTableException(string message, Exception? inner = null) : StoreException(message, inner);
