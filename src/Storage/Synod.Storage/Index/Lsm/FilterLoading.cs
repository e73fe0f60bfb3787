namespace Synod.Index;

/// <summary>Loads the filters of a shard's cold runs from the disk in the background, as far as the budget allows.</summary>
internal sealed class FilterLoading(FilterBudget budget)
{
    private long _releases = -1;

    /// <summary>Completes when the loading that was last begun has ended. Closing the runs ends it soon.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Begins to load, unless no memory was released since the last time. Only for the shard's writer.</summary>
    public void Begin(IEnumerable<RunFile> runs)
    {
        if (_releases == budget.Releases || !Running.IsCompleted)
        {
            return;
        }

        _releases = budget.Releases;
        if (RunFilters.Waiting(runs.Where(run => run.FilterFailure is null)) is [_, ..] cold)
        {
            Running = Task.Run(() => Array.ForEach(cold, Load));
        }
    }

    private void Load(RunFile run)
    {
        try
        {
            run.TryLoadFilter(budget);
        }
        catch (StoreException e)
        {
            run.FilterFailure = e.Message;
        }
        catch (ObjectDisposedException)
        {
            // The run was merged or closed meanwhile.
        }
    }
}
