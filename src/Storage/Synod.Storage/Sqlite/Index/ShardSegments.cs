using System.Runtime.ExceptionServices;
using Synod.Ledger;

namespace Synod.Storage.Sqlite;

/// <summary>A shard's files beside <c>index.db</c>, and its rows that are not in the tables yet.</summary>
/// <remarks>Blocks can be appended while a save flushes its files.</remarks>
internal sealed partial class ShardSegments : ShardContents
{
    // A cold filter's page may have to come from the disk, which serves many reads in the time of one.
    private const int KeysPerThread = 512;
    private const int MaxReadingThreads = 8;

    private readonly SegmentDirectory _directory;
    private readonly FilterLoading _filters;
    private readonly Func<MergePlan<RunFile>?> _nextOfFacts;
    private readonly Func<MergePlan<CorrectionRun>?> _nextOfPast;
    private readonly uint _epoch;
    private readonly UnsavedRows _rows;
    private uint _sequence;

    // The blocks that the append under way has joined; null if it has only one.
    private IndexedBlock[]? _joined;

    private ShardSegments(
        SegmentDirectory directory,
        long shard,
        uint epoch,
        ShardManifest manifest,
        IEnumerable<RunFile> runs,
        IEnumerable<CorrectionRun> corrections,
        LineFiles files,
        HashFiles hashes,
        AbortFilter? aborts)
        : base(directory.Key, isInBlobs: false, directory.Options.Memtables)
    {
        _directory = directory;
        _rows = new UnsavedRows(aborts);
        Shard = shard;
        _epoch = epoch;
        Height = manifest.Height;
        _saved = manifest;
        _heads = manifest.Heads;
        _snapshot = manifest.Snapshot;
        var heads = _heads is { } saved ? HeadsFile.Read(directory, HeadsName(saved), saved.Length) : new HeadTable();
        Lines = new LineTable(files, heads, epoch);
        Hashes = hashes;
        Facts = new FactTree(directory, () => NextName(SegmentKind.Run), runs);
        Past = new CorrectionTree(directory, () => NextName(SegmentKind.Corrections), corrections);
        TermsFrom = manifest.Height == 0 ? 0 : manifest.TermsFrom;
        _filters = new FilterLoading(directory.Options.Filters);
        _filters.Begin(Facts.Runs);
        _nextOfFacts = () => MergePlans.OfFacts(Facts.Runs, directory.Options, isBounded: Facts.IsSplitting(), splits: Facts.IsSplitting());
        _nextOfPast = () => CorrectionRun.PlanMerge(Past.Runs, directory.Options, isBounded: Facts.IsSplitting());

        // An operator gets the advice for a large shard before its next block.
        _ = Facts.IsSplitting();
    }

    /// <summary>The shard's number in <c>index.db</c>.</summary>
    public long Shard { get; }

    /// <summary>The epoch of this process.</summary>
    public uint Epoch => _epoch;

    /// <summary>The seed of the checksum of the shard's manifest.</summary>
    public ulong ManifestSeed => ShardManifest.Seed(_directory.Key, Shard);

    /// <summary>Writes the unsaved rows into the tables, for a flush; null in a process that only reads.</summary>
    public Func<ValueTask>? SaveRows { get; set; }

    /// <summary>The running merge of facts, and the loading of filters, for tests.</summary>
    public Task Background => Task.WhenAll(_filters.Running, Facts.Runs.Merge ?? Task.CompletedTask);

    /// <summary>The failures of its work in the background.</summary>
    public IReadOnlyList<string> Warnings
    {
        get
        {
            try
            {
                return Read(() => Facts.Runs.Select(run => run.FilterFailure)
                    .Append(Facts.Runs.Failure ?? Past.Runs.Failure ?? FlushFailure).OfType<string>().ToArray());
            }
            catch (Exception e) when (e is ObjectDisposedException or InsufficientMemoryException)
            {
                return [];
            }
        }
    }

    /// <inheritdoc/>
    protected override long MemtableBytes => base.MemtableBytes + _rows.Bytes;

