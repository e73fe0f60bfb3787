using Synod.Engine.Ports;

namespace Synod.Engine.Replicas;

/// <content>
/// Recovery of a replicated ledger that has run out of memory. The in-memory state of all its shards is dropped and reloaded together,
/// because a mix of loaded and half-loaded shards could show effects in one shard without their causes in another.
/// </content>
internal sealed partial class ReplicaLedger
{
    /// <summary>True from the moment that the ledger runs out of memory until it has been reloaded from the disk.</summary>
    public bool IsOutOfMemory => IsDropped || Array.Exists(_chains, chain => chain.Shard.IsOutOfMemory);

    /// <summary>True from the moment that the ledger runs out of memory until its shards get new, empty states to reload into.</summary>
    private bool IsDropped => Array.Exists(_chains, chain => chain.Shard.Chain.IsOutOfMemory);

    private Exception? ShortageCause => Shards.Select(shard => shard.Chain.Shortage.Cause).FirstOrDefault(cause => cause is not null);

    private string? MemoryWarning =>
        IsOutOfMemory ? $"The copy of the ledger {Router.Info.Name} is not followed now. {NewRefusal().Message}" : null;

    /// <summary>
    /// Reloads a ledger that has run out of memory, if its retry delay has passed and there is enough free memory. It never throws.
    /// </summary>
    public Task RecoverAsync() => CopyAsync(_ => Task.FromResult(true), CancellationToken.None);

    private bool IsShortage(Exception failure) => IsDropped || MemoryShortage.HasCaused(failure);

    private UnavailableException NewRefusal() => Shards[0].Unavailable is { } why
        ? new UnavailableException(why.Reason, why.Message, ShortageCause)
        : new UnavailableException(UnavailableReason.Starting, Shards[0].Chain.Shortage.NewRefusal().Message, ShortageCause);

    // A sleeping ledger has no replication loop to recover it after it ran out of memory, so a read does that. The recovery is skipped
    // while _copying is held, because the shards' states must not be replaced during replication.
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

    // The caller holds _copying. The reload must finish before any comparison with a source, which would mistake a half-loaded index for a
    // fork.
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
            // Dropping the state allocates memory too, and so can fail. TryReplaceAsync repeats the drop before it reloads.
        }
        finally
        {
            _loading.Release();
        }
    }

    // Frees the in-memory state of all shards. The caller holds _loading. The first shard's retry schedule decides when all shards are
    // reloaded, so it is told how much memory they need together.
    private async Task DropAsync(Exception cause)
    {
        _isLoaded = false;
        foreach (var shard in Shards)
        {
            await shard.DropAsync(cause);
        }

        Shards[0].Reopening.RaiseStateBytes(Shards.Sum(shard => shard.Chain.Counted?.NeededBytes ?? 0));
    }

    // Waits until a shard runs out of memory, and then throws. The index is written in the background, so an idle replication loop would
    // not otherwise notice that the index has run out of memory.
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
