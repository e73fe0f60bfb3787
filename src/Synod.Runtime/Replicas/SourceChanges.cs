namespace Synod.Runtime;

/// <summary>
/// Turns the heads of one source into hints for the copies that have no loop (docs/operate/followers.md, "Sleeping ledgers"). Each minute
/// it asks what has changed since its position. It passes over all heads only weekly, or if the source cannot answer that.
/// </summary>
internal sealed class SourceChanges(IBlockSource source, SourceWatch watch, HintQueue hints, ChangesHost host)
{
    // After so many failures in a row, the changes may be too many for one answer.
    private const int MaxFailures = 3;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    // By this much the clocks of the source's processes may differ. The weekly pass finds what a worse clock hides.
    private static readonly TimeSpan Overlap = TimeSpan.FromMinutes(1);

    // A source without change rows shows a delayed block only among all heads.
    private static readonly TimeSpan MaxIncomplete = TimeSpan.FromHours(1);

    // All used by the steps only. The position covers the hints that were added, and is saved when they were checked.
    private SourcePosition? _position = host.Rows.Note?.Sources.GetValueOrDefault(source.Name);
    private (SourcePosition Position, long Mark)? _unsaved;
    private Pass? _pass;
    private long? _askedAt;
    private int? _outages;
    private int _failures;

    public HintQueue Hints => hints;

    /// <summary>The ledgers that a page of heads covers. They come from the copy's own list, since the source may leave one out.</summary>
    /// <param name="after">The last ledger of the page before.</param>
    /// <exception cref="SourceException">The page does not follow that ledger.</exception>
    public static IEnumerable<LedgerName> ListLedgersOn(ShardHeights page, LedgerName? after, Shard directory)
    {
        if (page.Next is { } next && string.CompareOrdinal(next.Value, after?.Value) <= 0)
        {
            throw new SourceException("Its pages of heads are out of order.");
        }

        var names = directory.Read(state => state.LedgerNamesFrom(after?.Value ?? "").Where(name => name != after?.Value)
            .TakeWhile(name => page.Next is not { } last || string.CompareOrdinal(name, last.Value) <= 0).ToArray());
        return names.Select(name => LedgerName.Parse(name));
    }

    /// <summary>Takes the list of a second.</summary>
    public void AddFresh(ShardHeights heads) => hints.Add(HintsIn(heads).Select(hint => hint with { IsFresh = true }));

    /// <summary>Does the work that is due. Call it each second.</summary>
    /// <exception cref="SourceException">The source cannot be used now.</exception>
    /// <exception cref="StoreException">The position cannot be saved.</exception>
    public async Task StepAsync(CancellationToken stop)
    {
        await SaveAsync();
        if (watch is not { Problem: null, Now: { } now } || host.Directory.Read(state => state.Signers.Newest?.Origin) is not { } origin)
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
            BeginPass(now, origin, doubtsUnhashed: false);
        }
        else if (_position.Origin != origin || Between(_position.ComparedAt, now).Duration() >= host.Ports.MaxUncomparedAsleep)
        {
            BeginPass(now, origin, doubtsUnhashed: true);
        }

        if (_outages != watch.Outages || _askedAt is not { } at || host.Ports.Time.GetElapsedTime(at) >= Period)
        {
            await ReadChangesAsync(now, stop);
        }

