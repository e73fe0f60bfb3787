using Synod.Engine.Ports;

namespace Synod.Engine.Shards;

/// <summary>
/// Decides which index appends of a leader are held back, to be written as a group. Handing a small block to another thread costs more
/// than indexing it. Its <see cref="AppendQueue"/> calls it under that queue's lock.
/// </summary>
/// <remarks>
/// A read that needs a held block must wait for the whole group. So holding pauses whenever a read or the time limit has ended a group,
/// and shards that are slow, or are read after each write, index nearly every block at once.
/// </remarks>
/// <param name="timeouts">Runs the time limit.</param>
/// <param name="memory">The process's budget for held blocks.</param>
/// <param name="pauseBlocks">The length of a pause, in small blocks. A new leader begins with one.</param>
internal sealed class AppendGroups(TimeoutQueue timeouts, ByteQuota memory, int pauseBlocks)
{
    /// <summary>The most blocks in a group.</summary>
    public const int MaxBlocks = 16;

    /// <summary>A group is written at the latest so long after its first block.</summary>
    public static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(1);

    // The estimated memory of a draft: its empty collections, and the accounts and hashes for each byte of its block.
    private const int BytesPerDraft = 4 << 10;
    private const int BytesPerBlockByte = 16;

    // A larger block is worth an append of its own.
    private const int MaxBlockBytes = 4 << 10;

    private int _blocksInPause;
    private IDisposable? _limit;

    /// <summary>Takes the memory to hold a block. Returns the bytes taken, or 0 if the block must be written now.</summary>
    public long TryHold(BlockDraft draft)
    {
        if (draft.Bytes > MaxBlockBytes)
        {
            return 0;
        }

        if (_blocksInPause < pauseBlocks)
        {
            _blocksInPause++;
            return 0;
        }

        var bytes = BytesPerDraft + (BytesPerBlockByte * draft.Bytes);
        return memory.TryTake(bytes) ? bytes : 0;
    }

    /// <summary>Gives back the memory of blocks that are written or discarded.</summary>
    public void Free(long bytes) => memory.Release(bytes);

    /// <summary>Starts the time limit of a new group.</summary>
    public void BeginGroup(AppendQueue queue) => _limit = timeouts.Start(MaxHold, static queue => ((AppendQueue)queue).Flush(), queue);

    /// <summary>Ends the time limit. A group that has ended early begins a pause.</summary>
    public void EndGroup(bool isEarly)
    {
        _limit?.Dispose();
        _limit = null;
        if (isEarly)
        {
            _blocksInPause = 0;
        }
    }
}
