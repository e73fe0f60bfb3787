using Synod.Consensus;
using Synod.Engine.Ports;
using Synod.Engine.Votes;

namespace Synod.Engine.Shards;

/// <summary>
/// Reads chosen (committed) blocks back from the acceptors, and caches them. No majority is needed: the index has the hash of each chosen
/// block, so one acceptor's vote is enough if it has that hash.
/// </summary>
internal sealed partial class ChosenBlocks(
    ShardKey shard, ShardAcceptors acceptors, TrailingIndex index, BlockCache cache, TimeProvider time)
{
    private readonly CachedBlocks _cached = new(cache, time);
    private readonly BlockOutlines _outlines = new(cache.Outlines);

    /// <summary>Returns the block at a height; null if the index has no block there.</summary>
    /// <exception cref="CorruptRecordException">No acceptor has the block that the index names.</exception>
    public async ValueTask<ReadBlock?> AtAsync(ulong height, CancellationToken cancellationToken)
    {
        if (_cached.At(height) is { } cached)
        {
            return cached;
        }

        var row = await index.BlockAsync(shard, height, cancellationToken);
        return row is null ? null : await WholeAsync(row, cancellationToken);
    }

    /// <summary>A block's bytes, and its checkpoint if one is stored.</summary>
    /// <exception cref="CorruptRecordException">The index has no such block, or no acceptor has it.</exception>
    public async ValueTask<SignedBlock> SignedAsync(ulong height, CancellationToken cancellationToken)
    {
        if (index.Recent.Find(height, cache) is { } recent)
        {
            return recent;
        }

        await index.DrainAsync();
        if (index.Recent.Find(height, cache) is { } newest)
        {
            return newest;
        }

        var block = await AtAsync(height, cancellationToken)
            ?? throw new CorruptRecordException($"The index of {shard} lacks block {height}.");
        return new SignedBlock(block.Bytes, block.Row.Checkpoint);
    }

    /// <summary>Returns the block that contains an entry, or only the part of that block that contains it.</summary>
    /// <exception cref="CorruptRecordException">The index has no such entry, or no acceptor has its block.</exception>
    public async ValueTask<ReadBlock> OfEntryAsync(ulong entry, CancellationToken cancellationToken)
    {
        // An entry never moves to another block, so a cached block can be used without consulting the index.
        if (_cached.OfEntry(entry) is { } cached)
        {
            return cached;
        }

        await ReadPartsAsync([entry], cancellationToken);
        if (_cached.OfEntry(entry) is { } part)
        {
            return part;
        }

        var row = await RowOfAsync(entry, cancellationToken);
        return await WholeAsync(row, cancellationToken);
    }

    /// <summary>Returns the whole block that an index row describes.</summary>
    /// <exception cref="CorruptRecordException">No acceptor has it.</exception>
    public async ValueTask<ReadBlock> WholeAsync(BlockRow row, CancellationToken cancellationToken)
    {
        var cached = _cached.At(row.Height) ?? await ScanAsync(row, cancellationToken);
        if (cached is not null)
        {
            return cached;
        }

        cancellationToken.ThrowIfCancellationRequested();
        var generation = _cached.Generation;
        var vote = await FindAsync(row, cancellationToken);
        return Keep(row, vote, generation, rangeLength: 1);
    }

    /// <summary>
    /// Clears this shard's cached blocks, and prevents reads in progress from adding theirs. Called after an erasure, and when the shard
    /// stops.
    /// </summary>
    public void Forget()
    {
        index.Recent.Forget();
        lock (_lock)
        {
            _cached.Forget();
            _outlines.Clear();
            _running.Clear();
        }
    }

    private static bool IsChosen(Vote vote, BlockRow row) => BlockCodec.TryReadHash(vote.Value, out var hash) && hash == row.Hash;

    private async ValueTask<BlockRow> RowOfAsync(ulong entry, CancellationToken cancellationToken) =>
        await index.BlockOfEntryAsync(shard, entry, cancellationToken)
            ?? throw new CorruptRecordException($"The index of {shard} names entry {entry} and has no block for it.");

    // Reads and caches just the block parts that contain these entries. That works only for large blocks whose parts' byte ranges are known
    // from an earlier read. The caller reads any other block whole.
    private async ValueTask ReadPartsAsync(IReadOnlyList<ulong> entries, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var generation = _cached.Generation;
        var parts = _outlines.PartsOf(entries);
        if (parts.Count == 0)
        {
            return;
        }

        var read = await acceptors.Holders.FindPartsAsync([.. parts.Select(part => part.Place)], AllMatch, cancellationToken);
        if (read is null)
        {
            return;
        }

        foreach (var ((row, part, _), bytes) in parts.Zip(read))
        {
            _cached.TryAdd(new ReadBlock(row, bytes, StoredBlock.Read(bytes, part)) { Part = part }, generation);
        }

        bool AllMatch(IReadOnlyList<byte[]> found) =>
            parts.Zip(found, (part, bytes) => part.Matches(bytes)).All(fits => fits) && found.Count == parts.Count;
    }

    private async ValueTask<Vote> FindAsync(BlockRow row, CancellationToken cancellationToken)
    {
        try
        {
            return await acceptors.FindBlockAsync(new Slot(row.Height), vote => IsChosen(vote, row), cancellationToken)
                ?? throw new CorruptRecordException($"No acceptor has block {row.Height} of {shard} with the hash {row.Hash}.");
        }
        catch (CorruptRecordException e)
        {
            index.Damage.NoteBlock(row.Height, e);
            throw;
        }
    }

    private ReadBlock Keep(BlockRow row, Vote vote, int generation, int rangeLength)
    {
        // The block's header was verified against the row's hash. The row's other fields are unverified, so compare them with the header.
        var header = BlockCodec.FindHeader(vote.Value.Span)!;
        if (header.Timestamp != row.Timestamp || header.TreeSize != row.FirstIndex + (ulong)row.EntryCount)
        {
            throw new CorruptRecordException(
                $"The index's row of block {row.Height} of {shard} contradicts that block. The index is derived data: rebuild it.");
        }

        var bytes = FindHidden(row.Height) is { } hidden ? BlockErasure.Without(vote.Value, hidden) : vote.Value;
        var block = new ReadBlock(row, bytes, StoredBlock.Read(bytes)) { RangeLength = rangeLength };
        if (_cached.TryAdd(block, generation))
        {
            _outlines.Add(block);
        }

        return block;
    }
}
