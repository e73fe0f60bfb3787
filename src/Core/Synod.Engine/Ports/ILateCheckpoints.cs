namespace Synod.Engine.Ports;

/// <summary>
/// An <see cref="IShardIndex"/> that can store a block's checkpoint later than the block itself. If a shard has such an index and a local
/// signing key, it postpones signing the checkpoints of most small blocks until a reader asks for one.
/// </summary>
public interface ILateCheckpoints
{
    /// <summary>
    /// The interval, in blocks, at which a leader never postpones signing: if a block's height is a multiple of this, its checkpoint is
    /// signed right away. An index that saves block rows in batches should end each batch at such a height.
    /// </summary>
    const int SignedEvery = 64;

    /// <summary>
    /// Stores the checkpoint of a block that is already in the index, unless the block has a checkpoint. The index never discards a
    /// checkpoint that was stored this way.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been stored.</exception>
    ValueTask KeepCheckpointAsync(ShardKey shard, ulong height, string checkpoint, CancellationToken cancellationToken);
}
