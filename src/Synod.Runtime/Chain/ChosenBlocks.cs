using System.Runtime.CompilerServices;
using Synod.Consensus;
using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>
/// Reads chosen blocks back from the acceptors. The index knows the hash of each, so the block itself can come from any acceptor: a copy
/// that is not the chosen one does not have the hash.
/// </summary>
internal sealed class ChosenBlocks(ShardKey shard, ShardAcceptors acceptors, TrailingIndex index)
{
    /// <summary>
    /// How many entries are read ahead at once. Their blocks, or parts of them, stay in memory for a while: requests about a transaction,
    /// or a page of a list, come back to the same few.
    /// </summary>
    public const int ReadAhead = 32;

    // Fewer blocks are cached if they are large.
    private const int MostCached = 2 * ReadAhead;
    private const int LeastCached = 4;
    private const int MostCachedBytes = 1 << 20;

    private readonly Lock _lock = new();
    private readonly BlockOutlines _outlines = new();

    // Guarded by _lock. The most recently used comes first.
    private readonly LinkedList<ReadBlock> _cache = new();
    private long _cachedBytes;
    private int _erasures;

    /// <summary>The block at a height; null if none is chosen there as far as the index knows.</summary>
    /// <exception cref="CorruptRecordException">No acceptor has the block that the index names.</exception>
    public async ValueTask<ReadBlock?> AtAsync(ulong height, CancellationToken cancellationToken) =>
        await index.BlockAsync(shard, height, cancellationToken) is { } row ? await WholeAsync(row, cancellationToken) : null;

    /// <summary>A block's bytes and checkpoint, for a reader that passes them on. They are neither parsed nor cached.</summary>
    /// <exception cref="CorruptRecordException">The index has no such block, or no acceptor has it.</exception>
    public async Task<SignedBlock> SignedAsync(ulong height, CancellationToken cancellationToken)
    {
        if (index.Recent.Find(height) is { } recent)
        {
            return recent;
        }

        await index.DrainAsync();
        if (index.Recent.Find(height) is { } newest)
        {
            return newest;
        }

        var row = await index.BlockAsync(shard, height, cancellationToken)
            ?? throw new CorruptRecordException($"The index of {shard} lacks block {height}.");
        return new SignedBlock((await FindAsync(row, cancellationToken)).Value, row.Checkpoint);
    }

    /// <summary>The block that holds an entry, or a part of it that does.</summary>
    /// <exception cref="CorruptRecordException">The index has no such entry, or no acceptor has its block.</exception>
    public async ValueTask<ReadBlock> OfEntryAsync(ulong entry, CancellationToken cancellationToken)
    {
        // An entry of a chosen block is never in another one: the index need not be asked again.
        if (FindCached(block => block.Has(entry)) is { } cached)
        {
            return cached;
        }

        await ReadPartsAsync([entry], cancellationToken);
        if (FindCached(block => block.Has(entry)) is { } part)
        {
            return part;
        }

        var row = await index.BlockOfEntryAsync(shard, entry, cancellationToken)
            ?? throw new CorruptRecordException($"The index of {shard} names entry {entry} and has no block for it.");
        return await WholeAsync(row, cancellationToken);
    }

