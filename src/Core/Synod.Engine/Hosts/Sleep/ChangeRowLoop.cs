namespace Synod.Engine.Hosts;

/// <summary>
/// Maintains the change rows, from which backups and read replicas learn which sleeping ledgers got new blocks (docs/internals/sleeping.md,
/// "Change rows"). It records in the <see cref="ChangesNote"/> since when the change rows are complete, and deletes old change rows.
/// </summary>
/// <param name="watch">Has the rows and the clock.</param>
/// <param name="host">The service.</param>
internal sealed class ChangeRowLoop(AlarmWatch watch, SleepHost host)
{
    // Change rows, which record that a ledger got blocks, are kept a day longer than readers may look back, which allows for the readers'
    // safety margin and for clock differences.
    private static readonly TimeSpan KeptFor = ChangedLedgers.MaxAge + TimeSpan.FromDays(1);
    private static readonly TimeSpan PrunePeriod = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private DateTimeOffset _prunedAt;
    private bool _isPruneUnfinished;

    /// <summary>
    /// True if this process should delete the old change rows (the records of which ledgers got blocks) now. The ledger list's leader does
    /// so each hour. After a failure it retries each minute, even if it is no longer the leader.
    /// </summary>
    public bool IsPruneDue => _isPruneUnfinished ? SincePrune >= RetryPause : SincePrune >= PrunePeriod && host.Leads(ShardKey.Directory);

    private TimeSpan SincePrune => (watch.Time.GetUtcNow() - _prunedAt).Duration();

    /// <summary>
    /// Keeps the <see cref="ChangesNote"/> valid for the current acceptors. That record says since when the store has a complete list of
    /// the ledgers that got blocks.
    /// </summary>
    public async Task KeepAsync(CancellationToken stop)
    {
        if (!watch.IsStoreNew && !host.Leads(ShardKey.Directory))
        {
            return;
        }

        var note = await watch.Rows.ReadNoteAsync<ChangesNote>(ChangesNote.Name, stop);

        // Read the current set of acceptors first, and the clock second. The time in the record is then later than the end of the change of
        // acceptors that led to this set.
        var fresh = ChangesNote.For(watch.Store, from: 0);
        var now = watch.Time.GetUtcNow();

        // The record says from which time the list of changed ledgers is complete. Replace it if that time is in the future: a wrong clock
        // wrote it, and readers would not use the list until then.
        var isSound = note?.IsFor(watch.Store) == true && note.From <= Timestamp.From(now + ChangedLedgers.Overlap).Microseconds;
        if (!isSound && fresh.IsFor(watch.Store))
        {
            var from = watch.IsStoreNew && note is null ? 0 : Timestamp.From(now).Microseconds;
            await watch.Rows.WriteNoteAsync(ChangesNote.Name, fresh with { From = from }, stop);
        }

        watch.IsStoreNew = false;
    }

    /// <summary>Deletes the change rows (the records of which ledgers got blocks) that are too old for any reader to ask for.</summary>
    public async Task PruneAsync(CancellationToken stop)
    {
        _prunedAt = watch.Time.GetUtcNow();
        _isPruneUnfinished = true;
        var before = Timestamp.From(_prunedAt - KeptFor);
        while (await watch.Rows.DeleteChangesAsync(before, stop) > 0)
        {
            // Record that the change rows, which list the ledgers that got blocks, are now complete only from the cutoff on. This matters
            // if this clock is days ahead, so that readers still need the deleted rows. The record then makes them check every ledger
            // instead.
            if (await watch.Rows.ReadNoteAsync<ChangesNote>(ChangesNote.Name, stop) is { } note && note.From < before.Microseconds)
            {
                await watch.Rows.WriteNoteAsync(ChangesNote.Name, note with { From = before.Microseconds }, stop);
            }
        }

        _isPruneUnfinished = false;
    }
}
