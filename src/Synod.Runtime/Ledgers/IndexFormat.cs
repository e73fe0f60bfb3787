namespace Synod.Runtime;

/// <summary>Gets the store format that a large index needs. It never raises that of a store which an earlier release created.</summary>
internal static class IndexFormat
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private static StoreFeature Feature => StoreFeature.SplitIndex;

    /// <summary>Waits until splits are due, and ends when they are allowed. The gate must know the store's other processes.</summary>
    /// <param name="splits">Those of the process's index; null if it never splits.</param>
    /// <param name="gate">The process's gate.</param>
    /// <param name="store">The declared format; null for a store that declares none, and so has none to protect.</param>
    /// <param name="time">The clock of the pauses.</param>
    /// <param name="stop">Ends it.</param>
    public static async Task KeepAsync(IndexSplits? splits, FormatGate gate, IStoreFormat? store, TimeProvider time, CancellationToken stop)
    {
        if (splits is null)
        {
            return;
        }

        await splits.Due.WaitAsync(stop);

        // The index has called while it appends a block.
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