    /// <summary>Enumerates places in the chain, and reads their entries ahead in batches.</summary>
    public async IAsyncEnumerable<T> ReadAheadAsync<T>(
        IReadOnlyList<T> places, Func<T, ulong> entryOf, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var some in places.Chunk(ReadAhead))
        {
            await ReadPartsAsync(
                [.. some.Select(entryOf).Where(entry => FindCached(block => block.Has(entry)) is null)], cancellationToken);
            foreach (var place in some)
            {
                yield return place;
            }
        }
    }

    /// <summary>Clears the cache, and keeps running reads from filling it. Called after metadata was erased from the votes.</summary>
    public void Forget()
    {
        index.Recent.Forget();
        lock (_lock)
        {
            _erasures++;
            _cache.Clear();
            _cachedBytes = 0;
            _outlines.Clear();
        }
    }

    // Only for large blocks that were read before. Other blocks are read whole.
    private async ValueTask ReadPartsAsync(IReadOnlyList<ulong> entries, CancellationToken cancellationToken)
    {
        var (erasures, parts) = (Volatile.Read(ref _erasures), _outlines.PartsOf(entries));
        if (parts.Count > 0
            && await acceptors.Holders.FindPartsAsync(
                [.. parts.Select(part => part.Place)], found => parts.Zip(found, (part, bytes) => part.Matches(bytes)).All(fits => fits)
                    && found.Count == parts.Count,
                cancellationToken) is { } read)
        {
            foreach (var (part, bytes) in parts.Zip(read))
            {
                Cache(new ReadBlock(part.Row, bytes, StoredBlock.Read(bytes, part.Part)), erasures);
            }
        }
    }

    private async ValueTask<ReadBlock> WholeAsync(BlockRow row, CancellationToken cancellationToken)
    {
        if (FindCached(block => block.IsWhole && block.Row.Height == row.Height) is { } cached)
        {
            return cached;
        }

        var erasures = Volatile.Read(ref _erasures);
        var vote = await FindAsync(row, cancellationToken);
        var block = new ReadBlock(row, vote.Value, StoredBlock.Read(vote.Value));
        _outlines.Add(block);
        return Cache(block, erasures);
    }

    private async ValueTask<Vote> FindAsync(BlockRow row, CancellationToken cancellationToken)
    {
        try
        {
            return await acceptors.Holders.FindVoteAsync(
                new Slot(row.Height), v => BlockCodec.TryReadHash(v.Value, out var hash) && hash == row.Hash, cancellationToken)
                ?? throw new CorruptRecordException($"No acceptor has block {row.Height} of {shard} with the hash {row.Hash}.");
        }
        catch (CorruptRecordException e)
        {
            index.Damage.NoteBlock(row.Height, e);
            throw;
        }
    }

    /// <param name="block">The block or part that was read.</param>
    /// <param name="erasures">How many erasures there had been when the reading began.</param>
    private ReadBlock Cache(ReadBlock block, int erasures)
    {
        lock (_lock)
        {
            if (erasures != _erasures)
            {
                return block;
            }

            _cache.AddFirst(block);
            _cachedBytes += block.Bytes.Length;
            while (_cache.Count > MostCached || (_cache.Count > LeastCached && _cachedBytes > MostCachedBytes))
            {
                _cachedBytes -= _cache.Last!.Value.Bytes.Length;
                _cache.RemoveLast();
            }
        }

        return block;
    }

    private ReadBlock? FindCached(Func<ReadBlock, bool> isWanted)
    {
        lock (_lock)
        {
            for (var node = _cache.First; node is not null; node = node.Next)
            {
                if (isWanted(node.Value))
                {
                    _cache.Remove(node);
                    _cache.AddFirst(node);
                    return node.Value;
                }
            }
        }

        return null;
    }
}

/// <summary>A chosen block as it was read back, or a part of it.</summary>
/// <param name="Row">The block's row in the index.</param>
/// <param name="Bytes">The bytes that were read.</param>
/// <param name="Block">The entries that were read.</param>
internal sealed record ReadBlock(BlockRow Row, ReadOnlyMemory<byte> Bytes, StoredBlock Block)
{
    /// <summary>True if all entries of the block were read.</summary>
    public bool IsWhole => Block.EntryBytes.Count == Row.EntryCount;

    /// <summary>True if an entry was read.</summary>
    public bool Has(ulong entry) => entry - Row.FirstIndex < (ulong)Row.EntryCount && Block.Has(PositionOf(entry));

    /// <summary>An entry's canonical bytes.</summary>
    public ReadOnlyMemory<byte> BytesOf(ulong entry) => Block.BytesAt(PositionOf(entry));

    public Hash256 Leaf(ulong entry) => MerkleHash.Leaf(BytesOf(entry).Span);

    public Entry Entry(ulong entry) => Block.EntryAt(PositionOf(entry));

    /// <summary>True for a transaction that was posted at once and has no options, as nearly all entries are.</summary>
    public bool IsPosting(ulong entry) => Block.IsPosting(PositionOf(entry));

    public Attachment? AttachmentOf(ulong entry) => Block.AttachmentOf(PositionOf(entry));

    /// <summary>The metadata that an entry gave to an account or a transaction; null if it was erased.</summary>
    public Metadata? MetadataOf(ulong entry) =>
        MetadataCommitment.In(Entry(entry)) is null ? Metadata.None : AttachmentOf(entry)?.Metadata;

    public EntryPlace Place(int shard, ulong entry) => new(shard, Row.Height, entry, Row.Timestamp);

    private int PositionOf(ulong entry) => (int)(entry - Row.FirstIndex);
}
