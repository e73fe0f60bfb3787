namespace Synod.Storage.Tables;

/// <summary>The newest format that this process has seen in the store's home. Any thread may use it.</summary>
/// <param name="store">The home's row at the opening.</param>
internal sealed class HomeFormat(StoreRow store)
{
    private readonly Lock _lock = new();

    // Guarded by _lock: the last attempt for each acceptor. Its result is the format that the row has at least, or 0.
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

    /// <summary>Begins to raise an acceptor's row to <see cref="Seen"/>, unless that is done or under way.</summary>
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
            // The next poll of the plan tries again. The status already names an account that fails.
            return 0;
        }
    }
}
