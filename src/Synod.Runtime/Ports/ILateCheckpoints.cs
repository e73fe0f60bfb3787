namespace Synod.Runtime;

/// <summary>
/// An <see cref="IShardIndex"/> that can add a checkpoint to a block after its append. A shard with such an index and a local key signs
/// most small blocks only when a reader asks.
/// </summary>
public interface ILateCheckpoints
{
    /// <summary>
    /// A leader signs a block's checkpoint right away if the block's height is a multiple of this. An index that saves block rows in
    /// batches should end each batch at such a height.
    /// </summary>
    const int SignedEvery = 64;

    /// <summary>
    /// Stores the checkpoint of a block that is already in the index, unless the block has a checkpoint. The index never discards a
    /// checkpoint that was stored this way.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been stored.</exception>
    ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken);
}
