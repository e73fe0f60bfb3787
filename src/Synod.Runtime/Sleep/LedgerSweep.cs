namespace Synod.Runtime;

/// <summary>
/// Wakes each ledger once, after the store has lost alarms or has got a new timeline or signing key. Between two sweeps it takes the steps
/// of the weekly <see cref="AlarmCheck"/>. The directory's leader runs it.
/// </summary>
/// <param name="watch">Has the note of the progress.</param>
/// <param name="directory">The list of ledgers.</param>
/// <param name="visitAsync">Asks all shards of a ledger. It returns why that failed; null if it did not.</param>
internal sealed class LedgerSweep(
    AlarmWatch watch, IShard directory, Func<LedgerName, VisitShard, CancellationToken, Task<string?>> visitAsync)
{
    private const int LedgersPerSecond = 200;

    // Far below the size that a note may have in Azure tables.
    private const int MaxDamageIds = 700;

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromDays(7);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxStall = TimeSpan.FromMinutes(5);

    // After a restart, the clock is judged by a block that is at most this much older than the newest.
    private static readonly TimeSpan NotedEvery = TimeSpan.FromHours(1);

    private readonly AlarmCheck _check = new(watch, visitAsync);

    // The note is written again after a change of the acceptors, since a change by version 1.7 does not copy it.
    private (int Set, SweepNote Note)? _written;

    // The position of another process's sweep, and when it was first seen here; null if none is due.
    private (string? After, long Since)? _seen;

    // Once only failed ledgers are left, their retries take turns with the weekly check.
    private bool _hasRetried;

    // The last name that was visited beyond the position of a full note.
    private (SweepNote Note, string After)? _ahead;

    /// <summary>Why some ledgers are not swept; null if none has failed.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Takes the next step, if there is one.</summary>
    /// <param name="signer">The key and the origin that sign the directory now.</param>
    /// <param name="stop">Ends it at any point.</param>
    /// <returns>The pause between the start of this step and the next one; null if the sweep is done.</returns>
    public async Task<TimeSpan?> StepAsync(ShardSigner signer, CancellationToken stop)
    {
        var set = watch.Store.Plan.Set;
        var fresh = NewNote(signer.Origin, Convert.ToBase64String(signer.Key.Span));
        var known = watch.Sweep ?? (_written?.Set != set ? _written?.Note : null);
        var note = known?.IsOf(signer) == true ? known : fresh;
        if (note.IsDone)
        {
            Trouble = null;
            return await KeepDoneAsync(note, set, stop);
        }

        if (note.HasPassedAll && _hasRetried)
        {
            // Reset first, so that a check that throws does not end the retries.
            _hasRetried = false;
            var pause = await KeepDoneAsync(note, set, stop);
            _hasRetried = pause is not null;
            return pause ?? TimeSpan.Zero;
        }

        // The note comes first, since it lets other processes start without opening all ledgers.
        if (ReferenceEquals(note, fresh))
        {
            if (known is null && _written is not null)
            {
                watch.Findings.AddLoss("The note of the sweep has vanished, and alarms may be lost with it. The sweep begins again.");
            }

            await WriteAsync(note, set, stop);
            _ahead = null;
        }

        // A ledger that fails must not hold up the others. So it is tried again at the end, unless too many fail.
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

    /// <summary>Asks for a new sweep if this process has met damage that the last one did not know. Any process may call it.</summary>
    /// <remarks>A running sweep ends first. Otherwise widespread damage would set it back again and again.</remarks>
    public async Task RestartForDamageAsync(CancellationToken stop)
    {
        if (watch.Sweep is { } done && done.HasEnded() && watch.Findings.DamageIds.Except(done.Damage).Any())
        {
            await AdvanceAsync(done, NewNote(done.Origin, done.Key), watch.Store.Plan.Set, stop);
        }
    }

    /// <summary>While this process takes no step: a warning if a sweep is due and does not advance; otherwise null.</summary>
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

    /// <summary>Renews the note of a sweep that has ended, and checks the next page of ledgers if the weekly check is due.</summary>
    private async Task<TimeSpan?> KeepDoneAsync(SweepNote note, int set, CancellationToken stop)
    {
        _written ??= (set, note);
        var hasAged = watch.NewestBlock.ToDateTimeOffset() - new Timestamp(note.NewestBlock).ToDateTimeOffset() > NotedEvery;
        if (hasAged || _written.Value.Set != set)
        {
            await AdvanceAsync(note, note, set, stop);
            return null;
        }

        // A check from the future is due too: the clock was set back.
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

    /// <summary>Wakes a page of the ledgers beyond a note that has no room for more failures, so that their timed work runs.</summary>
    /// <remarks>The note keeps its position, since it vouches for each earlier ledger that it does not list.</remarks>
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
        await directory.ConfirmAsync(stop);
        return await directory.AskAsync(new ListLedgers(limit, after), stop);
    }

    /// <returns>The ledgers that have failed.</returns>
    private async Task<string[]> VisitAsync(string[] ledgers, string key, CancellationToken stop)
    {
        var failures = await Workers.RunAsync(
            ledgers, SleepKeeper.WakingsAtOnce, ledger => visitAsync(LedgerName.Parse(ledger), new VisitShard(key), stop), stop);
        if (failures.FirstOrDefault(failure => failure is not null) is { } first)
        {
            Trouble = $"The sweep over all ledgers has failed for some, and will retry them. {first}";
        }

        return [.. ledgers.Where((_, i) => failures[i] is not null)];
    }

    /// <summary>Replaces a note, unless the store has another one or none. The next step then starts from that.</summary>
    private async Task AdvanceAsync(SweepNote from, SweepNote to, int set, CancellationToken stop)
    {
        // If the note has vanished, so have the alarms of the ledgers that it covers.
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
