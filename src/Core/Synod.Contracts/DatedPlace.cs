using System.ComponentModel;

namespace Synod.Runtime;

/// <summary>
/// A sort key that orders postings by date. Postings of the same date are ordered by their position in the shard's Merkle tree.
/// </summary>
/// <param name="Time">The date.</param>
/// <param name="Index">A position in the tree.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct DatedPlace(Timestamp Time, ulong Index)
{
    /// <summary>The key that sorts after every posting.</summary>
    public static DatedPlace End { get; } = new(Timestamp.Max, ulong.MaxValue);

    /// <summary>True if this key sorts before the other key.</summary>
    public bool IsBefore(DatedPlace other) => Time != other.Time ? Time < other.Time : Index < other.Index;
}