    /// <summary>Opens the files that a manifest names.</summary>
    /// <exception cref="CorruptRecordException">A file is missing or damaged.</exception>
    /// <exception cref="StoreException">A file cannot be read.</exception>
    public static ShardSegments Open(SegmentDirectory directory, long shard, uint epoch, ShardManifest manifest, AbortFilter? aborts)
    {
        var runs = new List<RunFile>();
        var corrections = new List<CorrectionRun>();
        var files = new LineFiles(directory, shard, epoch);
        var hashes = new HashFiles(directory, shard, epoch);
        try
        {
            foreach (var run in manifest.Runs)
            {
                runs.Add(RunFile.Open(directory, shard, run));
            }

            foreach (var (of, sequence, records) in manifest.Corrections)
            {
                corrections.Add(CorrectionRun.Open(directory, new SegmentName(SegmentKind.Corrections, shard, of, sequence), records));
            }

            foreach (var (of, length) in manifest.Lines)
            {
                files.OpenOlder(of, length);
            }

            foreach (var (of, level, count) in manifest.Hashes)
            {
                hashes.Open(of, level, count);
            }

            return new ShardSegments(directory, shard, epoch, manifest, runs, corrections, files, hashes, aborts);
        }
        catch
        {
            runs.ForEach(run => run.Dispose());
            corrections.ForEach(run => run.Dispose());
            files.Dispose();
            hashes.Dispose();
            throw;
        }
    }

