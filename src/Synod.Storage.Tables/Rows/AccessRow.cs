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

    public TimeSpan Patience { get; } = TimeSpan.FromSeconds(10);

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

    private static string? TextOf(TableRow? row) => row?[Text] as string;
}
