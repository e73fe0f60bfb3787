namespace Synod.Storage.AzureTables;

/// <summary>Limits the rows of a query to as many as the service delivers in four seconds. Any thread may use it.</summary>
/// <remarks>
/// The service may work five seconds on a page, and an acceptor counts as silent by then. Repeating such a query would never succeed, so a
/// timeout halves the limit. A full page that comes quickly doubles it again.
/// </remarks>
internal sealed class PageSize(TimeProvider time)
{
    // The service's own limit.
    private const int MaxRows = 1_000;

    private volatile int _rows = MaxRows;

    /// <summary>Runs a query for at most <paramref name="limit"/> rows. The query is told how many to ask for.</summary>
    public async Task<IReadOnlyList<TableRow>> ReadAsync(
        int limit, Func<int, CancellationToken, ValueTask<IReadOnlyList<TableRow>>> query, CancellationToken cancellationToken)
    {
        while (true)
        {
            var rows = Math.Min(limit, _rows);
            var start = time.GetTimestamp();

            // A single row cannot be halved, so it gets the client's retries.
            using var timeout = new CancellationTokenSource(rows > 1 ? TableServices.TryTimeout : Timeout.InfiniteTimeSpan, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                var page = await query(rows, either.Token);
                if (page.Count == _rows && time.GetElapsedTime(start) < TableServices.TryTimeout / 4)
                {
                    _rows = Math.Min(2 * rows, MaxRows);
                }

                return page;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                _rows = rows / 2;
            }
        }
    }
}
