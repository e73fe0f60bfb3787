using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>
/// Replicates the ledgers that may sleep at their source (docs/internals/replicas.md, "Sleeping ledgers"). Polling each such ledger would
/// wake it at the source, so these ledgers have no replication loop. Instead, the replica compares the heads (newest blocks) that the
/// sources list with its own. It opens a ledger only for a read or when the heads differ, and closes it when it is idle.
/// </summary>
internal sealed partial class SleepingReplicas(ChangesHost host, ReplicaSources sources, ILogger log)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TrimPeriod = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxQuietBacklog = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<IBlockSource, SourceChanges> _changes = new();
    private readonly BackgroundFailures _failures = new(log);
    private readonly AlarmFindings _findings = new(host.Ports.Time);
    private volatile HintQueue? _newLedgers;
    private volatile string[] _backlogWarning = [];

    /// <summary>
    /// The health warnings: about a lasting backlog, about background work that is currently failing, and about damaged rows found
    /// recently.
    /// </summary>
    public IEnumerable<string> Problems => [.. _backlogWarning, .. _failures.Troubles.Select(one => one.Text), .. _findings.Warnings];

    /// <summary>How many ledgers are known to wait for a fetch or a comparison.</summary>
    public int Waiting => Queues.SelectMany(hints => hints.Unchecked).Distinct().Count();

    /// <summary>The longest wait of a ledger for a fetch or a comparison.</summary>
    public TimeSpan BacklogAge => Queues.Select(hints => hints.Age).DefaultIfEmpty().Max();

    /// <summary>True if at least one usable source can currently be asked for its changed ledgers.</summary>
    public bool HasSource => !sources.Usable.All(_failures.Has);

    private IEnumerable<HintQueue> Queues => _changes.Values.Select(changes => changes.Hints).Append(_newLedgers).OfType<HintQueue>();

    /// <summary>
    /// Queues checks, with priority, for the ledgers that a source's once-per-second poll has listed as having new blocks.
    /// </summary>
    public void AddFresh(IBlockSource source, ShardHeights heads) => _changes.GetValueOrDefault(source)?.AddFresh(heads);

    /// <summary>Runs all background loops until they are stopped, and then saves their progress. It never throws.</summary>
    /// <param name="loaded">
    /// How many ledgers the ledger list had when the replica started. If there is no saved progress record, these ledgers are not fetched
    /// as new ones, because the first scan of all heads covers them.
    /// </param>
    /// <param name="stop">Stops the loops.</param>
    public Task RunAsync(int loaded, CancellationToken stop) => Task.WhenAll(
        FetchNewAsync(host.Rows.Note?.Ledgers ?? loaded, stop), sources.ForEachAsync(FollowAsync, stop), CloseIdleAsync(stop),
        RepeatAsync(nameof(ReportBacklogAsync), ReportBacklogAsync, stop));

    private async Task FollowAsync(IBlockSource source, CancellationToken stop)
    {
        var hints = new HintQueue(hint => CheckAsync(hint, stop), host.Ports.Time, stop);
        var changes = new SourceChanges(source, sources.WatchOf(source), hints, host);
        _changes[source] = changes;
        await RepeatAsync(source, () => changes.StepAsync(stop), stop);
        _changes.TryRemove(source, out _);
        await hints.EndAsync();
        await TryAsync(source, changes.SaveAsync);
        _failures.Clear(source);
    }

    /// <summary>
    /// Fetches each new ledger once it appears in the replicated ledger list. The sources' reports of changed ledgers are not enough, since
    /// such a report is ignored if it arrives before the ledger list has its ledger.
    /// </summary>
    /// <remarks>
    /// A ledger whose newest block is already recorded (its stored head) is skipped. It has caught up once since it entered the ledger
    /// list, so the sources' reports cover its later blocks.
    /// </remarks>
    private async Task FetchNewAsync(int taken, CancellationToken stop)
    {
        var hints = new HintQueue(hint => CheckAsync(hint, stop), host.Ports.Time, stop);
        _newLedgers = hints;
        (int Ledgers, long Mark) unsaved = (taken, 0);
        await RepeatAsync(
            hints,
            () =>
            {
                hints.Retry();
                LedgerName[] added = hints.HasRoom ? host.LedgerList.Read(NamesAfter) : [];
                hints.Add(added.Select(name => new HeadHint(name, null, null)));
                taken += added.Length;
                hints.SetCatchingUp(taken < host.LedgerList.Read(state => state.LedgersByAge.Count));
                return SaveAsync();
            },
            stop);
        await hints.EndAsync();
        await TryAsync(hints, SaveAsync);

        LedgerName[] NamesAfter(ShardState state) =>
        [
            .. Enumerable.Range(taken, Math.Clamp(state.LedgersByAge.Count - taken, 0, HintQueue.Batch))
                .Select(i => state.LedgersByAge[i].Name),
        ];

        async Task SaveAsync()
        {
            if (!hints.HasChecked(unsaved.Mark))
            {
                return;
            }

            var ledgers = hints.HasChecked(hints.Mark) ? taken : unsaved.Ledgers;
            if (host.Rows.Note?.Ledgers != ledgers)
            {
                await host.Rows.ChangeNoteAsync(note => note with { Ledgers = ledgers });
            }

            unsaved = (taken, hints.Mark);
        }
    }

    private async Task CloseIdleAsync(CancellationToken stop)
    {
        var trimmedAt = host.Ports.Time.GetTimestamp();
        await RepeatAsync(
            host.Copies,
            async () =>
            {
                ReportDamage();
                await host.Copies.CloseIdleAsync();
                if (host.Ports.Time.GetElapsedTime(trimmedAt) >= TrimPeriod && !await host.Rows.TrimAsync())
                {
                    trimmedAt = host.Ports.Time.GetTimestamp();
                }
            },
            stop);
    }

    // Updates the warning about a backlog. This runs in its own loop, because a slow disk blocks the other loops just when the warning is
    // needed.
    private Task ReportBacklogAsync()
    {
        var age = BacklogAge;
        if (age < MaxQuietBacklog)
        {
            _backlogWarning = [];
            return Task.CompletedTask;
        }

        var warning = $"The replica has been behind for {(long)age.TotalSeconds} seconds. "
            + $"Ledgers that wait to be copied or compared: at least {Waiting}.";
        if (_backlogWarning.Length == 0)
        {
            LogBehind(log, warning);
        }

        _backlogWarning = [warning];
        return Task.CompletedTask;
    }

    // Reports damaged rows, which reads have skipped. Such a row records a ledger's newest block, and needs no repair here: the next time
    // that a source lists the ledger, the replica opens it and stores the row again.
    private void ReportDamage()
    {
        Array.ForEach(host.Rows.TakeDamage(), _findings.AddLoss);
        foreach (var finding in _findings.TakeUnlogged())
        {
            LogHeadDamaged(log, finding);
        }
    }

    /// <returns>False if the check must be repeated.</returns>
    private async Task<bool> CheckAsync(HeadHint hint, CancellationToken stop)
    {
        // Ignore this sign of new blocks in three cases. A deleted ledger is not replicated. A ledger that the ledger list does not have
        // yet is fetched once it appears there. A ledger that is never closed has its own replication loop.
        if (host.LedgerList.FindListed(hint.Ledger) is not { IsDeleted: false } info || !OpenReplicas.MayClose(info))
        {
            return true;
        }

        var isDone = false;
        await TryAsync(this, async () =>
        {
            isDone = await IsFetchedAsync(hint) || await MatchesStoredHeadAsync(hint) || await CheckOpenAsync(info, hint, stop);
        });
        return isDone;
    }

    private async Task<bool> IsFetchedAsync(HeadHint hint) => hint.Lister is null && await host.Rows.FindHeadAsync(hint.Ledger) is not null;

    private async Task<bool> MatchesStoredHeadAsync(HeadHint hint) =>
        hint.Head is { } listed && host.Copies.Find(hint.Ledger) is null && await host.Rows.FindHeadAsync(hint.Ledger) is { } own
        && listed.Height == own.Height && (listed.Hash ?? own.Hash) == own.Hash && !hint.Doubts(own.Height);

    private async Task<bool> CheckOpenAsync(LedgerInfo info, HeadHint hint, CancellationToken stop)
    {
        using (var use = await host.Copies.UseAsync(info))
        {
            if (use is null)
            {
                return true;
            }

            // A ledger that has failed stays open, so the status shows why.
            var isDone = await use.Ledger.CheckAsync(hint, stop);
            if (!isDone || hint.IsFresh)
            {
                host.Copies.Touch(info.Name);
                return isDone;
            }
        }

        await host.Copies.ReleaseAsync(info.Name);
        return true;
    }

    private async Task RepeatAsync(object work, Func<Task> stepAsync, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await TryAsync(work, stepAsync);
                await Task.Delay(Tick, host.Ports.Time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The read replica ends, or the source was dropped.
        }
    }

    /// <summary>
    /// Runs one step of a background task. A failure is reported as a health warning until a later step with the same
    /// <paramref name="work"/> key succeeds.
    /// </summary>
    private async Task TryAsync(object work, Func<Task> stepAsync)
    {
        try
        {
            await stepAsync();
            _failures.Clear(work);
        }
        catch (OperationCanceledException)
        {
            // The loop checks the token itself.
        }
        catch (Exception e)
        {
            var problem = e is SourceException && work is IBlockSource source
                ? $"{source.Name} cannot be followed now. {e.Message}"
                : $"The copy cannot be written now. {e.Message}";
            _failures.Report(work, new Trouble(BackgroundWork.Following, problem), e);
        }
    }

    /// <summary>Ledgers have waited 30 seconds to be copied or compared.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(EventId = 2402, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogBehind(ILogger log, string problem);

    /// <summary>A stored row with a replicated ledger's head is damaged.</summary>
    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(EventId = 2403, Level = LogLevel.Warning, Message = "{Finding}")]
    private static partial void LogHeadDamaged(ILogger log, string finding);
}
