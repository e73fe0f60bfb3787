using System.Globalization;

namespace Synod.Storage.Tables;

/// <summary>
/// Tracks the server processes that use a store, with one row for each in the <c>SynodStore</c> table. Each process rewrites its row as a
/// heartbeat, and counts as gone after some seconds without one. Only the table service's timestamps are compared, so the processes' own
/// clocks do not matter.
/// </summary>
internal abstract class ProcessRows : IStoreProcesses
{
    private const string PartitionKey = "servers";
    private const string Ended = "Ended";

    // Rows that are this much older than the newest row are deleted.
    private static readonly TimeSpan KeptFor = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _heartbeats = Task.CompletedTask;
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
            _heartbeats = SendHeartbeatsAsync(_stop.Token);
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

    /// <summary>
    /// Returns the numbers of the processes that have not ended, and whose latest heartbeat is later than <paramref name="since"/>.
    /// </summary>
    public static async Task<IEnumerable<long>> FindLivingAsync(IStoreTable table, DateTimeOffset since, CancellationToken stop) =>
        (await ReadAsync(table, stop)).Where(row => row[Ended] is not true && row.WrittenAt > since).Select(NumberOf);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _heartbeats;
        if (_number > 0)
        {
            // Marks the row as ended, so that other processes need not wait for it to expire.
            await WriteAsync(hasEnded: true, CancellationToken.None);
        }
    }

    /// <summary>Writes this process's heartbeat row. A failure of the table service is ignored.</summary>
    internal async Task WriteAsync(bool hasEnded, CancellationToken cancellationToken)
    {
        try
        {
            // Write unconditionally, because another process may have deleted the row while this one was paused.
            await PutAsync(Row(_number, hasEnded), cancellationToken);
        }
        catch (StoreException)
        {
            // Ignore the failure: the next heartbeat writes the row again.
        }
    }

    protected static long NumberOf(TableRow row) => long.Parse(row.RowKey, CultureInfo.InvariantCulture);

    protected static TableRow Row(long number, bool hasEnded) =>
        new(PartitionKey, number.ToString("D20", CultureInfo.InvariantCulture)) { [Ended] = hasEnded };

    protected static async Task<IReadOnlyList<TableRow>> ReadAsync(IStoreTable table, CancellationToken cancellationToken) =>
        await table.ReadPartitionAsync(PartitionKey, cancellationToken);

    /// <summary>
    /// Allocates a number for this process that is higher than every other process's, and writes the process's first heartbeat row.
    /// </summary>
    protected abstract Task<long> TakeNumberAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Sends a request to each table that holds the heartbeat rows. Returns the primary account's response or, in a store without one, the
    /// responses of a majority.
    /// </summary>
    protected abstract Task<IReadOnlyList<T>> AskAsync<T>(
        Func<IStoreTable, CancellationToken, Task<T>> ask, CancellationToken cancellationToken);

    protected Task PutAsync(TableRow row, CancellationToken cancellationToken) => AskAsync(
        async (table, token) =>
        {
            await table.PutAsync(row, token);
            return true;
        },
        cancellationToken);

    private async Task SendHeartbeatsAsync(CancellationToken stop)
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
            // The heartbeats were stopped because this object is being disposed.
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
