using Synod.Engine.Ports;
using Synod.Engine.Repair;
using Synod.Engine.Votes;

namespace Synod.Engine.Hosts;

/// <summary>
/// Reads a sleeping ledger's stored head (the newest block when it fell asleep) as evidence of where its chain ends. The repair of a
/// chain's newest votes uses it.
/// </summary>
internal static class HeadEvidence
{
    /// <summary>
    /// Returns a ledger's stored head (its newest block when it last fell asleep); null if there is none, or it lacks the block's hash.
    /// </summary>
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

        // Read the alarm (the row that marks the ledger as awake) first, and the stored head (its newest block) second. A leader stores its
        // alarm before it writes a block, and stores its new head before it deletes the alarm. So a new block shows in at least one of the
        // two reads.
        var isArmed = await rows.FindDueAsync(ledger, stop) == default(Timestamp);
        return await rows.FindHeadAsync(ledger, stop) is { Hash: { } hash } head
            ? new StoredHead(head.Height, hash, IsCurrent: isSwept && !isArmed && !hasDamage)
            : null;
    }
}