        if (_pass is { } pass && hints.HasRoom)
        {
            await ReadPageAsync(pass, stop);
        }
    }

    /// <summary>Saves the newest position whose hints were checked.</summary>
    /// <exception cref="StoreException">It cannot be saved.</exception>
    public async Task SaveAsync()
    {
        if (_unsaved is var (position, mark) && hints.HasChecked(mark))
        {
            // After a crash, the source would not list these ledgers again.
            await host.Copies.StoreHeadsAsync();
            await host.Rows.ChangeNoteAsync(
                note => note with { Sources = new Dictionary<string, SourcePosition>(note.Sources) { [source.Name] = position } });
            _unsaved = null;
        }
    }

    private static SourceException NoHeads() =>
        new("It does not list its heads, which a replica of sleeping ledgers needs. Give the replica a key that may read all ledgers.");

    private static TimeSpan Between(long microseconds, Timestamp now) => TimeSpan.FromMicroseconds(now.Microseconds - microseconds);

    private void BeginPass(Timestamp now, string origin, bool doubtsUnhashed)
    {
        var comparedAt = doubtsUnhashed || _position is null ? now.Microseconds : _position.ComparedAt;
        _position = new SourcePosition(now.Microseconds, comparedAt, origin);
        _pass = new Pass(After: null, doubtsUnhashed || _pass?.DoubtsUnhashed == true);

        // After a start or an outage, any ledger that the pass has not reached may be behind. Other passes are routine.
        if (_outages != watch.Outages)
        {
            hints.SetCatchingUp(true);
        }

        // The pass finds all that the source had before now.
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
            BeginPass(now, _position!.Origin, doubtsUnhashed: false);
            return;
        }

        _failures++;
        var since = new Timestamp(Math.Max(0, Math.Min(_position!.Time, now.Microseconds) - (long)Overlap.TotalMicroseconds));
        var changes = await source.ReadChangedHeadsAsync(since, stop) ?? throw NoHeads();
        hints.Add(HintsIn(changes).Select(hint => hint with { DoubtsLower = isResuming }));
        watch.WakeBehind(changes, isWhole: changes.HasAllChanges);
        if (changes.HasAllChanges)
        {
            await (isResuming ? CheckNewestAsync(stop) : Task.CompletedTask);
            _position = _position with { Time = changes.Now.Microseconds };
            Offer();
        }
        else if (_pass is null && (isResuming || Between(_position.Time, now).Duration() >= MaxIncomplete))
        {
            BeginPass(now, _position.Origin, doubtsUnhashed: false);
        }

        _askedAt = host.Ports.Time.GetTimestamp();
        _outages = outages;
        _failures = 0;
    }

    // A source that was set back has lost its change rows with its blocks. If it has lost any block of the copy, it lacks the newest.
    private async Task CheckNewestAsync(CancellationToken stop)
    {
        await host.Copies.StoreHeadsAsync();
        if (host.Rows.Newest?.Ledger is { } newest)
        {
            var heads = await source.ReadHeadsOfAsync(newest, stop) ?? throw NoHeads();
            hints.Add([new HeadHint(newest, source, ListedHead.In(heads, newest)) { DoubtsLower = true }]);
        }
    }

    private async Task ReadPageAsync(Pass pass, CancellationToken stop)
    {
        var page = await source.ReadHeadPageAsync(pass.After, stop) ?? throw NoHeads();
        hints.Add(ListLedgersOn(page, pass.After, host.Directory).Select(
            name => new HeadHint(name, source, ListedHead.In(page, name)) { DoubtsLower = true, DoubtsUnhashed = pass.DoubtsUnhashed }));
        watch.WakeBehind(page, isWhole: false);
        _pass = page.Next is null ? null : pass with { After = page.Next };
        Offer();
    }

    // An unsaved position stays, since under load a newer one would always have unchecked hints.
    private void Offer()
    {
        if (_pass is null)
        {
            hints.SetCatchingUp(false);
            _unsaved ??= (_position!, hints.Mark);
        }
    }

    // In a fixed order, since a simulation must repeat.
    private IEnumerable<HeadHint> HintsIn(ShardHeights heads) => heads.Heights.Keys.Where(shard => shard.Number == 0)
        .OrderBy(shard => shard.Ledger.Value, StringComparer.Ordinal)
        .Select(shard => new HeadHint(shard.Ledger, source, ListedHead.In(heads, shard.Ledger)));

    /// <summary>A pass over all heads, which has got to a name.</summary>
    private sealed record Pass(LedgerName? After, bool DoubtsUnhashed);
}

/// <summary>The parts of a read replica that work with its copies without a loop.</summary>
/// <param name="Directory">The copy of the list of ledgers.</param>
/// <param name="Copies">The open copies.</param>
/// <param name="Rows">The heads of the closed ones, and the positions.</param>
/// <param name="Ports">The clock, and the limits.</param>
internal sealed record ChangesHost(Shard Directory, OpenCopies Copies, CopyRows Rows, FollowerPorts Ports);
