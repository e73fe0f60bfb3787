namespace Synod.Runtime;

/// <content>Looks up ledgers and their deletions in this silo's copy of the ledger directory.</content>
internal sealed partial class SiloShards
{
    /// <summary>
    /// Returns the deletion steps after a position in this silo's copy of the ledger directory; null while the silo has no copy.
    /// </summary>
    public DeletionSteps? DeletionsAfter(ulong position) =>
        FindFollowed(ShardKey.Directory)?.Standby.DeletionsAfter(position) ?? FindLeader(ShardKey.Directory)?.DeletionsAfter(position);

    /// <summary>
    /// Looks up a ledger in this silo's copy of the ledger directory. Returns null if the ledger is not listed, or if the copy may be
    /// more than a few seconds behind.
    /// </summary>
    /// <remarks>
    /// A partly read copy may still list a ledger that was deleted before the store was restored from a backup. The restored store has
    /// no stubs in that ledger's slots, so opening it would start a new, empty chain.
    /// </remarks>
    public LedgerInfo? FindInCurrentCopy(LedgerName ledger)
    {
        if (FindFollowed(ShardKey.Directory)?.Standby is { HasJustCaughtUp: true } standby)
        {
            return standby.FindListed(ledger);
        }

        return FindLeader(ShardKey.Directory) is { Unavailable: null } leader ? leader.FindListed(ledger) : null;
    }
}
