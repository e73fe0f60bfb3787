using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>
/// An entry's requirement on another shard. Copies of a ledger's chains are a consistent cut if they meet all dependencies of their entries
/// (docs/internals/cross-shard.md, "Consistent cuts"). Read replica, backup, restore and audit take the rule from here.
/// </summary>
/// <param name="Entry">The position of the dependent entry in its block, from 0.</param>
/// <param name="Shard">The number of the other shard.</param>
/// <param name="Needed">How far that shard must be.</param>
/// <param name="Named">The entry that it must have; null if the dependency is on a closing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Dependency(int Entry, int Shard, ChainProgress Needed, EntryReference? Named)
{
    /// <summary>The dependencies of a block that was replayed on a state, and is not committed yet.</summary>
    /// <exception cref="ArgumentException">The block ends a hold that the state does not have.</exception>
    public static IReadOnlyList<Dependency> Of(Block block, ShardState before)
    {
        var shards = before.Height == 0 ? ((ShardOpened)block.Entries[0]).Layout.Shards : before.Shards;
        return Of(block, shards, ended => HomeOf(ended, block, before));
    }

    /// <summary>The dependencies of a valid block.</summary>
    /// <param name="shards">How many shards its ledger has.</param>
    /// <param name="homeOf">Returns the home of the hold that an entry ends.</param>
    public static IReadOnlyList<Dependency> Of(Block block, int shards, Func<HoldEnded, int> homeOf)
    {
        var found = new List<Dependency>();
        for (var i = 0; shards > 1 && i < block.Entries.Count; i++)
        {
            // Nearly all entries are plain postings, which need not be decoded.
            if (block.OnlyPosts(i))
            {
                continue;
            }

            switch (block.Entries[i])
            {
                case TransactionEntry { Agreement.Votes: var votes }:
                    found.AddRange(votes.Select(vote => OnEntry(i, vote.Shard, vote.Prepared)));
                    break;
                case HoldEnded ended:
                    found.Add(OnEntry(i, homeOf(ended), ended.Decision));
                    break;
                case BooksClosed { IsSettled: true } closed:
                    found.AddRange(Enumerable.Range(0, shards).Where(other => other != block.Header.Shard.Number)
                        .Select(other => new Dependency(i, other, new ChainProgress(0, closed.Before), null)));
                    break;
            }
        }

        return found;
    }

    private static int HomeOf(HoldEnded ended, Block block, ShardState before)
    {
        // The hold was made in the same block.
        if (ended.Position >= before.TreeSize)
        {
            var prepared = (TransactionPrepared)block.Entries[(int)(ended.Position - before.TreeSize)];
            return prepared.Home;
        }

        return before.TryGetHold(ended.HoldId, out var hold)
            ? hold.Home
            : throw new ArgumentException($"The state has no hold for '{ended.HoldId}'.", nameof(before));
    }

    // The size saturates: a forged position must not wrap around to a size that every chain has.
    private static Dependency OnEntry(int entry, int shard, EntryReference named) =>
        new(entry, shard, new ChainProgress(Math.Min(named.Position, ulong.MaxValue - 1) + 1, default), named);
}
