using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// For each large block that a shard has read, caches its outline: the byte ranges of the block's parts (<see cref="BlockOutline"/>). A
/// query for transactions in many different blocks can then fetch only the needed part of each block.
/// </summary>
/// <param name="cache">The cache that limits the memory that all shards use for this.</param>
internal sealed class BlockOutlines(BlockCache cache)
{
    // Smaller blocks are not divided into parts, because reading such a block whole is as quick as reading a part of it.
    private const int LargeBytes = 64 << 10;

    // Memory estimates for a block's outline (its table of parts): the fixed overhead, including the checkpoint in the block's index row,
    // and the size for each part.
    private const int BytesPerOutline = 1_024;
    private const int BytesPerPart = 32;

    // Guarded by the cache's lock. Sorted by block height.
    private readonly List<Item> _outlines = [];

    // Guarded by the cache's lock. The height of the block from which PartsOf last returned a part.
    private ulong _lastHeight;

    /// <summary>
    /// If a block that was read whole is large, caches the byte ranges of its parts, so that a part can later be read alone.
    /// </summary>
    public void Add(ReadBlock block)
    {
        if (block.Bytes.Length < LargeBytes)
        {
            return;
        }

        var item = new Item(this, BlockOutline.Of(block));
        lock (cache.Lock)
        {
            var at = IndexOf(block.Row.FirstIndex);
            if (at < 0 || _outlines[at].Outline.Row.Height != block.Row.Height)
            {
                _outlines.Insert(at + 1, item);
                cache.Add(item.Node);
            }
        }
    }

    /// <summary>Removes the byte ranges of all this shard's blocks from the cache.</summary>
    public void Clear()
    {
        lock (cache.Lock)
        {
            while (_outlines is [.., var last])
            {
                cache.Remove(last.Node);
            }
        }
    }

    /// <summary>
    /// Returns the block parts that contain the given entries, for those blocks whose parts' byte ranges are cached. An entry is skipped if
    /// the previously returned part was in the same block: the caller is then probably scanning that block, and should read it whole.
    /// </summary>
    public IReadOnlyList<OutlinedPart> PartsOf(IReadOnlyList<ulong> entries)
    {
        var parts = new List<OutlinedPart>(entries.Count);
        lock (cache.Lock)
        {
            foreach (var entry in entries)
            {
                var at = IndexOf(entry);
                if (at < 0)
                {
                    continue;
                }

                var found = _outlines[at].Outline;
                if (found.Row.Height != _lastHeight && found.Has(entry))
                {
                    _lastHeight = found.Row.Height;
                    cache.Touch(_outlines[at].Node);
                    parts.Add(found.PartOf(entry));
                }
            }
        }

        return parts;
    }

    // Returns the position in _outlines of the last block that begins at or before this entry; -1 if there is none.
    private int IndexOf(ulong entry)
    {
        var from = 0;
        var after = _outlines.Count;
        while (from < after)
        {
            var middle = (from + after) / 2;
            if (_outlines[middle].Outline.Row.FirstIndex <= entry)
            {
                from = middle + 1;
            }
            else
            {
                after = middle;
            }
        }

        return from - 1;
    }

    private sealed class Item(BlockOutlines owner, BlockOutline outline) : BlockCache.IItem
    {
        public BlockOutline Outline => outline;

        public LinkedListNode<BlockCache.IItem> Node => field ??= new(this);

        public int Bytes => BytesPerOutline + (BytesPerPart * outline.Parts.Length);

        public bool IsExpired => false;

        public void Unlist()
        {
            owner._outlines.RemoveAt(owner.IndexOf(outline.Row.FirstIndex));
            if (owner._outlines.Count == 0)
            {
                owner._outlines.TrimExcess();
            }
        }
    }
}

/// <summary>Divides a block into parts of 64 entries, and records the byte ranges of each, so that a part can be read alone.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Parts">The parts in order, each with a checksum that is valid only in this process.</param>
internal sealed record BlockOutline(BlockRow Row, (BlockPart Part, int Sum)[] Parts)
{
    private const int EntriesInPart = 64;

    /// <summary>Divides a block that was read whole into parts, and computes each part's byte ranges and checksum.</summary>
    public static BlockOutline Of(ReadBlock block) => new(
        block.Row,
        Array.ConvertAll(
            block.Block.Divide(EntriesInPart),
            part => (part, OutlinedPart.SumOf(block.Bytes.Span[part.Entries], block.Bytes.Span[part.Attachments]))));

    public bool Has(ulong entry) => entry - Row.FirstIndex < (ulong)Row.EntryCount;

    /// <summary>Returns the part that contains the entry at a position in the shard's tree.</summary>
    public OutlinedPart PartOf(ulong entry)
    {
        var (part, sum) = Parts[(int)(entry - Row.FirstIndex) / EntriesInPart];
        return new OutlinedPart(Row, part, sum);
    }
}

/// <summary>A part of a block, with the checksum that verifies its bytes.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Sum">The checksum of the part's bytes.</param>
internal readonly record struct OutlinedPart(BlockRow Row, BlockPart Part, int Sum)
{
    /// <summary>The block's slot, and the byte ranges of this part's entries and attachments within the block.</summary>
    public ValueParts Place => new(new Slot(Row.Height), Part.Entries, Part.Attachments);

    /// <summary>True if the bytes match the part's checksum. They must be the part's entries, followed by its attachments.</summary>
    public bool Matches(ReadOnlySpan<byte> bytes)
    {
        var length = Part.Entries.End.Value - Part.Entries.Start.Value;
        return length <= bytes.Length && SumOf(bytes[..length], bytes[length..]) == Sum;
    }

    public static int SumOf(ReadOnlySpan<byte> entries, ReadOnlySpan<byte> attachments)
    {
        var sum = new HashCode();
        sum.AddBytes(entries);
        sum.AddBytes(attachments);
        return sum.ToHashCode();
    }
}
