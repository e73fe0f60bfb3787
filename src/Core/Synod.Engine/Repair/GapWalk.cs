using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Repair;

/// <summary>
/// Finds sleeping ledgers that may have votes missing but have no <see cref="GapNote"/>, and writes one for each. This affects ledgers that
/// fell asleep under version 1.7, or with a different set of acceptors. It first scans the stored heads of all ledgers. It then keeps
/// following the change rows, which record each ledger that falls asleep with new blocks: a leader in another process may learn of a new
/// set of acceptors only after the scan has passed its ledger, and until then it notes no gap for them.
/// </summary>
/// <param name="set">The sequence number of the store's current set of acceptors.</param>
/// <param name="rows">Reads which ledgers sleep (their heads) and which have grown (change rows), and stores the scan's progress.</param>
/// <param name="notes">Stores a <see cref="GapNote"/> for each ledger found.</param>
/// <param name="ledgerList">The shard of the list of ledgers, which this process leads.</param>
/// <param name="time">The clock. Its time is compared with the timestamps of the rows that record a ledger's growth.</param>
internal sealed class GapWalk(int set, StoreAlarms rows, GapNotes notes, Shard ledgerList, TimeProvider time)
{
    private const int LedgersAtOnce = 16;

    private static readonly TimeSpan IdleSavePeriod = TimeSpan.FromHours(1);

    private Progress? _progress;
    private DateTimeOffset _savedFrom;
    private TimeKey? _nextChange;

    /// <summary>
    /// True once the scan has checked all ledgers that have slept, and has reached the newest change row, which records a ledger's growth.
    /// </summary>
    public bool HasCaughtUp { get; private set; }

    /// <summary>True if more sleeping ledgers are waiting to be checked for missing votes.</summary>
    public bool HasMore => !HasCaughtUp || _nextChange is not null;

    /// <summary>Checks the next page of ledgers for possibly missing votes, and returns how many ledgers it checked.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public async Task<int> StepAsync(CancellationToken stop)
    {
        var now = time.GetUtcNow();
        _progress ??= await rows.ReadNoteAsync<Progress>(Progress.Name, stop);
        if (_progress?.Store != notes.StoreId || _progress.Set != set
            || _progress.ChangesFrom > now || now - _progress.ChangesFrom > ChangeRow.MaxAge)
        {
            _progress = new Progress(notes.StoreId, set, After: null, HasPassedHeads: false, now - ChangeRow.Overlap);
            _nextChange = null;
            HasCaughtUp = false;
        }

        return _progress.HasPassedHeads
            ? await FollowChangesAsync(_progress, now - ChangeRow.Overlap, stop)
            : await WalkHeadsAsync(_progress, stop);
    }

    private async Task<int> WalkHeadsAsync(Progress progress, CancellationToken stop)
    {
        var heads = await rows.ReadHeadsAsync(LedgerName.TryParse(progress.After, out var after) ? after : null, stop);
        await Workers.RunAsync(heads, LedgersAtOnce, head => NoteGapAsync(head, stop), stop);
        await SaveAsync(progress with { After = heads.LastOrDefault()?.Ledger.Value, HasPassedHeads = heads.Length == 0 }, stop);
        return heads.Length;
    }

    // Checks the next page of change rows, each of which names a ledger that fell asleep with new blocks. All rows older than "settled" are
    // already written. After the first pass, newer rows are left until they are that old, so that most rows are handled only once.
    private async Task<int> FollowChangesAsync(Progress progress, DateTimeOffset settled, CancellationToken stop)
    {
        var page = await rows.ReadChangesAsync(_nextChange ?? new TimeKey(Timestamp.From(progress.ChangesFrom)), stop);
        SleepingHead[] heads = [.. page.Rows.Where(row => !HasCaughtUp || row.At < Timestamp.From(settled)).Select(row => row.Head)];
        await Workers.RunAsync(heads, LedgersAtOnce, head => NoteGapAsync(head, stop), stop);
        _nextChange = heads.Length == page.Rows.Count ? page.Next : null;
        if (_nextChange is not null)
        {
            return heads.Length;
        }

        _progress = progress with { ChangesFrom = settled };
        HasCaughtUp = true;
        if (heads.Length > 0 || settled - _savedFrom >= IdleSavePeriod)
        {
            await SaveAsync(_progress, stop);
        }

        return heads.Length;
    }

    /// <returns>True if the ledger may have votes missing, and a <see cref="GapNote"/> was written for it.</returns>
    private async Task<bool> NoteGapAsync(SleepingHead seen, CancellationToken stop)
    {
        if (ledgerList.FindListed(seen.Ledger) is not { IsDeleted: false })
        {
            return false;
        }

        var votes = new VerifiedVotes();
        await notes.LoadAsync(new ShardKey(seen.Ledger, 0), votes, stop);

        // Take the height from the ledger's stored head, its newest block when it fell asleep. The height in "seen" may come from a row
        // that is left from before a restore, when the chain was longer.
        if (notes.IsWhole(votes, seen.Height) || await rows.FindHeadAsync(seen.Ledger, stop) is not { } head)
        {
            return false;
        }

        await notes.AddGapAsync(head, stop);
        return true;
    }

    private async Task SaveAsync(Progress progress, CancellationToken stop)
    {
        await rows.WriteNoteAsync(Progress.Name, progress, stop);
        _progress = progress;
        _savedFrom = progress.ChangesFrom;
    }

    /// <summary>The saved progress of the scan.</summary>
    /// <param name="Store">The store's id in hex.</param>
    /// <param name="Set">The number of the set of acceptors that the scan is for. Another set starts a new scan.</param>
    /// <param name="After">The name of the last ledger that was checked; null for none.</param>
    /// <param name="HasPassedHeads">True once the first scan, over the stored heads (newest blocks) of all ledgers, has ended.</param>
    /// <param name="ChangesFrom">The time from which the change rows, which record that a ledger has grown, have yet to be checked.</param>
    private sealed record Progress(string Store, int Set, string? After, bool HasPassedHeads, DateTimeOffset ChangesFrom)
    {
        public const string Name = "walk";
    }
}
