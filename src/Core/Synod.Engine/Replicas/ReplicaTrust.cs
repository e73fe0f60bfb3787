using Synod.Engine.Shards;
using Synod.Proofs;

namespace Synod.Engine.Replicas;

/// <summary>
/// The keys whose checkpoints a read replica believes. One key signs all ledgers of a store, so a key that is trusted for one shard is
/// trusted for all, including those of ledgers that are created later.
/// </summary>
/// <param name="file">The file of trusted keys.</param>
/// <param name="ledgerList">Returns the read replica's own copy of the list of ledgers.</param>
internal sealed class ReplicaTrust(IReadOnlyList<VerifierKey> file, Func<Shard> ledgerList)
{
    /// <summary>The read replica's own copy of the list of ledgers.</summary>
    public Shard LedgerList => ledgerList();

    /// <summary>
    /// Returns the public keys that are trusted for a shard: those in the file of trusted keys, and each successor that a trusted key has
    /// signed in a key rotation.
    /// </summary>
    /// <param name="signers">The history of the shard's signing keys, as its chain records them.</param>
    /// <param name="members">
    /// For a consortium ledger, the hash of its first member list as the ledger list records it; otherwise null.
    /// </param>
    public IReadOnlyList<ReadOnlyMemory<byte>> KeysOf(ShardKey shard, SignerHistory signers, Hash256? members)
    {
        if (members is not null)
        {
            // For a consortium ledger, trust the newest member list if the first list is the one that the ledger list records. Replaying
            // the chain has verified each change of members since. Also trust the consortium's member lists in the trust file, since a
            // later list can vouch for old blocks that have no checkpoint.
            return signers is [{ Members: { } first }, ..] && first.Hash == members
                ? [signers.Newest!.Key, .. file.Where(key => key.Members?.Origin == first.Origin).Select(key => key.PublicKey)]
                : [];
        }

        var keys = file.Where(key => key.Members is null).Select(key => key.PublicKey).ToList();
        AddSuccessors(ShardKey.Directory, LedgerList.Read(state => state.Signers), keys);
        AddSuccessors(shard, signers, keys);
        return keys;
    }

    /// <summary>
    /// Returns the verifier of a public key for a shard. If the trust file says that the key was replaced, the verifier rejects checkpoints
    /// of trees that are larger than the tree at the replacement.
    /// </summary>
    public VerifierKey VerifierOf(ShardKey shard, string origin, ReadOnlyMemory<byte> key) =>
        FindReplaced(shard, origin, key) ?? VerifierKey.For(origin, key);

    /// <summary>Returns true if <paramref name="keys"/> contains a key with the same bytes as <paramref name="key"/>.</summary>
    public static bool Has(IEnumerable<ReadOnlyMemory<byte>> keys, ReadOnlyMemory<byte> key) =>
        keys.Any(one => one.Span.SequenceEqual(key.Span));

    // Adds each key that a trusted key has signed as its successor. A key whose replacement is already in the trust file is skipped,
    // because any other successor of it must be forged.
    private void AddSuccessors(ShardKey shard, SignerHistory signers, List<ReadOnlyMemory<byte>> keys)
    {
        foreach (var (before, next) in signers.Zip(signers.Skip(1)))
        {
            if (!next.Signature.IsEmpty && Has(keys, before.Key) && FindReplaced(shard, before.Origin, before.Key) is null)
            {
                keys.Add(next.Key);
            }
        }
    }

    // Finds the trust file's record that a key was replaced for a shard. Such a record limits the tree sizes that the key may sign. If a
    // different key replaced it, the limit applies under every origin (log name), so that renaming the log cannot evade it. If the key
    // "replaced" itself, it goes on signing under a new origin after a recovery with data loss, and the limit applies only under the old
    // origin.
    private VerifierKey? FindReplaced(ShardKey shard, string origin, ReadOnlyMemory<byte> key)
    {
        var replaced = file.Where(known => known.Replacement is not null && known.PublicKey.Span.SequenceEqual(key.Span)
            && ShardOrigin.TryParse(known.Name, out var named) && named.Shard == shard).ToList();
        return replaced.Find(known => known.Name == origin) ?? replaced.Find(known => known.Replacement!.Next != known);
    }
}
