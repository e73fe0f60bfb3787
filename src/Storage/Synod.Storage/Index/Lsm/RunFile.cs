using System.Runtime.CompilerServices;

namespace Synod.Index;

/// <summary>A sorted run of facts: an immutable file. At most its filter is in memory.</summary>
internal sealed class RunFile(IndexFile file, long records, BloomFilter? filter) : IRun
{
    private readonly Lock _lock = new();

    // Both are written under _lock.
    private volatile BloomFilter? _filter = filter;
    private bool _isDisposed;

    /// <inheritdoc/>
    public SegmentName Name => file.Name;

    /// <inheritdoc/>
    public IndexFile File => file;

    /// <inheritdoc/>
    public long Records => records;

    /// <summary>Which records it may have.</summary>
    public RunShape Shape { get; init; }

    /// <summary>The filter; null while the run is cold.</summary>
    public BloomFilter? Filter => _filter;

    /// <summary>True while its filter is not in memory. It may be loaded at any time, and then stays.</summary>
    public bool IsCold => _filter is null;

    /// <summary>Why the filter could not be loaded in the background; null if that has not failed.</summary>
    public string? FilterFailure { get; set; }

    /// <summary>
    /// The high half of the first key in each group of pages; empty if the run has none, or they are not loaded yet. A frequent search term
    /// misleads the interpolation, and in blobs each wrong guess is a round trip.
    /// </summary>
    public ulong[] Fences { get; set; } = [];

    /// <summary>Bounds of the positions of its records.</summary>
    public (ulong First, ulong Last) Positions { get; init; } = (0, ulong.MaxValue);

    /// <summary>Opens a run, and reads its filter if that is small.</summary>
    /// <exception cref="CorruptRecordException">The file is damaged or missing.</exception>
    public static RunFile Open(IndexFiles directory, long shard, SavedRun saved)
    {
        var file = directory.OpenToRead(saved.Name(shard), RunPage.FileBytes(saved.Records));
        var run = new RunFile(file, saved.Records, null) { Shape = saved.Shape, Positions = saved.Positions };
        try
        {
            if (directory.Options.Filters.IsSmall(saved.Records))
            {
                run.TryLoadFilter(directory.Options.Filters);
            }

            return run;
        }
        catch
        {
            run.Dispose();
            throw;
        }
    }

    /// <summary>Reads the filter from the disk, if the budget has room for it. Other threads may use the run meanwhile.</summary>
    /// <exception cref="StoreException">A page is damaged, or cannot be read.</exception>
    public void TryLoadFilter(FilterBudget budget)
    {
        if (budget.TryCreate(records, Shape) is not { } loaded)
        {
            return;
        }

        try
        {
            ReadFilter(file, 0, RunPage.FilterPages(records), loaded);
        }
        catch
        {
            loaded.Dispose();
            throw;
        }

        Keep(loaded);
    }

    /// <summary>Fills a part of a filter from the stored one.</summary>
    /// <param name="source">The run's file, or a copy of these pages.</param>
    /// <param name="first">The first page, counted from the beginning of the filter.</param>
    /// <param name="count">How many pages.</param>
    /// <param name="loaded">The filter.</param>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    public void ReadFilter(IndexFile source, long first, long count, BloomFilter loaded)
    {
        const int PageWords = RunPage.FilterBytes / sizeof(ulong);
        var page = new byte[RunPage.Bytes];
        for (var number = first; number < first + count; number++)
        {
            Read(source, RunPage.RecordPages(records) + number, page);
            var words = loaded.Words[((int)number * PageWords)..];
            LittleEndian.Copy(page, words[..Math.Min(words.Length, PageWords)]);
        }
    }

    /// <summary>Takes a complete filter over. Other threads may use the run meanwhile.</summary>
    public void Keep(BloomFilter loaded)
    {
        lock (_lock)
        {
            if (_isDisposed || _filter is not null)
            {
                loaded.Dispose();
                return;
            }

            _filter = loaded;
        }
    }

    /// <summary>Hands the filter and the fences to the run that an erasure has made of this one. No thread may read meanwhile.</summary>
    public void HandOverTo(RunFile successor)
    {
        lock (_lock)
        {
            successor._filter = _filter;
            successor.Fences = Fences;
            _filter = null;
        }
    }

