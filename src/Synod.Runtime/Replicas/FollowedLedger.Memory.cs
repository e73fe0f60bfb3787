namespace Synod.Runtime;

/// <content>
/// A copy that runs out of memory. All its shards are dropped and loaded again together, since a part of them is not a consistent cut.
/// </content>
internal sealed partial class FollowedLedger
{
    /// <summary>True from a shortage of memory until the copy is loaded again.</summary>
    public bool IsOutOfMemory => IsDropped || Array.Exists(_chains, chain => chain.Shard.IsOutOfMemory);

    /// <summary>True from a shortage of memory until the shards are replaced.</summary>
    private bool IsDropped => Array.Exists(_chains, chain => chain.Shard.Chain.IsOutOfMemory);

    private Exception? ShortageCause => Shards.Select(shard => shard.Chain.Shortage.Cause).FirstOrDefault(cause => cause is not null);

    private string? MemoryTrouble =>
        IsOutOfMemory ? $"The copy of the ledger {Router.Info.Name} is not followed now. {NewRefusal().Message}" : null;

    /// <summary>Loads a copy again that has run out of memory, if its pause is over and there is room. It never throws.</summary>
    public Task RecoverAsync() => CopyAsync(_ => Task.FromResult(true), CancellationToken.None);

    private bool IsShortage(Exception failure) => IsDropped || MemoryShortage.HasCaused(failure);

    private UnavailableException NewRefusal() => Shards[0].Unavailable is { } why
        ? new UnavailableException(why.Reason, why.Message, ShortageCause)
        : new UnavailableException(UnavailableReason.Starting, Shards[0].Chain.Shortage.NewRefusal().Message, ShortageCause);

    // A copy without a loop has only its readers to load it again. The shards are not replaced while blocks may be copied.
    private async ValueTask LoadForReaderAsync()
    {
        if (IsDropped && _copying.Wait(0))
        {
            try
            {
                await TryReplaceAsync();
            }
            finally
            {
                _copying.Release();
            }
        }

        await LoadAsync(again: false);
    }

    // The caller holds _copying. The load ends before any comparison, which would take a half-loaded index for another history.
    private async Task<bool> TryRecoverAsync() => await TryReplaceAsync() && await TryLoadAsync();

    // The caller holds _copying.
    private async Task<bool> TryReplaceAsync()
    {
        await _loading.WaitAsync();
        try
        {
            if (ShortageCause is not { } cause)
            {
                return true;
            }

            await DropAsync(cause);
            if (!Shards[0].Reopening.TryBeginLoad())
            {
                return false;
            }

            Array.ForEach(_chains, chain => chain.Reopen());
            return true;
        }
        finally
        {
            _loading.Release();
        }
    }

    // The caller holds _copying.
    private async Task TryDropAsync(Exception cause)
    {
        Shards[0].Chain.Shortage.Note(cause);
        await _loading.WaitAsync();
        try
        {
            await DropAsync(cause);
        }
        catch (Exception e) when (MemoryShortage.HasCaused(e))
        {
            // Dropping allocates too. It is repeated before the shards are replaced.
        }
        finally
        {
            _loading.Release();
        }
    }

    // The caller holds _loading. The first shard's schedule decides for all.
    private async Task DropAsync(Exception cause)
    {
        _isLoaded = false;
        foreach (var shard in Shards)
        {
            await shard.DropAsync(cause);
        }

        Shards[0].Reopening.RaiseStateBytes(Shards.Sum(shard => shard.Chain.Counted?.NeededBytes ?? 0));
    }

    // The index appends in the background, so an idle loop would not notice that it has run out of memory.
    private async Task FailAtShortageAsync(CancellationToken stop)
    {
        var noted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var shard in Shards)
        {
            shard.Chain.Shortage.Wake = () => noted.TrySetResult();
        }

        if (!IsDropped)
        {
            await noted.StayOnScheduler().WaitAsync(stop);
        }

        throw NewRefusal();
    }
}
