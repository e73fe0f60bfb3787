using Synod.Ledger;

namespace Synod.Index;

/// <content>Reads. One that misses a page throws, and is repeated once the page is there: no lock is held while it is fetched.</content>
internal sealed partial class BlobShard
{
    // The pages of this many searches, each for one key in one run, stay in memory together.
    private const int KeysAtOnce = 128;

    // The totals of more accounts than these are found by a scan.
    private const int FewAccounts = 32;

    // This many statements are read side by side.
    private const int StatementsAtOnce = 32;

    private int _waits;
    private long _waitedAt = long.MinValue;

    // The last scans, since a sum asks for its accounts in parts, and a period has two ends.
    private volatile (ulong Before, Task<TotalsScan> Scan)[] _scans = [];

    /// <inheritdoc cref="ISharedIndex.TimeSinceWait"/>
    public TimeSpan TimeSinceWait => Volatile.Read(ref _waits) > 0 ? TimeSpan.Zero
        : Volatile.Read(ref _waitedAt) is not long.MinValue and var at ? _options.Time.GetElapsedTime(at)
        : TimeSpan.MaxValue;

    /// <summary>Awaits the blobs on behalf of a caller.</summary>
    public async Task WaitAsync(Task blobs)
    {
        Interlocked.Increment(ref _waits);
        try
        {
            await blobs;
        }
        finally
        {
            Volatile.Write(ref _waitedAt, _options.Time.GetTimestamp());
            Interlocked.Decrement(ref _waits);
        }
    }

    /// <summary>Looks transactions up in the filters: see <see cref="ShardContents.LookUp"/>.</summary>
    /// <exception cref="StoreException">The index lacks blocks.</exception>
    public LookUp Filter(OrderedKeys keys, out List<int> unsure)
    {
        (var lookUp, unsure) = Whole(() => (LookUp(keys, out var left), left));
        return lookUp;
    }

