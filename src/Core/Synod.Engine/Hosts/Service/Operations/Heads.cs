using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <summary>
/// Lists the heads (newest blocks) of shards without waking any ledger (docs/internals/sleeping.md, "Heads"). The awake shards are read
/// first and the stored heads second, so a shard that falls asleep between the two reads is found among the stored heads.
/// </summary>
public abstract record HeadOperation() : Operation<ShardHeads>("read-heads")
{
    // The due time of the alarm that marks a ledger as awake.
    private protected static Timestamp AtOnce => new(0);

    private protected static LedShard AsLed(SleepingHead head) =>
        new(new ShardKey(head.Ledger, 0), null, head.Height, head.Time, TimeSpan.Zero, Waiting: 0) { Hash = head.Hash };

    private protected static bool IsPoll(ShardHeads recent, Timestamp since) =>
        since > Timestamp.From(recent.Now.ToDateTimeOffset() - NewHeads.Window);

    /// <summary>Reads up to <paramref name="count"/> stored heads of the ledgers whose names follow <paramref name="after"/>.</summary>
    private protected static async Task<List<SleepingHead>> ReadStoredAsync(
        LedgerService service, LedgerName? after, int count, CancellationToken cancellationToken)
    {
        var heads = new List<SleepingHead>();
        while (heads.Count < count && await service.StoredHeads.ReadHeadsAsync(after, cancellationToken) is [.., var last] page)
        {
            after = last.Ledger;
            heads.AddRange(page.Take(count - heads.Count));
        }

        return heads;
    }

    /// <summary>
    /// Returns the ledgers that did not fall asleep cleanly and that no leader reports, as after a crash. Their chains may be longer than
    /// was recorded when they last fell asleep.
    /// </summary>
    /// <remarks>
    /// Call it before reading the stored heads. A leader that falls asleep stores its new head first, and then deletes the alarm that marks
    /// the ledger as awake.
    /// </remarks>
    private protected static async Task<LedgerName[]> FindLeaderlessAsync(
        LedgerService service, ShardHeads recent, CancellationToken cancellationToken)
    {
        var armed = recent.Sleeps ? await service.StoredHeads.ReadDueAsync(AtOnce, cancellationToken) : [];
        return [.. armed.Select(alarm => alarm.Ledger).Except(recent.Led.Select(head => head.Key.Ledger))];
    }
}

/// <summary>
/// Reads the heads from the leaders' memory, and not from the store. So the result may lack sleeping shards: see
/// <see cref="ShardHeads.Covers"/>.
/// </summary>
public sealed record ReadRecentHeads : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        var now = Timestamp.From(service.LedgerTime.GetUtcNow());
        var (led, sleeps) = await service.ListRecentAsync();

        // Leave out a shard that is starting or has stopped at a damaged vote: it has not read its whole chain, so its height may be too
        // low.
        var heads = Array.FindAll(led, head => head.Unavailable?.Reason is not (UnavailableReason.Starting or UnavailableReason.Stopped));
        if (!sleeps)
        {
            return new ShardHeads(now, heads) { HasAllChanges = true };
        }

        return new ShardHeads(now, [.. service.WithoutDeleted(heads)]) { CompleteAfter = Timestamp.Max, Sleeps = true };
    }
}

/// <summary>Reads the head of every shard. That of a sleeping shard comes from the row that was stored when it fell asleep.</summary>
public sealed record ReadAllHeads : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        var recent = await service.RunAsync(new ReadRecentHeads(), cancellationToken);
        var leaderless = await FindLeaderlessAsync(service, recent, cancellationToken);
        var stored = recent.Sleeps ? await ReadStoredAsync(service, null, int.MaxValue, cancellationToken) : [];
        var asleep = service.WithoutDeleted(stored.ExceptBy(leaderless, head => head.Ledger).Select(AsLed));
        return recent with { Led = [.. recent.Led, .. asleep], CompleteAfter = null };
    }
}

