using System.Numerics;

namespace Synod.Index;

/// <summary>Runs that are replaced together.</summary>
/// <param name="Inputs">The runs.</param>
/// <param name="Outputs">The merges that make the new runs, one after the other. There are several in a split.</param>
internal sealed record MergePlan<TRun>(TRun[] Inputs, MergeStart<TRun>[] Outputs)
    where TRun : class, IRun
{
    public bool IsSplit => Outputs.Length > 1;

    public long Records => Inputs.Sum(run => run.Records);
}

/// <summary>Begins a merge; null if it would have no record. It reads before it creates a file, so it may be repeated.</summary>
/// <param name="create">Creates an empty file.</param>
internal delegate IMerge<TRun>? MergeStart<out TRun>(Func<IndexFile> create)
    where TRun : class, IRun;

/// <summary>Chooses the runs to merge next.</summary>
internal static class MergePlans
{
    /// <summary>
    /// How many runs of about the same size are merged. A search reads at most three of each size. A record is rewritten once
    /// each time that its shard grows by a factor of four.
    /// </summary>
    private const int FanOut = 4;

    /// <summary>The next merge of facts; null for none. Small merges come before splits.</summary>
    /// <param name="runs">All runs.</param>
    /// <param name="options">Sizes.</param>
    /// <param name="isBounded">True if no run may outgrow <see cref="SegmentOptions.FullRun"/>.</param>
    /// <param name="splits">True if full runs are split.</param>
    public static MergePlan<RunFile>? OfFacts(IReadOnlyList<RunFile> runs, SegmentOptions options, bool isBounded, bool splits)
    {
        var kinds = runs.Where(run => run.Shape.Depth == 0).GroupBy(run => run.Shape);
        var due = kinds.Select(kind => isBounded ? DueUpTo<RunFile>([.. kind], options.FullRun) : Due<RunFile>([.. kind]))
            .Where(some => some.Length > 0).MinBy(some => some.Sum(run => run.Records));
        if (due is not null)
        {
            return new(due, [create => RunMerge.Begin(due, create, options.Filters)]);
        }

        if (!splits || DueToSplit(runs, options.FullRun) is not { } full)
        {
            return null;
        }

        return new(full, [.. Enumerable.Range(0, RunShape.Quarters).Select(QuarterOf)]);

        MergeStart<RunFile> QuarterOf(int number) => create => RunMerge.BeginQuarter(full, number, create, options.Filters);
    }

    /// <summary>
    /// The runs to merge now: those of the smallest size class that has enough runs. If the result would at once be merged again, the runs
    /// of that second merge are included, so that no record is written twice. Empty if there is nothing to do.
    /// </summary>
    public static TRun[] Due<TRun>(IReadOnlyList<TRun> runs)
        where TRun : IRun
    {
        var due = runs.GroupBy(run => Size(run.Records)).Where(size => size.Count() >= FanOut).MinBy(size => size.Key)?.ToArray() ?? [];
        while (due.Length > 0 && OfMergedSize(due) is { Length: >= FanOut - 1 } others)
        {
            due = [.. due, .. others];
        }

        return due;

        TRun[] OfMergedSize(TRun[] merged)
        {
            var size = Size(merged.Sum(run => run.Records));
            return [.. runs.Except(merged).Where(run => Size(run.Records) == size)];
        }
    }

    /// <summary>The same if no run may get more than so many records. One with more than half of them is full.</summary>
    public static TRun[] DueUpTo<TRun>(IReadOnlyList<TRun> runs, long most)
        where TRun : IRun
    {
        var due = Due<TRun>([.. runs.Where(run => run.Records <= most / 2)]).OrderBy(run => run.Records).ToArray();
        return [.. due.TakeWhile((_, at) => due[..(at + 1)].Sum(run => run.Records) <= most)];
    }

    // Four full runs of one band become one run in each of its quarters, of about the same size. The oldest go together, so that a search
    // for a range of positions meets few runs. A run that has outgrown its filter before format 10 is split by itself.
    private static RunFile[]? DueToSplit(IReadOnlyList<RunFile> runs, long most)
    {
        var full = runs.Where(run => run.Shape.Depth < RunShape.MaxDepth && (run.Shape.Depth > 0 || run.Records > most / 2))
            .OrderBy(run => run.Shape.Depth).ThenBy(run => run.Positions.Last).ToArray();
        if (Array.Find(full, run => run.Shape.Contents == RunContents.Both && run.Records > most + (most / 4)) is { } overfilled)
        {
            return [overfilled];
        }

        return full.GroupBy(run => run.Shape).FirstOrDefault(band => band.Count() >= RunShape.Quarters)?.Take(RunShape.Quarters).ToArray();
    }

    private static int Size(long records) => BitOperations.Log2((ulong)records) / BitOperations.Log2(FanOut);
}
