using Synod.Engine.Ports;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>A chosen block as it was read back, or a part of it.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Bytes">The bytes that were read.</param>
/// <param name="Block">The entries that were read.</param>
internal sealed record ReadBlock(BlockRow Row, ReadOnlyMemory<byte> Bytes, StoredBlock Block)
{
    /// <summary>The part that was read; null for the whole block.</summary>
    public BlockPart? Part { get; init; }

    /// <summary>How many blocks were read together with it, itself included.</summary>
    public int RangeLength { get; init; }

    /// <summary>True if the bytes are those of the whole block, with its header.</summary>
    public bool IsWhole => Part is null;

    /// <summary>The position in the tree of the first entry that was read.</summary>
    public ulong FirstEntry => Row.FirstIndex + (ulong)(Part?.First ?? 0);

    /// <summary>True if the entry at this position in the tree is among the entries that were read.</summary>
    public bool Has(ulong entry) => entry - Row.FirstIndex < (ulong)Row.EntryCount && Block.Has(PositionOf(entry));

    /// <summary>An entry's canonical bytes.</summary>
    public ReadOnlyMemory<byte> BytesOf(ulong entry) => Block.BytesAt(PositionOf(entry));

    public Hash256 Leaf(ulong entry) => MerkleHash.Leaf(BytesOf(entry).Span);

    public Entry Entry(ulong entry) => Block.EntryAt(PositionOf(entry));

    /// <summary>True for a transaction that was posted at once and has no options, as nearly all entries are.</summary>
    public bool IsPosting(ulong entry) => Block.IsPosting(PositionOf(entry));

    /// <summary>True for an entry that prepares, commits or releases a leg of a transaction that another shard decides.</summary>
    public bool IsLeg(ulong entry) => Block.IsLeg(PositionOf(entry));

    public Attachment? AttachmentOf(ulong entry) => Block.AttachmentOf(PositionOf(entry));

    /// <summary>The metadata that an entry gave to an account or a transaction; null if it was erased.</summary>
    public Metadata? MetadataOf(ulong entry) =>
        MetadataCommitment.In(Entry(entry)) is null ? Metadata.None : AttachmentOf(entry)?.Metadata;

    public EntryPlace Place(int shard, ulong entry) => new(shard, Row.Height, entry, Row.Timestamp);

    private int PositionOf(ulong entry) => (int)(entry - Row.FirstIndex);
}
