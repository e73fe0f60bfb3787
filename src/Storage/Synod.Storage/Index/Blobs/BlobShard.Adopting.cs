namespace Synod.Index;

/// <content>Adopting: the shard replaces its own runs by those of a newer manifest, in one step for its readers.</content>
internal sealed partial class BlobShard
{
    // An erasure adds a block before it changes the manifest. So a shard without recent blocks need not poll.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollsAfterBlock = TimeSpan.FromHours(1);

    // Timestamps: of the opening or the newest append, and of the last poll.
    private long _activeAt;
    private long _polledAt;
    private volatile bool _hasPolled;
    private volatile string? _damage;

    /// <summary>The damage that was found in the present generation; null for none.</summary>
    public string? Damage => _damage;

    /// <summary>True if the manifest should be read again.</summary>
    public bool IsPollDue => !_hasPolled || (_options.Time.GetElapsedTime(Volatile.Read(ref _polledAt)) >= PollPeriod
        && (_damage is not null || _options.Time.GetElapsedTime(Volatile.Read(ref _activeAt)) < PollsAfterBlock));

    /// <summary>Adopts the newest manifest if it can be read, and loads missing filters in the background.</summary>
    public async Task PollAsync()
    {
        Volatile.Write(ref _polledAt, _options.Time.GetTimestamp());
        _scans = [];
        try
        {
            await RefreshAsync();
            _hasPolled = true;
            BeginLoadingFilters();
        }
        catch (StoreException e)
        {
            // The status shows the failure. An outage is polled until it ends, and damage until it is repaired.
            _hasPolled = e is CorruptRecordException;
        }
    }

    private async Task RefreshAsync()
    {
        using var turn = await TakeTurnAsync();
        if (!_isClosed)
        {
            await AdoptNewestAsync();
        }
    }

    // The caller has the turn.
    private async Task AdoptNewestAsync()
    {
        for (string? failed = null; ;)
        {
            var (manifest, version) = await _blobs.ReadManifestAsync(_manifestName);
            if (version == _version)
            {
                return;
            }

            try
            {
                await AdoptAsync(manifest ?? (version is null ? _empty : throw _blobs.Damaged("its manifest does not match its seal")));
                _version = version;
                _deferred = default;
                AbandonJob();
                await DeleteUploadsAsync();
                BeginLoadingFilters();
                return;
            }
            catch (Exception e) when (e is MissingBlobException or CorruptRecordException)
            {
                // A newer manifest may have replaced the pieces meanwhile.
                failed = failed != version ? version : throw NoteDamage(e as CorruptRecordException ?? _blobs.Damaged(e.Message));
            }
        }
    }

    /// <param name="next">The manifest.</param>
    /// <param name="own">The local parts of a manifest that this holder has just written.</param>
    private async Task AdoptAsync(BlobManifest next, Uploaded? own = null)
    {
        var runs = new PublishedRuns(_files, _manifest, Facts.Published, Past.Published, next, own?.Runs ?? []);
        var falls = next.Height < _manifest.Height;
        var start = falls || next.Height > Height ? OpenAsync(next) : Task.FromResult<Start?>(null);
        try
        {
            var small = runs.New.Where(run => Budget.IsSmall(run.Entry.Records));
            await Task.WhenAll(start, Task.WhenAll(small.Select(run => LoadFilterAsync(run.Run, run.Entry))));
            using var writing = await BeginWriteAsync(CancellationToken.None);

            // Blocks may have been appended during the download.
            var opened = falls || next.Height > Height ? await start : null;
            RequireSame(opened is null ? next.Newest?.ToRow() : null, OwnRowAt(next.Height)!);
            await ReplaceAsync(next, runs, opened, own?.Cut);
        }
        finally
        {
            Close(runs.NotIn(Facts.Published, Past.Published));
            if (start is { IsCompletedSuccessfully: true, Result.Files: var files } && files != _files)
            {
                files.Dispose();
            }
        }
    }

    // Rows after the adopted manifest are local, so this misses no page.
    private BlockRow? OwnRowAt(ulong height) =>
        height <= _manifest.Height ? _manifest.Newest?.ToRow() : _rows.WithoutCheckpointAt(height);

