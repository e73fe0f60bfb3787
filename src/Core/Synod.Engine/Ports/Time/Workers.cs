namespace Synod.Engine.Ports;

/// <summary>
/// Runs asynchronous work with limited concurrency. It does not use the thread pool, so the work stays on the caller's scheduler.
/// </summary>
internal static class Workers
{
    /// <summary>
    /// Starts the work for the items in their order, with at most <paramref name="atOnce"/> running at a time. Returns the results in the
    /// order of the items.
    /// </summary>
    public static async Task<TResult[]> RunAsync<T, TResult>(
        IReadOnlyList<T> items, int atOnce, Func<T, Task<TResult>> work, CancellationToken stop)
    {
        var results = new TResult[items.Count];
        var taken = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(atOnce, items.Count)).Select(_ => WorkAsync()));
        stop.ThrowIfCancellationRequested();
        return results;

        async Task WorkAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                var next = Interlocked.Increment(ref taken);
                if (next >= items.Count)
                {
                    return;
                }

                results[next] = await work(items[next]);
            }
        }
    }
}
