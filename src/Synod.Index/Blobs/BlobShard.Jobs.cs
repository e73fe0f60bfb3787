namespace Synod.Index;

/// <content>
/// Background jobs: merges of published runs, and files of totals. The holder that has written the newest manifest runs one at a time. It
/// abandons the job when it adopts another's manifest, since that holder has deleted the job's uploads.
/// </content>
internal sealed partial class BlobShard
{
    // The facts of a larger run would overfill the largest filter.
    private const long MaxFacts = 1L << 25;

    // A file of totals is written when the lines have grown by this many times its size.
    private const int LinesPerTotalsByte = 8;

    private static readonly TimeSpan SmallJobTime = TimeSpan.FromSeconds(2);

    // All guarded by _turn. Abandoned jobs still run until they have deleted their uploads.
    private Job? _job;
    private Task _jobs = Task.CompletedTask;
    private int _stops;

    /// <summary>Waits until no job runs, for tests and for a rebuild.</summary>
    public async Task WhenIdleAsync()
    {
        while (await JobsAsync() is { IsCompleted: false } jobs)
        {
            await jobs;
        }

        async Task<Task> JobsAsync()
        {
            using var turn = await TakeTurnAsync();
            return _jobs;
        }
    }

    // No job begins until _stops is lowered again.
    private async Task StopJobsAsync(bool letsSmallOneEnd = false)
    {
        Task jobs;
        Job? job;
        using (await TakeTurnAsync())
        {
            (jobs, job) = (_jobs, _job);
            _stops++;
        }

        if (letsSmallOneEnd && job is { IsLarge: false })
        {
            // Shards that are open only briefly would otherwise leave more and more small runs.
            await Task.WhenAny(jobs, Task.Delay(SmallJobTime, _options.Time));
        }

        job?.IsAbandoned = true;
        await jobs;
    }

    private void AbandonJob()
    {
        _job?.IsAbandoned = true;
        _job = null;
    }

    // The caller has the turn.
    private void BeginJob()
    {
        if (_job is not null || _stops > 0)
        {
            return;
        }

        var (facts, corrections) = (DueFacts(), RunMerge.Due(Past.Published));
        var records = facts.Length > 0 ? facts.Sum(run => run.Records) : corrections.Sum(run => run.Records);
        Func<Job, Task<JobResult>>? work =
            facts.Length > 0 ? job => MergeAsync(job, facts, (due, file) => RunMerge.Begin(due, file, Budget))
            : corrections.Length > 0 ? job => MergeAsync(job, corrections, CorrectionRun.BeginMerge)
            : DueTotals();
        var isLarge = records == 0 || records > _options.Segments.TableRecords;
        if (work is not null && (!isLarge || _parts.LargeJobs.Wait(0)))
        {
            var job = _job = new Job(NewFolder(), isLarge);
            _jobs = Task.WhenAll(_jobs, _options.RunAsync(() => RunAsync(job, work)));
        }
    }

    private RunFile[] DueFacts()
    {
        var due = RunMerge.Due([.. Facts.Published.Where(run => run.Records <= MaxFacts / 2)]).OrderBy(run => run.Records).ToArray();
        return [.. due.TakeWhile((_, at) => due[..(at + 1)].Sum(run => run.Records) <= MaxFacts)];
    }

    private Func<Job, Task<JobResult>>? DueTotals()
    {
        var (last, lines) = (_manifest.Totals.LastOrDefault(), _files.Log(ShardFiles.Lines));
        var due = (last?.LinesEnd ?? 0) + Math.Max(_options.LinesPerTotals, LinesPerTotalsByte * (last?.File.Length ?? 0));
        var end = _manifest.Logs.FirstOrDefault(log => log.Name == ShardFiles.Lines)?.Length ?? 0;
        return end < due ? null : async job =>
        {
            var scan = new TotalsScan(_blobs);
            await scan.RunAsync(last, lines, end, (_, offset) => offset >= due || job.IsAbandoned);
            job.ThrowIfAbandoned();
            var bytes = scan.ToFile();
            var totals = new PublishedTotals(scan.Entries, scan.LinesEnd, new BlobFile(job.Folder, bytes.Length));
            await UploadAsync([.. PiecesOf(totals.File, (piece, at) => bytes.Read(piece, at))]);
            return new JobResult(manifest => manifest with { Totals = manifest.Totals.Add(totals) }, null);
        };
    }

