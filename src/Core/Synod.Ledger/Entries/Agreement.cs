namespace Synod.Ledger;

/// <summary>
/// The votes of a transaction's other shards, which its home has before it decides (docs/internals/cross-shard.md). An entry with them
/// decides the transaction on all shards.
/// </summary>
/// <param name="Attempt">The attempt, from 1.</param>
/// <param name="Assets">The asset of each transfer. A shard knows only the assets of its own accounts, and all shards must agree.</param>
/// <param name="Votes">The vote of every participant, by shard number.</param>
public sealed record Agreement(int Attempt, ValueList<Asset> Assets, ValueList<LegVote> Votes)
{
    /// <summary>True if this entry is a participant's vote.</summary>
    public bool Names(int shard, ulong position) => Votes.Any(v => v.Shard == shard && v.Prepared.Position == position);
}

/// <summary>A participant's vote: the entry that holds its leg.</summary>
/// <param name="Shard">The participant.</param>
/// <param name="Prepared">Its <see cref="TransactionPrepared"/>.</param>
public readonly record struct LegVote(int Shard, EntryReference Prepared);

/// <summary>A reference to an entry of another shard. The hash fixes its content.</summary>
/// <param name="Position">Its position in that shard's tree, from 0.</param>
/// <param name="Leaf">Its leaf hash.</param>
public readonly record struct EntryReference(ulong Position, Hash256 Leaf);
