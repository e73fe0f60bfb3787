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
    public MergingRuns<RunFile> Runs { get; } = new(directory, names, runs);

    /// <summary>The runs in blobs. Their owner merges and closes them.</summary>
    public RunFile[] Published { get; set; } = [];

    /// <summary>True if a run on disk may have transactions, and is cold.</summary>
    public bool HasColdRuns => Runs.Exists(static run => run.IsCold && run.Shape.HasIds);

    /// <summary>True if the facts in memory should be written as a run before more are added.</summary>
    /// <param name="more">How many are about to be added.</param>
    public bool IsFull(int more) => _newest.Count > 0 && _newest.Count + more > directory.Options.TableRecords;

    /// <summary>The memory that the newest facts take.</summary>
    public long MemtableBytes => _newest.Bytes;

    /// <summary>How many runs were written from memory. While this number is unchanged, all facts added meanwhile are in memory.</summary>
    public long RunsWritten { get; private set; }

    /// <summary>
    /// True if ids and search terms get runs of their own, and full runs are split. That begins when the shard has the facts of a full run.
    /// </summary>
    public bool IsSplitting()
    {
        var all = Runs.Concat(Published);
        return all.Any(run => run.Shape != default) || all.Sum(run => run.Records) >= directory.Options.FullRun;
    }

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

    /// <summary>The runs that may have the key of a search term in a range of positions.</summary>
    public IEnumerable<RunFile> RunsWith(IdKey key, ulong from, ulong before) =>
        Runs.Concat(Published).Where(run => run.CoversTerm(key, from, before));

    /// <summary>The newest positions that a key has, each once, newest first. Other threads may read meanwhile.</summary>
    /// <param name="from">Only positions from this one on.</param>
    /// <param name="before">Only positions before this one.</param>
    /// <param name="limit">The maximum number of positions.</param>
    public IEnumerable<ulong> FindNewest(IdKey key, ulong from, ulong before, int limit)
    {
        var found = new List<ulong>();
        _newest.FindNewest(FactRecord.OfTerm(key, before), limit, found);
        foreach (var run in RunsWith(key, from, before))
        {
            run.FindNewest(key, before, limit, found);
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
    /// Writes the facts in memory as one or two runs; null if there are none. Changes nothing yet, so other threads may read meanwhile.
    /// </summary>
    /// <exception cref="StoreException">They cannot be written.</exception>
    public List<RunFile>? WriteNewest()
    {
        if (_newest.Count == 0)
        {
            return null;
        }

        var records = _newest.InOrder();
        var written = new List<RunFile>();
        try
        {
            foreach (var contents in IsSplitting() ? [RunContents.Ids, RunContents.Terms] : new[] { RunContents.Both })
            {
                Write(records, new RunShape(contents), written);
            }

            return written;
        }
        catch
        {
            written.ForEach(IRun.Discard);
            throw;
        }
    }

    /// <summary>Replaces the facts in memory by the runs written from them.</summary>
    public void Replace(List<RunFile> written)
    {
        written.ForEach(Runs.Add);
        _newest.Clear();
        RunsWritten++;
    }

    /// <inheritdoc cref="NewestFacts.Trim"/>
    public void Trim() => _newest.Trim();

    /// <summary>Stops a merge and closes the runs.</summary>
    public async ValueTask DisposeAsync()
    {
        await Runs.DisposeAsync();
        _newest.Dispose();
    }

    // Writes the records that belong to a shape, if there are any.
    private void Write(ReadOnlySpan<FactRecord> records, RunShape shape, List<RunFile> written)
    {
        var hasIds = shape.HasIds;
        var hasTerms = shape.HasTerms;
        var count = 0;
        foreach (ref readonly var record in records)
        {
            count += (record.IsTerm ? hasTerms : hasIds) ? 1 : 0;
        }

        if (count == 0)
        {
            return;
        }

        using var writer = new RunWriter(directory.Create(names()), count, directory.Options.Filters, shape);
        Span<FactRecord> some = stackalloc FactRecord[RunPage.Records];
        var taken = 0;
        foreach (ref readonly var record in records)
        {
            some[taken] = record.InRun();
            taken += (record.IsTerm ? hasTerms : hasIds) ? 1 : 0;
            if (taken == some.Length)
            {
                writer.Add(some);
                taken = 0;
            }
        }

        writer.Add(some[..taken]);
        written.Add(writer.Finish());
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