    private async Task RunAsync(Job job, Func<Job, Task<JobResult>> work)
    {
        JobResult? result = null;
        try
        {
            result = await work(job);
        }
        catch (CorruptRecordException e)
        {
            NoteDamage(e);
        }
        catch (Exception e) when (e is StoreException or MissingBlobException or OperationCanceledException)
        {
            // The next manifest begins the job again. The status shows an outage.
        }
        finally
        {
            if (job.IsLarge)
            {
                _parts.LargeJobs.Release();
            }
        }

        try
        {
            await EndAsync(job, result);
        }
        catch (StoreException)
        {
            // The uploads are deleted after the next manifest.
        }
    }

    private async Task EndAsync(Job job, JobResult? result)
    {
        using (await TakeTurnAsync())
        {
            _job = _job == job ? null : _job;
            try
            {
                if (result is not null && !job.IsAbandoned)
                {
                    _uploads.Add(job.Folder);
                    if (!await TryCommitAsync(result.Change(_manifest), new Uploaded(result.Run is { } run ? [run] : [])))
                    {
                        await AdoptNewestAsync();
                    }

                    return;
                }
            }
            finally
            {
                Close(new[] { result?.Run }.OfType<IRun>().Except(Facts.Published).Except(Past.Published));
            }
        }

        await _blobs.DeleteAsync([job.Folder]);
    }

    private async Task<JobResult> MergeAsync<TRun>(Job job, TRun[] runs, Func<IReadOnlyList<TRun>, IndexFile, IMerge<TRun>> begin)
        where TRun : class, IRun
    {
        // A large run would evict all other pages.
        var (file, isCached) = (_files.Create(), runs.Sum(run => run.File.Length) <= _options.CacheBytes / 4);
        var (uploads, pieces, merged) = (new Queue<Task>(), 0L, default(TRun));
        using var merge = begin(runs, file);
        using var loader = new PageLoader();
        try
        {
            while (merged is null)
            {
                job.ThrowIfAbandoned();
                merged = await loader.ScanAsync(merge.Step);
                for (; pieces < (merged is null ? file.Length / _options.PieceBytes : _blobs.PiecesOf(file.Length)); pieces++)
                {
                    var piece = PieceOf(new BlobFile(job.Folder, file.Length), pieces, (bytes, at) => file.Read(bytes, at));
                    uploads.Enqueue(
                        await _parts.Uploads.BeginAsync(() => _blobs.WriteAsync(piece.Name, piece.Fill(new byte[piece.Length]))));
                    file.Publish((piece.Offset + piece.Length) / _options.PageBytes, null, isCached);
                    if (uploads.Count >= ShardBlobs.PiecesAtOnce)
                    {
                        await uploads.Dequeue();
                    }
                }
            }

            await Task.WhenAll(uploads);
        }
        catch
        {
            // An upload that is still running would outlive the deletion of the folder.
            await Task.WhenAll(uploads)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            merged?.Dispose();
            throw;
        }

        var (entry, seeds) = (EntryOf(merged, job.Folder), runs.Select(run => run.File.Seed).ToHashSet());
        return new JobResult(
            manifest => merged is RunFile
                ? manifest with { Facts = manifest.Facts.RemoveAll(run => seeds.Contains(run.Seed)).Add(entry) }
                : manifest with { Corrections = manifest.Corrections.RemoveAll(run => seeds.Contains(run.Seed)).Add(entry) },
            merged);
    }

    /// <param name="folder">The folder of its uploads.</param>
    /// <param name="isLarge">True if it is the one large job of the process.</param>
    private sealed class Job(string folder, bool isLarge)
    {
        public string Folder => folder;

        public bool IsLarge => isLarge;

        public bool IsAbandoned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void ThrowIfAbandoned() => new CancellationToken(IsAbandoned).ThrowIfCancellationRequested();
    }

    /// <summary>The change of the manifest that names a job's uploads, and the run that it has written.</summary>
    private sealed record JobResult(Func<BlobManifest, BlobManifest> Change, IRun? Run);
}
