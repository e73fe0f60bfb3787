namespace Synod.Index;

/// <summary>
/// The memory of a process for the large filters of runs. A run whose filter gets none is <em>cold</em>: a lookup reads one page of it.
/// </summary>
/// <param name="bytes">The most bytes of all large filters.</param>
/// <param name="smallBytes">Filters up to this size are not counted, and always in memory. A shard has a bounded number of them.</param>
internal sealed class FilterBudget(long bytes, long smallBytes = 1 << 20)
{
    private readonly Lock _lock = new();

    // Both are written under _lock.
    private long _used;
    private long _releases;

    /// <summary>The budget of this process: a quarter of its heap.</summary>
    public static FilterBudget Shared { get; } = new(MemoryBudget.Heap / 4);

    /// <summary>The bytes of the large filters that are in memory.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>How often memory was released. While this number is unchanged, a cold run stays cold.</summary>
    public long Releases => Volatile.Read(ref _releases);

    /// <summary>Filters up to this size need none of the budget.</summary>
    public long SmallBytes => smallBytes;

    /// <summary>Takes memory for a large filter; false if there is none.</summary>
    /// <param name="size">Its bytes.</param>
    /// <param name="hasIds">False for a run of search terms. Those leave most of the budget to ids.</param>
    public bool TryTake(long size, bool hasIds)
    {
        lock (_lock)
        {
            // At most half of what is free, so that there is room for the smaller runs that follow.
            if (size > (bytes - _used) / 2 || (!hasIds && _used + size > bytes / 4))
            {
                return false;
            }

            _used += size;
            return true;
        }
    }

    public void Release(long size)
    {
        lock (_lock)
        {
            _used -= size;
            _releases++;
        }
    }
}
