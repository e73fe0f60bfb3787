using Synod.Consensus;
using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <content>
/// Reads ranges of consecutive blocks, with one request for each range. A range read only fills the cache. If it fails, the reader requests
/// its own block alone, and gets the error from that request.
/// </content>
internal sealed partial class ChosenBlocks
{
    private const int FirstRangeBlocks = 16;
    private const int MaxRangeBlocks = 128;
    private const int MaxRangeEntries = 1_024;
    private const int MaxRangeBytes = 1 << 20;

    // A cached block at most this many heights away suggests that the reader is scanning the chain. An export has this many requests in
    // flight, so the block that it requests can be this far from the last one that it received.
    private const int ScanDistance = 8;

    private readonly Lock _lock = new();

    // Guarded by _lock.
    private readonly List<(ulong First, ulong Last, Task<bool> Read)> _running = [];

    /// <summary>
    /// Reads consecutive small blocks for a caller that copies the chain. It bypasses the cache, which such a caller would flood. It may
    /// return fewer blocks than requested, or none.
    /// </summary>
    public async ValueTask<SignedBlock[]> ReadUncachedAsync(ulong first, int limit, CancellationToken cancellationToken)
    {
        var rows = await index.BlocksAsync(shard, first, limit, cancellationToken);
        var count = rows.Count(row => row.FirstIndex + (ulong)row.EntryCount - rows[0].FirstIndex <= MaxRangeEntries);
        if (count == 0)
        {
            return [];
        }

        try
        {
            // Only the first vote is checked here, to pick an acceptor that has the chosen block. The other votes are then hashed in one
            // batch, which is faster.
            var votes = await acceptors.Holders.FindVotesAsync(new Slot(first), count, (vote, i) => i > 0 || IsChosen(vote, rows[0]));
            var hashes = BlockCodec.HashesOf(votes.Select(vote => vote.Value));
            var chosen = votes.TakeWhile((_, i) => hashes[i] == rows[i].Hash);
            return [.. chosen.Select((vote, i) => new SignedBlock(vote.Value, rows[i].Checkpoint))];
        }
        catch (StoreException)
        {
            return [];
        }
    }

    /// <summary>
    /// Reads a block as part of a range, if a range that covers it is in flight, or if a cached neighbour suggests that the caller is
    /// scanning the chain. Returns null otherwise, and if the range read fails.
    /// </summary>
    private async ValueTask<ReadBlock?> ScanAsync(BlockRow row, CancellationToken cancellationToken)
    {
        // Two tries: a range in flight may stop before this block, for example at the end of the chain. The second try then begins a new
        // range with this block.
        for (var ranges = 0; ranges < 2 && _cached.At(row.Height) is null; ranges++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task<bool>? read;
            lock (_lock)
            {
                read = FindRunning(row.Height, row.Height);
                if (read is null && EndOfScan(row.Height) is { } end)
                {
                    read = BeginRange([row], end);
                }
            }

            if (read is null || !await read.WaitAsync(cancellationToken))
            {
                break;
            }
        }

        return _cached.At(row.Height);
    }

    // Returns the height at which a range read that begins at this block should end; null if no nearby block is cached. The reader is
    // assumed to scan away from the nearest cached block, and the ranges grow as the scan goes on. The index does not store block sizes, so
    // that cached block's size serves as the estimate for the others.
    private ulong? EndOfScan(ulong height)
    {
        for (var distance = 1UL; distance <= ScanDistance; distance++)
        {
            var below = distance < height ? _cached.At(height - distance) : null;
            var near = below ?? _cached.At(height + distance);
            if (near is null)
            {
                continue;
            }

            var fitting = Math.Min(MaxRangeBytes / near.Bytes.Length, MaxRangeEntries / Math.Max(1, near.Row.EntryCount));
            var maxBlocks = Math.Clamp(4 * near.RangeLength, FirstRangeBlocks, MaxRangeBlocks);
            var more = (ulong)Math.Clamp(fitting, 1, maxBlocks) - 1;
            var end = near.Row.Height < height ? height + more : height - Math.Min(more, height - 1);
            while (end != height && (_cached.At(end) is not null || FindRunning(end, end) is not null))
            {
                end = Towards(end, height);
            }

            return end;
        }

        return null;
    }

    private static ulong Towards(ulong height, ulong goal) => height < goal ? height + 1 : height - 1;

    private Task<bool>? FindRunning(ulong first, ulong last)
    {
        _running.RemoveAll(range => range.Read.IsCompleted);
        return _running.Find(range => range.First <= first && last <= range.Last).Read;
    }

    /// <summary>
    /// Starts reading the blocks from the first of the <paramref name="known"/> rows up or down to the height <paramref name="end"/>.
    /// Several readers may wait for the same range, so the read cannot be cancelled.
    /// </summary>
    /// <returns>False if the read failed.</returns>
    private Task<bool> BeginRange(List<BlockRow> known, ulong end)
    {
        var read = ReadRangeAsync(known, end, _cached.Generation);
        _running.Add((Math.Min(known[0].Height, end), Math.Max(known[0].Height, end), read));
        return read;
    }

    private async Task<bool> ReadRangeAsync(List<BlockRow> known, ulong end, int generation)
    {
        // Yields first, since the caller holds the lock.
        await Task.Yield();
        try
        {
            var rows = await RowsAsync(known, end);

            // A store may answer with fewer slots than it was asked for, and an acceptor may lack some.
            var done = 0;
            while (done < rows.Count)
            {
                var first = done;
                var votes = await acceptors.Holders.FindVotesAsync(
                    new Slot(rows[first].Height), rows.Count - first, (vote, i) => IsChosen(vote, rows[first + i]));
                if (votes.Length == 0)
                {
                    return false;
                }

                foreach (var vote in votes)
                {
                    Keep(rows[done], vote, generation, rows.Count);
                    done++;
                }
            }

            return true;
        }
        catch (Exception e) when (e is StoreException or FormatException)
        {
            return false;
        }
    }

    // Returns the index rows of a range, sorted by height. The list stops early at the end of the chain, or where the range would have too
    // many entries.
    private async ValueTask<List<BlockRow>> RowsAsync(List<BlockRow> known, ulong end)
    {
        var rows = new List<BlockRow> { known[0] };
        var entries = known[0].EntryCount;
        var low = Math.Min(known[0].Height, end);
        var high = Math.Max(known[0].Height, end);
        if (high - low > (ulong)known.Count)
        {
            known = [.. known, .. await index.BlocksAsync(shard, low, (int)(high - low + 1), CancellationToken.None)];
        }

        var byHeight = known.DistinctBy(row => row.Height).ToDictionary(row => row.Height);
        while (rows[^1].Height != end)
        {
            var height = Towards(rows[^1].Height, end);
            var row = byHeight.GetValueOrDefault(height) ?? await index.BlockAsync(shard, height, CancellationToken.None);
            if (row is null || entries + row.EntryCount > MaxRangeEntries)
            {
                break;
            }

            entries += row.EntryCount;
            rows.Add(row);
        }

        return [.. rows.OrderBy(row => row.Height)];
    }
}
