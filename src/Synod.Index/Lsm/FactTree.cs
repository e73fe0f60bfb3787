namespace Synod.Index;

/// <summary>
/// The facts of one shard: a log-structured merge tree (O'Neil et al. 1996). The newest are in memory; when there are many, they are
/// written as a sorted run. Runs of similar size are merged in the background.
/// </summary>
/// <remarks>Changes need exclusive access, unless a member says otherwise.</remarks>
/// <param name="directory">Where the runs are.</param>
/// <param name="names">Gives new runs their names.</param>
/// <param name="runs">The runs that there are.</param>
internal sealed class FactTree(IndexFiles directory, Func<SegmentName> names, IEnumerable<RunFile> runs) : IAsyncDisposable
{
    private const int AskedAtOnce = 256;

    private readonly NewestFacts _newest = new();

    /// <summary>The runs on disk.</summary>
    public MergingRuns<RunFile> Runs { get; } =
        new(directory, names, runs, (due, file) => RunMerge.Begin(due, file, directory.Options.Filters));

    /// <summary>The runs in blobs. Their owner merges and closes them.</summary>
    public RunFile[] Published { get; set; } = [];

    /// <summary>True if a run on disk is cold.</summary>
    public bool HasColdRuns => Runs.Exists(static run => run.IsCold);

    /// <summary>True if the facts in memory should be written as a run before more are added.</summary>
    /// <param name="more">How many are about to be added.</param>
    public bool IsFull(int more) => _newest.Count > 0 && _newest.Count + more > directory.Options.TableRecords;

    /// <summary>True if this many more facts need one of the <see cref="LargeMemtables"/>.</summary>
    public bool IsLarge(int more) => _newest.Count + more > NewestFacts.SmallBuffer;

    /// <summary>How many runs were written from memory. While this number is unchanged, all facts added meanwhile are in memory.</summary>
    public long RunsWritten { get; private set; }

    /// <summary>The transactions that may have facts, according to the filters. Reads no file. Other threads may read meanwhile.</summary>
    /// <param name="keys">Their keys, in order.</param>
    /// <param name="unknownAt"><see cref="RunsWritten"/> at an earlier lookup that found none of them; null if there was none.</param>
    /// <param name="reach">The runs to ask.</param>
    /// <returns>Their indexes among the keys.</returns>
    public List<int> MayKnow(ReadOnlySpan<IdKey> keys, long? unknownAt = null, RunReach reach = RunReach.All)
    {
        var found = new List<int>();
        Span<bool> marks = stackalloc bool[AskedAtOnce];
        for (var from = 0; from < keys.Length; from += AskedAtOnce)
        {
            // One filter at a time for many keys: filters are not in the processor's cache, and this way the cache misses overlap.
            var asked = keys[from..Math.Min(from + AskedAtOnce, keys.Length)];
            marks = marks[..asked.Length];
            marks.Clear();
            _newest.MayHave(asked, marks);

            // If no run was written since the lookup, all newer facts are in memory: runs never change, and a merge adds no facts.
            if (unknownAt != RunsWritten)
            {
                foreach (var run in Runs)
                {
                    if (reach != RunReach.LocalFilters || !run.IsCold)
                    {
                        run.MayHave(asked, marks);
                    }
                }
            }

            foreach (var run in reach == RunReach.All ? Published : [])
            {
                run.MayHave(asked, marks);
            }

            for (var at = 0; marks[at..].IndexOf(true) is >= 0 and var next; at++)
            {
                at += next;
                found.Add(from + at);
            }
        }

        return found;
    }

    /// <summary>Adds the facts of transactions from memory and from the disk. Other threads may read meanwhile.</summary>
    /// <param name="keys">Their keys, in order.</param>
    /// <param name="known">For each key, the facts found so far.</param>
    public void FindLocal(ReadOnlySpan<IdKey> keys, Span<FoundFacts> known)
    {
        for (var i = 0; i < keys.Length; i++)
        {
            _newest.Find(keys[i], ref known[i]);
        }

        foreach (var run in Runs)
        {
            run.Find(keys, known);
        }
    }

    /// <summary>The runs that may have records with positions in a range.</summary>
    public IEnumerable<RunFile> RunsWith(ulong from, ulong before) => Runs.Concat(Published).Where(run => run.Overlaps(from, before));

    /// <summary>The newest positions that a key has, each once, newest first. Other threads may read meanwhile.</summary>
    /// <param name="from">Only positions from this one on.</param>
    /// <param name="before">Only positions before this one.</param>
    /// <param name="limit">The maximum number of positions.</param>
    public IEnumerable<ulong> FindNewest(IdKey key, ulong from, ulong before, int limit)
    {
        var end = FactRecord.Of(key, TransactionFactKind.Created, before);
        var found = new List<ulong>();
        _newest.FindNewest(end, limit, found);
        foreach (var run in RunsWith(from, before))
        {
            run.FindNewest(end, limit, found);
        }

        found.Sort((one, other) => other.CompareTo(one));
        return found.Distinct().TakeWhile(position => position >= from).Take(limit);
    }

    /// <summary>Stages facts, replacing any staged before. Other threads may read meanwhile.</summary>
    /// <param name="records">The facts, in order. They must not change until they are committed, or others are staged.</param>
    public void Stage(ReadOnlyMemory<FactRecord> records) => _newest.Stage(records);

    /// <summary>Commits the staged facts.</summary>
    public void CountStaged() => _newest.CountStaged();

    /// <summary>
    /// Writes the facts in memory as a run; null if there are none. Changes nothing yet, so other threads may read meanwhile.
    /// </summary>
    /// <exception cref="StoreException">It cannot be written.</exception>
    public RunFile? WriteNewest()
    {
        if (_newest.Count == 0)
        {
            return null;
        }

        using var writer = new RunWriter(directory.Create(names()), _newest.Count, directory.Options.Filters);
        writer.Add(_newest.InOrder());
        return writer.Finish();
    }

    /// <summary>Replaces the facts in memory by the run written from them.</summary>
    public void Replace(RunFile written)
    {
        Runs.Add(written);
        _newest.Clear();
        RunsWritten++;
    }

    /// <summary>Stops a merge and closes the runs.</summary>
    public async ValueTask DisposeAsync()
    {
        await Runs.DisposeAsync();
        _newest.Dispose();
    }
}

/// <summary>The runs that a lookup asks.</summary>
internal enum RunReach
{
    /// <summary>The runs that are not published, and whose filters are in memory.</summary>
    LocalFilters,

    /// <summary>The runs that are not published.</summary>
    Local,

    /// <summary>All runs.</summary>
    All,
}
