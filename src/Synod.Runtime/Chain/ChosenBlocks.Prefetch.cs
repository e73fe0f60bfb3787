using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Synod.Runtime;

/// <content>Prefetch for readers that know their entries: neighbouring blocks as ranges, and the others at the same time.</content>
internal sealed partial class ChosenBlocks
{
    /// <summary>How many places of a list are read ahead at most.</summary>
    public const int ReadAhead = 128;

    private const int RangesAtOnce = 32;

    // Reading the few blocks in between is cheaper than another request.
    private const int MostGap = 4;

    // Prefetched blocks must stay in the cache until they are used, beside those of other readers.
    private const int MostPrefetchedEntries = 16_384;

    /// <summary>Enumerates places in the chain, and reads their entries ahead.</summary>
    public IAsyncEnumerable<T> ReadAheadAsync<T>(IEnumerable<T> places, Func<T, ulong> entryOf, CancellationToken cancellationToken) =>
        ReadAheadAsync(places.ToAsyncEnumerable(), entryOf, ReadAhead, cancellationToken);

    /// <summary>The same for a reader that may stop after <paramref name="expected"/> places. Further batches double in size.</summary>
    public async IAsyncEnumerable<T> ReadAheadAsync<T>(
        IAsyncEnumerable<T> places, Func<T, ulong> entryOf, int expected, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var source = places.GetAsyncEnumerator(cancellationToken);
        var (batch, hasMore) = (new Queue<T>(), true);
        for (var size = Math.Clamp(expected, 1, ReadAhead); hasMore || batch.Count > 0; size = Math.Min(2 * size, ReadAhead))
        {
            while (hasMore && batch.Count < size && (hasMore = await source.MoveNextAsync()))
            {
                batch.Enqueue(source.Current);
            }

            for (var ready = await PrefetchAsync([.. batch.Select(entryOf)], cancellationToken); ready > 0; ready--)
            {
                yield return batch.Dequeue();
            }
        }
    }

    /// <summary>Reads ahead the entries that make up the state of transactions.</summary>
    public async ValueTask PrefetchAsync(IEnumerable<TransactionPlace> places, CancellationToken cancellationToken) => await PrefetchAsync(
        [.. places.SelectMany(one => new[] { one.Creation, one.Resolution, one.Changed, one.ReversedBy }).OfType<ulong>().Order()],
        cancellationToken);

    /// <summary>Reads the blocks of entries into the cache. A block that cannot be read is left to its reader.</summary>
    /// <returns>For how many of the leading entries: fewer than all if the blocks are large, but at least one.</returns>
    public async ValueTask<int> PrefetchAsync(ulong[] entries, CancellationToken cancellationToken)
    {
        if (Array.FindAll(entries, entry => _cached.OfEntry(entry) is null) is not { Length: > 1 } missing)
        {
            return entries.Length;
        }

        await ReadPartsAsync([.. missing.Take(ReadAhead)], cancellationToken);
        var found = await Task.WhenAll(
            missing.Take(index.IsShared ? ReadAhead : 0).Select(entry => RowOfAsync(entry, cancellationToken).AsTask()));
        var (rows, taken) = (new List<BlockRow>(), 0);
        for (var total = 0; taken < entries.Length && total < MostPrefetchedEntries; taken++)
        {
            var entry = entries[taken];
            if (_cached.OfEntry(entry) is null && rows.FindLast(HasEntry) is null)
            {
                rows.Add(Array.Find(found, HasEntry) ?? await RowOfAsync(entry, cancellationToken));
                total += rows[^1].EntryCount;
            }

            bool HasEntry(BlockRow row) => entry - row.FirstIndex < (ulong)row.EntryCount;
        }

        var ranges = new ConcurrentQueue<List<BlockRow>>(RangesOf(rows));
        await Task.WhenAll(Enumerable.Range(0, Math.Min(RangesAtOnce, ranges.Count)).Select(_ => ReadEachAsync(ranges, cancellationToken)))
            .WaitAsync(cancellationToken);
        return taken;
    }

    private static List<List<BlockRow>> RangesOf(List<BlockRow> rows)
    {
        var ranges = new List<List<BlockRow>>();
        foreach (var row in rows.OrderBy(row => row.Height))
        {
            if (ranges is [.., var range] && row.Height - range[^1].Height <= MostGap && row.Height - range[0].Height < MostRangeBlocks
                && row.FirstIndex + (ulong)row.EntryCount - range[0].FirstIndex <= MostRangeEntries)
            {
                range.Add(row);
            }
            else
            {
                ranges.Add([row]);
            }
        }

        return ranges;
    }

    // Stops at its first failure: with acceptors that are away, each further range would wait for its time-out.
    private async Task ReadEachAsync(ConcurrentQueue<List<BlockRow>> ranges, CancellationToken cancellationToken)
    {
        for (var isRead = true; isRead && ranges.TryDequeue(out var rows);)
        {
            // Without the token: a semaphore that can be cancelled leaves the caller's scheduler.
            await cache.Prefetches.WaitAsync(CancellationToken.None);
            try
            {
                cancellationToken.ThrowIfCancellationRequested();
                Task<bool>? read;
                lock (_lock)
                {
                    read = FindRunning(rows[0].Height, rows[^1].Height)
                        ?? (rows.Exists(row => _cached.At(row.Height) is null) ? BeginRange(rows, rows[^1].Height) : null);
                }

                isRead = read is null || await read;
            }
            finally
            {
                cache.Prefetches.Release();
            }
        }
    }
}
