namespace Synod.Runtime;

/// <summary>
/// Writes the heads and timers of a restored store's ledgers as if those had fallen asleep, so that their timed work need not wait for the
/// <see cref="LedgerSweep"/>. No process may be using the store yet. It writes nothing if the store keeps no alarms, or if its format still
/// allows versions that do not know alarms.
/// </summary>
/// <param name="store">The acceptors.</param>
/// <param name="format">The format that the store gets.</param>
/// <param name="time">The clock for time-outs.</param>
internal sealed class RestoredSleep(IStoreAcceptors store, int format, TimeProvider time)
{
    private readonly StoreAlarms _rows = new(store, StoreAlarms.ListTimeout, time) { Requests = new WorkCount() };

    /// <summary>
    /// True to write no alarms with due times if the store format is too old for timers. Timed work then waits for the sweep.
    /// </summary>
    public bool SkipsDatedAlarms { get; init; }

    private bool IsPossible => store.KeepsAlarms && format >= StoreFormats.WithSleeping;

    /// <summary>Writes the head and the timer of a ledger of one shard. Calls may overlap.</summary>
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
    /// Finishes the restore: writes a progress record that makes a new sweep begin, and waits for the writes to the slower acceptors.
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
