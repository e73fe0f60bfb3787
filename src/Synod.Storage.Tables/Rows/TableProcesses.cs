using System.Globalization;

namespace Synod.Storage.Tables;

/// <summary>
/// The processes that serve a store: rows beside that of the first acceptor. Each process rewrites its row as a heartbeat, and counts as
/// gone after some seconds without one. Only the service's timestamps are compared, so the machines' clocks do not matter.
/// </summary>
/// <param name="table">The table with the acceptors' rows.</param>
internal sealed class TableProcesses(IStoreTable table) : IStoreProcesses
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
        while (_number == 0)
        {
            var rows = await table.ReadPartitionAsync(PartitionKey, cancellationToken);
            var next = rows.Select(NumberOf).DefaultIfEmpty().Max() + 1;
            if (await table.WriteAsync(Row(next, hasEnded: false), version: null, cancellationToken) is null)
            {
                // Another process took the same number.
                continue;
            }

            _number = next;
            _writing = WriteAlwaysAsync(_stop.Token);
            var newest = rows.Select(row => row.WrittenAt).Max();
            foreach (var old in rows.Where(row => newest - row.WrittenAt > KeptFor))
            {
                await table.DeleteAsync(old, cancellationToken);
            }
        }

        return _number;
    }

    public async ValueTask<IReadOnlyList<StoreProcess>> OthersAsync(CancellationToken cancellationToken)
    {
        var rows = await table.ReadPartitionAsync(PartitionKey, cancellationToken);
        var newest = rows.Select(row => row.WrittenAt).Max();
        return
        [
            .. rows.Where(row => NumberOf(row) != _number).Select(row => new StoreProcess(
                NumberOf(row), row[Ended] is not true && newest - row.WrittenAt <= LivenessTimeout)),
        ];
    }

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
            await table.PutAsync(Row(_number, hasEnded), cancellationToken);
        }
        catch (StoreException)
        {
            // The next heartbeat replaces this one.
        }
    }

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

    private static long NumberOf(TableRow row) => long.Parse(row.RowKey, CultureInfo.InvariantCulture);

    private static TableRow Row(long number, bool hasEnded) =>
        new(PartitionKey, number.ToString("D20", CultureInfo.InvariantCulture)) { [Ended] = hasEnded };
}
