using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <content>The sources and caches of the heads (newest blocks) that a <see cref="HeadOperation"/> lists.</content>
public abstract partial class LedgerService
{
    internal NewHeads NewHeads { get; } = new();

    internal HeadCache AllHeads { get; } = new();

    /// <summary>The ledgers' clock.</summary>
    internal TimeProvider LedgerTime => LedgerListShards.Time;

    /// <summary>
    /// The rows on the acceptors that record each sleeping ledger's head. A silo without <c>--sleep-after</c> needs these rows too, because
    /// other silos may let ledgers sleep.
    /// </summary>
    internal virtual StoreAlarms StoredHeads =>
        Alarms?.Rows ?? new StoreAlarms(DeletionPorts!.Acceptors, StoreAlarms.ListTimeout, DeletionPorts.Time);

    /// <inheritdoc cref="ChangedLedgers.ReadAsleepAsync"/>
    internal virtual Task<SleepingHead[]?> ReadChangedAsync(Timestamp since, TimeSpan overlap, CancellationToken cancellationToken) =>
        ChangedLedgers.ReadAsleepAsync(
            Alarms?.Store ?? DeletionPorts!.Acceptors, since, overlap, LedgerTime, damage => Alarms?.Findings.AddDamage(damage),
            cancellationToken);

    internal IEnumerable<LedShard> WithoutDeleted(IEnumerable<LedShard> heads) =>
        heads.Where(head => !_deleted.ContainsKey(head.Key.Ledger));

    /// <summary>
    /// Returns the heads of the awake shards of all processes, followed by those of the shards that are falling asleep and have not stored
    /// their heads yet (<see cref="AlarmWatch.ListUnstored"/>).
    /// </summary>
    /// <returns>The heads, and whether any process lets ledgers sleep.</returns>
    protected internal virtual async Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync()
    {
        var led = await ListLedAsync();
        return Alarms is { } watch ? ([.. led, .. watch.ListUnstored()], true) : (led, false);
    }
}
