namespace Synod.Runtime;

/// <content>A ledger of one shard that has no loop, since a request would wake it at the source. It asks only if a head differs.</content>
internal sealed partial class FollowedLedger
{
    /// <summary>True once this object has had all blocks that the preferred source had, or had listed.</summary>
    public bool WasWhole { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>True if a warning would vanish with this copy.</summary>
    /// <remarks>A missing time zone does not count. It would keep the copies of all tenants open.</remarks>
    public bool HasFault => Troubles.Any(trouble => trouble.Work is not BackgroundWork.TimeZones) || Shards[0].Damage.Count > 0;

    private ulong Height => Shards[0].Read(state => state.Height);

    private IBlockSource? Preferred => _sources.Usable.FirstOrDefault(one => _sources.WatchOf(one).Problem is null);

    /// <summary>Fetches the blocks that a hint shows, and compares the copy with a source whose head does not fit it.</summary>
    /// <returns>False if that must be repeated. It never throws.</returns>
    public Task<bool> CheckAsync(HeadHint hint, CancellationToken stop) => CopyAsync(end => TakeHintAsync(hint, end), stop);

    /// <summary>Ends an idle copy. Another object may open it afterwards.</summary>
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

        // Blocks that only another source has are taken once the preferred one fails.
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

    /// <returns>The first source that answers and has all blocks of the copy; null for none.</returns>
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

    // A block that does not continue the copy leads to a comparison. So only a source without a new block needs one here.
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

    // A crash can leave a whole copy without its stored head. Asking for the source's head wakes nothing.
    private async Task<bool> HasHeadOfAsync(IBlockSource source, CancellationToken stop) =>
        Height > 0 && await source.ReadHeadsOfAsync(Router.Info.Name, stop) is { } heads
        && ListedHead.In(heads, Router.Info.Name) is { } head && head.Height == Height && await _chains[0].HasAsync(head);

    private async Task CompareUnlessListedAsync(IBlockSource source, HeadHint hint, CancellationToken stop)
    {
        if (hint.Head is { } head && !hint.Doubts(Height) && await _chains[0].HasAsync(head))
        {
            return;
        }

        // Only the source that would be followed is expected to have all blocks.
        if (!await CompareAsync(source, stop) && source == Preferred)
        {
            throw LacksBlocks;
        }
    }
}