    /// <summary>Looks up some of the keys, and returns the places of the transactions found.</summary>
    /// <param name="keys">The transactions' keys.</param>
    /// <param name="asked">The indexes of the keys to look up.</param>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    public Dictionary<TransactionId, TransactionPlace> Find(OrderedKeys keys, List<int> asked) => Read(() =>
    {
        var known = FindFacts([.. asked.Select(at => keys.Keys[at])]);
        var places = new Dictionary<TransactionId, TransactionPlace>();
        for (var i = 0; i < known.Length; i++)
        {
            if (known[i].Place is { } place)
            {
                places[keys.Ids[keys.Places[asked[i]]]] = place;
            }
        }

        return places;
    });

    /// <summary>Erases search terms from memory and from the current files. The caller must hold the save lock.</summary>
    /// <exception cref="CorruptRecordException">A file is damaged.</exception>
    /// <exception cref="StoreException">The disk failed.</exception>
    public async ValueTask EraseTermsAsync(IReadOnlyList<TermFact> terms, CancellationToken cancellationToken)
    {
        using var writing = await BeginWriteAsync(cancellationToken);
        await EraseAsync(RecordsOf(terms));
    }

    /// <summary>Erases the search terms of transactions, except some. The caller must hold the save lock.</summary>
    /// <inheritdoc cref="EraseTermsAsync" path="/exception"/>
    public async ValueTask EraseOtherTermsAsync(IReadOnlyList<KeptTerms> kept, CancellationToken cancellationToken)
    {
        var others = OtherThan(kept);
        var found = new List<FactRecord>();
        using var writing = await BeginWriteAsync(cancellationToken);
        WriteFacts();
        foreach (var run in Facts.Runs)
        {
            var pages = others.PagesOf(run);
            for (var page = 0L; page < pages; page++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                others.Find(run, page, found);
            }
        }

        await EraseAsync([.. found]);
    }

    /// <summary>Adds consecutive blocks atomically, at the cost of one large block.</summary>
    /// <exception cref="FormatException">A block contradicts earlier ones.</exception>
    /// <exception cref="StoreException">The disk is full, or failed.</exception>
    public void AppendMany(IndexedBlock[] blocks)
    {
        _joined = blocks;
        try
        {
            Append(Join(blocks));
        }
        finally
        {
            _joined = null;
        }
    }

    /// <summary>True if the rows that are not in the tables yet should be written before more are added.</summary>
    public bool HasManyRows => _rows.IsFull;

    /// <summary>Reads the rows that are not in the tables yet.</summary>
    public T ReadRows<T>(Func<UnsavedRows, T> read) => Read(() => read(_rows));

    /// <summary>Writes the rows into the tables. The caller commits, and then calls <see cref="ForgetRows"/>.</summary>
    /// <exception cref="FormatException">The rows contradict the tables.</exception>
    public void WriteRows(SqliteSession session) => _rows.Write(session, Shard);

    /// <summary>Removes the rows from memory, after they were committed to the tables.</summary>
    public void ForgetRows() => Write(_rows.Clear);

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _filters.Running;
    }

    /// <inheritdoc/>
    protected override void Stage(IndexedBlock block, ReadOnlySpan<FactRecord> facts) => UnsavedRows.Check(block);

    /// <inheritdoc/>
    protected override void CountStaged(IndexedBlock block)
    {
        foreach (var one in _joined ?? [block])
        {
            _rows.Add(one);
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask FlushAsync()
    {
        await base.FlushAsync();
        if (_rows.Bytes > 0 && SaveRows is { } save)
        {
            await save();
        }
    }

    // The caller is the writer.
    private async Task EraseAsync(FactRecord[] erased)
    {
        if (Facts.Runs.Merging.Any(run => erased.Any(run.MayHave)))
        {
            // A merge that has read the old records would bring them back. It begins again later.
            await Facts.Runs.StopMergeAsync();
        }

        EndMerge(Facts.Runs);
        WriteFacts();
        Write(() =>
        {
            foreach (var run in Facts.Runs)
            {
                run.Erase(_directory, erased);
            }
        });
    }

    private static IndexedBlock Join(IndexedBlock[] blocks)
    {
        var row = blocks[^1].Row with { FirstIndex = blocks[0].Row.FirstIndex };
        return new IndexedBlock(row, All(block => block.Transactions), All(block => block.Lines), All(block => block.Tiles))
        {
            Terms = All(block => block.Terms),
            Corrections = All(block => block.Corrections),
            IsUntrusted = Array.Exists(blocks, block => block.IsUntrusted),
        };

        List<T> All<T>(Func<IndexedBlock, IReadOnlyList<T>> part)
        {
            var all = new List<T>(blocks.Sum(block => part(block).Count));
            Array.ForEach(blocks, block => all.AddRange(Items.Of(part(block))));
            return all;
        }
    }

    // The caller holds the read lock for all threads.
    private FoundFacts[] FindFacts(IdKey[] keys)
    {
        var known = new FoundFacts[keys.Length];
        var threads = Facts.HasColdRuns ? Math.Min(keys.Length / KeysPerThread, MaxReadingThreads) : 1;
        if (threads <= 1)
        {
            Facts.FindLocal(keys, known);
            return known;
        }

        try
        {
            Parallel.For(0, threads, thread =>
            {
                var own = (thread * keys.Length / threads)..((thread + 1) * keys.Length / threads);
                Facts.FindLocal(keys.AsSpan(own), known.AsSpan(own));
            });
        }
        catch (AggregateException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerExceptions[0]);
        }

        return known;
    }

    // Also merges runs if there are too many.
    protected override void MakeRoom(IndexedBlock block)
    {
        base.MakeRoom(block);
        if (Volatile.Read(ref _savedRuns) is null)
        {
            Merge(Facts.Runs, _nextOfFacts);
            Merge(Past.Runs, _nextOfPast);
        }

        _filters.Begin(Facts.Runs);
    }

    private void Merge<TRun>(MergingRuns<TRun> runs, Func<MergePlan<TRun>?> choose)
        where TRun : class, IRun
    {
        EndMerge(runs);
        runs.BeginMerge(choose);
        EndMerge(runs);
    }

    private void EndMerge<TRun>(MergingRuns<TRun> runs)
        where TRun : class, IRun
    {
        if (runs.Merge is { IsCompleted: true })
        {
            Write(() => _retired.AddRange(runs.EndMerge()));
        }
    }

    private SegmentName NextName(SegmentKind kind) => new(kind, Shard, _epoch, Interlocked.Increment(ref _sequence));
}
