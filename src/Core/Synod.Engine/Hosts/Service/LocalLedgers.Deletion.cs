using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <content>The deletion of ledgers.</content>
public sealed partial class LocalLedgers
{
    private int _isDeletionLoopStarted;

    /// <inheritdoc/>
    protected override DeletionPorts DeletionPorts => _parts.DeletionPorts;

    // Starts the deletion loop on first use. Only this process writes the ledger list, so the loop has no work before the first deletion.
    internal override void WakeDeletions()
    {
        if (Interlocked.Exchange(ref _isDeletionLoopStarted, 1) == 0)
        {
            // The loop outlives the request that starts it. Suppress the execution context, so that the loop's entries are not attributed
            // to that request's author.
            using var flow = ExecutionContext.SuppressFlow();
            RunUntilDrain(BackgroundWork.Deletion, KeepAsync);
        }

        base.WakeDeletions();

        async Task KeepAsync(CancellationToken stop)
        {
            await Task.Yield();
            await KeepDeletionsAsync(_ledgerList.DeletionsAfter, stop);
        }
    }

    /// <inheritdoc/>
    protected override async Task CloseAsync(LedgerName ledger)
    {
        await _opening.WaitAsync();
        _ledgers.TryRemove(ledger, out var open);
        _opening.Release();
        if (open is null)
        {
            return;
        }

        using var end = open.End;
        end.Cancel();
        foreach (var shard in open.Shards)
        {
            _keepers.TryRemove(shard.Key, out _);
            shard.Drain();
        }

        await Task.WhenAll(open.Loops);
    }
}
