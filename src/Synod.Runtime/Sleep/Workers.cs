namespace Synod.Runtime;

/// <summary>Limits concurrent work without the thread pool, so that it stays on the caller's scheduler.</summary>
internal static class Workers
{
    /// <summary>Begins the work on items in their order, some at a time, and returns the results in that order.</summary>
    public static async Task<TResult[]> RunAsync<T, TResult>(
        IReadOnlyList<T> items, int atOnce, Func<T, Task<TResult>> work, CancellationToken stop)
    {
        var (results, taken) = (new TResult[items.Count], -1);
        await Task.WhenAll(Enumerable.Range(0, Math.Min(atOnce, items.Count)).Select(async _ =>
        {
            for (int next; !stop.IsCancellationRequested && (next = Interlocked.Increment(ref taken)) < items.Count;)
            {
                results[next] = await work(items[next]);
            }
        }));
        stop.ThrowIfCancellationRequested();
        return results;
    }
}
