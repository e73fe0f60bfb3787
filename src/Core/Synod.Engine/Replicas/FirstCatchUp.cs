using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <summary>
/// Makes a new read replica fail its readiness check until it has reached the block heights that its source had, so that a load balancer
/// sends it no reads while its balances are old (docs/operate/followers.md, "Readiness"). This class only observes the replication, and
/// copies nothing itself. It reads the source's heights one page at a time, so its memory does not grow with the number of ledgers.
/// </summary>
/// <param name="ledgerList">The read replica's own copy of the list of ledgers.</param>
internal sealed partial class FirstCatchUp(ReplicaLedger ledgerList, ChangesHost host, ReplicaSources sources, ILogger log)
{
    /// <summary>
    /// Readiness stops waiting for a ledger that has failed without progress for this long, while its source answers other requests.
    /// </summary>
    public static readonly TimeSpan MaxFailure = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    // The reason why the replica has not caught up yet, as a sentence for the operator; null once it has caught up.
    private volatile string? _obstacle;

    /// <summary>Why the replica is not ready; null once it has caught up.</summary>
    public UnavailableException? Unavailable => _obstacle is { } obstacle
        ? new UnavailableException(UnavailableReason.Starting, $"This new read replica has not caught up with its source yet. {obstacle}")
        : null;

    private TimeProvider Time => host.Ports.Time;

    /// <summary>Reads from the disk whether the replica already caught up in an earlier run. If so, it is ready at once.</summary>
    public void Load() => _obstacle = host.Ports.Notes.HasCaughtUp ? null : "No source has answered yet.";

    /// <summary>Completes when the replica has caught up, and has recorded that fact on disk for its later starts.</summary>
    public Task RunAsync(CancellationToken stop) => MemoryShortage.OutlastAsync(() => CatchUpAsync(stop), Time);

    private async Task CatchUpAsync(CancellationToken stop)
    {
        if (_obstacle is null)
        {
            return;
        }

        await RepeatAsync(source => AwaitLedgerListAsync(source, stop), stop);
        LedgerName? after = null;
        do
        {
            await RepeatAsync(async source => after = await AwaitPageAsync(source, after, stop), stop);
        }
        while (after is not null);

        await RepeatAsync(_ => SaveAsync(), stop);
        _obstacle = null;
    }

