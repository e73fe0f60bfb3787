using Synod.Engine.Ports;
using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Hosts;

/// <content>
/// The registration of read replicas, and the operations that <see cref="Fencing"/> needs. If idle ledgers sleep, a replica registers only
/// in the oldest ledger, because registering in each ledger would wake them all.
/// </content>
public abstract partial class LedgerService
{
    // The ledger in which read replicas register for all ledgers; null unless ledgers sleep. This process's view of the ledger list may be
    // out of date, so this may be a ledger that is being purged.
    internal LedgerInfo? RegistryLedger => Alarms is null ? null : Census?.OldestOpen;

    /// <summary>Reads the registrations of the read replicas that are registered for all ledgers.</summary>
    internal async ValueTask<Setting[]> ReadNotesOfAllAsync(CancellationToken cancellationToken) =>
        RegistryLedger is { } registry ? NotesOfAll(await ReadListOrCopyAsync(registry, cancellationToken)) : [];

    /// <summary>
    /// Returns the addresses of a ledger's read replicas. For a deleted ledger, it returns those of the oldest remaining ledger.
    /// </summary>
    internal async Task<string[]> ListCopiesAsync(LedgerInfo ledger, CancellationToken cancellationToken) =>
        (ledger.IsDeleted ? Census?.OldestOpen : ledger) is { } noting
            ? [.. (await RunAsync(new ListReplicas(noting.Name), cancellationToken)).Select(follower => follower.Address)]
            : [];

    /// <summary>
    /// Called before a ledger is permanently deleted. Read replicas may register once for all ledgers, in the oldest one. If this ledger
    /// has such registrations, they are copied to the next ledger by age, which may become the oldest.
    /// </summary>
    internal async Task PassOnNotesAsync(LedgerInfo ledger, CancellationToken cancellationToken)
    {
        if ((RegistryLedger is null && NotesOfAll(await ReadSettingsAsync(ledger, cancellationToken)) is [])
            || await LedgerList.RunAsync(new FindNextRegistryLedger(ledger.Name), cancellationToken) is not { } next)
        {
            return;
        }

        // Also pass on the read replicas' registrations from the oldest other ledger, and read those first. That ledger may be under
        // deletion too. It would then copy its registrations into the ledger that is deleted here, possibly too late for this call to see
        // them.
        var ofOldest = await ReadNotesOfOldestAsync(ledger.Name, cancellationToken);
        Setting[] notes = [.. NotesOfAll(await ReadSettingsAsync(ledger, cancellationToken)), .. ofOldest];
        var there = await ReadSettingsAsync(next, cancellationToken);
        Command[] copies = [.. notes.ExceptBy(there.Select(one => one.Name), one => one.Name).Select(CopyOf)];
        var results = copies is [] ? [] : await (await FirstShardOfAsync(next)).SubmitAsync(copies, default, cancellationToken);

        // Only failures count. A refusal means that the read replica has meanwhile registered in the next ledger itself.
        if (results.OfType<CommandResult.Failed>().FirstOrDefault() is { } failed)
        {
            throw failed.Why;
        }

        static ChangeSetting CopyOf(Setting note) => new(note.Name, note.Value, null);
    }

    /// <summary>Returns the verifier key of the ledger list, read after its leader is confirmed.</summary>
    internal async Task<VerifierKey> ConfirmKeyAsync(CancellationToken cancellationToken) =>
        VerifierKey.Parse(await LedgerList.RunAsync(new ConfirmKey(), cancellationToken));

    /// <summary>Reads a ledger's configuration entries from its first shard.</summary>
    internal async Task<IReadOnlyList<Setting>> ReadSettingsAsync(LedgerInfo ledger, CancellationToken cancellationToken) =>
        await (await FirstShardOfAsync(ledger)).RunAsync(ListSettings.Instance, cancellationToken);

