using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Runs the sweep, which wakes every ledger once (docs/internals/sleeping.md, "The sweep"). Stored rows (alarms and timers) say when a
/// sleeping ledger must be woken. After such rows are lost, after a recovery with data loss, or with a new signing key, a ledger may have
/// work that no row announces. Waking the ledger writes its rows again. Between sweeps, this class runs the weekly
/// <see cref="AlarmCheck"/>. Only the leader of the ledger list takes these steps.
/// </summary>
/// <param name="watch">Provides the sweep's progress record.</param>
/// <param name="ledgerList">The list of ledgers.</param>
/// <param name="visitAsync">Wakes a ledger by querying all its shards. It returns the reason for a failure, or null on success.</param>
internal sealed class LedgerSweep(
    AlarmWatch watch, IShard ledgerList, Func<LedgerName, VisitShard, CancellationToken, Task<string?>> visitAsync)
{
    private const int LedgersPerSecond = 200;

    // The most ids of damaged rows that the progress record lists. This keeps the record far below the size limit of Azure tables.
    private const int MaxDamageIds = 700;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromDays(7);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(5);

    // The progress record has the time of the newest block of any ledger, against which a restarted process checks its clock. The record is
    // rewritten when that time is this far behind.
    private static readonly TimeSpan NewestBlockMaxLag = TimeSpan.FromHours(1);

    private readonly AlarmCheck _check = new(watch, visitAsync);

    // The last progress record that this process has written, and the acceptor set that got it. The record is written again after a change
    // of the acceptors, because a change that version 1.7 carries out does not copy it.
    private (int Set, SweepNote Note)? _written;

    // For detecting a stall: how far another process has got with the sweep that wakes every ledger, and when this process first saw that
    // position. Null if no sweep is due.
    private (string? After, long Since)? _seen;

    // True if the ledgers that had failed to wake were just retried. Once only such ledgers are left, their retries alternate with steps of
    // the weekly check for lost rows.
    private bool _hasRetried;

    // How far VisitAheadAsync has got: the last ledger that it woke while the progress record had no room for more failed ledgers.
    private (SweepNote Note, string After)? _ahead;

    /// <summary>Why the sweep, which wakes every ledger once, could not wake some ledgers; null if none has failed.</summary>
    public string? Warning { get; private set; }

    /// <summary>
    /// Handles the next page of ledgers, either for the sweep that wakes every ledger once, or for the weekly check for lost rows.
    /// </summary>
    /// <param name="signer">The key and the origin that sign the ledger list now.</param>
    /// <param name="stop">Ends it at any point.</param>
    /// <returns>The time from the start of this step until the next step is due; null if there is nothing more to do now.</returns>
    public async Task<TimeSpan?> StepAsync(ShardSigner signer, CancellationToken stop)
    {
        var set = watch.Store.Plan.Set;
        var fresh = NewNote(signer.Origin, Convert.ToBase64String(signer.Key.Span));
        var known = watch.Sweep ?? (_written?.Set != set ? _written?.Note : null);
        var note = known?.IsOf(signer) == true ? known : fresh;
        if (note.IsDone)
        {
            Warning = null;
            return await StepBetweenSweepsAsync(note, set, stop);
        }

        if (note.HasPassedAll && _hasRetried)
        {
            // Reset first, so that a check that throws does not end the retries.
            _hasRetried = false;
            var pause = await StepBetweenSweepsAsync(note, set, stop);
            _hasRetried = pause is not null;
            return pause ?? TimeSpan.Zero;
        }

        // Save the progress record before waking any ledger. Once such a record exists, other processes can start without opening all
        // ledgers.
        if (ReferenceEquals(note, fresh))
        {
            if (known is null && _written is not null)
            {
                watch.Findings.AddLoss("The note of the sweep has vanished, and alarms may be lost with it. The sweep begins again.");
            }

            await WriteAsync(note, set, stop);
            _ahead = null;
        }

        // A ledger that fails to wake must not hold up the others, so it is added to Left and retried at the end. If Left is full, the
        // sweep's position stops advancing until retries have made room.
        var isFull = note.Left.Length >= LedgersPerSecond;
        var listed = isFull || note.HasPassedAll ? [] : await ListAsync(NameOf(note.After), LedgersPerSecond, stop);
        string[] page = [.. listed.Select(ledger => ledger.Name.Value)];
        if (page.Length > 0)
        {
            var failed = await VisitAsync(page, note.Key, stop);
            await AdvanceAsync(note, note with { After = page[^1], Left = [.. note.Left, .. failed] }, set, stop);
            return page.Length == LedgersPerSecond ? TimeSpan.FromSeconds(1) : TimeSpan.Zero;
        }

        var left = await VisitAsync(note.Left, note.Key, stop);
        await AdvanceAsync(note, note with { Left = left, HasPassedAll = !isFull, IsDone = !isFull && left.Length == 0 }, set, stop);
        _hasRetried = true;
        if (left.Length >= LedgersPerSecond)
        {
            return await VisitAheadAsync(note, stop);
        }

        return left.Length > 0 ? RetryPause : TimeSpan.Zero;
    }

    /// <summary>
    /// Starts a new sweep, which wakes every ledger once, if this process has found a damaged row that was not known when the last sweep
    /// began. Any process may call it.
    /// </summary>
    /// <remarks>It does nothing while a sweep is running. Otherwise widespread damage would restart the sweep again and again.</remarks>
    public async Task RestartForDamageAsync(CancellationToken stop)
    {
        if (watch.Sweep is { } done && done.HasEnded() && watch.Findings.DamageIds.Except(done.Damage).Any())
        {
            await AdvanceAsync(done, NewNote(done.Origin, done.Key), watch.Store.Plan.Set, stop);
        }
    }

    /// <summary>
    /// Returns a warning if a sweep (a pass that wakes every ledger once) is due but has not advanced for five minutes; otherwise null.
    /// Call it when this process is not running the sweep itself.
    /// </summary>
    public string? FindStall(ShardSigner? signer, TimeProvider time)
    {
        var note = watch.Sweep;
        if (signer is null || (note is not null && note.HasEnded() && note.IsOf(signer)))
        {
            _seen = null;
            return null;
        }

        if (_seen is null || _seen.Value.After != note?.After)
        {
            _seen = (note?.After, time.GetTimestamp());
        }

        return time.GetElapsedTime(_seen.Value.Since) >= MaxStall
            ? $"The sweep has not advanced for five minutes. Check that the silo that leads {ShardKey.Directory} has --sleep-after "
                + "(SleepAfter in .NET)."
            : null;
    }

    private static LedgerName? NameOf(string? text) => text is null ? null : LedgerName.Parse(text);

    private SweepNote NewNote(string origin, string key) => new(origin, key)
    {
        Damage = [.. watch.Findings.DamageIds.Union(watch.Sweep?.Damage ?? []).Take(MaxDamageIds)],
        CheckedAt = Timestamp.From(watch.Time.GetUtcNow()).Microseconds,
    };

    /// <summary>
    /// Does the work while no sweep (a pass that wakes every ledger once) is running: rewrites the progress record if it is outdated, and
    /// checks the next page of ledgers if the weekly check for lost rows is due.
    /// </summary>
    private async Task<TimeSpan?> StepBetweenSweepsAsync(SweepNote note, int set, CancellationToken stop)
    {
        _written ??= (set, note);
        var hasAged = watch.NewestBlock.ToDateTimeOffset() - new Timestamp(note.NewestBlock).ToDateTimeOffset() > NewestBlockMaxLag;
        if (hasAged || _written.Value.Set != set)
        {
            await AdvanceAsync(note, note, set, stop);
            return null;
        }

        // Duration() also makes the check due if the last one is far in the future, which means that the clock was set back.
        var now = watch.Time.GetUtcNow();
        if ((now - new Timestamp(note.CheckedAt).ToDateTimeOffset()).Duration() < CheckPeriod)
        {
            return null;
        }

        var page = await ListAsync(NameOf(note.CheckedAfter), StoreAlarms.HeadsPerPage, stop);
        await _check.RunAsync(NameOf(note.CheckedAfter), page, stop);
        if (page.Count < StoreAlarms.HeadsPerPage)
        {
            await AdvanceAsync(note, note with { CheckedAfter = null, CheckedAt = Timestamp.From(now).Microseconds }, set, stop);
            return null;
        }

        await AdvanceAsync(note, note with { CheckedAfter = page[^1].Name.Value }, set, stop);
        return TimeSpan.FromSeconds((double)page.Count / LedgersPerSecond);
    }

    /// <summary>
    /// Wakes the next page of ledgers although the progress record has no room for more failed ledgers, so that their timed work still
    /// runs.
    /// </summary>
    /// <remarks>
    /// The record's position does not advance, because the record asserts that every ledger before that position has woken unless it is
    /// listed as failed.
    /// </remarks>
    private async Task<TimeSpan> VisitAheadAsync(SweepNote note, CancellationToken stop)
    {
        var after = _ahead is { } ahead && ahead.Note.IsAt(note) ? ahead.After : note.After;
        string[] page = [.. (await ListAsync(NameOf(after), LedgersPerSecond, stop)).Select(ledger => ledger.Name.Value)];
        if (page.Length == 0)
        {
            return RetryPause;
        }

        var failed = await VisitAsync(page, note.Key, stop);
        _ahead = (note, page[^1]);
        return failed.Length < page.Length ? TimeSpan.FromSeconds(1) : RetryPause;
    }

    private async Task<IReadOnlyList<LedgerInfo>> ListAsync(LedgerName? after, int limit, CancellationToken stop)
    {
        await ledgerList.RunAsync(ConfirmLeadership.Instance, stop);
        return await ledgerList.RunAsync(new ListLedgers(limit, after), stop);
    }

    /// <returns>The ledgers that have failed.</returns>
    private async Task<string[]> VisitAsync(string[] ledgers, string key, CancellationToken stop)
    {
        var failures = await Workers.RunAsync(
            ledgers, SleepLoop.WakingsAtOnce, ledger => visitAsync(LedgerName.Parse(ledger), new VisitShard(key), stop), stop);
        if (failures.FirstOrDefault(failure => failure is not null) is { } first)
        {
            Warning = $"The sweep over all ledgers has failed for some, and will retry them. {first}";
        }

        return [.. ledgers.Where((_, i) => failures[i] is not null)];
    }

    /// <summary>
    /// Replaces the progress record <paramref name="from"/> with <paramref name="to"/>, provided that the store still has
    /// <paramref name="from"/>. Otherwise the next step continues from whatever the store has.
    /// </summary>
    private async Task AdvanceAsync(SweepNote from, SweepNote to, int set, CancellationToken stop)
    {
        // If the progress record has vanished, do not simply rewrite it. The wake-up rows of the ledgers visited so far have vanished with
        // it, so all ledgers must be woken again. The exception is a record that is missing only because a change of the acceptors did not
        // copy it.
        var stored = await watch.ReadSweepAsync(stop);
        var isForNewAcceptors = stored is null && _written is { } written && written.Set != set;
        if (isForNewAcceptors || stored?.IsAt(from) == true)
        {
            await WriteAsync(to, set, stop);
        }
        else
        {
            watch.Sweep = stored;
        }
    }

    private async Task WriteAsync(SweepNote note, int set, CancellationToken stop)
    {
        note = note with { NewestBlock = watch.NewestBlock.Microseconds };
        await watch.Rows.WriteNoteAsync(SweepNote.Name, note, stop);
        watch.Sweep = note;
        _written = (set, note);
    }
}
