using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Replicas;

/// <content>
/// How a read replica handles deleted ledgers. It stops replicating a ledger, and destroys its data, only once its own verified copy of the
/// list of ledgers records the deletion. A source's unsigned response that a ledger is deleted is never enough.
/// </content>
public sealed partial class ReadReplica
{
    private const int MaxEndingAtOnce = 16;

    private static readonly TimeSpan PurgePause = TimeSpan.FromSeconds(5);

    // Deleted ledgers that this replica has not purged. They still answer reads, but are no longer replicated.
    private readonly ConcurrentDictionary<LedgerName, ReplicaLedger> _kept = new();
    private readonly BackgroundFailures _deletionFailures;

    /// <summary>The deleted ledgers whose data this read replica still keeps.</summary>
    public IReadOnlyList<LedgerName> KeptDeleted => [.. _kept.Keys.OrderBy(name => name.Value, StringComparer.Ordinal)];

    private bool KeepsDeleted => _ports.KeepsDeleted || Witness is not null;

    private ulong PurgedUpTo => _rows.Note?.Purged ?? 0;

    internal override IReadOnlyList<LedgerName> Kept => KeptDeleted;

    /// <summary>
    /// Purges all deleted ledgers from this replica, even those kept as evidence of a fork, before the replica is promoted to a server.
    /// <see cref="RunAsync"/> must not be running.
    /// </summary>
    /// <exception cref="StoreException">The purge failed, and some of the data may be left.</exception>
    public async Task PurgeKeptAsync()
    {
        foreach (var info in ListDeleted(List.Deletions.Values))
        {
            if (_kept.TryGetValue(info.Name, out var kept))
            {
                await kept.EndAsync();
            }

            Close(info.Name);
            if (new ReplicaDeletion(info.Deletion!, _ports) is var copy && !await copy.IsGoneAsync())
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

    /// <returns>
    /// Why the deleted ledger cannot be loaded; null if it was loaded, or there is nothing to load. Such a fault does not prevent a purge,
    /// which needs only the stored slots.
    /// </returns>
    private async ValueTask<string?> LoadDeletedAsync(LedgerInfo info)
    {
        var copy = new ReplicaDeletion(info.Deletion!, _ports);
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

    /// <summary>
    /// Watches the replicated list of ledgers until it is stopped. For each newly deleted ledger, it stops the replication, and destroys or
    /// keeps the ledger's data.
    /// </summary>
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

    /// <summary>
    /// Waits until the deletions up to a position in the chain of the list of ledgers have been handled. It then saves that position, so
    /// that later starts need not check the purged ledgers again.
    /// </summary>
    private async Task NotePurgedAsync(Task[] work, ulong position, CancellationToken stop)
    {
        await Task.WhenAll(work);

        // Save nothing after a stop, which leaves the work unfinished. Also save nothing unless this replica closes idle ledgers, because
        // the next start takes any progress record to mean that the source's ledgers sleep.
        if (stop.IsCancellationRequested || !_closesCopies)
        {
            return;
        }

        // Save a position before the deletion record of every ledger whose data this replica keeps, because each start must load those
        // ledgers.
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

    /// <summary>Stops replicating a deleted ledger, and then keeps or destroys this replica's data of it. It never throws.</summary>
    private async Task EndDeletedAsync(LedgerInfo info, CancellationToken stop)
    {
        await _open.RemoveAsync(info.Name, ledger => _kept[info.Name] = ledger);
        if (_kept.TryGetValue(info.Name, out var kept))
        {
            await kept.HaltAsync();
        }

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
                // The next start of the replica finishes the deletion.
            }
            catch (Exception e)
            {
                var failure = $"The deletion of the ledger '{info.Name}' is stalled in this read replica, and will be retried. {e.Message}";
                _deletionFailures.Report(info.Name, new Trouble(BackgroundWork.Deletion, failure) { Cause = "failed" }, e);
            }
        }
    }

    /// <summary>
    /// Purges a deleted ledger from this replica, unless the replica keeps deleted ledgers or the ledger's blocks are evidence of a fork.
    /// </summary>
    /// <returns>A warning if the ledger's data is kept, but lacks entries or cannot be read.</returns>
    private async Task<string?> SettleAsync(LedgerInfo info, CancellationToken stop)
    {
        // Load the ledger first, since it may have been closed for being idle.
        var fault = await LoadDeletedAsync(info);
        await _rows.DropAsync(info.Name);
        var copy = new ReplicaDeletion(info.Deletion!, _ports);
        var ledger = _kept.GetValueOrDefault(info.Name);
        if (ledger is not null)
        {
            await ledger.EndAsync();
        }

        // A ledger that an earlier start has recorded as evidence of a fork is not purged, even if damage now hides the contradiction.
        var isEvidence = ledger is not null && Evidence.Any(copy.IsNamedIn);
        if (await copy.IsGoneAsync())
        {
            Close(info.Name);
        }
        else if (ledger is not null && await copy.FindContradictionAsync() is { } evidence)
        {
            LogContradiction(_log, evidence, info.Name);
            if (!isEvidence)
            {
                await _ports.Notes.KeepEvidenceAsync(evidence);
            }
        }
        else if (fault is not null && (KeepsDeleted || isEvidence))
        {
            return $"The copy of the deleted ledger '{info.Name}' is kept, and cannot be read. {fault}";
        }
        else if (ledger is not null && KeepsDeleted)
        {
            // Do not warn if only a shard's very last entry is missing. The source serves that entry only for a moment, and it says no more
            // than the record of the deletion in the list of ledgers.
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
            ReplicaRole.Of(shard).Close();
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