    /// <summary>The facts of the transactions that the filters have not ruled out.</summary>
    /// <param name="keys">The keys of all transactions.</param>
    /// <param name="asked">The indexes of those to look up.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<(TransactionId Id, FoundFacts Facts)[]> FindAsync(
        OrderedKeys keys, List<int> asked, CancellationToken cancellationToken)
    {
        var found = new List<(TransactionId, FoundFacts)>(asked.Count);
        foreach (var some in asked.Chunk(KeysAtOnce))
        {
            var sought = Array.ConvertAll(some, at => keys.Keys[at]);
            var known = await FindAsync(sought, cancellationToken);
            found.AddRange(some.Select((at, i) => (keys.Ids[keys.Places[at]], known[i])));
        }

        return [.. found];
    }

    /// <summary>As <see cref="ShardContents.FindEntries"/>. It fetches the pages of more parts together, the further it gets.</summary>
    public async Task<FoundEntries> FindEntriesAsync(
        SearchTerm term, ulong from, ulong before, int limit, CancellationToken cancellationToken)
    {
        var found = new List<ulong>();
        for (var searches = 1; before > from && found.Count < limit; searches = Math.Min(2 * searches, KeysAtOnce))
        {
            var start = Read(() => StartOfSearches(term, from, before, searches));
            found.AddRange(await ReadAsync(() => FindTogether(term, start, before, limit - found.Count), cancellationToken));
            before = start;
        }

        return new FoundEntries(found, From: 0);
    }

    /// <inheritdoc cref="IShardIndex.StatementAsync"/>
    public async Task<IReadOnlyList<StatementLine>> StatementAsync(int place, ulong before, int limit, CancellationToken cancellationToken)
    {
        if (limit == 1)
        {
            return await ReadAsync(() => Page(place, before, limit), cancellationToken);
        }

        var start = await ReadAsync(
            () => Read(() => LineSearch.StartOfPage(Lines.Files, new LineReader(Lines.Files, place), Lines.Heads.NewestOf(place), before)),
            cancellationToken);
        var walk = new LineWalk(place, start, limit);
        return await ReadAsync(() => Read(() => walk.Continue(Lines.Files)), cancellationToken, resumes: true);
    }

    /// <inheritdoc cref="IShardIndex.StatementsAsync"/>
    public async Task<IReadOnlyList<IReadOnlyList<StatementLine>>> StatementsAsync(
        IReadOnlyList<StatementQuery> queries, CancellationToken cancellationToken)
    {
        var pages = new List<IReadOnlyList<StatementLine>>(queries.Count);
        foreach (var some in queries.Chunk(StatementsAtOnce))
        {
            pages.AddRange(await Task.WhenAll(
                some.Select(query => StatementAsync(query.Account.Place, query.Before, query.Limit, cancellationToken))));
        }

        return pages;
    }

    /// <inheritdoc cref="IShardIndex.TotalsAsync"/>
    public async Task<IReadOnlyList<Totals>> TotalsAsync(
        IReadOnlyList<AccountRef> accounts, ulong before, CancellationToken cancellationToken)
    {
        before = Math.Min(before, Whole(() => Read(() => Lines.Heads.EndOfEntries)));
        var scan = Array.Find(_scans, one => one.Before == before && !one.Scan.IsFaulted).Scan;
        if (scan is null && accounts.Count <= FewAccounts)
        {
            return await Task.WhenAll(accounts.Select(async account =>
                await StatementAsync(account.Place, before, 1, cancellationToken) is [var last] ? last.Totals : default));
        }

        if (scan is null)
        {
            scan = RepeatAsync(() => ScanAsync(before));
            _scans = [.. _scans.TakeLast(1), (before, scan)];
        }

        var totals = await scan;
        return [.. accounts.Select(account => totals[account.Place])];
    }

    /// <inheritdoc cref="IShardIndex.SumCorrectionsAsync"/>
    public async Task<IReadOnlyList<PastCorrections>> SumCorrectionsAsync(
        IReadOnlyList<AccountRef> accounts, DatedPlace before, ulong size, CancellationToken cancellationToken)
    {
        var sums = new List<PastCorrections>(accounts.Count);
        foreach (var some in accounts.Chunk(8 * KeysAtOnce))
        {
            var ends = Array.ConvertAll(some, account => CorrectionRecord.At(account.Place, before));
            sums.AddRange(await CorrectionsAsync(() => SumCorrections(some, before, size), ends, cancellationToken));
        }

        return sums;
    }

    /// <inheritdoc cref="IShardIndex.SumCorrectionsByDateAsync"/>
    public async Task<IReadOnlyList<PastCorrections>> SumCorrectionsByDateAsync(
        int place, IReadOnlyList<DatedPlace> dates, ulong size, CancellationToken cancellationToken)
    {
        var sums = new List<PastCorrections>(dates.Count);
        foreach (var some in dates.Chunk(KeysAtOnce))
        {
            var ends = Array.ConvertAll(some, before => CorrectionRecord.At(place, before));
            sums.AddRange(await CorrectionsAsync(() => SumCorrectionsByDate(place, some, size), ends, cancellationToken));
        }

        return sums;
    }

    /// <summary>Runs a read of the corrections before some search keys. After a miss, it searches all runs side by side.</summary>
    public Task<T> CorrectionsAsync<T>(Func<T> read, CorrectionRecord[] ends, CancellationToken cancellationToken) =>
        ReadAsync(
            () =>
            {
                var misses = new PageMisses();
                var answer = default(T);
                if (!misses.Try(() => answer = read()))
                {
                    // Neighbours share their pages, so a sample finds nearly all of them.
                    var sample = ends.Chunk(1 + (ends.Length / 32)).Select(some => some[0]);
                    Read(() => Past.Published.SelectMany(_ => sample, (run, end) => misses.Try(() => run.LastBefore(end))).ToArray());
                }

                misses.ThrowIfAny();
                return answer!;
            },
            cancellationToken);

    /// <summary>A block's row; null if there is none. The rows that it has stay readable while it lacks later blocks.</summary>
    public async Task<BlockRow?> BlockAsync(ulong height, CancellationToken cancellationToken) =>
        await LoadAsync(() => Read(() => _rows.At(height)), resumes: false, cancellationToken)
        ?? await RowsAsync(rows => rows.At(height), cancellationToken);

    /// <summary>The newest block's row; null if there is none.</summary>
    public BlockRow? NewestBlock => Read(() => _rows.Newest);

    /// <summary>Runs a read of the blocks' rows.</summary>
    public Task<T> RowsAsync<T>(Func<BlockRows, T> read, CancellationToken cancellationToken) =>
        ReadAsync(() => Read(() => read(_rows)), cancellationToken);

    /// <summary>The newest snapshot; null if there is none, or it cannot be read now. Replaying the chain gives the same state.</summary>
    public async Task<Stream?> SnapshotAsync()
    {
        try
        {
            return await RepeatAsync(async () =>
                _manifest.Snapshot is { } snapshot ? (await _blobs.DownloadAsync(snapshot.Bytes)).AsStream() : null);
        }
        catch (StoreException e) when (e.IsOfBlobs)
        {
            return null;
        }
    }

    /// <summary>Runs a read that needs all blocks, and takes the read lock itself.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <param name="resumes">See <see cref="PageLoader.ReadAsync"/>.</param>
    /// <exception cref="StoreException">A page cannot be read now, or the index lacks blocks.</exception>
    public Task<T> ReadAsync<T>(Func<T> read, CancellationToken cancellationToken, bool resumes = false) =>
        LoadAsync(() => Whole(read), resumes, cancellationToken);

    private Task<T> LoadAsync<T>(Func<T> read, bool resumes, CancellationToken cancellationToken) => RepeatAsync(async () =>
    {
        using var loader = new PageLoader(WaitAsync);
        return await loader.ReadAsync(read, resumes, cancellationToken);
    });

    // A missing or damaged piece is not a fault if a newer manifest does without it. Otherwise it is read once more.
    private async Task<T> RepeatAsync<T>(Func<Task<T>> read)
    {
        for (BlobManifest? failed = null; ;)
        {
            var manifest = _manifest;
            try
            {
                return await read();
            }
            catch (Exception e) when (e is MissingBlobException or CorruptRecordException or FormatException)
            {
                if (ReferenceEquals(manifest, _manifest))
                {
                    await WaitAsync(RefreshAsync());
                }

                if (ReferenceEquals(failed, _manifest))
                {
                    throw NoteDamage(e as CorruptRecordException ?? _blobs.Damaged(e.Message.TrimEnd('.')));
                }

                failed = manifest;
            }
        }
    }

    private T Whole<T>(Func<T> read)
    {
        var losses = Volatile.Read(ref _losses);
        var answer = LacksBlocks ? throw Incomplete() : read();
        return losses == Volatile.Read(ref _losses) ? answer : throw Incomplete();
    }

    // Each key needs a page of each cold run, so those take turns. A merge meanwhile makes a new run, which is then searched too.
    private async Task<FoundFacts[]> FindAsync(IdKey[] keys, CancellationToken cancellationToken)
    {
        var known = new FoundFacts[keys.Length];
        var searched = new HashSet<RunFile>();
        while (!await ReadAsync(() => Read(SearchSome), cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return known;

        bool SearchSome()
        {
            var left = Array.FindAll(
                Facts.Published, run => run.Shape.HasIds && !searched.Contains(run) && Array.Exists(keys, run.Shape.Covers));
            var coldAtOnce = KeysAtOnce / keys.Length;
            var some = Array.FindAll(left, run => !run.IsCold || coldAtOnce-- > 0);
            var misses = new PageMisses();
            Array.ForEach(some, run => Find(run, keys, known, misses));
            misses.ThrowIfAny();
            searched.UnionWith(some);
            if (some.Length < left.Length)
            {
                return false;
            }

            Facts.FindLocal(keys, known);
            return true;
        }
    }

    // After a miss, each key is searched by itself, so that their pages are fetched side by side.
    private static void Find(RunFile run, IdKey[] keys, FoundFacts[] known, PageMisses misses)
    {
        if (misses.Try(() => run.Find(keys, known)))
        {
            return;
        }

        foreach (var at in Enumerable.Range(0, keys.Length))
        {
            misses.Try(() => run.Find(keys.AsSpan(at, 1), known.AsSpan(at, 1)));
        }
    }

    // The position down to which a term needs about this many searches of runs.
    private ulong StartOfSearches(SearchTerm term, ulong from, ulong before, int searches)
    {
        foreach (var (key, start, end) in Terms.PartsOf(term, from, before))
        {
            searches -= Math.Max(1, Facts.RunsWith(key, start, end).Count());
            if (searches <= 0)
            {
                return start;
            }
        }

        return from;
    }

    private IReadOnlyList<ulong> FindTogether(SearchTerm term, ulong from, ulong before, int limit)
    {
        var misses = new PageMisses();
        var found = default(FoundEntries);
        if (!misses.Try(() => found = FindEntries(term, from, before, limit)))
        {
            foreach (var (key, start, end) in Terms.PartsOf(term, from, before))
            {
                Read(() => Facts.RunsWith(key, start, end).Select(run => misses.Try(() => run.FindNewest(key, end, limit, []))).ToArray());
            }
        }

        misses.ThrowIfAny();
        return found!.Entries;
    }

    private async Task<TotalsScan> ScanAsync(ulong before)
    {
        var (start, lines, end) = Whole(() => Read(() =>
            (_manifest.Totals.LastOrDefault(totals => totals.Entries <= before), _files.Log(ShardFiles.Lines), Lines.Files.End)));
        var scan = new TotalsScan(_blobs);
        await scan.RunAsync(start, lines, end, (entry, _) => entry >= before);
        return scan;
    }
}
