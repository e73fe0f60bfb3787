namespace Synod.Runtime;

/// <summary>
/// Raises the store format when an index has grown so large that it needs to split its sorted runs, which older versions cannot read. If an
/// earlier release created the store, the format is not raised automatically, since that would prevent a rollback. The operator is then
/// advised to raise it.
/// </summary>
internal static class IndexFormat
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private static StoreFeature Feature => StoreFeature.SplitIndex;

    /// <summary>
    /// Waits until the index needs to split its sorted runs, and then retries until the store format allows that. <paramref name="gate"/>
    /// must know the store's other processes.
    /// </summary>
    /// <param name="splits">Says whether this process's index needs splits and may make them; null if the index never splits.</param>
    /// <param name="gate">Checks and raises the store format.</param>
    /// <param name="store">The store's format number; null for a store that has none, and so has no older format to preserve.</param>
    /// <param name="time">The clock for the pauses between retries.</param>
    /// <param name="stop">Cancels the waiting.</param>
    public static async Task KeepAsync(IndexSplits? splits, FormatGate gate, IStoreFormat? store, TimeProvider time, CancellationToken stop)
    {
        if (splits is null)
        {
            return;
        }

        await splits.Due.WaitAsync(stop);

        // The index completes the Due task in the middle of appending a block. Yield, so that the work below does not run inside that
        // append.
        await Task.Yield();
        while (!splits.AreAllowed && !await TryAllowAsync(splits, gate, store, stop))
        {
            await Task.Delay(Period, time, stop);
        }
    }

    private static async Task<bool> TryAllowAsync(IndexSplits splits, FormatGate gate, IStoreFormat? store, CancellationToken stop)
    {
        var advice = $"A ledger's index has grown large, and new payments will get slower until the store has format {Feature.Format}.";
        try
        {
            if (store is null || store.CreatorFormat >= Feature.Format)
            {
                await gate.RequireOnceAsync(Feature, stop);
            }
            else if (!await gate.HasAsync(Feature.Format, stop))
            {
                splits.Advice = $"{advice} Once you need no rollback to version 1.8, run 'synod store raise-format'.";
                return false;
            }

            splits.NoteFormat(Feature.Format);
            return true;
        }
        catch (Exception e) when (e is UpgradeIncompleteException or UnavailableException)
        {
            splits.Advice = $"{advice} {e.Message}";
            return false;
        }
    }
}
