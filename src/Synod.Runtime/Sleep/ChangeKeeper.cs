namespace Synod.Runtime;

/// <summary>
/// Maintains the change rows, from which backups and read replicas learn which sleeping ledgers got new blocks (docs/internals/sleeping.md,
/// "Change rows"). It raises the store format for timers and change rows, writes the <see cref="ChangesNote"/>, and deletes old change
/// rows.
/// </summary>
/// <param name="watch">Has the rows and the clock.</param>
/// <param name="host">The service.</param>
internal sealed class ChangeKeeper(AlarmWatch watch, SleepHost host)
{
    /// <summary>
    /// An existing store's format is raised for timers only when it has more ledgers than this. So a small service can still be rolled back
    /// to an older version.
    /// </summary>
    public const int MaxLedgersWithoutTimers = 5_000;

    // Change rows are kept a day longer than readers may look back, which allows for the readers' overlap and for clock differences.
    private static readonly TimeSpan KeptFor = ChangedLedgers.MaxAge + TimeSpan.FromDays(1);
    private static readonly TimeSpan PrunePeriod = TimeSpan.FromHours(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private DateTimeOffset _prunedAt;
    private bool _isPruneUnfinished;

    /// <summary>
    /// True if this process should delete the old change rows now. The ledger directory's leader does so each hour. After a failure it
    /// retries each minute, even if it is no longer the leader.
    /// </summary>
    public bool IsPruneDue => _isPruneUnfinished ? SincePrune >= RetryPause : SincePrune >= PrunePeriod && host.Leads(ShardKey.Directory);

    private TimeSpan SincePrune => (watch.Time.GetUtcNow() - _prunedAt).Duration();

    /// <summary>
    /// Raises the store format for timers if that is due and possible. Once the store has that format, it makes sure that the
    /// <see cref="ChangesNote"/> is valid for the current acceptors.
    /// </summary>
    public async Task KeepAsync(CancellationToken stop)
    {
        if (!await TryRaiseFormatAsync(stop) || !(watch.IsStoreNew || host.Leads(ShardKey.Directory)))
        {
            return;
        }

        var note = await watch.Rows.ReadNoteAsync<ChangesNote>(ChangesNote.Name, stop);

        // Read the acceptor set before the clock, so that the record's time is after the end of the change that led to this set.
        var fresh = ChangesNote.For(watch.Store, from: 0);
        var now = watch.Time.GetUtcNow();

        // Replace a record whose time is in the future. A wrong clock wrote it, and readers would not use the change rows until that time.
        var isSound = note?.IsFor(watch.Store) == true && note.From <= Timestamp.From(now + ChangedLedgers.Overlap).Microseconds;
        if (!isSound && fresh.IsFor(watch.Store))
        {
            var from = watch.IsStoreNew && note is null ? 0 : Timestamp.From(now).Microseconds;
            await watch.Rows.WriteNoteAsync(ChangesNote.Name, fresh with { From = from }, stop);
        }

        watch.IsStoreNew = false;
    }

    /// <summary>Deletes the change rows that no reader asks for any more.</summary>
    public async Task PruneAsync(CancellationToken stop)
    {
        _prunedAt = watch.Time.GetUtcNow();
        _isPruneUnfinished = true;
        var before = Timestamp.From(_prunedAt - KeptFor);
        while (await watch.Rows.DeleteChangesAsync(before, stop) > 0)
        {
            // Advance the record's start time past the deleted rows. If this clock is days ahead, readers still need those rows, and the
            // record then makes them read all heads instead.
            if (await watch.Rows.ReadNoteAsync<ChangesNote>(ChangesNote.Name, stop) is { } note && note.From < before.Microseconds)
            {
                await watch.Rows.WriteNoteAsync(ChangesNote.Name, note with { From = before.Microseconds }, stop);
            }
        }

        _isPruneUnfinished = false;
    }

    /// <returns>True if the store has the format for timers, and no running process is too old for that format.</returns>
    private async Task<bool> TryRaiseFormatAsync(CancellationToken stop)
    {
        if (host.Format is not { } gate)
        {
            return false;
        }

        var ledgers = host.ReadCensus()?.Count ?? 0;
        if (!watch.IsStoreNew && ledgers <= MaxLedgersWithoutTimers)
        {
            return await gate.HasAsync(StoreFeature.Timers.Format, stop);
        }

        try
        {
            await gate.RequireOnceAsync(StoreFeature.Timers, stop);
            return true;
        }
        catch (UpgradeIncompleteException)
        {
            // A process of an older version is running, and may let ledgers sleep without writing change rows. Until it is gone, leaders
            // store an alarm with a due time instead of a timer.
            if (ledgers > 0)
            {
                watch.IsStoreNew = false;
            }

            return false;
        }
    }
}
