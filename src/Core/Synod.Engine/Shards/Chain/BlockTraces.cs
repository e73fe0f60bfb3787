using System.Collections.Concurrent;
using Synod.Proofs;

namespace Synod.Engine.Shards;

/// <summary>The entries that one traced request has added to a block.</summary>
/// <param name="First">The position of the first in the shard's tree.</param>
/// <param name="Last">The position of the last.</param>
/// <param name="TraceParent">The W3C trace context of the request.</param>
internal readonly record struct TracedEntries(ulong First, ulong Last, string TraceParent);

/// <summary>Remembers which traced requests have made the entries of recent blocks, so that events can name their cause.</summary>
/// <remarks>
/// It is only in the memory of the process that decided a block. In the chain, a trace id would be permanent, and part of each receipt,
/// although traces are kept for days. A block's hash identifies it across ledgers and recoveries with data loss.
/// </remarks>
/// <param name="maxRequests">The number of requests above which the oldest blocks are forgotten.</param>
internal sealed class BlockTraces(int maxRequests)
{
    private readonly ConcurrentDictionary<Hash256, TracedEntries[]> _byBlock = new();
    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly Queue<Hash256> _oldestFirst = new();
    private int _requests;

    /// <summary>The instance for all shards of the process, so that its size does not grow with the number of ledgers.</summary>
    public static BlockTraces OfProcess { get; } = new(maxRequests: 16_384);

    public void Add(Hash256 block, TracedEntries[] requests)
    {
        lock (_lock)
        {
            if (!_byBlock.TryAdd(block, requests))
            {
                return;
            }

            _oldestFirst.Enqueue(block);
            _requests += requests.Length;
            while (_requests > maxRequests && _byBlock.TryRemove(_oldestFirst.Dequeue(), out var forgotten))
            {
                _requests -= forgotten.Length;
            }
        }
    }

    /// <summary>The trace context of the request that made an entry; null if it is not known.</summary>
    /// <param name="entry">The entry's position in the shard's tree.</param>
    public string? Find(Hash256 block, ulong entry)
    {
        if (!_byBlock.TryGetValue(block, out var requests))
        {
            return null;
        }

        foreach (var (first, last, traceParent) in requests)
        {
            if (first <= entry && entry <= last)
            {
                return traceParent;
            }
        }

        return null;
    }
}
