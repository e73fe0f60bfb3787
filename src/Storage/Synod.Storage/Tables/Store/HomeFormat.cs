namespace Synod.Storage.Tables;

/// <summary>
/// Tracks the highest store format that this process has seen in the primary account, and copies it to the other acceptors' rows in the
/// background. It is thread-safe.
/// </summary>
/// <param name="store">The primary account's row when the store was opened.</param>
internal sealed class HomeFormat(StoreRow store)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. For each acceptor, the latest attempt to write the store format to its row. The task's result is the format that
    // the row now has at least, or 0 if the attempt failed.
    private readonly Dictionary<int, Task<int>> _copies = [];

    // Written under _lock.
    private volatile int _seen = (int)store.Format;

    public int Seen => _seen;

    public void Note(long format)
    {
        lock (_lock)
        {
            _seen = Math.Max(_seen, (int)format);
        }
    }

    /// <summary>
    /// Starts raising the store format in an acceptor's row to <see cref="Seen"/>, unless that is already done or in progress.
    /// </summary>
    public void BeginCopy(int acceptor, StoreTables tables)
    {
        lock (_lock)
        {
            if (!_copies.TryGetValue(acceptor, out var last) || last.IsFaulted || (last.IsCompletedSuccessfully && last.Result < _seen))
            {
                _copies[acceptor] = CopyAsync(acceptor, tables, _seen);
            }
        }
    }

    private async Task<int> CopyAsync(int acceptor, StoreTables tables, int format)
    {
        try
        {
            await tables.ChangeRowAsync(acceptor, row => row.IsOfStore(store) ? row.RaisedTo(format) : null, CancellationToken.None);
            return format;
        }
        catch (Exception error) when (error is StoreException or FormatException)
        {
            // The next poll of the store's list of acceptors retries. Nothing is logged here, since the service's status already reports a
            // failing storage account.
            return 0;
        }
    }
}