/// <summary>Like <see cref="ReadAllHeads"/>, but the result is only sure to contain one page of ledgers.</summary>
/// <param name="After">The page has the ledgers whose names follow this one; null to start with the first ledger.</param>
/// <param name="Ledgers">The number of ledgers in the page.</param>
public sealed record ReadHeadPage(LedgerName? After, int Ledgers) : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        var recent = await service.RunAsync(new ReadRecentHeads(), cancellationToken);
        var found = new List<LedShard>();
        var after = After;
        while (recent.Sleeps && await ReadStoredAsync(service, after, Ledgers - found.Count, cancellationToken) is [.., var last] stored)
        {
            found.AddRange(service.WithoutDeleted(await ConfirmStoredAsync(service, stored, after, recent, cancellationToken)));
            after = last.Ledger;
        }

        return recent with { Led = [.. recent.Led, .. found], CompleteAfter = null };
    }

    /// <summary>
    /// Brings a page of stored heads up to date, and removes those that cannot be trusted. A head cannot be trusted if an alarm row marks
    /// its ledger as awake, but the ledger has no leader. It reads only the alarms of the ledgers in the page.
    /// </summary>
    private static async Task<IEnumerable<LedShard>> ConfirmStoredAsync(
        LedgerService service, List<SleepingHead> stored, LedgerName? after, ShardHeads recent, CancellationToken stop)
    {
        var armed = await service.StoredHeads.FindArmedAsync([.. stored.Select(head => head.Ledger)], stop);
        var leaderless = armed.Except(recent.Led.Select(head => head.Key.Ledger));

        // Look for newer heads. A ledger may have fallen asleep between the read of the heads and the read of the alarms. It has then
        // stored a newer head and deleted its alarm, and both reads have missed that.
        IEnumerable<SleepingHead>? newer = await service.ReadChangedAsync(recent.Now, NewHeads.BlockAheadOfRow, stop);
        var changed = (newer ?? await ReadStoredAsync(service, after, stored.Count, stop)).ToLookup(head => head.Ledger);
        return stored.ExceptBy(leaderless, head => head.Ledger)
            .Select(head => AsLed(changed[head.Ledger].Prepend(head).MaxBy(one => one.Height)!));
    }
}

/// <summary>Adds the heads of the sleeping shards that have changed since a time, so that the result has every change since then.</summary>
/// <param name="Recent">An earlier result of <see cref="ReadRecentHeads"/>.</param>
/// <param name="Since">A time of the service's clock.</param>
public sealed record AddChangedHeads(ShardHeads Recent, Timestamp Since) : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (Recent.Covers(Since))
        {
            return Recent;
        }

        var from = Since < Recent.Now ? Since : Recent.Now;

        // A check for ledgers whose leader has crashed must read all alarms (the rows that mark ledgers as awake). Skip it if the caller is
        // polling, because polls come each second, which is too often for that read.
        var leaderless = IsPoll(Recent, Since) ? [] : await FindLeaderlessAsync(service, Recent, cancellationToken);
        if (await service.ReadChangedAsync(from, NewHeads.BlockAheadOfRow, cancellationToken) is { } changed)
        {
            service.AllHeads.DropIfStale(service.LedgerTime);
            var asleep = service.WithoutDeleted(changed.ExceptBy(leaderless, head => head.Ledger).Select(AsLed));
            return Recent with { Led = [.. Recent.Led, .. asleep], CompleteAfter = Since, HasAllChanges = true };
        }

        var all = await service.AllHeads.ReadAsync(Recent, ReadAllAsync, service.LedgerTime).WaitAsync(cancellationToken);
        return all with { Led = [.. service.WithoutDeleted(all.Led.Where(head => head.Timestamp > Since))], CompleteAfter = Since };

        // Other callers share this read, so this caller's token cancels only its own wait.
        Task<ShardHeads> ReadAllAsync() => service.RunAsync(new ReadAllHeads(), CancellationToken.None).AsTask();
    }
}

/// <summary>
/// Like <see cref="AddChangedHeads"/>, but reads far fewer rows. It is for a caller that polls frequently, and uses the result only through
/// <see cref="ShardHeads.Since"/>.
/// </summary>
public sealed record AddNewHeads(ShardHeads Recent, Timestamp Since) : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (!Recent.Covers(Since) && IsPoll(Recent, Since) && await service.NewHeads.ReadAsync(Recent, Since, ReadAsync) is { } heads)
        {
            return Recent with { Led = [.. service.WithoutDeleted(heads)], CompleteAfter = Since };
        }

        return await service.RunAsync(new AddChangedHeads(Recent, Since), cancellationToken);

        async Task<IEnumerable<LedShard>?> ReadAsync(Timestamp from) =>
            (await service.ReadChangedAsync(from, TimeSpan.Zero, cancellationToken))?.Select(AsLed);
    }
}

/// <summary>Adds the head of one ledger, if it sleeps, to an earlier result of <see cref="ReadRecentHeads"/>.</summary>
public sealed record AddStoredHead(ShardHeads Recent, LedgerName Ledger) : HeadOperation
{
    internal override async ValueTask<ShardHeads> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        if (!Recent.Sleeps)
        {
            return Recent;
        }

        var isLeaderless = !Recent.Led.Any(led => led.Key.Ledger == Ledger)
            && await service.StoredHeads.FindDueAsync(Ledger, cancellationToken) == AtOnce;
        return !isLeaderless && await service.StoredHeads.FindHeadAsync(Ledger, cancellationToken) is { } head
            ? Recent with { Led = [.. Recent.Led, .. service.WithoutDeleted([AsLed(head)])] }
            : Recent;
    }
}
