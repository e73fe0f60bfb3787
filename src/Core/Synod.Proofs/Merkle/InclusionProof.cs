using System.ComponentModel;

namespace Synod.Proofs;

/// <summary>Proof that an entry is in a tree (RFC 6962 §2.1.1): the hashes of the siblings from its leaf up to the root.</summary>
/// <remarks>
/// Nothing here does I/O: load the tiles of <see cref="TilesFor"/>, then build. The tiles may belong to a larger tree than the
/// proof's.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InclusionProof
{
    /// <summary>The tiles that <see cref="Build"/> needs, each once.</summary>
    /// <param name="index">The entry's position, from 0.</param>
    /// <param name="size">How many entries the tree has.</param>
    /// <exception cref="ArgumentOutOfRangeException">The tree has no entry at this position.</exception>
    public static IReadOnlyList<TileId> TilesFor(ulong index, ulong size) => TileHashes.TilesOf(Nodes(index, size));

    /// <summary>Builds a proof, the leaf's sibling first.</summary>
    /// <param name="index">The entry's position, from 0.</param>
    /// <param name="size">How many entries the tree has.</param>
    /// <param name="tile">Returns the hashes that a tile has so far, or null. May be called again for the same tile.</param>
    /// <exception cref="ArgumentOutOfRangeException">The tree has no entry at this position.</exception>
    /// <exception cref="ProofException">A tile lacks a hash: <see cref="ProofFault.MissingHash"/>.</exception>
    public static IReadOnlyList<Hash256> Build(ulong index, ulong size, Func<TileId, IReadOnlyList<Hash256>?> tile)
    {
        return TileHashes.Of(Nodes(index, size), tile);
    }

    /// <summary>Verifies a proof by the algorithm of RFC 9162 §2.1.3.2. Returns false for every fault.</summary>
    /// <param name="leafHash">The hash of the entry's leaf.</param>
    /// <param name="index">The entry's position, from 0.</param>
    /// <param name="size">How many entries the tree has.</param>
    /// <param name="path">The proof.</param>
    /// <param name="root">The tree's root.</param>
    public static bool Verify(Hash256 leafHash, ulong index, ulong size, IReadOnlyList<Hash256> path, Hash256 root)
    {
        if (index >= size)
        {
            return false;
        }

        // The names of the RFC: fn is the node's number in its level, sn the number of that level's last node.
        var fn = index;
        var sn = size - 1;
        var hash = leafHash;
        foreach (var sibling in path)
        {
            if (sn == 0)
            {
                return false;
            }

            if ((fn & 1) != 0 || fn == sn)
            {
                hash = MerkleHash.Node(sibling, hash);
                (fn, sn) = SkipLoneLevels(fn, sn);
            }
            else
            {
                hash = MerkleHash.Node(hash, sibling);
            }

            fn >>= 1;
            sn >>= 1;
        }

        return sn == 0 && hash == root;
    }

    /// <summary>
    /// The step that both verifying algorithms of RFC 9162 §2.1 share. Climbs until <paramref name="fn"/> is odd or zero: in the levels
    /// between, the last node has no sibling, so the proof has no hash.
    /// </summary>
    internal static (ulong Fn, ulong Sn) SkipLoneLevels(ulong fn, ulong sn)
    {
        while (fn != 0 && (fn & 1) == 0)
        {
            fn >>= 1;
            sn >>= 1;
        }

        return (fn, sn);
    }

    private static IReadOnlyList<LeafRange> Nodes(ulong index, ulong size)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, size);
        return LeafRange.OfInclusion(index, size);
    }
}
