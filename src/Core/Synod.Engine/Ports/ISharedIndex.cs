namespace Synod.Engine.Ports;

/// <summary>
/// An index that is kept in blob storage, where all processes of a store share it (docs/internals/index-in-blobs.md). Saving a snapshot
/// publishes the index there. Snapshots and blocks that other processes have published appear in it too, so the index may be ahead of this
/// process's state of a shard.
/// </summary>
/// <remarks>
/// If a call needs blob storage and cannot use it, the call throws an exception with <see cref="StoreException.IsOfBlobs"/> set.
/// </remarks>
public interface ISharedIndex : IShardIndex
{
    /// <summary>
    /// A snapshot is due after this many new blocks. So a new process replays at most this many blocks after a crash, unless the shard has
    /// many accounts or ledgers.
    /// </summary>
    const int SnapshotEveryBlocks = 1_024;

    /// <summary>
    /// The erasures of metadata that a rebuild has found in the chain, if this instance is the new index that the rebuild is writing. It is
    /// null for the index in use.
    /// </summary>
    RebuildErasures? Erasures { get; }

    /// <summary>
    /// Tells the index whether this process is a shard's standby. A standby does not publish the shard's index to blob storage as long as
    /// the leader publishes it.
    /// </summary>
    void SetRole(ShardKey shard, bool isStandby);

    /// <summary>Returns what this process last learned about a shard's index in blob storage. It sends no request.</summary>
    SharedShard StateOf(ShardKey shard);

    /// <summary>Returns how long ago a call for this shard was last waiting for blob storage; zero if a call is waiting now.</summary>
    TimeSpan TimeSinceWait(ShardKey shard);
}

/// <summary>The state of one shard in an <see cref="ISharedIndex"/>. The default value means that the shard is not open.</summary>
/// <param name="Generation">Changes when the index is rebuilt.</param>
/// <param name="SnapshotHeight">The newest block of the newest snapshot; 0 for none.</param>
/// <param name="LacksBlocks">
/// True if blob storage has lost indexed blocks that this process once had. The index answers no query until they are appended again.
/// </param>
public readonly record struct SharedShard(string? Generation, ulong SnapshotHeight, bool LacksBlocks);
