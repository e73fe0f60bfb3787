namespace Synod.Storage.Tables;

/// <summary>
/// Tracks the server processes of a store that has a primary account, the one storage account that holds the store's metadata. A process
/// gets its unique number by inserting a row with that number in the primary account.
/// </summary>
/// <param name="table">The primary account's <c>SynodStore</c> table.</param>
internal sealed class TableProcesses(IStoreTable table) : ProcessRows
{
    protected override async Task<long> TakeNumberAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = (await ReadAsync(table, cancellationToken)).Select(NumberOf).DefaultIfEmpty().Max() + 1;
            if (await table.WriteAsync(Row(next, hasEnded: false), version: null, cancellationToken) is not null)
            {
                return next;
            }
        }
    }

    protected override async Task<IReadOnlyList<T>> AskAsync<T>(
        Func<IStoreTable, CancellationToken, Task<T>> ask, CancellationToken cancellationToken) => [await ask(table, cancellationToken)];
}
