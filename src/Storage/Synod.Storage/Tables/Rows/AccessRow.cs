namespace Synod.Storage.Tables;

/// <summary>
/// Keeps the document with a store's API keys in one table row. Only a store with a primary account (one storage account that holds the
/// store's metadata) uses it, and the row is in that account.
/// </summary>
/// <param name="table">The primary account's <c>SynodStore</c> table.</param>
/// <param name="acceptors">The store's acceptors.</param>
internal sealed class AccessRow(IStoreTable table, IStoreAcceptors acceptors) : IAccessStore
{
    private const string PartitionKey = "access";
    private const string RowKey = "keys";
    private const string LockedRowKey = "locked";
    private const string Text = "Text";
    private const string Saved = "Saved";

    /// <summary>How often a process rereads API keys that are stored in tables. The interval is long because each read is billed.</summary>
    public static TimeSpan PollInterval { get; } = TimeSpan.FromSeconds(10);

    public TimeSpan Patience => PollInterval;

    public IStoreAcceptors Acceptors => acceptors;

    public async ValueTask<string?> ReadAsync(CancellationToken cancellationToken) =>
        TextOf(await table.GetAsync(PartitionKey, RowKey, cancellationToken));

    public async ValueTask<bool> ReplaceAsync(string? read, string text, CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, RowKey, cancellationToken);
        if (TextOf(row) != read)
        {
            return false;
        }

        return await table.WriteAsync(new TableRow(PartitionKey, RowKey) { [Text] = text }, row?.Version, cancellationToken) is not null;
    }

    // The "locked" row records that the store has had API keys. A store of version 1.5 lacks that row, so a keys row without readable text
    // also counts. Otherwise damaged keys would be mistaken for a store that has no keys.
    public async ValueTask<bool> IsLockedAsync(CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey, LockedRowKey, cancellationToken) is not null
        || (await table.GetAsync(PartitionKey, RowKey, cancellationToken) is { } row && TextOf(row) is null);

    public async ValueTask LockAsync(CancellationToken cancellationToken)
    {
        if (await table.GetAsync(PartitionKey, LockedRowKey, cancellationToken) is null)
        {
            await table.PutAsync(new TableRow(PartitionKey, LockedRowKey), cancellationToken);
        }
    }

    /// <summary>
    /// Throws if the store has had API keys and their row is now missing or damaged. Such a store must not be upgraded to work without its
    /// primary account. Only that account records that there were keys, so the upgraded store would admit every caller.
    /// </summary>
    /// <returns>The row with the API keys, or null if the store has never had keys.</returns>
    public async Task<TableRow?> RequireNotLostAsync(CancellationToken cancellationToken)
    {
        var row = await table.GetAsync(PartitionKey, RowKey, cancellationToken);
        if (TextOf(row) is null && await IsLockedAsync(cancellationToken))
        {
            throw new TableStoreException(
                $"The store has had API keys, and the row {PartitionKey}/{RowKey} of {table.Where} is missing or damaged. "
                + "Put it back, or run 'synod key create NAME --may administer --start-over --store CONNECTION'.");
        }

        return row;
    }

    /// <summary>
    /// Closes this row during a <see cref="StoreUpgrade"/>: moves the API key document to the row's <c>Saved</c> value, and puts
    /// <see cref="AccessKeys.ClosingMarker"/> in its place. A process that still reads the row then accepts no API key. It is safe to
    /// repeat.
    /// </summary>
    /// <returns>The API key document, or null if the store has never had keys.</returns>
    public async Task<string?> CloseAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var row = await RequireNotLostAsync(cancellationToken);
            if (TextOf(row) == AccessKeys.ClosingMarker)
            {
                return row![Saved] as string;
            }

            var closed = new TableRow(PartitionKey, RowKey) { [Text] = AccessKeys.ClosingMarker, [Saved] = TextOf(row) };
            await table.WriteAsync(closed, row?.Version, cancellationToken);
        }
    }

    /// <summary>Gives a new primary account a key document without keys, so that the store admits nobody until it gets one.</summary>
    public static async Task WriteEmptyAsync(IStoreTable table, CancellationToken cancellationToken) => await table.WriteAsync(
        new TableRow(PartitionKey, RowKey) { [Text] = AccessKeys.None.ToString() }, version: null, cancellationToken);

    /// <summary>Returns the API keys' row if it still has the document that <see cref="CloseAsync"/> saved; otherwise null.</summary>
    public static async Task<TableRow?> FindSavedAsync(IStoreTable table, CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey, RowKey, cancellationToken) is { } row && row.Has(Saved) ? row : null;

    /// <summary>
    /// Deletes the API key document that <see cref="CloseAsync"/> saved. It must not stay, because a later erasure of a key's name would
    /// miss it.
    /// </summary>
    public static async Task DeleteSavedAsync(IStoreTable table, CancellationToken cancellationToken)
    {
        if (await FindSavedAsync(table, cancellationToken) is { } row)
        {
            row[Saved] = null;
            await table.PutAsync(row, cancellationToken);
        }
    }

    private static string? TextOf(TableRow? row) => row?[Text] as string;
}
