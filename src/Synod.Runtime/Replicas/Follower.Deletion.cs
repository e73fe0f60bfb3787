using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Synod.Runtime;

/// <content>Deleted ledgers. Only a tombstone in the verified directory ends a copy, never the answer of a source.</content>
public sealed partial class Follower
{
    private const int MaxEndingAtOnce = 16;

    private static readonly TimeSpan PurgePause = TimeSpan.FromSeconds(5);

    // The copies that still answer reads, and are not followed any more.
    private readonly ConcurrentDictionary<LedgerName, FollowedLedger> _kept = new();
    private readonly RoundFailures _deletionFailures;

    /// <summary>The deleted ledgers whose copies it still has.</summary>
    public IReadOnlyList<LedgerName> KeptDeleted => [.. _kept.Keys.OrderBy(name => name.Value, StringComparer.Ordinal)];

    private bool KeepsDeleted => _ports.KeepsDeleted || Witness is not null;

    private ulong PurgedUpTo => _rows.Note?.Purged ?? 0;

    private protected override IReadOnlyList<LedgerName> Kept => KeptDeleted;

    /// <summary>
    /// For a promotion: purges all copies of deleted ledgers, even those that are evidence. The read replica must not run.
    /// </summary>
    /// <exception cref="StoreException">Some may be left.</exception>
    public async Task PurgeKeptAsync()
    {
        foreach (var info in ListDeleted(List.Deletions.Values))
        {
            await (_kept.GetValueOrDefault(info.Name)?.EndAsync() ?? Task.CompletedTask);
            Close(info.Name);
            if (new DeletedCopy(info.Deletion!, _ports) is var copy && !await copy.IsGoneAsync())
            {
                await copy.PurgeAsync(CancellationToken.None);
            }
        }
    }

    private LedgerInfo[] ListDeleted(IEnumerable<LedgerDeletion> deletions) =>
    [
        .. deletions.Where(deletion => deletion.IsDeleted).OrderBy(deletion => deletion.Name.Value, StringComparer.Ordinal)
            .Select(deletion => List.FindListed(deletion.Name)!),
    ];

    private async Task LoadDeletedAsync()
    {
        var isPurged = List.Deletions.Values.Where(one => one.IsDeleted).ToLookup(one => one.Position <= PurgedUpTo);
        foreach (var deletion in isPurged[true])
        {
            NoteTombstone(deletion.Name);
        }

        foreach (var info in ListDeleted(isPurged[false]))
        {
            await LoadDeletedAsync(info);
        }
    }

    /// <returns>The reason if there is a copy, and it cannot be read. A purge needs only its votes.</returns>
    private async ValueTask<string?> LoadDeletedAsync(LedgerInfo info)
    {
        var copy = new DeletedCopy(info.Deletion!, _ports);
        if (await copy.IsGoneAsync() || await copy.IsBrokenAsync())
        {
            return null;
        }

        var ledger = _kept.GetOrAdd(info.Name, _ => _make(info));
        try
        {
            await ledger.LoadAsync();
            return null;
        }
        catch (Exception e) when (ledger.IsOwnFault(e))
        {
            ledger.NoteUnreadable(e);
            return e.Message;
        }
    }

