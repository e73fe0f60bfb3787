namespace Synod.Proofs;

/// <summary>
/// Entries <c>[Start, End)</c> below one node of the tree. A proof is a list of such nodes. They follow from positions alone, so
/// its tiles are known before any is loaded.
/// </summary>
/// <param name="Start">The first entry.</param>
/// <param name="End">The entry after the last; greater than <paramref name="Start"/>.</param>
internal readonly record struct LeafRange(ulong Start, ulong End)
{
    private ulong Length => End - Start;

    // RFC 6962 splits at the largest power of two smaller than the number of entries.
    private ulong Middle => Start + (1UL << (63 - (int)ulong.LeadingZeroCount(Length - 1)));

    /// <summary>The nodes of an inclusion proof: PATH of RFC 6962 §2.1.1, the leaf's sibling first.</summary>
    public static IReadOnlyList<LeafRange> OfInclusion(ulong index, ulong size)
    {
        var siblings = new List<LeafRange>();
        var node = new LeafRange(0, size);
        while (node.Length > 1)
        {
            var (left, right) = node.Halves();
            siblings.Add(index < left.End ? right : left);
            node = index < left.End ? left : right;
        }

        siblings.Reverse();
        return siblings;
    }

    /// <summary>The nodes of a consistency proof: PROOF of RFC 6962 §2.1.2. Needs 0 &lt; first &lt; second.</summary>
    public static IReadOnlyList<LeafRange> OfConsistency(ulong first, ulong second)
    {
        var nodes = new List<LeafRange>();
        var node = new LeafRange(0, second);
        while (node.End != first)
        {
            var (left, right) = node.Halves();
            nodes.Add(first <= left.End ? right : left);
            node = first <= left.End ? left : right;
        }

        // The verifier has the first tree's root, so the proof leaves that node out.
        if (node.Start != 0)
        {
            nodes.Add(node);
        }

        nodes.Reverse();
        return nodes;
    }

    /// <summary>The complete subtrees that make up the range, the largest first.</summary>
    public IEnumerable<Subtree> Subtrees()
    {
        var start = Start;
        for (var height = 63; height >= 0; height--)
        {
            if (((Length >> height) & 1) != 0)
            {
                yield return new Subtree(height, start >> height);
                start += 1UL << height;
            }
        }
    }

    private (LeafRange Left, LeafRange Right) Halves() => (new(Start, Middle), new(Middle, End));
}
