namespace Synod.Index;

/// <summary>
/// One holder's view of a shard's index in blobs (docs/internals/index-in-blobs.md): a manifest, and the blocks that it has appended after
/// it. The manifest's runs and the local ones together cover each block exactly once.
/// </summary>
/// <remarks>
/// There are three locks, taken in this order: the turn to read or write the manifest, the writer's, and the readers'. Only the first is
/// held while waiting for the network.
/// </remarks>
internal sealed partial class BlobShard : ShardContents
{
    /// <summary>The generation of an index that was never rebuilt.</summary>
    public const string FirstGeneration = "1";

    private readonly ShardBlobs _blobs;
    private readonly BlobIndexOptions _options;
    private readonly SharedParts _parts;
    private readonly string _manifestName;
    private readonly BlobManifest _empty;
    private readonly SemaphoreSlim _turn = new(1, 1);

    // Changed by the writer under the write lock. The last journal is the current one.
    private ShardFiles _files;
    private BlockRows _rows;
    private Journal[] _journals;
    private volatile BlobManifest _manifest;

    // If the manifest has fallen or vanished: the height that the index had before. And how often that has happened.
    private ulong _promisedHeight;
    private int _losses;

    // Guarded by _turn.
    private string? _version;
    private bool _isClosed;

    /// <summary>Begins to open a shard.</summary>
    /// <param name="parts">The parts that all shards of the process share.</param>
    /// <param name="draft">The generation of a rebuild, which has a manifest of its own; null for the index in use.</param>
    public BlobShard(ShardBlobs blobs, SharedParts parts, string? draft)
        : base(blobs.HashKey, isInBlobs: true, blobs.Options.Segments.Memtables)
    {
        _blobs = blobs;
        _options = blobs.Options;
        _parts = parts;
        _manifestName = draft is null ? ShardBlobs.Manifest : $"{draft}/{ShardBlobs.Manifest}";
        _manifest = _empty = new BlobManifest(draft ?? FirstGeneration);
        _files = new ShardFiles(blobs, parts.Cache);
        Facts = NewFacts(_files);
        Past = NewPast(_files);
        _journals = [new Journal(_files.Create())];
        (Lines, Hashes, _rows) = OpenLogs(_files, _empty, new HeadTable());
        TermsFrom = 0;
        _id = _options.DrawName();
        _activeAt = _options.Time.GetTimestamp();

        // If the manifest cannot be read, the shard begins empty and replays its chain, until a later poll adopts the manifest.
        Opened = _options.RunAsync(PollAsync);
    }

    /// <summary>Completes when the shard can be used.</summary>
    public Task Opened { get; }

    /// <summary>The manifest that it has adopted last.</summary>
    public BlobManifest Manifest => _manifest;

    /// <summary>True while it lacks blocks that it once had. It answers no query then, since known ids would look new.</summary>
    public bool LacksBlocks => Height < Volatile.Read(ref _promisedHeight);

    /// <summary>The size of its pages that cannot be evicted.</summary>
    public long UnpublishedBytes
    {
        get
        {
            try
            {
                return Read(() => _files.UnpublishedBytes + _journals.Sum(journal => journal.UnpublishedBytes)
                    + Facts.Runs.Concat<IRun>(Past.Runs).Sum(run => ((PagedFile)run.File).UnpublishedBytes));
            }
            catch (Exception e) when (e is ObjectDisposedException or InsufficientMemoryException)
            {
                return 0;
            }
        }
    }

    /// <inheritdoc/>
    protected override long MemtableBytes => base.MemtableBytes + _rows.RecentBytes + GrowingFiles.Sum(file => file.TailBytes);

    // The files whose last page is unfinished. Only for the writer.
    private IEnumerable<PagedFile> GrowingFiles
    {
        get
        {
            // Every append walks them, so this avoids a chain of LINQ's iterators.
            foreach (var log in _files.Logs)
            {
                yield return log;
            }

            foreach (var journal in _journals)
            {
                yield return journal.File;
            }

            for (var i = 0; i < Facts.Runs.Count; i++)
            {
                yield return (PagedFile)Facts.Runs[i].File;
            }

            for (var i = 0; i < Past.Runs.Count; i++)
            {
                yield return (PagedFile)Past.Runs[i].File;
            }
        }
    }

    /// <summary>Appends the next block, and reads no blob for that. A block that it has already is only compared.</summary>
    /// <exception cref="StoreException">The disk failed, or the index lacks earlier blocks.</exception>
    /// <exception cref="CorruptRecordException">The index is that of another chain.</exception>
    public async ValueTask AppendAsync(IndexedBlock block, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _activeAt, _options.Time.GetTimestamp());
        using (await BeginWriteAsync(CancellationToken.None))
        {
            if (block.Row.Height == Height + 1)
            {
                if (block.BeginsSigner)
                {
                    // The old key may be forgotten later. Its last checkpoint then proves its blocks.
                    await SignNewestAsync();
                }

                Describe(() => Append(block));
                return;
            }

            if (block.Row.Height > Height)
            {
                throw LacksBlocks ? Incomplete() : new InvalidOperationException(
                    $"Block {block.Row.Height} of shard {_blobs.Shard} cannot be appended to the index: its last block is {Height}.");
            }
        }

