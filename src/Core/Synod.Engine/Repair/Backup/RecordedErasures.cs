namespace Synod.Engine.Repair;

/// <summary>
/// Collects the erasures of metadata that a chain records (docs/operate/erasure.md), so that they can be applied to blocks that were copied
/// before the erasure, as in a backup.
/// </summary>
internal sealed class RecordedErasures
{
    // The position of each erased entry, with the account or transaction whose metadata the erasure names. Both must match, because a
    // faulty consortium member could list the positions of other members' entries.
    private readonly HashSet<(ulong Position, MetadataOwner? Owner)> _erased = [];

    public bool IsEmpty => _erased.Count == 0;

    /// <summary>
    /// Returns true if an erased entry has a position from <paramref name="from"/> (inclusive) to <paramref name="before"/> (exclusive).
    /// </summary>
    public bool HasAnyIn(ulong from, ulong before) => _erased.Any(one => one.Position >= from && one.Position < before);

    /// <summary>Adds the erasures that a block records.</summary>
    public void Add(Block block)
    {
        for (var i = 0; i < block.Entries.Count; i++)
        {
            if (!block.OnlyPosts(i) && MetadataErased.In(block.Entries[i]) is var (owner, positions))
            {
                _erased.UnionWith(positions.Select(position => (position, (MetadataOwner?)owner)));
            }
        }
    }

    /// <summary>Returns the block with the metadata of its erased entries removed.</summary>
    public ReadOnlyMemory<byte> ApplyTo(ReadOnlyMemory<byte> block)
    {
        var stored = StoredBlock.Read(block);
        var first = BlockCodec.FindHeader(block.Span)!.TreeSize - (ulong)stored.EntryBytes.Count;
        var positions = Enumerable.Range(0, stored.EntryBytes.Count)
            .Where(i => !stored.IsPosting(i) && _erased.Contains((first + (ulong)i, MetadataOwner.Of(stored.EntryAt(i)))));
        return BlockErasure.Without(block, positions.ToHashSet());
    }
}
