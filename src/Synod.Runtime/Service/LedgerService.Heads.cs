namespace Synod.Runtime;

/// <content>
/// The heads of all shards (docs/internals/sleeping.md, "Heads"). The awake shards are read before the store, so a shard that falls asleep
/// in between is found there.
/// </content>
public abstract partial class LedgerService
{
    // A change row has the time of its leader's clock, which may be a little behind the time of its block.
    private static readonly TimeSpan BlockAheadOfRow = TimeSpan.FromSeconds(5);

    private static readonly Timestamp AtOnce = new(0);

    // Readers ask for so short a time each second, which is too often to read all alarms.
    private static readonly TimeSpan MaxPollWindow = TimeSpan.FromSeconds(30);

    private readonly HeadCache _allHeads = new();

    /// <summary>The acceptors with the stored heads. A silo without the option reads them too, while others let ledgers sleep.</summary>
    private protected virtual StoreAlarms StoredHeads =>
        Alarms?.Rows ?? new StoreAlarms(DeletionPorts!.Acceptors, StoreAlarms.ListTimeout, DeletionPorts.Time);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadRecentHeadsAsync(CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        var now = Timestamp.From(DirectoryShards.Time.GetUtcNow());
        var (led, sleeps) = await ListRecentAsync();

        // A shard that is starting, or has stopped at a damaged vote, has not reached the end of its chain.
        var heads = Array.FindAll(led, head => head.Unavailable?.Reason is not (UnavailableReason.Starting or UnavailableReason.Stopped));
        if (!sleeps)
        {
            return new ShardHeads(now, heads) { HasAllChanges = true };
        }

        return new ShardHeads(now, [.. WithoutDeleted(heads)]) { CompleteAfter = Timestamp.Max, Sleeps = true };
    });

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadsAsync(CancellationToken cancellationToken) =>
        ReadHeadPageAsync(null, int.MaxValue, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ShardHeads> ReadHeadPageAsync(
        LedgerName? after, int ledgers, CancellationToken cancellationToken) => AnswerAsync(async () =>
    {
        var recent = await ReadRecentHeadsAsync(cancellationToken);
        var all = new List<LedShard>(recent.Led);
        var leaderless = await FindLeaderlessAsync(recent, cancellationToken);
        while (recent.Sleeps && all.Count - recent.Led.Count < ledgers
            && await StoredHeads.ReadHeadsAsync(after, cancellationToken) is [.., var last] page)
        {
            after = last.Ledger;
            all.AddRange(WithoutDeleted(page.ExceptBy(leaderless, head => head.Ledger).Select(AsLed)));
        }

        return recent with { Led = all, CompleteAfter = null };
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
        var isPoll = recent.Now.ToDateTimeOffset() - from.ToDateTimeOffset() < MaxPollWindow;
        var leaderless = isPoll ? [] : await FindLeaderlessAsync(recent, cancellationToken);
        if (await ReadChangedAsync(from, BlockAheadOfRow, cancellationToken) is { } changed)
        {
            _allHeads.DropIfStale(DirectoryShards.Time);
            LedShard[] heads = [.. recent.Led, .. WithoutDeleted(changed.ExceptBy(leaderless, head => head.Ledger).Select(AsLed))];
            return recent with { Led = heads, CompleteAfter = since, HasAllChanges = true };
        }

        // Without the token: other callers share this read.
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

    /// <summary>The awake shards of all processes, then their <see cref="AlarmWatch.Unstored"/> ones.</summary>
    /// <returns>Also whether any process lets ledgers sleep.</returns>
    protected virtual async Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync()
    {
        var led = await ListLedAsync();
        return Alarms is { IsOn: true } watch ? ([.. led, .. watch.Unstored], true) : (led, false);
    }

    /// <inheritdoc cref="ChangedLedgers.ReadAsleepAsync"/>
    private protected virtual Task<SleepingHead[]?> ReadChangedAsync(
        Timestamp since, TimeSpan overlap, CancellationToken cancellationToken) =>
        ChangedLedgers.ReadAsleepAsync(
            Alarms?.Store ?? DeletionPorts!.Acceptors, since, overlap, DirectoryShards.Time, damage => Alarms?.Findings.AddDamage(damage),
            cancellationToken);

    private static LedShard AsLed(SleepingHead head) =>
        new(new ShardKey(head.Ledger, 0), null, head.Height, head.Time, TimeSpan.Zero, Waiting: 0) { Hash = head.Hash };

    /// <summary>The ledgers that have not fallen asleep, and that no leader reports. They may be above their stored heads.</summary>
    /// <remarks>Call it before reading those heads, since a leader raises the head before it gives up its alarm.</remarks>
    private async Task<LedgerName[]> FindLeaderlessAsync(ShardHeads recent, CancellationToken cancellationToken)
    {
        var armed = recent.Sleeps ? await StoredHeads.ReadDueAsync(AtOnce, cancellationToken) : [];
        return [.. armed.Select(alarm => alarm.Ledger).Except(recent.Led.Select(head => head.Key.Ledger))];
    }

    private IEnumerable<LedShard> WithoutDeleted(IEnumerable<LedShard> heads) =>
        heads.Where(head => !_deleted.ContainsKey(head.Key.Ledger));
}
