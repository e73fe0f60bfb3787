using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Replicas;

/// <summary>
/// Finds out which sleeping ledgers have changed at one source, and queues a <see cref="HeadHint"/> for each (docs/operate/followers.md,
/// "Sleeping ledgers"). Each minute it asks the source for the heads (newest blocks) that have changed since its last position. It scans
/// the heads of all ledgers only at first, in a new timeline, weekly, or if the source cannot list its changes.
/// </summary>
internal sealed class SourceChanges(IBlockSource source, SourceWatch watch, HintQueue hints, ChangesHost host)
{
    // After this many consecutive failures to read the source's list of changed ledgers, fall back to a paged scan of all ledgers. The
    // changes may be too many for one response.
    private const int MaxFailures = 3;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    // Requests for changes reach back this much further, because the clocks of the source's processes may differ. The weekly scan of all
    // heads finds the changes that a larger skew hides.
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    // If the source cannot list all its changes, scan the newest blocks of all ledgers at least this often. A block that was committed long
    // after its timestamp shows up only in such a scan.
    private static readonly TimeSpan MaxIncomplete = TimeSpan.FromHours(1);

    // These fields are used only by StepAsync and SaveAsync, which do not run concurrently. _position advances as soon as the changed
    // ledgers are queued for a check, but is saved only after those checks have succeeded.
    private SourcePosition? _position = host.Rows.Note?.Sources.GetValueOrDefault(source.Name);
    private (SourcePosition Position, long Mark)? _unsaved;
    private HeadScan? _scan;
    private long? _askedAt;
    private int? _outages;
    private int _failures;

    public HintQueue Hints => hints;

    /// <summary>
    /// Returns the names of all ledgers in the range that a page of the source's list of heads (newest blocks) covers. The names come from
    /// the replica's own ledger list and not from the page, since the source may omit a ledger.
    /// </summary>
    /// <param name="after">The last ledger of the page before.</param>
    /// <exception cref="SourceException">The page's cursor does not advance beyond the previous page.</exception>
    public static IEnumerable<LedgerName> ListLedgersOn(ShardHeights page, LedgerName? after, Shard ledgerList)
    {
        if (page.Next is { } next && string.CompareOrdinal(next.Value, after?.Value) <= 0)
        {
            throw new SourceException("Its pages of heads are out of order.");
        }

        var names = ledgerList.Read(state => state.LedgerNamesFrom(after?.Value ?? "").Where(name => name != after?.Value)
            .TakeWhile(name => page.Next is not { } last || string.CompareOrdinal(name, last.Value) <= 0).ToArray());
        return names.Select(name => LedgerName.Parse(name));
    }

    /// <summary>
    /// Queues checks, with priority, for the ledgers that the source's once-per-second poll has listed as having new blocks.
    /// </summary>
    public void AddFresh(ShardHeights heads) => hints.Add(HintsIn(heads).Select(hint => hint with { IsFresh = true }));

    /// <summary>Does the work that is due. Call it each second.</summary>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    /// <exception cref="StoreException">The position cannot be saved.</exception>
    public async Task StepAsync(CancellationToken stop)
    {
        await SaveAsync();
        if (watch is not { Problem: null, Now: { } now } || host.LedgerList.Read(state => state.Signers.Newest?.Origin) is not { } origin)
        {
            return;
        }

        if (!watch.IsOn)
        {
            throw NoHeads();
        }

        hints.Retry();
        if (_position is null)
        {
            BeginScan(now, origin, doubtsUnhashed: false);
        }
        else if (_position.Origin != origin || Between(_position.ComparedAt, now).Duration() >= host.Ports.MaxUncomparedAsleep)
        {
            BeginScan(now, origin, doubtsUnhashed: true);
        }

        if (_outages != watch.Outages || _askedAt is not { } at || host.Ports.Time.GetElapsedTime(at) >= Period)
        {
            await ReadChangesAsync(now, stop);
        }

        if (_scan is { } scan && hints.HasRoom)
        {
            await ReadPageAsync(scan, stop);
        }
    }

    /// <summary>
    /// Saves how far the source's list of changed ledgers has been processed, if all ledgers that it listed up to that position have been
    /// checked.
    /// </summary>
    /// <exception cref="StoreException">The position cannot be saved.</exception>
    public async Task SaveAsync()
    {
        if (_unsaved is var (position, mark) && hints.HasChecked(mark))
        {
            // Store the ledgers' heads (newest blocks) before the position in the source's list of changes. Once the position is saved, a
            // restart does not get these ledgers listed again, so their heads would stay outdated.
            await host.Copies.StoreHeadsAsync();
            await host.Rows.ChangeNoteAsync(
                note => note with { Sources = new Dictionary<string, SourcePosition>(note.Sources) { [source.Name] = position } });
            _unsaved = null;
        }
    }

    private static SourceException NoHeads() =>
        new("It does not list its heads, which a replica of sleeping ledgers needs. Give the replica a key that may read all ledgers.");

