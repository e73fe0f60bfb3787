namespace Synod.Runtime;

/// <summary>
/// An <see cref="IShardIndex"/> that can add a checkpoint to a block after its append. A shard with such an index and a local key signs
/// most small blocks only when a reader asks.
/// </summary>
public interface ILateCheckpoints
{
    /// <summary>A leader signs each block whose height is a multiple of this. Rows that are saved together should end at one.</summary>
    const int SignedEvery = 64;

    /// <summary>Stores the checkpoint of an appended block, unless the block has one. The index never drops it.</summary>
    /// <exception cref="StoreException">It may or may not have been stored.</exception>
    ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken);
}
