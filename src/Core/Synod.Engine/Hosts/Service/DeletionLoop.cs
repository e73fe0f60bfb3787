using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// The background loop that finishes ledger deletions (docs/internals/deletion.md). A deletion takes several steps, and a crash may
/// interrupt any of them. So each step is first recorded in the ledger list, and this loop acts on those records. Every process closes the
/// shards of deleted ledgers, and drops their indexes and checkpoints. The ledger list's leader also completes interrupted steps, and
/// purges the blocks. All of this work is safe to repeat.
/// </summary>
/// <remarks>
/// Each round reads only the steps that are new. Two progress records, a <see cref="DeletionNote"/> in the store and a position in the
/// local index, let a restarted process skip the work for old steps.
/// </remarks>
/// <param name="steps">Carries out the steps of a deletion.</param>
/// <param name="read">
/// Returns the deletion steps after a position in the ledger list's log; null while this process has not loaded the ledger list.
/// </param>
/// <param name="leads">True while this process leads the ledger list.</param>
/// <param name="closeAsync">Closes this process's shards of a ledger.</param>
internal sealed class DeletionLoop(
    LedgerDeletions steps, DeletionPorts ports, Func<ulong, DeletionSteps?> read, Func<bool> leads, Func<LedgerName, Task> closeAsync)
{
    // A deleted ledger's data is dropped a second time a day later. One round does that for at most this many ledgers, because new deletion
    // steps wait meanwhile.
    private const int MaxRepeatsPerRound = 16;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    // The data of a deleted ledger is dropped a second time after this delay. A process that had not yet seen the deletion may have written
    // a snapshot or checkpoint after the first drop, and then crashed.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromDays(1);

    private readonly StoreAlarms? _rows =
        ports.Acceptors.KeepsAlarms ? new(ports.Acceptors, ports.Options.AcceptorTimeout, ports.Time) : null;

    private readonly string _store = ChangesNote.IdOf(ports.Acceptors);

    // Failures by ledger name. A failure to read or write this loop's saved progress is filed under the name of the ledger list.
    private readonly BackgroundFailures _failures = new(ports.Log);

    // Used by the loop only. _seen is the position in the ledger list's log up to which steps have been read. _pending has those steps that
    // this process has not finished, and _dropped has the ledgers whose data it has dropped.
    private readonly Dictionary<LedgerName, LedgerDeletion> _pending = [];
    private readonly HashSet<LedgerName> _dropped = [];
    private ulong _seen;
    private bool _isLeader;

    // Used by the loop only: its progress as saved in the store, the number of the set of acceptors that has that record, and its progress
    // as saved in the local index.
    private DeletionNote? _note;
    private int _noteSet;
    private ulong _notedInIndex;

    // How far deletions had been processed when this process first read the two progress records (in the store, and in the local index).
    // This process drops the data of every ledger that was deleted later, even if another process has already done so. The reason is that
    // this process may itself have written data for that ledger since.
    private (ulong Shared, ulong Index) _droppedBefore;

    // Used by one round of purges at a time.
    private readonly Dictionary<LedgerName, LedgerPurge> _purges = [];

    private volatile TaskCompletionSource? _wake;

    public IEnumerable<Trouble> Troubles => _failures.Troubles;

    /// <summary>Ends the pause before the next round.</summary>
    public void Wake() => _wake?.TrySetResult();

    /// <summary>Runs a round each second, or sooner after <see cref="Wake"/>, until it is stopped. It never throws.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var purging = Task.CompletedTask;
        while (!stop.IsCancellationRequested)
        {
            var wake = _wake = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

            // Checked before the round: a purge that finishes during the round is still listed as due, and must not be started again.
            var mayPurge = purging.IsCompleted;
            var due = await RoundAsync(stop);

            // A purge may take hours, and must not hold up the other steps.
            if (mayPurge)
            {
                purging = PurgeAsync(due, stop);
            }

            using var pause = new CancellationTokenSource(Period, ports.Time);
            using var onTime = pause.Token.Register(Wake);
            using var onStop = stop.Register(Wake);
            await wake.Task;
        }

        await purging;
    }

    /// <returns>The deletions whose blocks this process must purge.</returns>
    private async Task<List<LedgerDeletion>> RoundAsync(CancellationToken stop)
    {
        if (read(_seen) is not { } news)
        {
            return [];
        }

        if (_seen == 0 && news.Page.Count == 0)
        {
            // No deletion was ever begun, so there is no need to read the progress records.
            _note ??= new DeletionNote(_store, news.Origin);
            return [];
        }

        var isLeader = leads();
        if (news.Origin != _note?.Origin || isLeader != _isLeader)
        {
            await TryAsync(LedgerName.Directory, () => BeginAsync(news, isLeader, stop), stop);
            return [];
        }

        foreach (var deletion in news.Page)
        {
            _pending[deletion.Name] = deletion;
            _seen = deletion.Position;
        }

        var due = new List<LedgerDeletion>();
        foreach (var deletion in _pending.Values.OrderBy(one => one.Position).ToArray())
        {
            await AdvanceAsync(deletion, due, stop);
        }

        await TryAsync(LedgerName.Directory, () => SaveAsync(stop), stop);
        if (news.Page.Count == DeletionSteps.MaxPerPage)
        {
            Wake();
        }

        return due;
    }

    /// <summary>
    /// Reads the progress records, and restarts from the first deletion step. This is needed at the start, and in a new timeline (after a
    /// recovery with data loss), and after a change of leadership: a new leader must complete steps that it skipped while it was not the
    /// leader.
    /// </summary>
    private async Task BeginAsync(DeletionSteps news, bool isLeader, CancellationToken stop)
    {
        var origin = news.Origin;
        var set = ports.Acceptors.Plan.Set;
        var stored = _rows is null ? _note : await _rows.ReadNoteAsync<DeletionNote>(DeletionNote.Name, stop);

        // Ignore saved progress that is ahead of the leader's list of ledgers: it means that the store was restored to an older state. A
        // standby cannot conclude that, because its own list may just be behind.
        var isAhead = isLeader && stored?.Done >= news.Size;
        var note = stored?.Origin == origin && stored.Store == _store && !isAhead ? stored : new DeletionNote(_store, origin);
        if (origin != _note?.Origin || isAhead)
        {
            _dropped.Clear();
            _notedInIndex = ports.Index is IDropNote index ? await index.ReadDroppedAsync(origin, stop) : 0;
            _droppedBefore = (note.Done, ports.Index is ISharedIndex ? note.Done : _notedInIndex);
        }

        _note = note;
        _noteSet = set;
        _isLeader = isLeader;
        _seen = 0;
        _pending.Clear();
        Wake();
    }

    private async Task AdvanceAsync(LedgerDeletion deletion, List<LedgerDeletion> due, CancellationToken stop)
    {
        var (name, state, step) = deletion;
        if (deletion.IsDeleted && !_dropped.Contains(name) && !await TryAsync(name, () => CloseAndDropAsync(deletion, stop), stop))
        {
            return;
        }

        if (state == LedgerState.Purged || !_isLeader || (state < LedgerState.Ending && deletion.Position <= _note!.Done))
        {
            _failures.Clear(name);
            _pending.Remove(name);
        }
        else if (state == LedgerState.Deleted)
        {
            due.Add(deletion);
        }
        else if (await TryAsync(name, () => steps.CompleteAsync(name, new ShardStage(state, step), stop), stop)
            && state != LedgerState.Ending)
        {
            // A deletion in the state Ending stays pending until the ledger list shows the ledger as deleted.
            _pending.Remove(name);
        }
    }

    private async Task CloseAndDropAsync(LedgerDeletion deletion, CancellationToken stop)
    {
        await closeAsync(deletion.Name);
        await DropAsync(deletion, _droppedBefore, stop);
        _dropped.Add(deletion.Name);
    }

    private async Task DropAsync(LedgerDeletion deletion, (ulong Shared, ulong Index) doneUpTo, CancellationToken stop)
    {
        foreach (var shard in deletion.Ends.Select(end => end.Header.Shard))
        {
            if (deletion.Position > doneUpTo.Index)
            {
                await ports.Index.DropAsync(shard, stop);
            }

            if (deletion.Position > doneUpTo.Shared && ports.Checkpoints is { } checkpoints)
            {
                await checkpoints.DropAsync(shard, stop);
            }
        }
    }

    /// <summary>
    /// Saves this loop's progress, up to just before the first deletion step that is unfinished. The leader also drops the data of ledgers
    /// that were deleted earlier a second time, when that is due.
    /// </summary>
    private async Task SaveAsync(CancellationToken stop)
    {
        // Progress is saved past a deletion that only waits for its purge (the destruction of its blocks). The purge may wait for weeks,
        // and the ledger's state shows anyway that it is due.
        var done = _pending.Values.Where(one => !_dropped.Contains(one.Name)).Select(one => one.Position - 1).Append(_seen).Min();
        if (done > _notedInIndex && ports.Index is IDropNote index)
        {
            await index.NoteDroppedAsync(_note!.Origin, done, stop);
            _notedInIndex = done;
        }

        if (!_isLeader)
        {
            return;
        }

        // After a change of the acceptors the record is written again, because the new acceptors do not have it.
        var set = ports.Acceptors.Plan.Set;
        var note = _note! with { Done = Math.Max(done, _note.Done) };
        if (note.Repeated >= note.Marked && note.Done > note.Marked)
        {
            note = note with { Marked = note.Done, MarkedAt = ports.Time.GetUtcNow() };
        }

        if (note != _note || set != _noteSet)
        {
            await WriteAsync(note, set, stop);
        }

        // Deleted ledgers' data is dropped a second time after a delay. Duration() makes that due also if MarkedAt is far in the future,
        // which means that the clock was set back.
        if (note.Repeated < note.Marked && (ports.Time.GetUtcNow() - note.MarkedAt).Duration() >= RepeatAfter)
        {
            await RepeatDropsAsync(note, stop);
        }
    }

    private async Task RepeatDropsAsync(DeletionNote note, CancellationToken stop)
    {
        // Wait until this process has read the ledger list up to Marked. Otherwise it could miss deleted ledgers.
        if (_seen < note.Marked || read(note.Repeated) is not { } old)
        {
            return;
        }

        LedgerDeletion[] page = [.. old.Page.TakeWhile(one => one.Position <= note.Marked).Take(MaxRepeatsPerRound)];
        foreach (var deletion in page.Where(one => _dropped.Contains(one.Name)))
        {
            await DropAsync(deletion, doneUpTo: default, stop);
        }

        await WriteAsync(note with { Repeated = page.Length < MaxRepeatsPerRound ? note.Marked : page[^1].Position }, _noteSet, stop);
    }

    private async Task WriteAsync(DeletionNote note, int set, CancellationToken stop)
    {
        if (_rows is not null)
        {
            await _rows.WriteNoteAsync(DeletionNote.Name, note, stop);
        }

        _note = note;
        _noteSet = set;
    }

    private async Task PurgeAsync(List<LedgerDeletion> due, CancellationToken stop)
    {
        foreach (var deletion in due)
        {
            await TryAsync(deletion.Name, () => PurgeAsync(deletion, stop), stop);
        }
    }

    private async Task PurgeAsync(LedgerDeletion deletion, CancellationToken stop)
    {
        _purges.TryAdd(deletion.Name, new LedgerPurge(deletion, ports.Acceptors, ports.Options.AcceptorTimeout, ports.Time));
        await _purges[deletion.Name].RunAsync(stop);
        if (_rows is not null)
        {
            await _rows.DropAsync(deletion.Name, stop);
            await new GapNotes(ports.Acceptors, _rows).DropAsync(deletion.Name, stop);
        }

        await steps.TryWriteAsync(new ChangeLedgerState(deletion.Name, LedgerState.Purged, deletion.Step + 1), stop);
        _purges.Remove(deletion.Name);

        // Other ledgers may have become due meanwhile.
        Wake();
    }

    private async Task<bool> TryAsync(LedgerName ledger, Func<Task> work, CancellationToken stop)
    {
        try
        {
            stop.ThrowIfCancellationRequested();
            await work();
            _failures.Clear(ledger);
            return true;
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception e)
        {
            var stalled = ledger == LedgerName.Directory ? "The clean-up after deletions" : $"The deletion of the ledger '{ledger}'";
            _failures.Report(ledger, new Trouble(BackgroundWork.Deletion, $"{stalled} is stalled, and will be retried. {e.Message}"), e);
            return false;
        }
    }
}
