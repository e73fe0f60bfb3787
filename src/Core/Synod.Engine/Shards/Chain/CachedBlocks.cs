using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>One shard's blocks in the process-wide block cache. A block can be found by its height, or by one of its entries.</summary>
internal sealed class CachedBlocks(BlockCache cache, TimeProvider time)
{
    // Memory estimates: the fixed overhead of a block, including the checkpoint in its row, and the offsets that are kept for each entry
    // and its attachment.
    private const int BytesPerBlock = 1_280;
    private const int BytesPerEntry = 32;

    private const int MinCapacity = 32;

    // A block expires this long after it was read, however often it is used. That limits how long erased metadata can be served: a deposed
    // leader, or an acceptor that missed an erasure, still has the metadata, and the block's hash does not reveal that.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    // Both dictionaries are guarded by the cache's lock. Partial blocks are only in _byEntry, and empty blocks only in _byHeight.
    private readonly Dictionary<ulong, Item> _byHeight = [];

    // Ranges that overlap compare as equal, so a range of one entry finds its block.
    private readonly SortedDictionary<(ulong First, ulong End), Item> _byEntry = new(
        Comparer<(ulong First, ulong End)>.Create(CompareRanges));

    // Both fields are written under the lock. _last is the most recently used block: a scan finds most of its entries there, without taking
    // the lock.
    private volatile Item? _last;
    private volatile int _generation;

    /// <summary>
    /// Counts the calls of <see cref="Forget"/>. Read it before requesting a block from an acceptor, and pass it to <see cref="TryAdd"/>. A
    /// read that began before the cache was cleared then cannot put its stale block into the cache.
    /// </summary>
    public int Generation => _generation;

    /// <summary>The whole block at a height; null if it is not cached.</summary>
    public ReadBlock? At(ulong height)
    {
        lock (cache.Lock)
        {
            return Use(_byHeight.GetValueOrDefault(height));
        }
    }

    /// <summary>The block or part that has an entry; null if none is cached.</summary>
    public ReadBlock? OfEntry(ulong entry)
    {
        var last = _last;
        if (last is { IsExpired: false } && last.Block.Has(entry))
        {
            return last.Block;
        }

        lock (cache.Lock)
        {
            return Use(_byEntry.GetValueOrDefault((entry, entry + 1)));
        }
    }

    /// <summary>
    /// Caches a block or a part of one, and evicts the cached items that overlap it. Returns false, and caches nothing, if
    /// <see cref="Generation"/> has changed since the read began.
    /// </summary>
    public bool TryAdd(ReadBlock block, int generation)
    {
        var item = new Item(this, block, time);
        lock (cache.Lock)
        {
            if (generation != _generation)
            {
                return false;
            }

            while ((_byHeight.GetValueOrDefault(block.Row.Height) ?? _byEntry.GetValueOrDefault(item.Entries)) is { } older)
            {
                cache.Remove(older.Node);
            }

            if (block.IsWhole)
            {
                _byHeight.Add(block.Row.Height, item);
            }

            if (block.Row.EntryCount > 0)
            {
                _byEntry.Add(item.Entries, item);
            }

            cache.Add(item.Node);
            return true;
        }
    }

    /// <summary>Evicts all of this shard's blocks, and increments <see cref="Generation"/>.</summary>
    public void Forget()
    {
        lock (cache.Lock)
        {
            _generation++;
            foreach (var item in _byHeight.Values.Union(_byEntry.Values).ToArray())
            {
                cache.Remove(item.Node);
            }
        }
    }

    private static int CompareRanges((ulong First, ulong End) one, (ulong First, ulong End) other)
    {
        if (one.End <= other.First)
        {
            return -1;
        }

        return other.End <= one.First ? 1 : 0;
    }

    private ReadBlock? Use(Item? item)
    {
        if (item is not { IsExpired: false })
        {
            return null;
        }

        cache.Touch(item.Node);
        _last = item;
        return item.Block;
    }

    private sealed class Item(CachedBlocks owner, ReadBlock block, TimeProvider time) : BlockCache.IItem
    {
        private readonly long _readAt = time.GetTimestamp();

        public ReadBlock Block => block;

        public LinkedListNode<BlockCache.IItem> Node => field ??= new(this);

        public (ulong First, ulong End) Entries => (block.FirstEntry, block.FirstEntry + (ulong)block.Block.EntryBytes.Count);

        public int Bytes => BytesPerBlock + block.Bytes.Length + (BytesPerEntry * block.Block.EntryBytes.Count);

        public bool IsExpired => time.GetElapsedTime(_readAt) >= Lifetime;

        public void Unlist()
        {
            owner._byHeight.Remove(block.Row.Height);
            owner._byEntry.Remove(Entries);
            owner._last = null;

            // Shrinks the dictionary, so that a shard whose blocks were evicted does not keep a large, empty hash table.
            if (owner._byHeight.EnsureCapacity(0) > Math.Max(MinCapacity, 4 * owner._byHeight.Count))
            {
                owner._byHeight.TrimExcess();
            }
        }
    }
}
