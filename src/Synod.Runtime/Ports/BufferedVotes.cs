using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;

namespace Synod.Runtime;

/// <summary>
/// A read replica's votes with a write buffer, so that the blocks of a catch-up share their flushes. Reads find the buffered blocks. A
/// crash loses them, and the read replica fetches them again.
/// </summary>
/// <remarks>
/// The blocks of all shards become durable in the order in which they were added, and before any later write. So the store is always a
/// consistent cut. An index ahead of the votes stops its shard, so the host must flush a block before its index saves it.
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

    // Guarded by _lock: at most a batch of blocks for each shard. A block is removed only when it is durable.
    private readonly List<NewSlot> _buffer = [];

    /// <inheritdoc/>
    public IAlarmStore? Alarms => store.Alarms;

    /// <inheritdoc/>
    public bool HasBoundedRanges => store.HasBoundedRanges;

    /// <summary>Makes all blocks durable that were added before the call.</summary>
    /// <exception cref="StoreException">Some may not be. The next call tries again.</exception>
    public ValueTask FlushAsync() => FlushIfAnyAsync(_ => true);

    /// <summary>Makes a shard's blocks up to a height durable. It does not wait for a flush that has only later blocks.</summary>
    /// <exception cref="StoreException">Some may not be. The next call tries again.</exception>
    public ValueTask FlushUpToAsync(ShardKey shard, ulong height) =>
        FlushIfAnyAsync(one => one.Slot.Number <= height && one.Shard == shard);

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

    /// <summary>Begins a flush in the background, unless one is running. Any later flush waits for it.</summary>
    internal void BeginFlush()
    {
        if (_flushing.Wait(0))
        {
            _ = FlushBehindAsync();
        }
    }

    private async Task FlushBehindAsync()
    {
        try
        {
            await Task.Yield();
            await WriteBufferAsync();
        }
        catch (StoreException)
        {
            // The blocks stay in the buffer. The next flush that is awaited reports a lasting failure.
        }
        finally
        {
            _flushing.Release();
        }
    }

    private async ValueTask FlushIfAnyAsync(Predicate<NewSlot> isNeeded)
    {
        if (!Has(isNeeded))
        {
            return;
        }

        await _flushing.WaitAsync();
        try
        {
            await (Has(isNeeded) ? WriteBufferAsync() : default);
        }
        finally
        {
            _flushing.Release();
        }
    }

    // The caller holds _flushing.
    private async ValueTask WriteBufferAsync()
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

    private bool Has(Predicate<NewSlot> fits)
    {
        lock (_lock)
        {
            return _buffer.Exists(fits);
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
