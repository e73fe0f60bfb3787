namespace Synod.Runtime;

/// <summary>The erasures that a chain records (docs/operate/erasure.md), to be repeated in older copies of its blocks.</summary>
internal sealed class RecordedErasures
{
    // Each position with its owner: in a consortium, a faulty member may name the entries of others.
    private readonly HashSet<(ulong Position, MetadataOwner? Owner)> _erased = [];

    public bool IsEmpty => _erased.Count == 0;

    /// <summary>True if an entry is erased from one position up to, and without, another.</summary>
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

    /// <summary>A block without the metadata of those of its entries that are erased.</summary>
    public ReadOnlyMemory<byte> ApplyTo(ReadOnlyMemory<byte> block)
    {
        var stored = StoredBlock.Read(block);
        var first = BlockCodec.FindHeader(block.Span)!.TreeSize - (ulong)stored.EntryBytes.Count;
        var positions = Enumerable.Range(0, stored.EntryBytes.Count)
            .Where(i => !stored.IsPosting(i) && _erased.Contains((first + (ulong)i, MetadataOwner.Of(stored.EntryAt(i)))));
        return BlockErasure.Without(block, positions.ToHashSet());
    }
}
