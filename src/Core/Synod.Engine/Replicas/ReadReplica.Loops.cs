using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <content>
/// The read replica's background work. Each ledger has its own replication loop, until a source reports that its ledgers sleep. From then
/// on, <see cref="SleepingReplicas"/> replicates the ledgers that can sleep.
/// </content>
public sealed partial class ReadReplica
{
    /// <summary>Replicates all ledgers, including new ones, and scrubs the stored blocks for damage, until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var untilClosing = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAll(
            _check is null ? Task.CompletedTask : _parts.Background.RunAsync(BackgroundWork.Mending, _check.RunAsync, stop),
            RunFollowingAsync(_ledgerList.RunAsync, stop),
            RunFollowingAsync(token => FollowListedAsync(untilClosing, token), stop),
            RunFollowingAsync(_firstCatchUp.RunAsync, stop),
            _parts.Background.RunAsync(BackgroundWork.Deletion, EndDeletedAsync, stop));
    }

    private static int CountShards(ShardState ledgerList) =>
        1 + ledgerList.LedgersByAge.Count + ledgerList.SpreadLedgers.Sum(ledger => ledger.Shards - 1);

    private Task RunFollowingAsync(Func<CancellationToken, Task> loop, CancellationToken stop) =>
        _parts.Background.RunAsync(BackgroundWork.Following, loop, stop);

    /// <summary>Starts a replication loop for each ledger in the ledger list, and for each ledger that is added later.</summary>
    /// <param name="untilClosing">
    /// Cancelled when a source reports that its ledgers sleep. That ends the loops of the ledgers that can sleep.
    /// </param>
    /// <param name="stop">Ends all loops.</param>
    private async Task FollowListedAsync(CancellationTokenSource untilClosing, CancellationToken stop)
    {
        var loops = new List<Task>();
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var spread = new HashSet<LedgerName>();
        var known = 0;
        var isWatching = false;
        try
        {
            while (true)
            {
                var (size, shards) = List.Read(state => (state.TreeSize, CountShards(state)));
                if (!isWatching && (_closesCopies || shards > _ports.MaxPolledShards))
                {
                    isWatching = true;
                    loops.Add(RunFollowingAsync(token => WatchAsync(answered, untilClosing, token), stop));

                    // Before starting more loops, wait for a source to say whether its ledgers sleep. A loop's first request would wake its
                    // ledger.
                    await answered.StayOnScheduler().WaitAsync(stop);
                }

                var lasting = List.Read(state => ListIn(state, state.SpreadLedgers.ExceptBy(spread, ledger => ledger.Name)));
                LedgerInfo[] added = _closesCopies ? [] : List.Read(state => ListIn(state, state.LedgersByAge.Skip(known)));
                spread.UnionWith(lasting.Select(info => info.Name));
                known += added.Length;
                loops.AddRange(lasting.Select(info => RunFollowingAsync(token => FollowAsync(info, token), stop)));
                loops.AddRange(added.Where(OpenReplicas.MayClose)
                    .Select(info => RunFollowingAsync(token => FollowAsync(info, token), untilClosing.Token)));
                await List.Chain.GrowthAsync(size, Timeout.InfiniteTimeSpan, _ports.Time, stop);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(loops);
        }
    }

    private async Task FollowAsync(LedgerInfo info, CancellationToken stop)
    {
        using var use = await _open.UseAsync(info);
        if (use is not null)
        {
            await use.Ledger.RunAsync(stop);
        }
    }

    /// <summary>
    /// Polls the sources for their shards' heights. Once a source reports that its ledgers sleep, this ends those ledgers' replication
    /// loops, and runs <see cref="SleepingReplicas"/> instead.
    /// </summary>
    private async Task WatchAsync(TaskCompletionSource answered, CancellationTokenSource untilClosing, CancellationToken stop)
    {
        var sleeps = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = _sources.WatchAsync(Take, stop);
        try
        {
            if (!_closesCopies)
            {
                await sleeps.StayOnScheduler().WaitAsync(stop);
            }

            await _sleeping.RunAsync(_ledgersAtStart, stop);
        }
        catch (OperationCanceledException)
        {
            // The replica was stopped before any source reported that its ledgers sleep.
        }

        await watching;

        void Take(IBlockSource source, ShardHeights? heads)
        {
            if (heads is { Sleeps: true } && !_closesCopies)
            {
                BeginClosing();
                untilClosing.Cancel();
                sleeps.TrySetResult();
            }

            if (heads is not null)
            {
                _sleeping.AddFresh(source, heads);
            }

            answered.TrySetResult();
        }
    }

    private void BeginClosing()
    {
        _closesCopies = true;

        // Closed ledgers are not in memory, so the weekly check for damaged blocks must now find the ledgers through the stored rows that
        // record their newest blocks.
        _check?.LedgersSleep = true;
    }
}
