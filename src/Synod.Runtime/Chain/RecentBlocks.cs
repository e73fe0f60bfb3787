namespace Synod.Runtime;

/// <summary>
/// The newest blocks with their checkpoints, kept while a read replica is near the tip. Reading each back from the index and an acceptor
/// would cost a good part of making it. They take their memory from the process's cache. A shard without a read replica keeps none.
/// </summary>
internal sealed class RecentBlocks
{
    private const int MaxBlocks = 2 * BlockPage.MaxBlocks;
    private const int MaxBytes = 4 * BlockPage.EnoughBytes;

    // The objects around a block, with its checkpoint.
    private const int BytesPerBlock = 1_024;

    // Null until a replica has asked for a block.
    private volatile BlockCache? _cache;
    private int _erasures;

    // All guarded by the cache's lock.
    private readonly SortedDictionary<ulong, Item> _blocks = [];
    private int _bytes;
    private ulong _wantedUpTo;

    /// <summary>How often the blocks were forgotten.</summary>
    public int Erasures => Volatile.Read(ref _erasures);

    /// <summary>Finds a block. The call also has the following blocks kept as they arrive.</summary>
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
    /// <param name="erasures">The <see cref="Erasures"/> when the block was applied.</param>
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

    /// <summary>Drops all blocks, including those on their way here. Called after metadata was erased from the votes.</summary>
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
