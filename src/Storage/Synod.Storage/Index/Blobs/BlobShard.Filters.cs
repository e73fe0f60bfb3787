namespace Synod.Index;

/// <content>The filters of published runs. They are loaded into memory as far as the budget allows, and else into the cache.</content>
internal sealed partial class BlobShard
{
    // A filter passes through the heap in parts of 4 MiB.
    private const int FilterPagesAtOnce = 1_024;

    private readonly Lock _filtering = new();

    // Guarded by _filtering.
    private Task _filters = Task.CompletedTask;

    private FilterBudget Budget => _options.Segments.Filters;

    private void BeginLoadingFilters()
    {
        lock (_filtering)
        {
            if (_filters.IsCompleted && Array.Exists(Facts.Published, run => run.IsCold))
            {
                _filters = _options.RunAsync(LoadFiltersAsync);
            }
        }
    }

    private async Task LoadFiltersAsync()
    {
        // A manifest that was adopted meanwhile has begun no loading of its own.
        for (BlobManifest? loaded = null; !ReferenceEquals(loaded, _manifest);)
        {
            try
            {
                loaded = _manifest;
                var entries = Read(() => Facts.Published.Zip(_manifest.Facts).ToDictionary());
                var cold = RunFilters.Waiting(entries.Keys);
                foreach (var run in cold)
                {
                    await LoadFilterAsync(run, entries[run]);
                }

                foreach (var run in cold.Where(run => run.IsCold && run.Shape.HasIds))
                {
                    await ((PagedFile)run.File).PrefetchFilterAsync(RunPage.RecordPages(run.Records) * RunPage.Bytes);
                }
            }
            catch (Exception e) when (e is StoreException or MissingBlobException or ObjectDisposedException)
            {
                // Lookups read the pages that they need, and report damage. The status shows an outage, and the next poll tries again.
            }
        }
    }

    // Also loads the fences, which a cold run needs too.
    private async Task LoadFilterAsync(RunFile run, PublishedRun entry)
    {
        var pages = RunPage.FilterPages(run.Records);
        var fencesAt = RunPage.FileBytes(run.Records);
        if (Budget.TryCreate(run.Records, run.Shape) is not { } filter)
        {
            if (run.Fences is [])
            {
                run.Fences = ReadFences(await DownloadAsync(fencesAt, entry.File.Length));
            }

            return;
        }

        try
        {
            for (var first = 0L; first < pages; first += FilterPagesAtOnce)
            {
                var count = Math.Min(FilterPagesAtOnce, pages - first);
                var from = fencesAt - ((pages - first) * RunPage.Bytes);
                var isLast = first + count == pages;
                var part = await DownloadAsync(from, isLast ? entry.File.Length : from + (count * RunPage.Bytes));
                run.ReadFilter(part, first, count, filter);
                if (isLast)
                {
                    run.Fences = ReadFences(part);
                }
            }
        }
        catch
        {
            filter.Dispose();
            throw;
        }

        run.Keep(filter);

        Task<ResidentFile> DownloadAsync(long from, long end) =>
            _blobs.DownloadAsync(new Extent(entry.File, from, end - from), entry.Seed, from);

        ulong[] ReadFences(ResidentFile end)
        {
            var bytes = new byte[entry.File.Length - fencesAt];
            var fences = new ulong[end.Read(bytes, fencesAt) / sizeof(ulong)];
            LittleEndian.Copy(bytes, fences);
            return fences;
        }
    }
}
