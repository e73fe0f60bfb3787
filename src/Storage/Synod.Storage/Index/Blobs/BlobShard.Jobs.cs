namespace Synod.Index;

/// <content>
/// Background jobs: merges and splits of published runs, and files of totals. The holder of the newest manifest runs one at a time. It
/// abandons the job when it adopts another's manifest, since that holder has deleted the job's uploads.
/// </content>
internal sealed partial class BlobShard
{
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
            jobs = _jobs;
            job = _job;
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

        var options = _options.Segments;
        var splits = Read(Facts.IsSplitting);
        var facts = MergePlans.OfFacts(Facts.Published, options, isBounded: true, splits);
        var corrections = CorrectionRun.PlanMerge(Past.Published, options, isBounded: splits);
        var records = facts?.Records ?? corrections?.Records ?? 0;
        Func<Job, Task<JobResult>>? work = facts is not null ? job => MergeAsync(job, facts)
            : corrections is not null ? job => MergeAsync(job, corrections)
            : DueTotals();
        var isLarge = records == 0 || records > options.TableRecords;
        if (work is not null && (!isLarge || _parts.LargeJobs.Wait(0)))
        {
            var job = _job = new Job([.. Enumerable.Range(0, facts?.Outputs.Length ?? 1).Select(_ => NewFolder())], isLarge);
            _jobs = Task.WhenAll(_jobs, _options.RunAsync(() => RunAsync(job, work)));
        }
    }

    private Func<Job, Task<JobResult>>? DueTotals()
    {
        var last = _manifest.Totals.LastOrDefault();
        var lines = _files.Log(ShardFiles.Lines);
        var due = (last?.LinesEnd ?? 0) + Math.Max(_options.LinesPerTotals, LinesPerTotalsByte * (last?.File.Length ?? 0));
        var end = _manifest.Logs.FirstOrDefault(log => log.Name == ShardFiles.Lines)?.Length ?? 0;
        return end < due ? null : async job =>
        {
            var scan = new TotalsScan(_blobs);
            await scan.RunAsync(last, lines, end, (_, offset) => offset >= due || job.IsAbandoned);
            job.ThrowIfAbandoned();
            var bytes = scan.ToFile();
            var totals = new PublishedTotals(scan.Entries, scan.LinesEnd, new BlobFile(job.Folders[0], bytes.Length));
            await UploadAsync([.. PiecesOf(totals.File, (piece, at) => bytes.Read(piece, at))]);
            return new JobResult(manifest => manifest with { Totals = manifest.Totals.Add(totals) }, []);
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
        catch (Exception e) when (e is StoreException or MissingBlobException or OperationCanceledException or OutOfMemoryException)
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
        catch (Exception e) when (e is StoreException or OutOfMemoryException)
        {
            // The uploads are deleted after the next manifest.
        }
    }

    private async Task EndAsync(Job job, JobResult? result)
    {
        using (await TakeTurnAsync())
        {
            if (_job == job)
            {
                _job = null;
            }

            try
            {
                if (result is not null && !job.IsAbandoned)
                {
                    _uploads.AddRange(job.Folders);
                    if (!await TryCommitAsync(result.Change(_manifest), new Uploaded(result.Runs)))
                    {
                        await AdoptNewestAsync();
                    }

                    return;
                }
            }
            finally
            {
                Close((result?.Runs ?? []).Except(Facts.Published).Except(Past.Published));
            }
        }

        await _blobs.DeleteAsync(job.Folders);
    }

    private async Task<JobResult> MergeAsync<TRun>(Job job, MergePlan<TRun> plan)
        where TRun : class, IRun
    {
        // A large run would evict all other pages.
        var isCached = plan.Inputs.Sum(run => run.File.Length) <= _options.CacheBytes / 4;
        var merged = new List<IRun>();
        var entries = new List<PublishedRun>();
        try
        {
            foreach (var (begin, folder) in plan.Outputs.Zip(job.Folders))
            {
                if (await WriteRunAsync(job, begin, folder, isCached) is { } run)
                {
                    merged.Add(run);
                    entries.Add(EntryOf(run, folder));
                }
            }
        }
        catch
        {
            Close(merged);
            throw;
        }

        var seeds = plan.Inputs.Select(run => run.File.Seed).ToHashSet();
        return new JobResult(
            manifest => plan is MergePlan<RunFile>
                ? manifest with { Facts = manifest.Facts.RemoveAll(run => seeds.Contains(run.Seed)).AddRange(entries) }
                : manifest with { Corrections = manifest.Corrections.RemoveAll(run => seeds.Contains(run.Seed)).AddRange(entries) },
            [.. merged]);
    }

    // Uploads a merged run while it is written; null if it would have no record.
    private async Task<TRun?> WriteRunAsync<TRun>(Job job, MergeStart<TRun> begin, string folder, bool isCached)
        where TRun : class, IRun
    {
        var file = _files.Create();
        var uploads = new Queue<Task>();
        var pieces = 0L;
        var merged = default(TRun);
        using var merge = await BeginAsync(() => begin(() => file));
        if (merge is null)
        {
            return null;
        }

        using var loader = new PageLoader();
        try
        {
            while (merged is null)
            {
                job.ThrowIfAbandoned();
                merged = await loader.ScanAsync(merge.Step);
                for (; pieces < (merged is null ? file.Length / _options.PieceBytes : _blobs.PiecesOf(file.Length)); pieces++)
                {
                    var piece = PieceOf(new BlobFile(folder, file.Length), pieces, (bytes, at) => file.Read(bytes, at));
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

        return merged;

        static async Task<IMerge<TRun>?> BeginAsync(Func<IMerge<TRun>?> read)
        {
            using var bounds = new PageLoader();
            return await bounds.ReadAsync(read, resumes: false, default);
        }
    }

    /// <param name="folders">The folder of each file that it uploads.</param>
    /// <param name="isLarge">True if it is the one large job of the process.</param>
    private sealed class Job(string[] folders, bool isLarge)
    {
        public string[] Folders => folders;

        public bool IsLarge => isLarge;

        public bool IsAbandoned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void ThrowIfAbandoned() => new CancellationToken(IsAbandoned).ThrowIfCancellationRequested();
    }

    /// <summary>The change of the manifest that names a job's uploads, and the runs that it has written.</summary>
    private sealed record JobResult(Func<BlobManifest, BlobManifest> Change, IRun[] Runs);
}
