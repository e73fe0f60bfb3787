using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Writes the rows that a restored store's ledgers would have written on falling asleep: each one's head (newest block) and timer (wake-up
/// time). Their timed work then need not wait for the <see cref="LedgerSweep"/>, which wakes every ledger. No process may be using the
/// store yet. It writes nothing if the store has no table for such rows.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="time">The clock for time-outs.</param>
internal sealed class RestoredSleep(IStoreAcceptors store, TimeProvider time)
{
    private readonly StoreAlarms _rows = new(store, StoreAlarms.ListTimeout, time) { Requests = new WorkCount() };

    /// <summary>Writes the head (newest block) and the timer (wake-up time) of a ledger of one shard. Calls may overlap.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task AddAsync(SleepingHead head, CancellationToken cancellationToken)
    {
        if (!store.KeepsAlarms)
        {
            return;
        }

        await _rows.RestoreAsync(head, cancellationToken);
    }

    /// <summary>
    /// Finishes the restore: writes a progress record that makes the service wake every ledger once, and waits for the writes to the slower
    /// acceptors.
    /// </summary>
    /// <param name="newestBlock">The time of the newest block of any ledger.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task EndAsync(Timestamp newestBlock, CancellationToken cancellationToken)
    {
        if (!store.KeepsAlarms)
        {
            return;
        }

        await _rows.WriteNoteAsync(SweepNote.Name, new SweepNote("", "") { NewestBlock = newestBlock.Microseconds }, cancellationToken);
        await _rows.Requests!.WhenIdleAsync();
    }
}
