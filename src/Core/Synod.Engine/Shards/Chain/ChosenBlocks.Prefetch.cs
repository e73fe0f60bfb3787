using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Prefetching for readers that know in advance which entries they need. Neighbouring blocks are fetched in one request, and separate
/// ranges are fetched in parallel.
/// </content>
internal sealed partial class ChosenBlocks
{
    /// <summary>The largest number of list items whose entries are prefetched at once.</summary>
    public const int ReadAhead = 128;

    private const int RangesAtOnce = 32;

    // Blocks whose heights differ by at most this much share a request: reading the blocks in between is cheaper than another request.
    private const int MaxGap = 4;

    // Limits one prefetch, because its blocks must fit into the cache together with those of other readers until they are used.
    private const int MaxPrefetchedEntries = 16_384;

    /// <summary>Enumerates items that each refer to an entry of the chain, and prefetches those entries' blocks into the cache.</summary>
    public IAsyncEnumerable<T> ReadAheadAsync<T>(IEnumerable<T> places, Func<T, ulong> entryOf, CancellationToken cancellationToken) =>
        ReadAheadAsync(places.ToAsyncEnumerable(), entryOf, ReadAhead, cancellationToken);

    /// <summary>
    /// Enumerates items and prefetches their entries' blocks, for a reader that may stop early. The first batch has
    /// <paramref name="expected"/> items, and each further batch twice as many, up to <see cref="ReadAhead"/>.
    /// </summary>
    public async IAsyncEnumerable<T> ReadAheadAsync<T>(
        IAsyncEnumerable<T> places, Func<T, ulong> entryOf, int expected, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var source = places.GetAsyncEnumerator(cancellationToken);
        var batch = new Queue<T>();
        var hasMore = true;
        for (var size = Math.Clamp(expected, 1, ReadAhead); hasMore || batch.Count > 0; size = Math.Min(2 * size, ReadAhead))
        {
            while (hasMore && batch.Count < size)
            {
                hasMore = await source.MoveNextAsync();
                if (hasMore)
                {
                    batch.Enqueue(source.Current);
                }
            }

            var ready = await PrefetchAsync([.. batch.Select(entryOf)], cancellationToken);
            for (var i = 0; i < ready; i++)
            {
                yield return batch.Dequeue();
            }
        }
    }

    /// <summary>Prefetches the entries that created, resolved, changed or reversed these transactions.</summary>
    public async ValueTask PrefetchAsync(IEnumerable<TransactionPlace> places, CancellationToken cancellationToken) => await PrefetchAsync(
        [.. places.SelectMany(one => new[] { one.Creation, one.Resolution, one.Changed, one.ReversedBy }).OfType<ulong>().Order()],
        cancellationToken);

    /// <summary>
    /// Reads the blocks that contain these entries into the cache. A block that cannot be read is skipped, so the error surfaces when the
    /// caller reads the entry itself.
    /// </summary>
    /// <returns>
    /// How many entries were handled, counted from the first. That is fewer than all if their blocks are large, but at least one.
    /// </returns>
    public async ValueTask<int> PrefetchAsync(ulong[] entries, CancellationToken cancellationToken)
    {
        var missing = Array.FindAll(entries, entry => _cached.OfEntry(entry) is null);
        if (missing.Length <= 1)
        {
            return entries.Length;
        }

        await ReadPartsAsync([.. missing.Take(ReadAhead)], cancellationToken);
        var found = await Task.WhenAll(
            missing.Take(index.IsShared ? ReadAhead : 0).Select(entry => RowOfAsync(entry, cancellationToken).AsTask()));
        var rows = new List<BlockRow>();
        var taken = 0;
        for (var total = 0; taken < entries.Length && total < MaxPrefetchedEntries; taken++)
        {
            var entry = entries[taken];
            if (_cached.OfEntry(entry) is null && rows.FindLast(HasEntry) is null)
            {
                var needed = Array.Find(found, HasEntry) ?? await RowOfAsync(entry, cancellationToken);
                rows.Add(needed);
                total += needed.EntryCount;
            }

            bool HasEntry(BlockRow row) => entry - row.FirstIndex < (ulong)row.EntryCount;
        }

        var ranges = new ConcurrentQueue<List<BlockRow>>(RangesOf(rows));
        var readers = Enumerable.Range(0, Math.Min(RangesAtOnce, ranges.Count)).Select(_ => ReadEachAsync(ranges, cancellationToken));
        await Task.WhenAll(readers).WaitAsync(cancellationToken);
        return taken;
    }

    private static List<List<BlockRow>> RangesOf(List<BlockRow> rows)
    {
        var ranges = new List<List<BlockRow>>();
        foreach (var row in rows.OrderBy(row => row.Height))
        {
            if (ranges.Count > 0 && CanExtend(ranges[^1], row))
            {
                ranges[^1].Add(row);
            }
            else
            {
                ranges.Add([row]);
            }
        }

        return ranges;
    }

    private static bool CanExtend(List<BlockRow> range, BlockRow row) =>
        row.Height - range[^1].Height <= MaxGap
        && row.Height - range[0].Height < MaxRangeBlocks
        && row.FirstIndex + (ulong)row.EntryCount - range[0].FirstIndex <= MaxRangeEntries;

    // Reads ranges from the queue until it is empty or a read fails. If the acceptors are down, each further range would only wait for its
    // own timeout.
    private async Task ReadEachAsync(ConcurrentQueue<List<BlockRow>> ranges, CancellationToken cancellationToken)
    {
        while (ranges.TryDequeue(out var rows))
        {
            // No token is passed, because a cancellable wait on a semaphore would continue outside the caller's task scheduler.
            await cache.Prefetches.WaitAsync(CancellationToken.None);
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                Task<bool>? read;
                lock (_lock)
                {
                    read = FindRunning(rows[0].Height, rows[^1].Height);
                    if (read is null && rows.Exists(row => _cached.At(row.Height) is null))
                    {
                        read = BeginRange(rows, rows[^1].Height);
                    }
                }

                if (read is not null && !await read)
                {
                    return;
                }
            }
            finally
            {
                cache.Prefetches.Release();
            }
        }
    }
}
