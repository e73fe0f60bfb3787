using System.Diagnostics.CodeAnalysis;
using Synod.Consensus;

namespace Synod.Engine.Ports;

/// <summary>
/// Adds a write buffer to a read replica's vote store, so that one disk flush covers many blocks while the replica catches up. Reads also
/// see the buffered blocks. A crash loses those blocks, and the read replica fetches them again.
/// </summary>
/// <remarks>
/// The blocks of all shards become durable in the order in which they were added, and before any later write. So the store always holds a
/// state that the replica once had. The host must flush a block before the index saves that block, because a shard stops if its index has a
/// block that the vote store lacks.
/// </remarks>
/// <param name="store">The durable votes.</param>
[SuppressMessage(
    "Reliability", "CA1001", Justification = "A SemaphoreSlim holds nothing to dispose of unless its wait handle is used.")]
public sealed class BufferedVotes(ISlotStore store) : ISlotStore
{
    // The version that reads report for a buffered block. No store issues it, so a conditional write that expects it fails.
    private static readonly SlotVersion Unwritten = new("buffered");

    private readonly SemaphoreSlim _flushing = new(1);
    private readonly Lock _lock = new();

    // Guarded by _lock: the blocks that wait to be written, at most one batch for each shard. A block is removed only when it is durable.
    private readonly List<NewSlot> _buffer = [];

    /// <inheritdoc/>
    public IAlarmStore? Alarms => store.Alarms;

    /// <inheritdoc/>
    public bool HasBoundedRanges => store.HasBoundedRanges;

    /// <summary>Makes all blocks durable that were added before the call.</summary>
    /// <exception cref="StoreException">Some blocks may not be durable. The next flush tries again.</exception>
    public ValueTask FlushAsync() => FlushIfAnyAsync(_ => true);

    /// <summary>Makes a shard's blocks up to a height durable. It does not wait for a flush that has only later blocks.</summary>
    /// <exception cref="StoreException">Some blocks may not be durable. The next flush tries again.</exception>
    public ValueTask FlushUpToAsync(ShardKey shard, ulong height) =>
        FlushIfAnyAsync(one => one.Slot.Number <= height && one.Shard == shard);

    /// <inheritdoc/>
    public async ValueTask<StoredSlot?> ReadAsync(ShardKey shard, Slot slot, CancellationToken cancellationToken)
    {
        // Flush first: the caller may need the record's real version for a conditional write, and a buffered block has none.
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
            _ = FlushInBackgroundAsync();
        }
    }

    private async Task FlushInBackgroundAsync()
    {
        try
        {
            await Task.Yield();
            await WriteBufferAsync();
        }
        catch (StoreException)
        {
            // The blocks stay in the buffer. If the failure persists, the next flush that a caller awaits reports it.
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
            if (Has(isNeeded))
            {
                await WriteBufferAsync();
            }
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

    // Returns a shard's buffered records from the first slot on; null if that slot is not in the buffer.
    private List<StoredSlot>? Range(ShardKey shard, Slot first, int limit) =>
        Buffered(one => one.Shard == shard && one.Slot.Number >= first.Number) is [var head, ..] found && head.Slot == first
            ? [.. found.Take(limit).Select(one => new StoredSlot(one.State, Unwritten))]
            : null;

    // Called when an insert finds its slot occupied, as happens after an earlier write with an unknown outcome. Throws unless the slot
    // holds this same block.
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
