namespace Synod.Index;

/// <summary>
/// Limits how many shards have memtables of the full size, some 8 MiB for each. The others write smaller runs, which costs more merges.
/// Otherwise one ledger with many busy shards could fill the heap.
/// </summary>
internal sealed class LargeMemtables(long count)
{
    private long _free = count;

    /// <summary>The limit of this process: an eighth of its heap.</summary>
    public static LargeMemtables Shared { get; } = new(Math.Max(1, MemoryBudget.Heap / (64 << 20)));

    public bool TryTake()
    {
        if (Interlocked.Decrement(ref _free) >= 0)
        {
            return true;
        }

        Release();
        return false;
    }

    public void Release() => Interlocked.Increment(ref _free);
}
