using System.ComponentModel;

namespace Synod.Proofs;

/// <summary>
/// Proof that a tree is an earlier one with entries appended and none changed (RFC 6962 §2.1.2). An auditor who kept an old
/// checkpoint asks for it.
/// </summary>
/// <remarks>
/// Nothing here does I/O: load the tiles of <see cref="TilesFor"/>, then build. The proof is empty if the earlier tree is empty,
/// or of the same size.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConsistencyProof
{
    /// <summary>The tiles that <see cref="Build"/> needs, each once.</summary>
    /// <param name="first">How many entries the earlier tree has.</param>
    /// <param name="second">How many entries the later tree has.</param>
    /// <exception cref="ArgumentOutOfRangeException">The first tree is the larger one.</exception>
    public static IReadOnlyList<TileId> TilesFor(ulong first, ulong second) => TileHashes.TilesOf(Nodes(first, second));

    /// <summary>Builds a proof.</summary>
    /// <param name="first">How many entries the earlier tree has.</param>
    /// <param name="second">How many entries the later tree has.</param>
    /// <param name="tile">Returns the hashes that a tile has so far, or null. May be called again for the same tile.</param>
    /// <exception cref="ArgumentOutOfRangeException">The first tree is the larger one.</exception>
    /// <exception cref="ProofException">A tile lacks a hash: <see cref="ProofFault.MissingHash"/>.</exception>
    public static IReadOnlyList<Hash256> Build(ulong first, ulong second, Func<TileId, IReadOnlyList<Hash256>?> tile)
    {
        return TileHashes.Of(Nodes(first, second), tile);
    }

    /// <summary>Verifies a proof by the algorithm of RFC 9162 §2.1.4.2. Returns false for every fault.</summary>
    /// <param name="first">How many entries the earlier tree has.</param>
    /// <param name="second">How many entries the later tree has.</param>
    /// <param name="firstRoot">The earlier tree's root.</param>
    /// <param name="secondRoot">The later tree's root.</param>
    /// <param name="path">The proof.</param>
    public static bool Verify(
        ulong first, ulong second, Hash256 firstRoot, Hash256 secondRoot, IReadOnlyList<Hash256> path)
    {
        // The RFC does not define these two cases. An empty tree has one root, whether it is the earlier or the later one.
        if (first == 0)
        {
            return path.Count == 0 && firstRoot == MerkleHash.EmptyRoot && (second != 0 || secondRoot == firstRoot);
        }

        if (first == second)
        {
            return path.Count == 0 && firstRoot == secondRoot;
        }

        return first < second && path.Count > 0 && Walk(first, second, firstRoot, secondRoot, path);
    }

    private static bool Walk(
        ulong first, ulong second, Hash256 firstRoot, Hash256 secondRoot, IReadOnlyList<Hash256> path)
    {
        var fn = first - 1;
        var sn = second - 1;
        while ((fn & 1) != 0)
        {
            fn >>= 1;
            sn >>= 1;
        }

        // If the first size is a power of two, its tree is a node of the second one, and the proof begins with its root.
        var startsAtRoot = ulong.IsPow2(first);
        var start = startsAtRoot ? firstRoot : path[0];
        var firstHash = start;
        var secondHash = start;
        foreach (var hash in path.Skip(startsAtRoot ? 0 : 1))
        {
            if (sn == 0)
            {
                return false;
            }

            if ((fn & 1) != 0 || fn == sn)
            {
                firstHash = MerkleHash.Node(hash, firstHash);
                secondHash = MerkleHash.Node(hash, secondHash);
                (fn, sn) = InclusionProof.SkipLoneLevels(fn, sn);
            }
            else
            {
                secondHash = MerkleHash.Node(secondHash, hash);
            }

            fn >>= 1;
            sn >>= 1;
        }

        return sn == 0 && firstHash == firstRoot && secondHash == secondRoot;
    }

    private static IReadOnlyList<LeafRange> Nodes(ulong first, ulong second)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(first, second);
        return first == 0 || first == second ? [] : LeafRange.OfConsistency(first, second);
    }
}
