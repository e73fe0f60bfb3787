using Synod.Engine.Ports;

namespace Synod.Engine.Hosts;

/// <content>Looks up ledgers and their deletions in this silo's copy of the ledger list.</content>
internal sealed partial class SiloShards
{
    /// <summary>
    /// Returns the steps of ledger deletions that were recorded after a position in the ledger list. It reads this silo's copy of the
    /// ledger list, and returns null while the silo has none.
    /// </summary>
    public DeletionSteps? DeletionsAfter(ulong position) =>
        FindFollowed(ShardKey.Directory)?.Standby.DeletionsAfter(position) ?? FindLeader(ShardKey.Directory)?.DeletionsAfter(position);

    /// <summary>
    /// Looks up a ledger in this silo's copy of the ledger list. Returns null if the ledger is not listed, or if the copy may be more than
    /// a few seconds behind.
    /// </summary>
    /// <remarks>
    /// An outdated copy is not used, because it may still list a deleted ledger. Normally stubs, which replace a deleted ledger's votes,
    /// keep that ledger from being opened. But a store that was restored from a backup after the deletion has no stubs, so opening the
    /// ledger would start a new, empty chain.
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