    // Opens the logs of a manifest that is ahead of this holder, or has fallen.
    private async Task<Start?> OpenAsync(BlobManifest next)
    {
        var files = new ShardFiles(_blobs, _parts.Cache);
        var heads = new HeadTable();
        if (next.Heads is { } extent)
        {
            var length = next.Logs.Select(log => log.TailAt + (log.Length % _options.PageBytes)).Append(extent.Length).Max();
            var pack = await _blobs.DownloadAsync(extent with { Length = length });
            heads = HeadsFile.Read(pack, extent.Length);
            files.OpenLogs(next, pack);
            files.PublishLogs(next);
        }

        var (lines, hashes, rows) = OpenLogs(files, next, heads);
        try
        {
            if (NewestBlock is { } own && own.Height <= next.Height)
            {
                using var loader = new PageLoader();
                RequireSame(await loader.ReadAsync(() => rows.WithoutCheckpointAt(own.Height), resumes: false, default), own);
            }
        }
        catch
        {
            files.Dispose();
            throw;
        }

        return new Start(files, lines, hashes, rows);
    }

    // The caller is the writer. Nothing changes if this fails.
    private async Task ReplaceAsync(BlobManifest next, PublishedRuns runs, Start? start, Cut? cut)
    {
        var before = (Facts, Past, Journals: _journals, Files: _files, Published: Facts.Published.Concat<IRun>(Past.Published).ToArray());
        var (facts, past, journals) =
            start is { Files: var files } ? (NewFacts(files), NewPast(files), new[] { new Journal(files.Create()) })
            : cut is null && next.Height > _manifest.Height ? await StageAgainAsync(next.Height)
            : (Facts, Past, _journals.Except(cut?.Journals ?? []).ToArray());
        Write(() =>
        {
            if (start is not null)
            {
                Volatile.Write(ref _promisedHeight, Math.Max(_promisedHeight, Height));
                _files = start.Files;
                Lines = start.Lines;
                Hashes = start.Hashes;
                _rows = start.Rows;
                Height = next.Height;
                Interlocked.Add(ref _losses, next.Height < _manifest.Height ? 1 : 0);
            }

            facts.Runs.Remove(cut?.Facts ?? []);
            past.Runs.Remove(cut?.Corrections ?? []);
            runs.TakeOver();
            facts.Published = runs.Facts;
            past.Published = runs.Corrections;
            _files.PublishLogs(next);
            if (next.Generation != _manifest.Generation || next.Height < _manifest.Height)
            {
                _damage = null;
            }

            Facts = facts;
            Past = past;
            _journals = journals;
            _manifest = next;
        });

        // An operator gets the advice for a large shard before its next block.
        _ = Facts.IsSplitting();

        Close(before.Published.Except(runs.Facts).Except(runs.Corrections), before.Journals.Except(journals));
        Close(before.Files == _files ? [] : [before.Files]);
        if (before.Facts != facts)
        {
            await before.Facts.DisposeAsync();
            await before.Past.Runs.DisposeAsync();
        }
    }

    // Builds local runs and a journal that have only the blocks after a height.
    private async Task<(FactTree, CorrectionTree, Journal[])> StageAgainAsync(ulong height)
    {
        var facts = NewFacts(_files);
        var past = NewPast(_files);
        var journal = new Journal(_files.Create());

        // The published runs decide whether ids and terms are written apart.
        facts.Published = Facts.Published;
        try
        {
            foreach (var block in _journals.SelectMany(one => one.Read()).Where(block => block.Height > height))
            {
                if (facts.IsFull(block.Facts.Length))
                {
                    facts.Replace(facts.WriteNewest()!);
                }

                if (past.IsFull(block.Corrections.Length))
                {
                    past.Replace(past.WriteNewest()!);
                }

                facts.Stage(block.Facts);
                facts.CountStaged();
                past.Add(block.Corrections);
                journal.Stage(block.Height, block.Facts, block.Corrections);
                journal.CountStaged();
            }

            return (facts, past, [journal]);
        }
        catch
        {
            await facts.DisposeAsync();
            await past.Runs.DisposeAsync();
            journal.Dispose();
            throw;
        }
    }

    private CorruptRecordException NoteDamage(CorruptRecordException damage)
    {
        _damage = damage.Message;
        return damage;
    }

    /// <summary>The logs of a manifest, and the heads of its lines.</summary>
    private sealed record Start(ShardFiles Files, LineTable Lines, HashFiles Hashes, BlockRows Rows);
}
