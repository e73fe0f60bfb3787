namespace Synod.Index;

/// <summary>
/// The memory of a process for the filters of runs. A run whose filter gets none is <em>cold</em>: a lookup reads one page of it.
/// </summary>
/// <param name="bytes">The most bytes of all filters.</param>
/// <param name="smallBytes">
/// Filters up to this size are loaded when their shard opens, and may use the whole budget. Larger ones leave a quarter to them, since
/// every busy shard keeps writing small runs.
/// </param>
internal sealed class FilterBudget(long bytes, long smallBytes = 1 << 20)
{
    private readonly Lock _lock = new();

    // All are written under _lock.
    private long _used;
    private long _usedByLarge;
    private long _releases;

    /// <summary>The budget of this process.</summary>
    public static FilterBudget Shared { get; } = new(HeapPlan.OfProcess.Filters);

    /// <summary>The bytes of the filters that are in memory.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>How often memory was released. While this number is unchanged, a cold run stays cold.</summary>
    public long Releases => Volatile.Read(ref _releases);

    /// <summary>The most bytes of a small filter.</summary>
    public long SmallBytes => smallBytes;

    /// <summary>Takes memory for a filter; false if there is none.</summary>
    /// <param name="size">Its bytes.</param>
    /// <param name="hasIds">False for a run of search terms. Large ones of those leave most of the budget to ids.</param>
    public bool TryTake(long size, bool hasIds)
    {
        var isLarge = size > smallBytes;
        lock (_lock)
        {
            if (_used + size > bytes || (isLarge && !AdmitsLarge(size, hasIds)))
            {
                return false;
            }

            _used += size;
            _usedByLarge += isLarge ? size : 0;
            return true;
        }
    }

    public void Release(long size)
    {
        lock (_lock)
        {
            _used -= size;
            _usedByLarge -= size > smallBytes ? size : 0;
            _releases++;
        }
    }

    // At most half of what is free, so that there is room for the smaller runs that follow.
    private bool AdmitsLarge(long size, bool hasIds) =>
        size <= (bytes - _used) / 2 && _usedByLarge + size <= (hasIds ? bytes / 4 * 3 : bytes / 4);
}
