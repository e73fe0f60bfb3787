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

    /// <summary>The cold runs among these, in the order in which they get memory.</summary>
    public static RunFile[] Waiting(IEnumerable<RunFile> runs) => [.. runs.Where(run => run.IsCold).OrderBy(run => run.Records)];

    /// <summary>True if the filter of a run with this many records is small.</summary>
    public bool IsSmall(long records) => BloomFilter.BytesFor(records) <= smallBytes;

    /// <summary>An empty filter for a run, whose disposal releases its memory; null if there is none.</summary>
    public BloomFilter? TryCreate(long records)
    {
        if (IsSmall(records))
        {
            return new BloomFilter(records);
        }

        var size = BloomFilter.BytesFor(records);
        lock (_lock)
        {
            // At most half of what is free, so that there is room for the smaller runs that follow.
            if (size > (bytes - _used) / 2)
            {
                return null;
            }

            _used += size;
        }

        return new BloomFilter(records, () => Release(size));
    }

    private void Release(long size)
    {
        lock (_lock)
        {
            _used -= size;
            _releases++;
        }
    }
}
