using Synod.Engine.Ledgers;
using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Hosts;

/// <summary>Registers a read replica that requests a ledger's blocks. The result is false if it cannot be registered now.</summary>
/// <param name="Note">The read replica.</param>
/// <param name="ReadsAll">
/// True if the caller may read all ledgers. If idle ledgers sleep, the replica is then registered once for all ledgers.
/// </param>
public sealed record RegisterReplica(LedgerName Ledger, NoteReplica Note, bool ReadsAll) : LedgerOperation<bool>(Note.Kind, Ledger)
{
    internal override async ValueTask<bool> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        try
        {
            if (ReadsAll && service.RegistryLedger is { } registry)
            {
                return await service.RunAsync(registry.Name, Note with { IsOfAll = true }, cancellationToken);
            }
        }
        catch (Exception e) when (e is UnavailableException or LedgerNotFoundException)
        {
            // Register in the requested ledger instead. An unavailable oldest ledger must not stop the replica from copying the others.
        }

        return await service.RunAsync(Ledger, Note, cancellationToken);
    }
}

/// <summary>Lists the read replicas that are registered for a ledger, or for all ledgers, sorted by address.</summary>
/// <param name="OnlyRecent">True for only those that were seen in the last month.</param>
public sealed record ListReplicas(LedgerName Ledger, bool OnlyRecent = false)
    : LedgerOperation<IReadOnlyList<KnownReplica>>("list-followers", Ledger)
{
    internal override async ValueTask<IReadOnlyList<KnownReplica>> ExecuteAsync(LedgerService service, CancellationToken cancellationToken)
    {
        var ledger = await service.FindAsync(Ledger, cancellationToken);
        var own = await ledger.Shards[0].RunAsync(ListSettings.Instance, cancellationToken);
        var ofAll = await service.ReadNotesOfAllAsync(cancellationToken);
        var now = ledger.Time.GetUtcNow();
        return KnownReplica.In(own.Concat(ofAll)).Select(known => known.Replica).Where(replica => !OnlyRecent || replica.IsRecent(now))
            .OrderBy(replica => replica.Address, StringComparer.Ordinal).ThenByDescending(replica => replica.Seen)
            .DistinctBy(replica => replica.Address).ToArray();
    }
}