    /// <summary>Marks the transactions that the run may have. Reads no page, so a cold run marks all of its band.</summary>
    public void MayHave(ReadOnlySpan<IdKey> keys, Span<bool> marks)
    {
        if (!Shape.HasIds)
        {
            return;
        }

        var loaded = _filter;
        if (loaded is not null && Shape.Depth == 0)
        {
            loaded.MayHave(keys, marks);
            return;
        }

        for (var i = 0; i < keys.Length; i++)
        {
            marks[i] |= Shape.Covers(keys[i]) && (loaded is null || loaded.MayHave(Shape.Stored(keys[i])));
        }
    }

    /// <summary>False if the run does not have the record of a search term. A cold run reads a page for that.</summary>
    /// <exception cref="StoreException">The page is damaged, or cannot be read.</exception>
    public bool MayHave(FactRecord term) => CoversTerm(term.Key, term.Position, term.Position + 1) && Passes(Shape.Stored(term.Key));

    /// <summary>False if the run's shape or its positions rule out the key of a search term in a range.</summary>
    public bool CoversTerm(IdKey key, ulong from, ulong before) => Shape.HasTerms && Shape.Covers(key) && Overlaps(from, before);

    /// <summary>False if the run has no record with a position in a range.</summary>
    public bool Overlaps(ulong from, ulong before) => Positions.First < before && Positions.Last >= from;

    /// <summary>Adds the run's facts of transactions.</summary>
    /// <param name="keys">Their sorted keys, so that each page is read only once.</param>
    /// <param name="known">For each key, the facts found so far.</param>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    [SkipLocalsInit]
    public void Find(ReadOnlySpan<IdKey> keys, Span<FoundFacts> known)
    {
        var probe = new FilterProbe(this, stackalloc byte[RunPage.Bytes]);
        RunSearch? search = null;
        for (var i = 0; i < keys.Length && Shape.HasIds; i++)
        {
            var stored = Shape.Stored(keys[i]);
            if (Shape.Covers(keys[i]) && probe.MayHave(stored))
            {
                search ??= new RunSearch(this);
                search.Find(stored, ref known[i]);
            }
        }
    }

    /// <summary>Adds the last positions of a search term.</summary>
    /// <param name="key">Its key, for which <see cref="CoversTerm"/> is true.</param>
    /// <param name="before">Only positions before this one.</param>
    /// <param name="limit">The maximum number of positions.</param>
    /// <param name="found">Receives the positions.</param>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    public void FindNewest(IdKey key, ulong before, int limit, List<ulong> found)
    {
        var end = FactRecord.Of(Shape.Stored(key), TransactionFactKind.Created, before);
        if (Passes(end.Key))
        {
            new RunSearch(this).FindNewest(end, limit, found);
        }
    }

    /// <summary>Erases records, durably. The run must not be read or merged at the same time.</summary>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    /// <exception cref="StoreException">The disk failed: the records may be there or not.</exception>
    public void Erase(IndexFiles directory, IEnumerable<FactRecord> erased)
    {
        var found = erased.Where(MayHave).ToArray();
        if (found.Length == 0)
        {
            return;
        }

        using var written = directory.OpenToAppend(Name, RunPage.FileBytes(records));
        var erasure = new RunErasure(this, written);
        Array.ForEach(found, record => erasure.Erase(record));
        written.Flush();
    }

    /// <summary>Reads pages.</summary>
    /// <param name="first">The number of the first page.</param>
    /// <param name="pages">Whole pages.</param>
    /// <exception cref="CorruptRecordException">A page is damaged.</exception>
    public void ReadPages(long first, Span<byte> pages) => Read(file, first, pages);

    /// <inheritdoc/>
    public void Flush() => file.Flush();

    public void Dispose()
    {
        file.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
            _filter?.Dispose();
        }
    }

    [SkipLocalsInit]
    private bool Passes(IdKey stored) => new FilterProbe(this, stackalloc byte[RunPage.Bytes]).MayHave(stored);

    private static void Read(IndexFile file, long first, Span<byte> pages)
    {
        var read = file.Read(pages, first * RunPage.Bytes);
        for (var at = 0; at < pages.Length; at += RunPage.Bytes)
        {
            var number = first + (at / RunPage.Bytes);
            if (read < at + RunPage.Bytes || !RunPage.IsSound(file.Seed, number, pages.Slice(at, RunPage.Bytes)))
            {
                throw file.Damaged($"its page {number} does not match its checksum");
            }
        }
    }
}