    /// <summary>Ends the copy of each ledger whose tombstone arrives, until it is stopped.</summary>
    private async Task EndDeletedAsync(CancellationToken stop)
    {
        var begun = new HashSet<LedgerName>();
        var ending = new List<Task>();
        var noting = Task.CompletedTask;
        var seen = PurgedUpTo;
        try
        {
            while (true)
            {
                var (size, changed) = List.Read(state => (state.TreeSize, state.DeletionsAfter(seen).ToArray()));
                LedgerDeletion[] tombstones = [.. changed.Where(one => one.IsDeleted && !begun.Contains(one.Name))];
                foreach (var info in ListDeleted(tombstones))
                {
                    if (ending.Count == MaxEndingAtOnce)
                    {
                        ending.Remove(await Task.WhenAny(ending));
                    }

                    stop.ThrowIfCancellationRequested();
                    begun.Add(info.Name);
                    ending.Add(EndDeletedAsync(info, stop));
                }

                if (tombstones is [.., var last])
                {
                    noting = NotePurgedAsync([noting, .. ending], last.Position, stop);
                }

                seen = Math.Max(size, 1) - 1;
                await List.Chain.GrowthAsync(size, Timeout.InfiniteTimeSpan, _ports.Time, stop);
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll([noting, .. ending]);
        }
    }

    /// <summary>Waits for the work on the tombstones up to a position, and then spares later starts the copies that are gone.</summary>
    private async Task NotePurgedAsync(Task[] work, ulong position, CancellationToken stop)
    {
        await Task.WhenAll(work);

        // A stop ends the work unfinished. A note would tell the next start that ledgers sleep.
        if (stop.IsCancellationRequested || !_closesCopies)
        {
            return;
        }

        // Each start loads the copies that are kept.
        var purged = List.Read(state => _kept.Keys.Select(name => state.DeletionOf(name).Position - 1).Append(position).Min());
        try
        {
            await _rows.ChangeNoteAsync(note => note with { Purged = purged });
        }
        catch (StoreException e)
        {
            LogPurgesNotNoted(_log, e.Message);
        }
    }

    /// <summary>Ends the copying of a deleted ledger, and then keeps or purges its copy. It never throws.</summary>
    private async Task EndDeletedAsync(LedgerInfo info, CancellationToken stop)
    {
        await _open.RemoveAsync(info.Name, ledger => _kept[info.Name] = ledger);
        await (_kept.GetValueOrDefault(info.Name)?.HaltAsync() ?? Task.CompletedTask);
        for (var pause = TimeSpan.Zero; !stop.IsCancellationRequested; pause = PurgePause)
        {
            try
            {
                await Task.Delay(pause, _ports.Time, stop);
                var warning = await SettleAsync(info, stop);
                _deletionFailures.Clear(info.Name);
                if (warning is not null)
                {
                    _deletionFailures.Report(info.Name, new Trouble(BackgroundWork.Deletion, warning) { Cause = "incomplete" });
                }

                return;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The next start goes on.
            }
            catch (Exception e)
            {
                var failure = $"The deletion of the ledger '{info.Name}' is stalled in this read replica, and will be retried. {e.Message}";
                _deletionFailures.Report(info.Name, new Trouble(BackgroundWork.Deletion, failure) { Cause = "failed" }, e);
            }
        }
    }

    /// <returns>A warning if the copy is kept, and lacks entries or cannot be read.</returns>
    private async Task<string?> SettleAsync(LedgerInfo info, CancellationToken stop)
    {
        // The copy may have been closed.
        var fault = await LoadDeletedAsync(info);
        await _rows.DropAsync(info.Name);
        var copy = new DeletedCopy(info.Deletion!, _ports);
        var ledger = _kept.GetValueOrDefault(info.Name);
        await (ledger?.EndAsync() ?? Task.CompletedTask);

        // Evidence is never purged, although damage may hide the contradiction that an earlier start has found.
        var isEvidence = ledger is not null && Evidence.Any(copy.IsNamedIn);
        if (await copy.IsGoneAsync())
        {
            Close(info.Name);
        }
        else if (ledger is not null && await copy.FindContradictionAsync() is { } evidence)
        {
            LogContradiction(_log, evidence, info.Name);
            await (isEvidence ? default : _ports.Notes.KeepEvidenceAsync(evidence));
        }
        else if (fault is not null && (KeepsDeleted || isEvidence))
        {
            return $"The copy of the deleted ledger '{info.Name}' is kept, and cannot be read. {fault}";
        }
        else if (ledger is not null && KeepsDeleted)
        {
            // The service serves a shard's last entry only for a moment, and that entry says no more than the tombstone.
            var lacking = ledger.Shards.Zip(info.Deletion!.Ends, (shard, end) => (end.Header.TreeSize, Own: shard.Read(s => s.TreeSize)));
            return lacking.Any(one => one.Own + 1 < one.TreeSize)
                ? $"The copy of the deleted ledger '{info.Name}' is kept, and lacks its last entries. Erasures may be among them: "
                    + "repeat those with 'synod erase' at this replica."
                : null;
        }
        else if (!isEvidence)
        {
            Close(info.Name);
            await copy.PurgeAsync(stop);
            LogPurged(_log, info.Name);
        }

        return null;
    }

    private void Close(LedgerName name)
    {
        NoteTombstone(name);
        foreach (var shard in _kept.TryRemove(name, out var ledger) ? ledger.Shards : [])
        {
            CopyRole.Of(shard).Close();
        }
    }

    /// <seealso href="docs/operate/runbooks.md#a-read-replica-cannot-keep-up"/>
    [LoggerMessage(
        EventId = 2405, Level = LogLevel.Warning,
        Message = "The purges of some copies were not noted, so the next start checks them again: {Reason}")]
    private static partial void LogPurgesNotNoted(ILogger log, string reason);

    [LoggerMessage(EventId = 2406, Level = LogLevel.Information, Message = "The copy of the deleted ledger {Ledger} is purged.")]
    private static partial void LogPurged(ILogger log, LedgerName ledger);

    /// <summary>A ledger's deletion contradicts its copy, which is kept as evidence.</summary>
    /// <seealso href="docs/operate/followers.md#detect-a-forked-history"/>
    [LoggerMessage(EventId = 2407, Level = LogLevel.Error, Message = "{Evidence}")]
    private static partial void LogContradiction(ILogger log, Discrepancy evidence, LedgerName Ledger);
}