    /// <summary>
    /// Sets a configuration entry in every ledger except those of a consortium. If ledgers sleep, it sets the entry only in the oldest
    /// ledger. It works even while this process is fenced (refuses requests because it was replaced).
    /// </summary>
    /// <returns>False if any ledger did not store the entry.</returns>
    internal async Task<bool> SetInEachLedgerAsync(string name, string value, CancellationToken cancellationToken)
    {
        var ledgers = RegistryLedger is { } noting ? [noting] : (await LedgerList.RunAsync(ListAllLedgers.Instance, cancellationToken))
            .Where(ledger => ledger.Members is null && ledger.State < LedgerState.Ending);
        var results = await Task.WhenAll(ledgers.Select(async ledger =>
        {
            var before = (await ReadSettingsAsync(ledger, cancellationToken)).FirstOrDefault(setting => setting.Name == name);
            return await (await FirstShardOfAsync(ledger))
                .SubmitAsync([new ChangeSetting(name, value, before?.Position)], default, cancellationToken);
        }));
        return results.All(result => result is [CommandResult.Done]);
    }

    private static Setting[] NotesOfAll(IEnumerable<Setting> settings) =>
        [.. KnownReplica.In(settings).Where(known => known.Replica.IsOfAll).Select(known => known.Setting)];

    private async Task<IReadOnlyList<Setting>> ReadListOrCopyAsync(LedgerInfo oldest, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadSettingsAsync(oldest, cancellationToken);
        }
        catch (UnavailableException stopped) when (stopped.Reason == UnavailableReason.Stopped && Alarms is { } watch)
        {
            try
            {
                var notes = new FencingNotes(watch.Store, watch.Options.AcceptorTimeout, watch.Time);
                return await notes.ReadListAsync(oldest.Name, cancellationToken)
                    ?? throw new UnavailableException(stopped.Reason, stopped.Message, stopped);
            }
            catch (NoQuorumException e)
            {
                throw new UnavailableException(UnavailableReason.NoQuorum, e.Message, e);
            }
        }
    }

    private async Task<Setting[]> ReadNotesOfOldestAsync(LedgerName without, CancellationToken cancellationToken)
    {
        LedgerName? ended = null;
        while (await LedgerList.RunAsync(new FindOldest(without), cancellationToken) is { } oldest && oldest.Name != ended)
        {
            try
            {
                return NotesOfAll(await ReadSettingsAsync(oldest, cancellationToken));
            }
            catch (Exception e) when (LedgerDeletions.IsTombstone(e) || e is UnavailableException { Reason: UnavailableReason.Stopped })
            {
                // If the oldest ledger was deleted meanwhile, it has passed the read replicas' registrations on, so look for the new
                // oldest. If it has stopped and needs an operator, that must not block the deletion of other ledgers.
                ended = oldest.Name;
            }
        }

        return [];
    }

    private async Task<IShard> FirstShardOfAsync(LedgerInfo ledger) => (FindOpen(ledger.Name) ?? await OpenAsync(ledger)).Shards[0];
}

/// <summary>
/// A query to the ledger list for the ledger that will be <see cref="LedgerCensus.OldestOpen"/> once <c>Without</c> is purged. It is read
/// after leadership is confirmed.
/// </summary>
[WireName("find-oldest")]
internal sealed record FindOldest([Field(1)] LedgerName Without) : ShardOperation<LedgerInfo?>
{
    internal override async ValueTask<LedgerInfo?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => LedgerCensus.OpenByAge(state).FirstOrDefault(ledger => ledger.Name != Without));
    }
}

/// <summary>
/// A query to the ledger list: which ledger inherits the list of read replicas from a ledger that is being deleted? That is the next one by
/// age. The result is null if there is no younger ledger, or if an older ledger is not being deleted and so keeps the list. It is read
/// after leadership is confirmed.
/// </summary>
[WireName("find-next-registry-ledger")]
internal sealed record FindNextRegistryLedger([Field(1)] LedgerName Ledger) : ShardOperation<LedgerInfo?>
{
    internal override async ValueTask<LedgerInfo?> ExecuteAsync(LoadedShard shard, CancellationToken cancellationToken)
    {
        await shard.ReadyAsync(ReadConsistency.Strong, cancellationToken);
        return shard.Read(state => LedgerCensus.OpenByAge(state).Zip(LedgerCensus.OpenByAge(state).Skip(1))
            .TakeWhile(pair => pair.First.State == LedgerState.Sealed).FirstOrDefault(pair => pair.First.Name == Ledger).Second);
    }
}
