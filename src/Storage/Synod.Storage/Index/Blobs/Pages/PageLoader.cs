namespace Synod.Index;

/// <summary>A read needs pages that are only in blobs. It has changed nothing that keeps it from being repeated.</summary>
internal sealed class MissingPagesException(IReadOnlyList<(PagedFile File, long Page)> pages) : Exception("Pages have to be loaded.")
{
    public IReadOnlyList<(PagedFile File, long Page)> Pages => pages;

    /// <summary>The page at which the read began, if it was a single one.</summary>
    public long FirstOfRead { get; init; }
}

/// <summary>Collects the missing pages of independent reads, so that they are fetched in one round trip.</summary>
internal sealed class PageMisses
{
    private readonly List<(PagedFile, long)> _pages = [];

    /// <summary>Runs a read; false if it misses a page.</summary>
    public bool Try(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (MissingPagesException e)
        {
            _pages.AddRange(e.Pages);
            return false;
        }
    }

    /// <exception cref="MissingPagesException">A read has missed a page.</exception>
    public void ThrowIfAny()
    {
        if (_pages.Count > 0)
        {
            throw new MissingPagesException(_pages);
        }
    }
}

/// <summary>
/// Repeats a read until it misses no page. The pages that it fetches stay in memory, so the read ends even if the cache has no room.
/// </summary>
/// <param name="wait">Awaits the fetching; null to await it directly.</param>
internal sealed class PageLoader(Func<Task, Task>? wait = null) : IDisposable
{
    private readonly Queue<(PagedFile File, long Page)[]> _rounds = new();

    // Of a read that resumes: the pages that it has given up, and how many rounds it keeps. A record may lie on two pages, which may be
    // missed in different rounds.
    private HashSet<(PagedFile File, long Page)>? _givenUp;
    private int _keptRounds = 2;

    /// <summary>Runs a read, and puts the pages that it needs into the cache.</summary>
    /// <param name="resumes">True if the read continues where it has stopped, and so needs only the pages of the last rounds.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async ValueTask<T> ReadAsync<T>(Func<T> read, bool resumes, CancellationToken cancellationToken)
    {
        while (true)
        {
            (PagedFile File, long Page)[] missing;
            try
            {
                return read();
            }
            catch (MissingPagesException e)
            {
                missing = [.. e.Pages.Distinct()];
            }

            cancellationToken.ThrowIfCancellationRequested();
            var loading = Task.WhenAll(missing.Select(one => one.File.LoadAsync(one.Page)));
            await (wait?.Invoke(loading) ?? loading);
            foreach (var ((file, page), bytes) in missing.Zip(await loading))
            {
                file.Pin(page, bytes);
                file.Keep(page, bytes);
            }

            _rounds.Enqueue(missing);
            if (resumes)
            {
                UnpinPassed(missing);
            }
        }
    }

    /// <summary>Runs a read of a reader that goes through files from front to back. It fetches whole pieces, past the cache.</summary>
    public async ValueTask<T> ScanAsync<T>(Func<T> read)
    {
        while (true)
        {
            (PagedFile File, long Page) first;
            try
            {
                return read();
            }
            catch (MissingPagesException e)
            {
                first = e.Pages[0];
                UnpinBefore(first.File, e.FirstOfRead);
            }

            var pages = await first.File.LoadRestOfPieceAsync(first.Page);
            _rounds.Enqueue([.. pages.Select((_, at) => (first.File, first.Page + at))]);
            foreach (var (at, bytes) in pages.Index())
            {
                first.File.Pin(first.Page + at, bytes);
            }
        }
    }

    public void Dispose()
    {
        while (_rounds.Count > 0)
        {
            UnpinOldest();
        }
    }

    private void UnpinPassed((PagedFile File, long Page)[] missing)
    {
        // One step of the read needs more pages at once than it keeps. Without room in the cache, it would fetch them in turn forever.
        if (_givenUp?.Overlaps(missing) == true)
        {
            _keptRounds++;
        }

        while (_rounds.Count > _keptRounds)
        {
            _givenUp ??= [];
            _givenUp.UnionWith(_rounds.Peek());
            UnpinOldest();
        }
    }

    private void UnpinOldest() => Array.ForEach(_rounds.Dequeue(), one => one.File.Unpin(one.Page));

    private void UnpinBefore(PagedFile file, long page)
    {
        for (var left = _rounds.Count; left > 0; left--)
        {
            var last = _rounds.Peek()[^1];
            if (last.File == file && last.Page < page)
            {
                UnpinOldest();
            }
            else
            {
                _rounds.Enqueue(_rounds.Dequeue());
            }
        }
    }
}
