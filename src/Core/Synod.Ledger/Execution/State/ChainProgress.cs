using System.ComponentModel;

namespace Synod.Ledger;

/// <summary>How far a chain has come, in the measures that other shards depend on. Each of them only grows.</summary>
/// <param name="TreeSize">How many entries it has.</param>
/// <param name="ClosedBefore">The date of its newest first step of a closing; zero for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ChainProgress(ulong TreeSize, Timestamp ClosedBefore)
{
    /// <summary>The progress of the chain that led to a state.</summary>
    public static ChainProgress Of(ShardState state) => new(state.TreeSize, state.Closing.Before);

    /// <summary>True if this is at least as far in every measure.</summary>
    public bool Covers(ChainProgress other) => TreeSize >= other.TreeSize && ClosedBefore >= other.ClosedBefore;

    /// <summary>The least progress that covers both.</summary>
    public ChainProgress Join(ChainProgress other) =>
        new(Math.Max(TreeSize, other.TreeSize), ClosedBefore > other.ClosedBefore ? ClosedBefore : other.ClosedBefore);

    /// <summary>The progress after the chain's next block.</summary>
    public ChainProgress After(Block block)
    {
        var progress = this with { TreeSize = block.Header.TreeSize };
        for (var i = 0; i < block.Entries.Count; i++)
        {
            if (!block.OnlyPosts(i) && block.Entries[i] is BooksClosed closed)
            {
                progress = progress.Join(new(0, closed.Before));
            }
        }

        return progress;
    }
}
