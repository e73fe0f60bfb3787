namespace Synod.Runtime;

/// <summary>One shard's blocks in the process's cache, by height and by entry.</summary>
internal sealed class CachedBlocks(BlockCache cache, TimeProvider time)
{
    // The objects around a block, with its row's checkpoint, and the offsets of an entry and its attachment.
    private const int BytesPerBlock = 1_280;
    private const int BytesPerEntry = 32;

    private const int MinCapacity = 32;

    // Use does not extend it: a deposed leader, or an acceptor that missed an erasure, has the erased metadata under the same hash.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    // Both guarded by the cache's lock. Parts of blocks are only in the second, and blocks without entries only in the first.
    private readonly Dictionary<ulong, Item> _byHeight = [];

    // Ranges that overlap compare as equal, so a range of one entry finds its block.
    private readonly SortedDictionary<(ulong First, ulong End), Item> _byEntry = new(
        Comparer<(ulong First, ulong End)>.Create(CompareRanges));

    // Both written under the lock. A scan finds most entries in the block of the entry before, without the lock.
    private volatile Item? _last;
    private volatile int _generation;

    /// <summary>How often the blocks were forgotten. Read it before a request is sent.</summary>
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

    /// <summary>Caches a block or a part in place of those that it overlaps; false if it was read in an earlier generation.</summary>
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

    /// <summary>Drops all blocks, and begins a new generation.</summary>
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

            // A shard whose blocks were evicted must not keep the table that they needed.
            if (owner._byHeight.EnsureCapacity(0) > Math.Max(MinCapacity, 4 * owner._byHeight.Count))
            {
                owner._byHeight.TrimExcess();
            }
        }
    }
}
