namespace Synod.Runtime;

/// <summary>
/// Reads a sleeping ledger's stored head as evidence of where its chain ends. The repair of a chain's newest votes uses it.
/// </summary>
internal static class HeadEvidence
{
    /// <summary>Returns a ledger's stored head; null if there is none, or it lacks the block's hash.</summary>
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

        // Read the alarm first and the head second. A leader stores its alarm before it writes a block, and stores its new head before it
        // deletes the alarm, so this order cannot miss both.
        var isArmed = await rows.FindDueAsync(ledger, stop) == default(Timestamp);
        return await rows.FindHeadAsync(ledger, stop) is { Hash: { } hash } head
            ? new StoredHead(head.Height, hash, IsCurrent: isSwept && !isArmed && !hasDamage)
            : null;
    }
}
