using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>Distinguishes failures that are caused by one ledger's damaged votes from failures of the process or its store.</summary>
/// <remarks>
/// Failing over would not help, since no other process could read those votes either, and other ledgers are not affected. So such a failure
/// neither makes the process unready nor counts against its silo, and the shard retries until the votes are repaired. The ledger list is
/// the exception: every ledger needs it, so its failures always count.
/// </remarks>
internal static class VoteDamage
{
    /// <summary>
    /// Returns the error about the damaged vote that caused a shard's failure. Returns null if the failure has another cause, and always
    /// for the ledger list's shard.
    /// </summary>
    public static CorruptRecordException? Find(ShardKey shard, Exception? failure) => failure switch
    {
        _ when shard == ShardKey.Directory => null,
        NoQuorumException noQuorum => noQuorum.Damage,
        CorruptRecordException corrupt => corrupt.DamagedVote,
        _ => null,
    };
}
