using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// Caches the offsets of the parts of large blocks that were read before. A list of transactions that are far apart can then read one part
/// of each block, and not all of it.
/// </summary>
/// <param name="cache">The memory for the outlines of all shards.</param>
internal sealed class BlockOutlines(BlockCache cache)
{
    // A smaller block is read as quickly as a part of it.
    private const int LargeBytes = 64 << 10;

    // The objects around an outline, with its row's checkpoint, and the size of each part.
    private const int BytesPerOutline = 1_024;
    private const int BytesPerPart = 32;

    // Guarded by the cache's lock: in the order of the chain.
    private readonly List<Item> _outlines = [];

    // Guarded by the cache's lock: the block of the last part that was asked for.
    private ulong _lastHeight;

    /// <summary>Remembers the parts of a whole block.</summary>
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

    /// <summary>Forgets all of them.</summary>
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
    /// The parts that contain the given entries. A block is left out, to be read whole, if the previous request was for another part of it:
    /// the caller is then probably scanning it.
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

    // The last block that begins with this entry or before it; -1 for none.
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

/// <summary>Where the parts of a block are.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Parts">The parts in order, each with a checksum that is valid only in this process.</param>
internal sealed record BlockOutline(BlockRow Row, (BlockPart Part, int Sum)[] Parts)
{
    private const int EntriesInPart = 64;

    /// <summary>The outline of a whole block.</summary>
    public static BlockOutline Of(ReadBlock block) => new(
        block.Row,
        Array.ConvertAll(
            block.Block.Divide(EntriesInPart),
            part => (part, OutlinedPart.SumOf(block.Bytes.Span[part.Entries], block.Bytes.Span[part.Attachments]))));

    public bool Has(ulong entry) => entry - Row.FirstIndex < (ulong)Row.EntryCount;

    /// <summary>The part that has an entry.</summary>
    public OutlinedPart PartOf(ulong entry)
    {
        var (part, sum) = Parts[(int)(entry - Row.FirstIndex) / EntriesInPart];
        return new OutlinedPart(Row, part, sum);
    }
}

/// <summary>A part of a block, with the checksum that verifies its bytes.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Sum">The sum of its bytes.</param>
internal readonly record struct OutlinedPart(BlockRow Row, BlockPart Part, int Sum)
{
    /// <summary>Where its bytes are.</summary>
    public ValueParts Place => new(new Slot(Row.Height), Part.Entries, Part.Attachments);

    /// <summary>True if these are its entries, followed by its attachments.</summary>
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
