namespace Synod.Runtime;

/// <content>The work in the background. Each ledger has a loop, until a source says that its ledgers sleep.</content>
public sealed partial class Follower
{
    /// <summary>Follows all ledgers, including new ones, and checks the copy's records, until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var untilClosing = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAll(
            _check is null ? Task.CompletedTask : _background.RunAsync(BackgroundWork.Mending, _check.RunAsync, stop),
            RunFollowingAsync(_directory.RunAsync, stop),
            RunFollowingAsync(token => FollowListedAsync(untilClosing, token), stop),
            RunFollowingAsync(_firstCatchUp.RunAsync, stop),
            _background.RunAsync(BackgroundWork.Deletion, EndDeletedAsync, stop),
            _background.RunAsync(
                BackgroundWork.Monitor, token => IndexFormat.KeepAsync(_ports.Index.Splits, _format, _ports.Format, _ports.Time, token),
                stop));
    }

    private static int CountShards(ShardState directory) =>
        1 + directory.LedgersByAge.Count + directory.SpreadLedgers.Sum(ledger => ledger.Shards - 1);

    private Task RunFollowingAsync(Func<CancellationToken, Task> loop, CancellationToken stop) =>
        _background.RunAsync(BackgroundWork.Following, loop, stop);

    /// <summary>Starts the loops of the ledgers that the directory's new blocks add.</summary>
    /// <param name="untilClosing">Ends the loops of the ledgers that may sleep.</param>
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

                    // A loop's first request would wake its ledger.
                    await answered.StayOnScheduler().WaitAsync(stop);
                }

                var lasting = List.Read(state => ListIn(state, state.SpreadLedgers.ExceptBy(spread, ledger => ledger.Name)));
                LedgerInfo[] added = _closesCopies ? [] : List.Read(state => ListIn(state, state.LedgersByAge.Skip(known)));
                spread.UnionWith(lasting.Select(info => info.Name));
                known += added.Length;
                loops.AddRange(lasting.Select(info => RunFollowingAsync(token => FollowAsync(info, token), stop)));
                loops.AddRange(added.Where(OpenCopies.MayClose)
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
        await (use?.Ledger.RunAsync(stop) ?? Task.CompletedTask);
    }

    /// <summary>Polls the heads. Once a source says that its ledgers sleep, their copies follow hints instead of loops.</summary>
    private async Task WatchAsync(TaskCompletionSource answered, CancellationTokenSource untilClosing, CancellationToken stop)
    {
        var sleeps = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = _sources.WatchAsync(Take, stop);
        try
        {
            await (_closesCopies ? Task.CompletedTask : sleeps.StayOnScheduler().WaitAsync(stop));
            await _sleeping.RunAsync(_ledgersAtStart, stop);
        }
        catch (OperationCanceledException)
        {
            // No source has let its ledgers sleep.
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

        // The weekly check then walks through the stored heads.
        _check?.LedgersSleep = true;
    }
}
