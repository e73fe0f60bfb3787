namespace Synod.Index;

/// <summary>Gives the filters of runs their memory from a <see cref="FilterBudget"/>.</summary>
internal static class RunFilters
{
    /// <summary>The cold runs among these, in the order in which they get memory.</summary>
    public static RunFile[] Waiting(IEnumerable<RunFile> runs) =>
        [.. runs.Where(run => run.IsCold).OrderByDescending(run => run.Shape.HasIds).ThenBy(run => run.Records)];

    /// <summary>True if the filter of a run with this many records is small.</summary>
    public static bool IsSmall(this FilterBudget budget, long records) => BloomFilter.BytesFor(records) <= budget.SmallBytes;

    /// <summary>An empty filter for a run, whose disposal releases its memory; null if there is none.</summary>
    public static BloomFilter? TryCreate(this FilterBudget budget, long records, RunShape shape = default)
    {
        var size = BloomFilter.BytesFor(records);
        return budget.TryTake(size, shape.HasIds) ? new BloomFilter(records, () => budget.Release(size)) : null;
    }
}
