namespace Synod.Storage.Tables;

/// <summary>The access keys of a store, in a row of its home.</summary>
/// <param name="table">The table with the acceptors' rows.</param>
/// <param name="acceptors">The store's acceptors.</param>
internal sealed class AccessRow(IStoreTable table, IStoreAcceptors acceptors) : IAccessStore
{
    private const string PartitionKey = "access";
    private const string RowKey = "keys";
    private const string LockedRowKey = "locked";
    private const string Text = "Text";
    private const string Saved = "Saved";

    /// <summary>How often keys in tables are read. Each read costs money.</summary>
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

    // A store of version 1.5 has no marker yet. Its garbled keys must not read as none.
    public async ValueTask<bool> IsLockedAsync(CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey, LockedRowKey, cancellationToken) is not null
        || (await table.GetAsync(PartitionKey, RowKey, cancellationToken) is { } row && TextOf(row) is null);

    public ValueTask LockAsync(CancellationToken cancellationToken) =>
        table.PutAsync(new TableRow(PartitionKey, LockedRowKey), cancellationToken);

    /// <summary>Refuses a store whose keys are lost. Without its home's lock, it would admit everyone.</summary>
    /// <returns>The row.</returns>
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

    /// <summary>Sets the text aside, so that a process which still reads this row accepts no key. The call may be repeated.</summary>
    /// <returns>The text; null if the store has never had keys.</returns>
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

    /// <summary>The row, if it has a text that was set aside.</summary>
    public static async Task<TableRow?> FindSavedAsync(IStoreTable table, CancellationToken cancellationToken) =>
        await table.GetAsync(PartitionKey, RowKey, cancellationToken) is { } row && row.Has(Saved) ? row : null;

    /// <summary>Deletes the text that was set aside, since no erasure of a name would reach it.</summary>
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