    private static TimeSpan Between(long microseconds, Timestamp now) => TimeSpan.FromMicroseconds(now.Microseconds - microseconds);

    private void BeginScan(Timestamp now, string origin, bool doubtsUnhashed)
    {
        var comparedAt = doubtsUnhashed || _position is null ? now.Microseconds : _position.ComparedAt;
        _position = new SourcePosition(now.Microseconds, comparedAt, origin);
        _scan = new HeadScan(After: null, doubtsUnhashed || _scan?.DoubtsUnhashed == true);

        // After a start or an outage, any ledger that the scan has not reached may be behind, so the scan counts as a backlog. Other scans
        // are routine, and do not.
        if (_outages != watch.Outages)
        {
            hints.SetCatchingUp(true);
        }

        // The scan finds every block that the source had before now, so it also counts as a successful request for changes.
        _askedAt = host.Ports.Time.GetTimestamp();
        _outages = watch.Outages;
        _failures = 0;
    }

    private async Task ReadChangesAsync(Timestamp now, CancellationToken stop)
    {
        var outages = watch.Outages;
        var isResuming = _outages != outages;
        if (_failures >= MaxFailures)
        {
            BeginScan(now, _position!.Origin, doubtsUnhashed: false);
            return;
        }

        _failures++;
        var since = new Timestamp(Math.Max(0, Math.Min(_position!.Time, now.Microseconds) - (long)Overlap.TotalMicroseconds));
        var changes = await source.ReadChangedHeadsAsync(since, stop) ?? throw NoHeads();
        hints.Add(HintsIn(changes).Select(hint => hint with { DoubtsLower = isResuming }));
        watch.WakeBehind(changes, isWhole: changes.HasAllChanges);
        if (changes.HasAllChanges)
        {
            if (isResuming)
            {
                await CheckNewestAsync(stop);
            }

            _position = _position with { Time = changes.Now.Microseconds };
            Offer();
        }
        else if (_scan is null && (isResuming || Between(_position.Time, now).Duration() >= MaxIncomplete))
        {
            BeginScan(now, _position.Origin, doubtsUnhashed: false);
        }

        _askedAt = host.Ports.Time.GetTimestamp();
        _outages = outages;
        _failures = 0;
    }

    // Checks whether the source has lost blocks, as in a restore from a backup. Its list of changes cannot show that, because the records
    // of those changes were lost too. But a source that has lost any replicated block also lacks the newest one, so checking the ledger
    // with the newest block is enough.
    private async Task CheckNewestAsync(CancellationToken stop)
    {
        await host.Copies.StoreHeadsAsync();
        if (host.Rows.Newest?.Ledger is { } newest)
        {
            var heads = await source.ReadHeadsOfAsync(newest, stop) ?? throw NoHeads();
            hints.Add([new HeadHint(newest, source, ListedHead.In(heads, newest)) { DoubtsLower = true }]);
        }
    }

    private async Task ReadPageAsync(HeadScan scan, CancellationToken stop)
    {
        var page = await source.ReadHeadPageAsync(scan.After, stop) ?? throw NoHeads();
        hints.Add(ListLedgersOn(page, scan.After, host.LedgerList).Select(
            name => new HeadHint(name, source, ListedHead.In(page, name)) { DoubtsLower = true, DoubtsUnhashed = scan.DoubtsUnhashed }));
        watch.WakeBehind(page, isWhole: false);
        _scan = page.Next is null ? null : scan with { After = page.Next };
        Offer();
    }

    // Unless a scan is running, makes the current position in the source's list of changes the next one to be saved. A position that
    // already waits to be saved is not replaced: under load, the newest position always has ledgers that still wait for their check, so
    // none would ever be saved.
    private void Offer()
    {
        if (_scan is null)
        {
            hints.SetCatchingUp(false);
            _unsaved ??= (_position!, hints.Mark);
        }
    }

    // The hints are sorted by ledger name, so that simulation runs are deterministic.
    private IEnumerable<HeadHint> HintsIn(ShardHeights heads) => heads.Heights.Keys.Where(shard => shard.Number == 0)
        .OrderBy(shard => shard.Ledger.Value, StringComparer.Ordinal)
        .Select(shard => new HeadHint(shard.Ledger, source, ListedHead.In(heads, shard.Ledger)));

    /// <summary>A running scan of all ledgers' heads. <c>After</c> is the last ledger that it has read.</summary>
    private sealed record HeadScan(LedgerName? After, bool DoubtsUnhashed);
}

/// <summary>
/// The parts of a read replica that are needed to replicate sleeping ledgers, which have no replication loop of their own.
/// </summary>
/// <param name="LedgerList">The read replica's own copy of the list of ledgers.</param>
/// <param name="Copies">The ledgers that are open in memory.</param>
/// <param name="Rows">The stored heads of closed ledgers, and the replica's progress record.</param>
/// <param name="Ports">The clock, and the limits.</param>
internal sealed record ChangesHost(Shard LedgerList, OpenReplicas Copies, ReplicaRows Rows, ReplicaPorts Ports);
