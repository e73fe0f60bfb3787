namespace Synod.Runtime;

/// <summary>
/// Writes the rows that a restored store's ledgers would have written on falling asleep: each one's head (newest block) and timer (wake-up
/// time). Their timed work then need not wait for the <see cref="LedgerSweep"/>, which wakes every ledger. No process may be using the
/// store yet. It writes nothing if the store has no table for such rows, or if its format still allows versions that do not know sleep.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="format">The format that the store gets.</param>
/// <param name="time">The clock for time-outs.</param>
internal sealed class RestoredSleep(IStoreAcceptors store, int format, TimeProvider time)
{
    private readonly StoreAlarms _rows = new(store, StoreAlarms.ListTimeout, time) { Requests = new WorkCount() };

    /// <summary>
    /// True to store no wake-up times if the store format is too old for timer rows, instead of storing them in alarm rows. Timed work then
    /// waits for the sweep that wakes every ledger once.
    /// </summary>
    public bool SkipsDatedAlarms { get; init; }

    private bool IsPossible => store.KeepsAlarms && format >= StoreFormats.WithSleeping;

    /// <summary>Writes the head (newest block) and the timer (wake-up time) of a ledger of one shard. Calls may overlap.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task AddAsync(SleepingHead head, CancellationToken cancellationToken)
    {
        if (!IsPossible)
        {
            return;
        }

        var asTimer = format >= StoreFormats.WithTimers;
        var withAlarm = head.Due != Timestamp.Max && (asTimer || !SkipsDatedAlarms);
        await _rows.RestoreAsync(head, withAlarm, asTimer, cancellationToken);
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
        if (!IsPossible)
        {
            return;
        }

        await _rows.WriteNoteAsync(SweepNote.Name, new SweepNote("", "") { NewestBlock = newestBlock.Microseconds }, cancellationToken);
        await _rows.Requests!.WhenIdleAsync();
    }
}
