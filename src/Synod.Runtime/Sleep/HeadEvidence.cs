namespace Synod.Runtime;

/// <summary>Reads what the rows of sleeping ledgers prove about the end of a chain, for a repair of its newest records.</summary>
internal static class HeadEvidence
{
    /// <summary>A ledger's stored head; null if it has none with a hash.</summary>
    /// <exception cref="NoQuorumException">Too few acceptors answer.</exception>
    public static async Task<StoredHead?> FindAsync(IStoreAcceptors store, LedgerName ledger, TimeProvider time, CancellationToken stop)
    {
        if (!store.KeepsAlarms)
        {
            return null;
        }

        var hasDamage = false;
        var rows = new StoreAlarms(store, StoreAlarms.ListTimeout, time) { OnDamage = _ => hasDamage = true };
        var sweep = await rows.ReadNoteAsync<SweepNote>(SweepNote.Name, stop);
        var isSwept = sweep is not null && sweep.IsValid() && sweep.HasEnded() && !sweep.Left.Contains(ledger.Value);

        // In this order: a leader stores its alarm before a block, and raises its head before it gives up the alarm.
        var isArmed = await rows.FindDueAsync(ledger, stop) == default(Timestamp);
        return await rows.FindHeadAsync(ledger, stop) is { Hash: { } hash } head
            ? new StoredHead(head.Height, hash, IsCurrent: isSwept && !isArmed && !hasDamage)
            : null;
    }
}
