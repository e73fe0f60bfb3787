namespace Synod.Engine.Shards;

/// <summary>
/// Gathers a shard's small blocks, so that one call pushes many to its standby. A group that never fills is never pushed: the standby reads
/// those blocks at its next poll of the acceptors. This class is thread-safe.
/// </summary>
/// <param name="push">Starts sending consecutive blocks, given the height of the first. It must not block.</param>
internal sealed class BlockGroups(Action<ulong, ReadOnlyMemory<byte>[]> push, TimeProvider time)
{
    /// <summary>A group is sent when it has this many blocks.</summary>
    internal const int MaxBlocks = 16;

    /// <summary>A group is sent when it has this many bytes.</summary>
    internal const int MaxBytes = 64 << 10;

    private readonly Lock _lock = new();

    // Both guarded by _lock.
    private readonly Queue<(ReadOnlyMemory<byte> Block, long At)> _held = [];
    private ulong? _next;

    /// <summary>Adds a proposed block to the current group, and pushes the group if it is full or the block must not wait.</summary>
    public void Add(ulong height, ReadOnlyMemory<byte> block, bool mayWait)
    {
        ReadOnlyMemory<byte>[] group;
        lock (_lock)
        {
            // Drop the waiting blocks if this height is out of sequence, as after a recovery or an erasure: they may differ from the stored
            // blocks. Also drop blocks that have waited so long that the standby has polled for them.
            var isOutOfOrder = _next is { } next && height != next;
            while (_held.TryPeek(out var oldest) && (isOutOfOrder || time.GetElapsedTime(oldest.At) > ShardStandby.Rest))
            {
                _held.Dequeue();
            }

            _next = height + 1;
            _held.Enqueue((block, time.GetTimestamp()));
            if (mayWait && !isOutOfOrder && _held.Count < MaxBlocks && _held.Sum(held => held.Block.Length) < MaxBytes)
            {
                return;
            }

            group = [.. _held.Select(held => held.Block)];
            _held.Clear();
        }

        push(height + 1 - (ulong)group.Length, group);
    }
}
