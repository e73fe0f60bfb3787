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
/// <param name="mergeInto">Begins a merge of runs into an empty file.</param>
internal sealed class MergingRuns<TRun>(
    IndexFiles directory, Func<SegmentName> names, IEnumerable<TRun> runs,
    Func<IReadOnlyList<TRun>, IndexFile, IMerge<TRun>> mergeInto) : IReadOnlyList<TRun>, IAsyncDisposable
    where TRun : class, IRun
{
    private readonly List<TRun> _runs = [.. runs];
    private readonly CancellationTokenSource _closing = new();
    private TRun[] _merging = [];
    private Task<TRun>? _merge;

    // Every block asks for a merge, and the runs seldom change.
    private TRun[]? _due;

    /// <inheritdoc/>
    public int Count => _runs.Count;

    /// <summary>
    /// The current merge, running or ended, until <see cref="EndMerge"/> is called; null if there is none.
    /// </summary>
    public Task? Merge => _merge;

    /// <inheritdoc/>
    public TRun this[int index] => _runs[index];

    /// <summary>True if a run passes a test. Allocates nothing.</summary>
    public bool Exists(Predicate<TRun> passes) => _runs.Exists(passes);

    /// <summary>Adds a run.</summary>
    public void Add(TRun run)
    {
        _runs.Add(run);
        _due = null;
    }

    /// <summary>Removes runs without closing them. No merge may be under way.</summary>
    public void Remove(IEnumerable<TRun> runs)
    {
        _runs.RemoveAll(runs.Contains);
        _due = null;
    }

    /// <summary>Replaces the merged runs by the result of the merge.</summary>
    /// <returns>The files that can be deleted once no manifest names them.</returns>
    /// <exception cref="CorruptRecordException">A run is damaged.</exception>
    public IEnumerable<SegmentName> EndMerge()
    {
        var merge = _merge!;
        var merged = _merging;
        _merge = null;
        _merging = [];
        if (merge.Exception?.InnerException is { } error)
        {
            // For example, a full disk. The runs are unchanged, and the merge is retried with the next block.
            return error is CorruptRecordException or not StoreException ? throw error : [];
        }

        foreach (var run in merged)
        {
            _runs.Remove(run);
            run.Dispose();
        }

        Add(merge.Result);
        return merged.Select(run => run.Name);
    }

    /// <summary>
    /// Begins a merge if one is due. A large merge runs in the background. A small one is done at once, since short-lived processes would
    /// otherwise leave more and more small runs.
    /// </summary>
    public void BeginMerge()
    {
        if (_merge is null && (_due ??= RunMerge.Due(_runs)) is { Length: > 0 } due)
        {
            var name = names();
            _merging = due;
            _merge = new Task<TRun>(() => Complete(mergeInto(due, directory.Create(name))), _closing.Token);
            if (due.Sum(run => run.Records) <= directory.Options.TableRecords)
            {
                _merge.RunSynchronously(TaskScheduler.Default);
            }
            else
            {
                _merge.Start(TaskScheduler.Default);
            }
        }
    }

    /// <summary>Enumerates the runs without allocating: the runs of every shard are asked about every new transaction.</summary>
    public List<TRun>.Enumerator GetEnumerator() => _runs.GetEnumerator();

    IEnumerator<TRun> IEnumerable<TRun>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Stops a merge and closes the runs.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_merge is { } merge)
        {
            await _closing.CancelAsync();

            // No manifest names its file, which the next opening deletes.
            await ((Task)merge).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (merge.IsCompletedSuccessfully ? merge.Result : null)?.Dispose();
        }

        _runs.ForEach(run => run.Dispose());
        _closing.Dispose();
    }

    private TRun Complete(IMerge<TRun> merge)
    {
        using (merge)
        {
            while (true)
            {
                _closing.Token.ThrowIfCancellationRequested();
                if (merge.Step() is { } run)
                {
                    return run;
                }
            }
        }
    }
}