        try
        {
            RequireSame(await BlockAsync(block.Row.Height, cancellationToken), block.Row);
        }
        catch (StoreException e) when (e is { IsOfBlobs: true } and not CorruptRecordException && block.Row.Height < Height)
        {
            // An outage must not stop a standby's takeover. The newest row is in memory, and its hash covers this block too.
        }
    }

    /// <summary>Ends its background work, and frees its memory and its pages. Unpublished blocks are lost.</summary>
    public override async ValueTask DisposeAsync()
    {
        // An opening that has run out of memory must still free its pages.
        await Opened.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await StopJobsAsync(letsSmallOneEnd: true);
        using var turn = await TakeTurnAsync();
        if (!_isClosed)
        {
            _isClosed = true;
            await base.DisposeAsync();
            Close(Facts.Published, Past.Published, _journals, [_files]);
        }
    }

    /// <inheritdoc/>
    protected override void Stage(IndexedBlock block, ReadOnlySpan<FactRecord> facts)
    {
        _rows.Stage(block.Row);
        var corrections = block.Corrections.Count == 0 ? [] : block.Corrections.Select(one => CorrectionRecord.Of(one)).ToArray();
        _journals[^1].Stage(block.Row.Height, facts, corrections);
    }

    /// <inheritdoc/>
    protected override void CountStaged(IndexedBlock block)
    {
        _rows.CountStaged(block);
        _journals[^1].CountStaged();
    }

    /// <inheritdoc/>
    protected override async ValueTask FlushAsync()
    {
        await base.FlushAsync();
        Write(_rows.ForgetRecent);
        foreach (var file in GrowingFiles)
        {
            file.SpillTail();
        }
    }

    private static FactTree NewFacts(ShardFiles files) => new(files, () => new SegmentName(SegmentKind.Run, 0, 0, 0), []);

    private static CorrectionTree NewPast(ShardFiles files) => new(files, () => new SegmentName(SegmentKind.Corrections, 0, 0, 0), []);

    private static (LineTable, HashFiles, BlockRows) OpenLogs(ShardFiles files, BlobManifest manifest, HeadTable heads)
    {
        var lines = new LineFiles(files, 0, ShardFiles.Epoch);
        var hashes = new HashFiles(files, 0, ShardFiles.Epoch);
        lines.Continue(files.Log(ShardFiles.Lines).Length);
        foreach (var level in Enumerable.Range(0, HashFiles.MaxLevels).Select(level => (uint)level))
        {
            if (manifest.Logs.FirstOrDefault(log => log.Name == ShardFiles.Hashes(level)) is { } log)
            {
                hashes.Open(ShardFiles.Epoch, level, log.Length / HashFiles.RecordBytes);
            }
        }

        return (new LineTable(lines, heads, ShardFiles.Epoch), hashes, new BlockRows(files, manifest));
    }

    private static void Close(params IEnumerable<IDisposable>[] groups)
    {
        foreach (var one in groups.SelectMany(group => group))
        {
            one.Dispose();
        }
    }

    private async ValueTask<IDisposable> TakeTurnAsync()
    {
        // Allocated first: a failure after the wait would never release the semaphore.
        var lease = new Lease(() => _turn.Release());
        await _turn.WaitAsync();
        return lease;
    }

    // The caller is the writer. Only a local key defers a checkpoint, so this waits for no network.
    private async ValueTask SignNewestAsync()
    {
        if (_rows.SignNewest is { } sign)
        {
            var checkpoint = await sign();
            Write(() => _rows.KeepCheckpoint(checkpoint));
        }
    }

    private void RequireSame(BlockRow? row, BlockRow own)
    {
        if (row is not null && row.Hash != own.Hash)
        {
            throw _blobs.Damaged($"it has another block {own.Height} than the chain");
        }
    }

    private StoreException Incomplete() =>
        new($"The index of {_blobs.Shard} has lost its blobs, and is being rebuilt from the chain.") { IsOfBlobs = true };

    private void Describe(Action work)
    {
        try
        {
            work();
        }
        catch (FormatException e)
        {
            throw _blobs.Damaged(e.Message.TrimEnd('.'));
        }
    }
}

/// <summary>The parts that all shards of a process share.</summary>
/// <param name="Cache">The pages on the disk.</param>
/// <param name="LargeJobs">Admits one large merge at a time.</param>
/// <param name="Room">Slows appends down while uploads lag.</param>
/// <param name="Uploads">Limits the memory of uploads.</param>
internal sealed record SharedParts(PageCache Cache, SemaphoreSlim LargeJobs, BackPressure Room, UploadTurns Uploads);
