namespace Synod.Storage.Tables;

/// <summary>The servers of a store with a home. The insert of a row there issues its number.</summary>
/// <param name="table">The home's table with the acceptors' rows.</param>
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
