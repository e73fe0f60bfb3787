using System.Diagnostics.CodeAnalysis;

namespace Synod.Engine.Ports;

/// <summary>
/// A cache of blocks that were read back from the acceptors, shared by all shards of a process. It evicts the least recently used block
/// first.
/// </summary>
/// <param name="maxBytes">The cache's capacity in bytes.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
public sealed class BlockCache(long maxBytes)
{
    private const int MaxPrefetches = 128;
    private const long MaxDefaultBytes = 64 << 20;

    // The most recently used comes first.
    private readonly LinkedList<IItem> _items = new();

    private BlockCache? _outlines;

    /// <summary>
    /// Creates a cache of up to 64 MiB. In a small heap it is smaller, so that this cache and its secondary cache (<see cref="Outlines"/>)
    /// together fit into the budget <see cref="HeapPlan.BlockCache"/>.
    /// </summary>
    public BlockCache()
        : this(Math.Min(MaxDefaultBytes, HeapPlan.OfProcess.BlockCache / 4 * 3))
    {
    }

    /// <summary>A cached block, or a part of one.</summary>
    internal interface IItem
    {
        int Bytes { get; }

        bool IsExpired { get; }

        /// <summary>Removes the item from the lookup tables through which its shard finds it.</summary>
        void Unlist();
    }

    /// <summary>
    /// Guards the cache and each shard's lookup tables for cached items. A caller must hold this lock to call any method of the cache.
    /// </summary>
    internal Lock Lock { get; } = new();

    /// <summary>
    /// Limits the concurrent prefetches of blocks, so that many readers cannot keep the acceptors too busy to vote on new blocks.
    /// </summary>
    internal SemaphoreSlim Prefetches { get; } = new(MaxPrefetches);

    /// <summary>
    /// A second cache, a third as large, for outlines. An outline lists the offsets at which the parts of a large block begin. Outlines
    /// have their own cache because one scan of whole blocks would evict them from the main cache.
    /// </summary>
    internal BlockCache Outlines => LazyInitializer.EnsureInitialized(ref _outlines, () => new BlockCache(maxBytes / 3));

    /// <summary>The memory in use.</summary>
    internal long Bytes { get; private set; }

    internal void Add(LinkedListNode<IItem> item)
    {
        _items.AddFirst(item);
        Bytes += item.Value.Bytes;
        while (_items.Last is { } last && last != item && (Bytes > maxBytes || last.Value.IsExpired))
        {
            Remove(last);
        }
    }

    internal void Touch(LinkedListNode<IItem> item)
    {
        _items.Remove(item);
        _items.AddFirst(item);
    }

    internal void Remove(LinkedListNode<IItem> item)
    {
        _items.Remove(item);
        Bytes -= item.Value.Bytes;
        item.Value.Unlist();
    }
}
