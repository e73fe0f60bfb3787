using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// A read replica's votes with a write buffer, so that the blocks of a catch-up share their flushes. Reads find the buffered blocks. A
/// crash loses them, and the read replica fetches them again.
/// </summary>
/// <remarks>
/// The blocks of all shards become durable in the order in which they were added, and before any later write. So the store is always a
/// consistent cut. The host must call <see cref="FlushAsync"/> before its index saves a block: an index ahead of the votes stops its shard.
/// </remarks>
/// <param name="store">The durable votes.</param>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed class BufferedVotes(ISlotStore store) : ISlotStore
{
    // No store issues this version, so a write that names it conflicts.
    private static readonly SlotVersion Unwritten = new("buffered");

    private readonly SemaphoreSlim _flushing = new(1);
    private readonly Lock _lock = new();

    // Guarded by _lock: at most a page of blocks for each shard. A block is removed only when it is durable.
    private readonly List<NewSlot> _buffer = [];

    /// <inheritdoc/>
    public IAlarmStore? Alarms => store.Alarms;

    /// <inheritdoc/>
    public bool HasBoundedRanges => store.HasBoundedRanges;

    /// <summary>Makes all blocks durable that were added before the call.</summary>
    /// <exception cref="StoreException">Some may not be. The next call tries again.</exception>
    public async ValueTask FlushAsync()
    {
        await _flushing.WaitAsync();
        try
        {
            for (var left = Buffered(_ => true); left.Count > 0;)
            {
                var count = await store.InsertAsync(left, CancellationToken.None);
                if (count < left.Count)
                {
                    await RequireStoredAsync(left[count++]);
                }

                left = left[count..];
                lock (_lock)
                {
                    _buffer.RemoveRange(0, count);
                }
            }
        }
        finally
        {
            _flushing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        // The caller may need the version for a write.
        await FlushAsync();
        return await store.ReadAsync(shard, slot, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StoredSlot>> ReadRangeAsync(
        ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        Range(shard, first, limit) is { } found ? new(found) : store.ReadRangeAsync(shard, first, limit, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<int> CountAsync(ShardKey shard, Slot first, int limit, CancellationToken cancellationToken) =>
        Range(shard, first, limit) is { } found ? new(found.Count) : store.CountAsync(shard, first, limit, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<byte[]>> ReadPartsAsync(
        ShardKey shard, IReadOnlyList<ValueParts> parts, CancellationToken cancellationToken) =>
        parts.Any(part => Range(shard, part.Slot, 1) is not null) ? new([]) : store.ReadPartsAsync(shard, parts, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<SlotWrite> WriteAsync(
        ShardKey shard, Slot slot, SlotState state, SlotVersion expected, CancellationToken cancellationToken)
    {
        await FlushAsync();
        return await store.WriteAsync(shard, slot, state, expected, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask DestroyReplacedAsync(CancellationToken cancellationToken) => store.DestroyReplacedAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<DamagedRecord> TakeDamaged() => store.TakeDamaged();

    /// <summary>Buffers the next block of a shard.</summary>
    internal void Add(NewSlot block)
    {
        lock (_lock)
        {
            _buffer.Add(block);
        }
    }

    private List<NewSlot> Buffered(Predicate<NewSlot> fits)
    {
        lock (_lock)
        {
            return _buffer.FindAll(fits);
        }
    }

    // Null if the first slot is not buffered.
    private List<StoredSlot>? Range(ShardKey shard, Slot first, int limit) =>
        Buffered(one => one.Shard == shard && one.Slot.Number >= first.Number) is [var head, ..] found && head.Slot == first
            ? [.. found.Take(limit).Select(one => new StoredSlot(one.State, Unwritten))]
            : null;

    // An earlier write whose outcome was unknown has taken the slot.
    private async ValueTask RequireStoredAsync(NewSlot block)
    {
        if (await store.ReadAsync(block.Shard, block.Slot, CancellationToken.None) is not { State.Vote: { } stored }
            || BlockCodec.FindHeader(stored.Value.Span) != BlockCodec.FindHeader(block.State.Vote!.Value.Span))
        {
            throw new CorruptRecordException(
                $"The copy has another block {block.Slot} of {block.Shard} on disk. Restart the read replica.");
        }
    }
}
