using System.Collections;

namespace Synod.Index;

/// <summary>A sorted run: an immutable file.</summary>
internal interface IRun : IDisposable
{
    /// <summary>The file's name.</summary>
    SegmentName Name { get; }

    /// <summary>The file.</summary>
    IndexFile File { get; }

    /// <summary>How many records it has.</summary>
    long Records { get; }

    /// <summary>Makes it durable.</summary>
    void Flush();

    /// <summary>Closes a run that no manifest names, and deletes its file.</summary>
    static void Discard(IRun run)
    {
        run.Dispose();
        run.File.Discard();
    }
}

/// <summary>A merge in steps. Disposing of an unfinished one deletes its file.</summary>
internal interface IMerge<out TRun> : IDisposable
    where TRun : class, IRun
{
    /// <summary>Does a small part of the merge. A step that failed to read its input may be repeated.</summary>
    /// <returns>The merged run after the last step; null before.</returns>
    TRun? Step();
}

/// <summary>A set of runs. Runs of similar size are merged in the background.</summary>
/// <remarks>Changes need exclusive access, unless a member says otherwise.</remarks>
/// <param name="directory">Where the runs are.</param>
/// <param name="names">Gives new runs their names.</param>
/// <param name="runs">The runs that there are.</param>
internal sealed class MergingRuns<TRun>(IndexFiles directory, Func<SegmentName> names, IEnumerable<TRun> runs)
    : IReadOnlyList<TRun>, IAsyncDisposable
    where TRun : class, IRun
{
    private readonly List<TRun> _runs = [.. runs];
    private MergePlan<TRun>? _merging;
    private Task<List<TRun>>? _merge;
    private volatile bool _isStopping;

    // Every block asks for a merge, and the runs seldom change.
    private MergePlan<TRun>? _due;
    private bool _isPlanned;

    // The inputs of a split stay on the disk until the next save. Many bands may be due at once, which would double the whole index.
    private bool _awaitsSave;

    /// <inheritdoc/>
    public int Count => _runs.Count;

    /// <summary>
    /// The current merge, running or ended, until <see cref="EndMerge"/> is called; null if there is none.
    /// </summary>
    public Task? Merge => _merge;

    /// <summary>The inputs of the current merge.</summary>
    public IReadOnlyList<TRun> Merging => _merging?.Inputs ?? [];

    /// <summary>Why the last merge has failed; null if it has not.</summary>
    public string? Failure { get; private set; }

    /// <inheritdoc/>
    public TRun this[int index] => _runs[index];

    /// <summary>True if a run passes a test. Allocates nothing.</summary>
    public bool Exists(Predicate<TRun> passes) => _runs.Exists(passes);

    /// <summary>Adds a run.</summary>
    public void Add(TRun run)
    {
        _runs.Add(run);
        _isPlanned = false;
    }

    /// <summary>Removes runs without closing them. No merge may be under way.</summary>
    public void Remove(IEnumerable<TRun> runs)
    {
        _runs.RemoveAll(runs.Contains);
        _isPlanned = false;
    }

    /// <summary>Replaces the merged runs by the result of the merge.</summary>
    /// <returns>The files that can be deleted once no manifest names them.</returns>
    /// <exception cref="CorruptRecordException">A run is damaged.</exception>
    public IEnumerable<SegmentName> EndMerge()
    {
        var merge = _merge!;
        var plan = _merging!;
        _merge = null;
        _merging = null;
        _awaitsSave |= plan.IsSplit;
        switch (merge.Exception?.InnerException)
        {
            case OperationCanceledException:
                return [];
            case (StoreException and not CorruptRecordException) or OutOfMemoryException:
                // For example, a full disk. The runs are unchanged. A merge is retried with the next block, and a split after a save.
                Failure = $"The index cannot merge its runs, so lookups get slower. {merge.Exception.InnerException.Message}";
                return [];
            case { } error:
                throw error;
        }

        Failure = null;
        Remove(plan.Inputs);
        Array.ForEach(plan.Inputs, run => run.Dispose());
        merge.Result.ForEach(Add);
        return plan.Inputs.Select(run => run.Name);
    }

    /// <summary>
    /// Begins a merge if one is due. A large merge runs in the background. A small one is done at once, since short-lived processes would
    /// otherwise leave more and more small runs.
    /// </summary>
    /// <param name="choose">Chooses the next merge, after the runs have changed.</param>
    public void BeginMerge(Func<MergePlan<TRun>?> choose)
    {
        if (_merge is not null)
        {
            return;
        }

        if (!_isPlanned)
        {
            _due = choose();
            _isPlanned = true;
        }

        if (_due is not { } plan || (plan.IsSplit && _awaitsSave))
        {
            return;
        }

        _merging = plan;
        _isStopping = false;
        _merge = new Task<List<TRun>>(() => Complete(plan));
        if (plan.Records <= directory.Options.TableRecords)
        {
            _merge.RunSynchronously(TaskScheduler.Default);
        }
        else
        {
            _merge.Start(TaskScheduler.Default);
        }
    }

    /// <summary>Notes that the files of all ended merges are being deleted, so that the next split may begin.</summary>
    public void NoteSave() => _awaitsSave = false;

    /// <summary>Has the current merge end after its present step. It deletes its files, unless it has completed.</summary>
    public async Task StopMergeAsync()
    {
        _isStopping = true;
        await (Merge ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Enumerates the runs without allocating: the runs of every shard are asked about every new transaction.</summary>
    public List<TRun>.Enumerator GetEnumerator() => _runs.GetEnumerator();

    IEnumerator<TRun> IEnumerable<TRun>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Stops a merge and closes the runs.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopMergeAsync();
        if (_merge is { IsCompletedSuccessfully: true } merge)
        {
            // No manifest names its files, which the next opening deletes.
            merge.Result.ForEach(run => run.Dispose());
        }

        _runs.ForEach(run => run.Dispose());
    }

    private List<TRun> Complete(MergePlan<TRun> plan)
    {
        var merged = new List<TRun>();
        try
        {
            foreach (var begin in plan.Outputs)
            {
                using var merge = begin(() => directory.Create(names()));
                if (merge is not null)
                {
                    merged.Add(Complete(merge));
                }
            }

            return merged;
        }
        catch
        {
            merged.ForEach(IRun.Discard);
            throw;
        }
    }

    private TRun Complete(IMerge<TRun> merge)
    {
        while (!_isStopping)
        {
            if (merge.Step() is { } run)
            {
                return run;
            }
        }

        throw new OperationCanceledException();
    }
}
