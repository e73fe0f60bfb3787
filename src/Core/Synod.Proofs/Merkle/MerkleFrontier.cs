using System.ComponentModel;
using System.Numerics;

namespace Synod.Proofs;

/// <summary>
/// The right edge of a tree: the roots of its complete subtrees, the largest first (RFC 6962 §2.1). There is one for each set bit
/// of the size, at most 64. They suffice to append entries, and to compute the root and the new hashes of the tiles.
/// </summary>
/// <remarks>Not thread-safe. To be able to undo appends, work on a <see cref="Clone"/>.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MerkleFrontier
{
    // By height. An element counts only if the size has that bit. Each block clones the array, so it is no longer than needed.
    private Hash256[] _roots;

    /// <summary>The frontier of an empty tree.</summary>
    public MerkleFrontier()
        : this(0, [])
    {
    }

    private MerkleFrontier(ulong size, Hash256[] roots)
    {
        Size = size;
        _roots = roots;
    }

    /// <summary>How many entries the tree has.</summary>
    public ulong Size { get; private set; }

    /// <summary>A copy of the complete subtrees' roots, the largest first.</summary>
    public IReadOnlyList<Hash256> Hashes
    {
        get
        {
            var hashes = new Hash256[BitOperations.PopCount(Size)];
            var next = hashes.Length;
            for (var left = Size; left != 0; left &= left - 1)
            {
                hashes[--next] = _roots[BitOperations.TrailingZeroCount(left)];
            }

            return hashes;
        }
    }

    /// <summary>The frontier with these hashes, as <see cref="Hashes"/> gave them.</summary>
    /// <exception cref="ArgumentException">A tree of this size has another number of complete subtrees.</exception>
    public static MerkleFrontier Restore(ulong size, IReadOnlyList<Hash256> hashes)
    {
        var expected = BitOperations.PopCount(size);
        if (hashes.Count != expected)
        {
            throw new ArgumentException(
                $"A tree of {size} entries has {expected} complete subtrees; there are {hashes.Count} hashes.", nameof(hashes));
        }

        var frontier = new MerkleFrontier(size, new Hash256[HeightsOf(size)]);
        for (var left = size; left != 0; left &= left - 1)
        {
            frontier._roots[BitOperations.TrailingZeroCount(left)] = hashes[BitOperations.PopCount(left & (left - 1))];
        }

        return frontier;
    }

    /// <summary>
    /// Appends entries by their leaf hashes. Returns the hashes that this adds to tiles: level 0 first, each level from left to
    /// right, no tile twice.
    /// </summary>
    /// <exception cref="OverflowException">The tree would have more than 2^64 - 1 entries.</exception>
    public IReadOnlyList<TileRun> Append(params ReadOnlySpan<Hash256> leafHashes)
    {
        var newSize = checked(Size + (ulong)leafHashes.Length);
        var runs = new List<TileRun>();
        Array.Resize(ref _roots, HeightsOf(newSize));

        // One height of the tree after the other, so that all nodes of one height are hashed at once.
        var hashes = leafHashes;
        for (var height = 0; !hashes.IsEmpty; height++)
        {
            if (height % TileId.Height == 0)
            {
                TileRun.Add(runs, height / TileId.Height, Size >> height, hashes);
            }

            hashes = AppendAt(height, hashes);
        }

        Size = newSize;
        return runs;
    }

    /// <summary>Appends groups of leaves to a copy, and hashes the nodes of all groups together. This tree does not change.</summary>
    /// <param name="leafHashes">The leaves of all groups.</param>
    /// <param name="counts">How many leaves each group has.</param>
    /// <returns>For each group, the tree after it, and what <see cref="Append"/> returns for it.</returns>
    public (MerkleFrontier Tree, IReadOnlyList<TileRun> Tiles)[] After(Hash256[] leafHashes, ReadOnlySpan<int> counts)
    {
        // By height: the roots of the subtrees that the leaves complete.
        var added = new List<Hash256[]>();
        var scratch = Grown(checked(Size + (ulong)leafHashes.Length));
        scratch.Size = Size;
        for (var hashes = leafHashes; hashes.Length > 0; hashes = scratch.AppendAt(added.Count - 1, hashes))
        {
            added.Add(hashes);
        }

        var trees = new (MerkleFrontier Tree, IReadOnlyList<TileRun> Tiles)[counts.Length];
        var before = this;
        for (var i = 0; i < counts.Length; i++)
        {
            var tree = before.Grown(before.Size + (ulong)counts[i]);
            var runs = new List<TileRun>(1);
            for (var height = 0; height < added.Count && tree.Size >> height > before.Size >> height; height++)
            {
                var first = Size >> height;
                var start = before.Size >> height;
                var end = tree.Size >> height;
                var hashes = added[height].AsSpan((int)(start - first), (int)(end - start));
                tree._roots[height] = hashes[^1];
                if (height % TileId.Height == 0)
                {
                    TileRun.Add(runs, height / TileId.Height, start, hashes);
                }
            }

            trees[i] = (tree, runs);
            before = tree;
        }

        return trees;
    }

    /// <summary>The root of the tree.</summary>
    public Hash256 Root() => MerkleHash.RightEdgeRoot(Hashes);

    /// <summary>The roots of many trees, in order: many times faster than one by one.</summary>
    public static Hash256[] Roots(ReadOnlySpan<MerkleFrontier> trees)
    {
        // For each tree: the root over its smallest subtrees, and the bits of its size whose subtrees are not under that root yet.
        var roots = new Hash256[trees.Length];
        var left = new ulong[trees.Length];
        for (var i = 0; i < trees.Length; i++)
        {
            var size = trees[i].Size;
            roots[i] = size == 0 ? MerkleHash.EmptyRoot : trees[i]._roots[BitOperations.TrailingZeroCount(size)];
            left[i] = size & (size - 1);
        }

        // Each round joins one more subtree in all trees at once.
        var children = new Hash256[2 * trees.Length];
        while (left.AsSpan().ContainsAnyExcept(0UL))
        {
            var count = 0;
            for (var i = 0; i < trees.Length; i++)
            {
                if (left[i] != 0)
                {
                    children[count++] = trees[i]._roots[BitOperations.TrailingZeroCount(left[i])];
                    children[count++] = roots[i];
                }
            }

            var nodes = MerkleHash.Nodes(children.AsSpan(0, count));
            var next = 0;
            for (var i = 0; i < trees.Length; i++)
            {
                if (left[i] != 0)
                {
                    roots[i] = nodes[next++];
                    left[i] &= left[i] - 1;
                }
            }
        }

        return roots;
    }

    /// <summary>An independent copy.</summary>
    public MerkleFrontier Clone() => new(Size, [.. _roots]);

    private static int HeightsOf(ulong size) => 64 - BitOperations.LeadingZeroCount(size);

    // A copy with a larger size, whose new roots the caller sets.
    private MerkleFrontier Grown(ulong size)
    {
        var roots = new Hash256[HeightsOf(size)];
        _roots.CopyTo(roots.AsSpan());
        return new MerkleFrontier(size, roots);
    }

    /// <summary>Appends the roots of complete subtrees of one height. Returns the roots that this completes one height above.</summary>
    private Hash256[] AppendAt(int height, ReadOnlySpan<Hash256> hashes)
    {
        // As in binary addition: a set bit is a subtree whose right half is still missing.
        var hasLeftHalf = ((Size >> height) & 1) != 0;
        var children = hasLeftHalf ? [_roots[height], .. hashes] : hashes;
        if (children.Length % 2 != 0)
        {
            _roots[height] = children[^1];
            children = children[..^1];
        }

        return MerkleHash.Nodes(children);
    }
}
