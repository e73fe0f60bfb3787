using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <content>
/// Lists the heads (newest blocks) of all shards without waking any ledger (docs/internals/sleeping.md, "Heads"). The awake shards are read
/// first and the stored heads second, so a shard that falls asleep between the two reads is found among the stored heads.
/// </content>
public abstract partial class LedgerService
{
    private static readonly Timestamp AtOnce = new(0);

    private readonly NewHeads _newHeads = new();
    private readonly HeadCache _allHeads = new();

    /// <summary>
    /// The rows on the acceptors that record each sleeping ledger's newest block. A silo without <c>--sleep-after</c> needs these rows too,
    /// because other silos may let ledgers sleep.
    /// </summary>
    private protected virtual StoreAlarms StoredHeads =>
        Alarms?.Rows ?? new StoreAlarms(DeletionPorts!.Acceptors, StoreAlarms.ListTimeout, DeletionPorts.Time);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadRecentHeadsAsync(CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        var now = Timestamp.From(DirectoryShards.Time.GetUtcNow());
        var (led, sleeps) = await ListRecentAsync();

        // Leave out a shard that is starting or has stopped at a damaged vote: it has not read its whole chain, so its height may be too
        // low.
        var heads = Array.FindAll(led, head => head.Unavailable?.Reason is not (UnavailableReason.Starting or UnavailableReason.Stopped));
        if (!sleeps)
        {
            return new ShardHeads(now, heads) { HasAllChanges = true };
        }

        return new ShardHeads(now, [.. WithoutDeleted(heads)]) { CompleteAfter = Timestamp.Max, Sleeps = true };
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        var recent = await ReadRecentHeadsAsync(cancellationToken);
        var leaderless = await FindLeaderlessAsync(recent, cancellationToken);
        var stored = recent.Sleeps ? await ReadStoredAsync(null, int.MaxValue, cancellationToken) : [];
        var asleep = WithoutDeleted(stored.ExceptBy(leaderless, head => head.Ledger).Select(AsLed));
        return recent with { Led = [.. recent.Led, .. asleep], CompleteAfter = null };
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadPageAsync(
        LedgerName? after, int ledgers, CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        var recent = await ReadRecentHeadsAsync(cancellationToken);
        var found = new List<LedShard>();
        while (recent.Sleeps && await ReadStoredAsync(after, ledgers - found.Count, cancellationToken) is [.., var last] stored)
        {
            found.AddRange(WithoutDeleted(await ConfirmStoredAsync(stored, after, recent, cancellationToken)));
            after = last.Ledger;
        }

        return recent with { Led = [.. recent.Led, .. found], CompleteAfter = null };
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddNewHeadsAsync(
        ShardHeads recent, Timestamp since, CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        if (!recent.Covers(since) && IsPoll(recent, since) && await _newHeads.ReadAsync(recent, since, ReadAsync) is { } heads)
        {
            return recent with { Led = [.. WithoutDeleted(heads)], CompleteAfter = since };
        }

        return await AddChangedHeadsAsync(recent, since, cancellationToken);

        async Task<IEnumerable<LedShard>?> ReadAsync(Timestamp from) =>
            (await ReadChangedAsync(from, TimeSpan.Zero, cancellationToken))?.Select(AsLed);
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddChangedHeadsAsync(
        ShardHeads recent, Timestamp since, CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        if (recent.Covers(since))
        {
            return recent;
        }

        var from = since < recent.Now ? since : recent.Now;

        // A check for ledgers whose leader has crashed must read all alarms (the rows that mark ledgers as awake). Skip it if the caller is
        // polling, because polls come each second, which is too often for that read.
        var leaderless = IsPoll(recent, since) ? [] : await FindLeaderlessAsync(recent, cancellationToken);
        if (await ReadChangedAsync(from, NewHeads.BlockAheadOfRow, cancellationToken) is { } changed)
        {
            _allHeads.DropIfStale(DirectoryShards.Time);
            LedShard[] heads = [.. recent.Led, .. WithoutDeleted(changed.ExceptBy(leaderless, head => head.Ledger).Select(AsLed))];
            return recent with { Led = heads, CompleteAfter = since, HasAllChanges = true };
        }

        // Other callers share this read, so this caller's token cancels only its own wait.
        var all = await _allHeads.ReadAsync(recent, () => ReadHeadsAsync(CancellationToken.None).AsTask(), DirectoryShards.Time)
            .WaitAsync(cancellationToken);
        return all with { Led = [.. WithoutDeleted(all.Led.Where(head => head.Timestamp > since))], CompleteAfter = since };
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> AddStoredHeadAsync(
        ShardHeads recent, LedgerName ledger, CancellationToken cancellationToken) => AnswerAsync(async () =>
        recent.Sleeps
        && (recent.Led.Any(led => led.Key.Ledger == ledger) || await StoredHeads.FindDueAsync(ledger, cancellationToken) != AtOnce)
        && await StoredHeads.FindHeadAsync(ledger, cancellationToken) is { } head
            ? recent with { Led = [.. recent.Led, .. WithoutDeleted([AsLed(head)])] }
            : recent);

    /// <summary>
    /// Returns the heads (newest blocks) of the awake shards of all processes, followed by those of the shards that are falling asleep and
    /// have not stored their heads yet (<see cref="AlarmWatch.ListUnstored"/>).
    /// </summary>
    /// <returns>The heads, and whether any process lets ledgers sleep.</returns>
    protected virtual async Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync()
    {
        var led = await ListLedAsync();
        return Alarms is { } watch ? ([.. led, .. watch.ListUnstored()], true) : (led, false);
    }

    /// <inheritdoc cref="ChangedLedgers.ReadAsleepAsync"/>
    private protected virtual Task<SleepingHead[]?> ReadChangedAsync(
        Timestamp since, TimeSpan overlap, CancellationToken cancellationToken) =>
        ChangedLedgers.ReadAsleepAsync(
            Alarms?.Store ?? DeletionPorts!.Acceptors, since, overlap, DirectoryShards.Time, damage => Alarms?.Findings.AddDamage(damage),
            cancellationToken);

    private static LedShard AsLed(SleepingHead head) =>
        new(new ShardKey(head.Ledger, 0), null, head.Height, head.Time, TimeSpan.Zero, Waiting: 0) { Hash = head.Hash };

    private static bool IsPoll(ShardHeads recent, Timestamp since) =>
        since > Timestamp.From(recent.Now.ToDateTimeOffset() - NewHeads.Window);

    /// <summary>
    /// Reads up to <paramref name="count"/> stored heads (each is a ledger's newest block when it last fell asleep) of the ledgers whose
    /// names follow <paramref name="after"/>.
    /// </summary>
    private async Task<List<SleepingHead>> ReadStoredAsync(LedgerName? after, int count, CancellationToken cancellationToken)
    {
        var heads = new List<SleepingHead>();
        while (heads.Count < count && await StoredHeads.ReadHeadsAsync(after, cancellationToken) is [.., var last] page)
        {
            after = last.Ledger;
            heads.AddRange(page.Take(count - heads.Count));
        }

        return heads;
    }

    /// <summary>
    /// Brings a page of stored heads (the newest blocks of sleeping ledgers) up to date, and removes those that cannot be trusted. A head
    /// cannot be trusted if an alarm row marks its ledger as awake, but the ledger has no leader. It reads only the alarms of the ledgers
    /// in the page.
    /// </summary>
    private async Task<IEnumerable<LedShard>> ConfirmStoredAsync(
        List<SleepingHead> stored, LedgerName? after, ShardHeads recent, CancellationToken stop)
    {
        var armed = await StoredHeads.FindArmedAsync([.. stored.Select(head => head.Ledger)], stop);
        var leaderless = armed.Except(recent.Led.Select(head => head.Key.Ledger));

        // Look for newer heads (newest blocks). A ledger may have fallen asleep between the read of the heads and the read of the alarms,
        // which mark ledgers as awake. It has then stored a newer head and deleted its alarm, and both reads have missed that.
        IEnumerable<SleepingHead>? newer = await ReadChangedAsync(recent.Now, NewHeads.BlockAheadOfRow, stop);
        var changed = (newer ?? await ReadStoredAsync(after, stored.Count, stop)).ToLookup(head => head.Ledger);
        return stored.ExceptBy(leaderless, head => head.Ledger)
            .Select(head => AsLed(changed[head.Ledger].Prepend(head).MaxBy(one => one.Height)!));
    }

    /// <summary>
    /// Returns the ledgers that did not fall asleep cleanly and that no leader reports, as after a crash. Their chains may be longer than
    /// was recorded when they last fell asleep.
    /// </summary>
    /// <remarks>
    /// Call it before reading the stored heads (newest blocks). A leader that falls asleep stores its new head first, and then deletes the
    /// alarm that marks the ledger as awake.
    /// </remarks>
    private async Task<LedgerName[]> FindLeaderlessAsync(ShardHeads recent, CancellationToken cancellationToken)
    {
        var armed = recent.Sleeps ? await StoredHeads.ReadDueAsync(AtOnce, cancellationToken) : [];
        return [.. armed.Select(alarm => alarm.Ledger).Except(recent.Led.Select(head => head.Key.Ledger))];
    }

    private IEnumerable<LedShard> WithoutDeleted(IEnumerable<LedShard> heads) =>
        heads.Where(head => !_deleted.ContainsKey(head.Key.Ledger));
}
