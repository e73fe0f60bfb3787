using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Keeps a shard's newest blocks and their checkpoints in memory, to serve a read replica that is nearly caught up. Reading each block back
/// from the index and an acceptor would add substantially to the cost of producing that block. The memory counts towards the process's
/// block cache. A shard without a read replica keeps no blocks here.
/// </summary>
internal sealed class RecentBlocks
{
    private const int MaxBlocks = 2 * BlockPage.MaxBlocks;
    private const int MaxBytes = 4 * BlockPage.EnoughBytes;

    // The estimated memory overhead of a cached block, including its checkpoint.
    private const int BytesPerBlock = 1_024;

    // Null until a replica has asked for a block.
    private volatile BlockCache? _cache;
    private int _erasures;

    // All guarded by the cache's lock.
    private readonly SortedDictionary<ulong, Item> _blocks = [];
    private int _bytes;
    private ulong _wantedUpTo;

    /// <summary>Counts the calls of <see cref="Forget"/>, so that <see cref="Add"/> can reject a block from before an erasure.</summary>
    public int Erasures => Volatile.Read(ref _erasures);

    /// <summary>
    /// Returns the block at a height; null if it is not kept. The call also signals that a replica is reading at this height, so
    /// <see cref="Add"/> keeps the blocks that follow.
    /// </summary>
    /// <param name="height">The block's height.</param>
    /// <param name="cache">The process's cache, which is the same in each call.</param>
    public SignedBlock? Find(ulong height, BlockCache cache)
    {
        lock (cache.Lock)
        {
            _cache = cache;
            _wantedUpTo = Math.Max(_wantedUpTo, height + MaxBlocks);
            return _blocks.GetValueOrDefault(height)?.Block;
        }
    }

    /// <summary>Keeps the next block, if a read replica may ask for it soon.</summary>
    /// <param name="erasures">The value that <see cref="Erasures"/> had when the block was applied.</param>
    public void Add(Block block, string checkpoint, int erasures)
    {
        if (_cache is not { } cache)
        {
            return;
        }

        lock (cache.Lock)
        {
            var height = block.Header.Height;
            if (height > _wantedUpTo || erasures != Erasures)
            {
                Trim(cache, 0);
                return;
            }

            var item = new Item(this, height, new SignedBlock(BlockCodec.Encode(block), checkpoint));
            if (_blocks.TryAdd(height, item))
            {
                _bytes += item.Bytes;
                cache.Add(item.Node);
                Trim(cache, MaxBytes);
            }
        }
    }

    /// <summary>
    /// Drops all blocks, and makes <see cref="Add"/> reject blocks that were applied before this call. Called after metadata was erased
    /// from the votes.
    /// </summary>
    public void Forget()
    {
        Interlocked.Increment(ref _erasures);
        if (_cache is not { } cache)
        {
            return;
        }

        lock (cache.Lock)
        {
            Trim(cache, 0);
        }
    }

    private void Trim(BlockCache cache, int bytes)
    {
        while (_bytes > bytes || _blocks.Count > MaxBlocks)
        {
            cache.Remove(_blocks.First().Value.Node);
        }
    }

    private sealed class Item(RecentBlocks owner, ulong height, SignedBlock block) : BlockCache.IItem
    {
        public SignedBlock Block => block;

        public LinkedListNode<BlockCache.IItem> Node => field ??= new(this);

        public int Bytes => BytesPerBlock + block.Bytes.Length;

        public bool IsExpired => false;

        public void Unlist()
        {
            owner._blocks.Remove(height);
            owner._bytes -= Bytes;
        }
    }
}
