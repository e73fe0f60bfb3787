namespace Synod.Runtime;

/// <summary>Tells the failures that damaged votes cause in one ledger from those of a process or its store.</summary>
/// <remarks>
/// No other process could read those votes, and no other ledger needs them. So such a failure counts against neither readiness nor a silo,
/// and the shard tries again until the votes are repaired. Every ledger needs the directory, so its failures always count.
/// </remarks>
internal static class VoteDamage
{
    /// <summary>The damaged vote that has caused a shard's failure; null for any other failure, and for the directory.</summary>
    public static CorruptRecordException? Find(ShardKey shard, Exception? failure) => failure switch
    {
        _ when shard == ShardKey.Directory => null,
        NoQuorumException noQuorum => noQuorum.Damage,
        CorruptRecordException corrupt => corrupt.DamagedVote,
        _ => null,
    };
}
