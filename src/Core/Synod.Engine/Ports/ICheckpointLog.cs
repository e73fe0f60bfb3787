namespace Synod.Engine.Ports;

/// <summary>
/// Stores the newest signed checkpoint of each shard next to the shard's votes. The index has checkpoints too, but it may be on another
/// node, so an auditor may have access only to the votes.
/// </summary>
public interface ICheckpointLog
{
    /// <summary>Keeps a checkpoint in place of an older one.</summary>
    /// <param name="height">The height of the newest block that the checkpoint covers.</param>
    /// <param name="note">The signed checkpoint, as text.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreException">It may or may not have been kept.</exception>
    ValueTask KeepAsync(ShardKey shard, ulong height, string note, CancellationToken cancellationToken);

    /// <summary>Reads a shard's checkpoint; null if there is none.</summary>
    /// <exception cref="StoreException">It cannot be read now.</exception>
    ValueTask<StoredCheckpoint?> FindAsync(ShardKey shard, CancellationToken cancellationToken);

    /// <summary>Removes a checkpoint, unless it was replaced since it was read.</summary>
    /// <exception cref="StoreException">The checkpoint may still be stored.</exception>
    ValueTask DeleteAsync(ShardKey shard, StoredCheckpoint read, CancellationToken cancellationToken);

    /// <summary>Removes the checkpoint of a deleted shard. The call may be repeated.</summary>
    /// <exception cref="StoreException">The checkpoint may still be stored.</exception>
    ValueTask DropAsync(ShardKey shard, CancellationToken cancellationToken);
}

/// <summary>
/// A checkpoint that was read from an <see cref="ICheckpointLog"/>. Neither its height nor its signed text has been verified.
/// </summary>
/// <param name="Height">The height of the checkpoint's block. Only a checkpoint with a greater height replaces this one.</param>
/// <param name="Note">The signed checkpoint, as text.</param>
public sealed record StoredCheckpoint(ulong Height, string Note);
