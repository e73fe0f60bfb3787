using System.Globalization;

namespace Synod.Storage.Tables;

/// <summary>
/// The processes that serve a store: rows beside those of the acceptors. Each process rewrites its row as a heartbeat, and counts as
/// gone after some seconds without one. Only the service's timestamps are compared, so the machines' clocks do not matter.
/// </summary>
internal abstract class ProcessRows : IStoreProcesses
{
    private const string PartitionKey = "servers";
    private const string Ended = "Ended";

    // Rows that are this much older than the newest row are deleted.
    private static readonly TimeSpan KeptFor = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _writing = Task.CompletedTask;
    private long _number;

    /// <summary>How often a process writes its row.</summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>A process counts as alive if its row is at most this much older than the newest row.</summary>
    public TimeSpan LivenessTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public async ValueTask<long> EnterAsync(CancellationToken cancellationToken)
    {
        if (_number == 0)
        {
            _number = await TakeNumberAsync(cancellationToken);
            _writing = WriteAlwaysAsync(_stop.Token);
            await AskAsync(DeleteOldAsync, cancellationToken);
        }

        return _number;
    }

    public async ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken)
    {
        var signs = from rows in await AskAsync(ReadAsync, cancellationToken)
                    let newest = rows.Max(row => row.WrittenAt)
                    from row in rows
                    group (HasEnded: row[Ended] is true, Age: newest - row.WrittenAt) by NumberOf(row);
        return
        [
            .. signs.Where(process => process.Key != _number).Select(process => new StoreProcess(
                process.Key, !process.Any(sign => sign.HasEnded) && process.Any(sign => sign.Age <= LivenessTimeout))),
        ];
    }

    /// <summary>The numbers of the processes that have not ended, and have written their rows after a time.</summary>
    public static async Task<IEnumerable<long>> FindLivingAsync(IStoreTable table, DateTimeOffset since, CancellationToken stop) =>
        (await ReadAsync(table, stop)).Where(row => row[Ended] is not true && row.WrittenAt > since).Select(NumberOf);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        if (_number > 0)
        {
            // Marks the row as ended, so that other processes need not wait for it to expire.
            await WriteAsync(hasEnded: true, CancellationToken.None);
        }
    }

    /// <summary>Rewrites the row, ignoring failures of the service.</summary>
    internal async Task WriteAsync(bool hasEnded, CancellationToken cancellationToken)
    {
        try
        {
            // The row may have been deleted while this process was paused.
            await PutAsync(Row(_number, hasEnded), cancellationToken);
        }
        catch (StoreException)
        {
            // The next heartbeat replaces this one.
        }
    }

    protected static long NumberOf(TableRow row) => long.Parse(row.RowKey, CultureInfo.InvariantCulture);

    protected static TableRow Row(long number, bool hasEnded) =>
        new(PartitionKey, number.ToString("D20", CultureInfo.InvariantCulture)) { [Ended] = hasEnded };

    protected static async Task<IReadOnlyList<TableRow>> ReadAsync(IStoreTable table, CancellationToken cancellationToken) =>
        await table.ReadPartitionAsync(PartitionKey, cancellationToken);

    /// <summary>Takes a number above all others, and writes its first row.</summary>
    protected abstract Task<long> TakeNumberAsync(CancellationToken cancellationToken);

    /// <summary>Sends a request to each table that has the rows, and returns enough of the answers.</summary>
    protected abstract Task<IReadOnlyList<T>> AskAsync<T>(
        Func<IStoreTable, CancellationToken, Task<T>> ask, CancellationToken cancellationToken);

    protected Task PutAsync(TableRow row, CancellationToken cancellationToken) => AskAsync(
        async (table, token) =>
        {
            await table.PutAsync(row, token);
            return true;
        },
        cancellationToken);

    private async Task WriteAlwaysAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Period, stop);
                await WriteAsync(hasEnded: false, stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The process ends.
        }
    }

    private static async Task<bool> DeleteOldAsync(IStoreTable table, CancellationToken cancellationToken)
    {
        var rows = await ReadAsync(table, cancellationToken);
        var newest = rows.Max(row => row.WrittenAt);
        foreach (var old in rows.Where(row => newest - row.WrittenAt > KeptFor))
        {
            await table.DeleteAsync(old, cancellationToken);
        }

        return true;
    }
}
