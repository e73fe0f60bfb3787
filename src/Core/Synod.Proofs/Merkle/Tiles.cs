using System.ComponentModel;

namespace Synod.Proofs;

/// <summary>One tile of a tree (C2SP tlog-tiles): 256 hashes of complete subtrees over 256^level entries each.</summary>
/// <param name="Level">The tile's level; at level 0 the hashes are leaf hashes.</param>
/// <param name="Number">The tile's number within its level, from 0.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct TileId(int Level, ulong Number)
{
    /// <summary>How many hashes a full tile has.</summary>
    public const int Width = 256;

    /// <summary>How many heights of the tree a tile spans: 2^8 = 256.</summary>
    internal const int Height = 8;

    /// <summary>How many hashes the tile has in a tree of this many entries: 0 to 256.</summary>
    public int WidthIn(ulong treeSize)
    {
        // A shift by 64 bits or more would wrap around.
        var hashes = Level is >= 0 and < 64 / Height ? treeSize >> (Level * Height) : 0;
        var (full, rest) = Math.DivRem(hashes, Width);
        return Number < full ? Width : Number == full ? (int)rest : 0;
    }
}

/// <summary>Consecutive hashes of one tile.</summary>
/// <param name="Offset">The place of the first of them in the tile, 0 to 255.</param>
/// <param name="Hashes">The hashes; they do not pass the tile's end.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TileRun(TileId Tile, int Offset, IReadOnlyList<Hash256> Hashes)
{
    /// <summary>Splits consecutive hashes of one level by tile.</summary>
    /// <param name="runs">Receives the runs.</param>
    /// <param name="first">The place of the first hash in its level.</param>
    internal static void Add(List<TileRun> runs, int level, ulong first, ReadOnlySpan<Hash256> hashes)
    {
        while (!hashes.IsEmpty)
        {
            var number = first / TileId.Width;
            var offset = (int)(first % TileId.Width);
            var count = Math.Min(TileId.Width - offset, hashes.Length);
            runs.Add(new TileRun(new TileId(level, number), offset, hashes[..count].ToArray()));
            first += (ulong)count;
            hashes = hashes[count..];
        }
    }
}

/// <summary>The complete subtree over entries <c>[Number * 2^Height, (Number + 1) * 2^Height)</c>, and its place in the tiles.</summary>
/// <param name="Height">0 for a leaf, at most 63.</param>
/// <param name="Number">Its number among the subtrees of its height, from 0.</param>
internal readonly record struct Subtree(int Height, ulong Number)
{
    private ulong FirstHash => Number << (Height % TileId.Height);

    /// <summary>The one tile that has all hashes from which this subtree's root is computed.</summary>
    public TileId Tile => new(Height / TileId.Height, FirstHash / TileId.Width);

    /// <summary>The place of the first of those hashes in the tile.</summary>
    public int Offset => (int)(FirstHash % TileId.Width);

    /// <summary>The number of those hashes.</summary>
    public int Count => 1 << (Height % TileId.Height);
}

/// <summary>Computes a proof's hashes from tiles.</summary>
internal static class TileHashes
{
    /// <summary>The tiles that the nodes are computed from, each once.</summary>
    public static IReadOnlyList<TileId> TilesOf(IEnumerable<LeafRange> nodes) =>
        [.. nodes.SelectMany(node => node.Subtrees()).Select(subtree => subtree.Tile).Distinct()];

    /// <summary>The hashes of the nodes, in their order.</summary>
    /// <exception cref="ProofException">A tile lacks a hash.</exception>
    public static IReadOnlyList<Hash256> Of(
        IEnumerable<LeafRange> nodes, Func<TileId, IReadOnlyList<Hash256>?> tile) =>
        [.. nodes.Select(node => MerkleHash.RightEdgeRoot([.. node.Subtrees().Select(subtree => Root(subtree, tile))]))];

    /// <summary>The first <paramref name="count"/> hashes of a tile from <paramref name="offset"/> on.</summary>
    /// <exception cref="ProofException">The tile lacks one of them.</exception>
    private static Hash256[] Slice(
        TileId id, int offset, int count, Func<TileId, IReadOnlyList<Hash256>?> tile)
    {
        var hashes = tile(id);
        var present = hashes?.Count ?? 0;
        if (present < offset + count)
        {
            throw new ProofException(
                ProofFault.MissingHash,
                $"Hash {Math.Max(present, offset)} of tile {id.Number} at level {id.Level} is missing.");
        }

        var slice = new Hash256[count];
        for (var i = 0; i < count; i++)
        {
            slice[i] = hashes![offset + i];
        }

        return slice;
    }

    private static Hash256 Root(Subtree subtree, Func<TileId, IReadOnlyList<Hash256>?> tile) =>
        MerkleHash.CompleteRoot(Slice(subtree.Tile, subtree.Offset, subtree.Count, tile));
}
