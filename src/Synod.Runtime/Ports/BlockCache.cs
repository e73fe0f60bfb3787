using System.Diagnostics.CodeAnalysis;

namespace Synod.Runtime;

/// <summary>
/// The memory for blocks that were read back from the acceptors, shared by the shards of a process. The least recently used block goes
/// first.
/// </summary>
/// <param name="maxBytes">Its size.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "No wait handle of the semaphore is used.")]
public sealed class BlockCache(long maxBytes)
{
    private const int MaxPrefetches = 128;
    private const long MaxDefaultBytes = 64 << 20;

    // The most recently used comes first.
    private readonly LinkedList<IItem> _items = new();

    private BlockCache? _outlines;

    /// <summary>A cache of up to 64 MiB. With its <see cref="Outlines"/> it stays within <see cref="HeapPlan.BlockCache"/>.</summary>
    public BlockCache()
        : this(Math.Min(MaxDefaultBytes, HeapPlan.OfProcess.BlockCache / 4 * 3))
    {
    }

    /// <summary>A cached block, or a part of one.</summary>
    internal interface IItem
    {
        int Bytes { get; }

        bool IsExpired { get; }

        /// <summary>Removes it from its shard's lookups.</summary>
        void Unlist();
    }

    /// <summary>Guards the cache and the shards' lookups. Callers of all methods hold it.</summary>
    internal Lock Lock { get; } = new();

    /// <summary>Limits the prefetches in flight, so that many readers cannot crowd out the votes.</summary>
    internal SemaphoreSlim Prefetches { get; } = new(MaxPrefetches);

    /// <summary>A cache of a third of this size for the outlines of large blocks. One scan of whole blocks would evict them here.</summary>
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
