using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <content>
/// Replication of a single-shard ledger that may sleep at its source. Polling would wake the ledger there, so it has no replication loop.
/// It contacts the source only when a <see cref="HeadHint"/> shows that the source's newest block differs from its own.
/// </content>
internal sealed partial class ReplicaLedger
{
    /// <summary>
    /// True once this ledger has caught up at least once since it was opened: it had all blocks that the preferred source had, or had
    /// listed.
    /// </summary>
    public bool WasWhole { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>
    /// True if the ledger has a health warning or known damage. Such a ledger is kept open, because closing it would hide the warning.
    /// </summary>
    public bool HasFault => Troubles.Any() || Shards[0].Damage.Count > 0;

    private ulong Height => Shards[0].Read(state => state.Height);

    private IBlockSource? Preferred => _sources.Usable.FirstOrDefault(one => _sources.WatchOf(one).Problem is null);

    /// <summary>
    /// Fetches the new blocks that a source has listed for this ledger. If the listed newest block does not match the replicated chain, it
    /// checks that source for a fork.
    /// </summary>
    /// <returns>False if the check must be retried. This method never throws.</returns>
    public Task<bool> CheckAsync(HeadHint hint, CancellationToken stop) => CopyAsync(end => TakeHintAsync(hint, end), stop);

    /// <summary>Closes an idle ledger. This object is unusable afterwards, but a new object can open the ledger again.</summary>
    public Task CloseAsync() => _chains[0].CloseAsync();

    private async Task<bool> TakeHintAsync(HeadHint hint, CancellationToken stop)
    {
        if (!await TryLoadAsync())
        {
            return false;
        }

        var lister = hint.Lister;
        if (lister is null && WasWhole)
        {
            return true;
        }

        IBlockSource? followed = null;
        if (hint.Head is { } listed ? listed.Height > Height : lister is null || Height == 0)
        {
            followed = await FetchFromFirstAsync(hint.Head?.Height ?? ulong.MaxValue, stop);
            if (followed is null)
            {
                return false;
            }
        }

        var isAhead = hint.Head?.Height > Height;
        if (lister is not null && followed != lister && !await TryAsync(lister, () => CompareUnlessListedAsync(lister, hint, stop)))
        {
            return false;
        }

        // The source that listed the new blocks may not be the one that this replica fetches from. If the latter lacks those blocks, the
        // check is not done, and will be retried. The replica fetches them from the listing source only once its preferred source fails.
        _problems.Clear();
        var isDone = !isAhead || followed == lister;
        WasWhole |= isDone && (lister is null || lister == Preferred);
        return isDone;
    }

    private async Task<bool> TryLoadAsync()
    {
        try
        {
            await LoadAsync();
            return true;
        }
        catch (Exception e) when (e is NoQuorumException or (StoreException and not CorruptRecordException))
        {
            Volatile.Write(ref _refusedAt, NoRefusal);
            foreach (var source in _sources.Usable)
            {
                _problems[source] = $"The copy cannot be read now. {e.Message}";
            }

            return false;
        }
    }

    /// <returns>
    /// The source that the blocks were fetched from, which is the first one that answers and is not behind this replica; null if there is
    /// none.
    /// </returns>
    private async Task<IBlockSource?> FetchFromFirstAsync(ulong height, CancellationToken stop)
    {
        foreach (var source in _sources.Usable)
        {
            if (await TryAsync(source, () => FetchAsync(source, height, stop)) && !_sources.Dropped(source).IsCancellationRequested)
            {
                return source;
            }
        }

        return null;
    }

    // Fetches blocks up to a height. A forked source is detected when one of its blocks does not fit the replicated chain. So an explicit
    // comparison is needed only if the source had no new block.
    private async Task FetchAsync(IBlockSource source, ulong height, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, _sources.Dropped(source));
        try
        {
            await LoadAsync(again: true);
            if (height == ulong.MaxValue && await HasHeadOfAsync(source, end.Token))
            {
                return;
            }

            var before = Height;
            await _chains[0].FetchAsync(source, _sources.WatchOf(source), height, end.Token);
            if (Height == 0)
            {
                throw new SourceException($"It has no block of the ledger {Router.Info.Name} yet.");
            }

            if (Height == before && !await CompareAsync(source, end.Token))
            {
                throw LacksBlocks;
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // Another ledger has found that the source lies.
        }
        finally
        {
            await TryFlushAsync();
        }
    }

    // Returns true if the replica already has the source's newest block. That happens if it crashed after fetching a new ledger and before
    // recording that ledger's newest block. Asking the source which block is its newest, unlike asking for blocks, does not wake the ledger
    // at the source.
    private async Task<bool> HasHeadOfAsync(IBlockSource source, CancellationToken stop) =>
        Height > 0 && await source.ReadHeadsOfAsync(Router.Info.Name, stop) is { } heads
        && ListedHead.In(heads, Router.Info.Name) is { } head && head.Height == Height && await _chains[0].HasAsync(head);

    private async Task CompareUnlessListedAsync(IBlockSource source, HeadHint hint, CancellationToken stop)
    {
        if (hint.Head is { } head && !hint.Doubts(Height) && await _chains[0].HasAsync(head))
        {
            return;
        }

        // It is a failure only if the preferred source is behind this replica. Other sources may lag.
        if (!await CompareAsync(source, stop) && source == Preferred)
        {
            throw LacksBlocks;
        }
    }
}