    private static async Task<ulong?> TryReadHeightAsync(IBlockSource source, ShardKey shard, CancellationToken stop)
    {
        try
        {
            return await ReplicaChain.ReadHeightAsync(source, shard, stop);
        }
        catch (SourceException)
        {
            // Find out whether only this ledger fails or the whole source, by asking for the ledger list's height. If the whole source
            // fails, this call throws, and the caller tries another source.
            await ReplicaChain.ReadHeightAsync(source, ShardKey.Directory, stop);
            return null;
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(
        EventId = 2400, Level = LogLevel.Warning,
        Message = "{Shard} cannot be copied, so the replica's readiness does not wait for it.")]
    private static partial void LogSkipped(ILogger log, ShardKey shard);

    /// <summary>Tries a step with each usable source in order, and keeps retrying until the step succeeds with one of them.</summary>
    private async Task RepeatAsync(Func<IBlockSource, Task> step, CancellationToken stop)
    {
        while (true)
        {
            if (!sources.Usable.Any())
            {
                _obstacle = "There is evidence against each of its sources.";
            }

            foreach (var source in sources.Usable)
            {
                try
                {
                    await step(source);
                    return;
                }
                catch (SourceException e)
                {
                    _obstacle = $"{source.Name} cannot be followed now. {e.Message}";
                }
                catch (StoreException e)
                {
                    _obstacle = $"The copy cannot be written now. {e.Message}";
                }
            }

            await Task.Delay(MaxPause, Time, stop);
        }
    }

    private async Task AwaitLedgerListAsync(IBlockSource source, CancellationToken stop)
    {
        var height = await ReplicaChain.ReadHeightAsync(source, ShardKey.Directory, stop);
        await WaitWhileBlockedAsync(source, FindObstacleAsync, stop);

        Task<string?> FindObstacleAsync()
        {
            var own = host.LedgerList.Read(state => state.Height);
            var obstacle = $"Its list of ledgers is at block {own} of {height}. {ledgerList.Problems.FirstOrDefault()}".TrimEnd();
            return Task.FromResult(own < height ? obstacle : null);
        }
    }

    /// <returns>The page's last ledger; null if no page follows.</returns>
    private async Task<LedgerName?> AwaitPageAsync(IBlockSource source, LedgerName? after, CancellationToken stop)
    {
        // If the source cannot list its shards' heights, use an empty page. Each shard's height is then read from its checkpoint.
        var page = await source.ReadHeadPageAsync(after, stop) ?? new ShardHeights(default, new Dictionary<ShardKey, ulong>());
        List<Goal> goals =
        [
            .. from name in SourceChanges.ListLedgersOn(page, after, host.LedgerList)
               from number in Enumerable.Range(0, host.LedgerList.FindListed(name)?.Shards ?? 0)
               let shard = new ShardKey(name, number)
               select new Goal(shard) { Height = page.Heights.TryGetValue(shard, out var height) ? height : null },
        ];
        await WaitWhileBlockedAsync(source, FindObstacleAsync, stop);
        return page.Next;

        async Task<string?> FindObstacleAsync()
        {
            var open = new List<Goal>();
            foreach (var goal in goals)
            {
                if (!await IsSettledAsync(goal, source, stop))
                {
                    open.Add(goal);
                }
            }

            goals = open;
            return goals is [var first, ..]
                ? $"Shards that are behind: at least {goals.Count}, such as {first.Shard} at block {first.OwnHeight}"
                    + (first.Height is { } height ? $" of {height}." : ".")
                : null;
        }
    }

    /// <summary>
    /// Polls <paramref name="findObstacle"/> until it returns null, which means that nothing is left to wait for. Between polls, it checks
    /// that the source still answers.
    /// </summary>
    /// <exception cref="SourceException">
    /// The source does not answer, or was dropped. A ledger's failures during such an outage do not show that the ledger itself cannot be
    /// replicated.
    /// </exception>
    private async Task WaitWhileBlockedAsync(IBlockSource source, Func<Task<string?>> findObstacle, CancellationToken stop)
    {
        var pause = MinPause;
        while (await findObstacle() is { } obstacle)
        {
            _obstacle = obstacle;
            await Task.Delay(pause, Time, stop);
            pause = 2 * pause < MaxPause ? 2 * pause : MaxPause;
            await ReplicaChain.ReadHeightAsync(source, ShardKey.Directory, stop);
            if (sources.Dropped(source).IsCancellationRequested)
            {
                throw new SourceException("There is evidence against it.");
            }
        }
    }

    /// <summary>
    /// Returns true if readiness need not wait for a shard any longer: the shard has reached the source's height, its ledger is deleted, or
    /// it cannot be replicated.
    /// </summary>
    private async Task<bool> IsSettledAsync(Goal goal, IBlockSource source, CancellationToken stop)
    {
        if (host.LedgerList.FindListed(goal.Shard.Ledger) is not { IsDeleted: false })
        {
            return true;
        }

        var copy = host.Copies.Find(goal.Shard.Ledger);
        if (copy is { IsStopped: true })
        {
            LogSkipped(log, goal.Shard);
            return true;
        }

        goal.Height ??= await TryReadHeightAsync(source, goal.Shard, stop);
        var own = await ReadOwnHeightAsync(goal.Shard, copy);
        if (own >= goal.Height)
        {
            return true;
        }

        // Running out of memory may be temporary. So, like a refusal by the source, it makes readiness skip the ledger only after it has
        // lasted for a while. That time starts again only on progress, or when the ledger is open and has no failure. A ledger that was
        // merely closed between two attempts has not recovered.
        var failsNow = goal.Height is null || copy is { IsOutOfMemory: true };
        var refusedAt = failsNow ? Time.GetTimestamp() : copy?.RefusedAt;
        if (own > goal.OwnHeight || (copy is not null && refusedAt is null))
        {
            goal.FailingSince = null;
            goal.OwnHeight = own;
        }

        if (refusedAt is null)
        {
            return false;
        }

        // Measure how long the ledger has been failing up to the latest failure, and not up to now. After an outage of the source, a ledger
        // still shows its old failure while it waits to be retried, and that wait must not count.
        goal.FailingSince ??= Time.GetTimestamp();
        if (Time.GetElapsedTime(goal.FailingSince.Value, refusedAt.Value) < MaxFailure)
        {
            return false;
        }

        LogSkipped(log, goal.Shard);
        return true;
    }

    private async ValueTask<ulong> ReadOwnHeightAsync(ShardKey shard, ReplicaLedger? copy) => copy is { IsLoaded: true }
        ? copy.Shards[shard.Number].Read(state => state.Height)
        : (await host.Rows.FindHeadAsync(shard.Ledger))?.Height ?? 0;

    private async Task SaveAsync()
    {
        // Flush the buffered blocks before recording the catch-up. Otherwise a crash could leave a ready replica without the blocks that it
        // has waited for.
        await ledgerList.Chains[0].FlushAsync();
        await host.Ports.Notes.KeepCaughtUpAsync();
    }

    /// <summary>A shard that the replica waits for.</summary>
    private sealed class Goal(ShardKey shard)
    {
        public ShardKey Shard => shard;

        /// <summary>The shard's height at the source, which the replica must reach; null while the source has not given one.</summary>
        public ulong? Height { get; set; }

        public ulong OwnHeight { get; set; }

        /// <summary>The timestamp of the shard's first failure since it last made progress.</summary>
        public long? FailingSince { get; set; }
    }
}
