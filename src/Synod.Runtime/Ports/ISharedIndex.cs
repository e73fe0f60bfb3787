namespace Synod.Runtime;

/// <summary>
/// An index whose home all processes of a store share (docs/internals/index-in-blobs.md). Saving a snapshot publishes it, and the snapshots
/// and blocks of other processes appear in it. It may therefore be ahead of a shard's state.
/// </summary>
/// <remarks>A call that needs the home and cannot use it fails with <see cref="StoreException.IsOfBlobs"/>.</remarks>
public interface ISharedIndex : IShardIndex
{
    /// <summary>A new process replays at most this many blocks after a crash, unless the shard has many accounts or ledgers.</summary>
    const int SnapshotEveryBlocks = 1_024;

    /// <summary>For the index that a rebuild writes, the erasures that it has found; null for the index in use.</summary>
    RebuildErasures? Erasures { get; }

    /// <summary>Says whether this process only stands by for a shard. It then leaves publishing to the leader, if that publishes.</summary>
    void SetRole(ShardKey shard, bool isStandby);

    /// <summary>Permanently erases search terms of a transaction whose texts are lost. It scans for them, which may take long.</summary>
    /// <param name="creation">The transaction's id and entry.</param>
    /// <param name="kept">Its terms that stay. All others are erased.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">Some may be left.</exception>
    ValueTask EraseOtherTermsAsync(
        ShardKey shard, TransactionFact creation, IReadOnlyList<SearchTerm> kept, CancellationToken cancellationToken);

    /// <summary>What this process knows of a shard's home. Sends no request.</summary>
    SharedShard StateOf(ShardKey shard);

    /// <summary>The time since a call for a shard last waited for the home; zero while one does.</summary>
    TimeSpan TimeSinceWait(ShardKey shard);
}

/// <summary>A shard in an <see cref="ISharedIndex"/>. The default value stands for one that is not open.</summary>
/// <param name="Generation">Changes when the index is rebuilt.</param>
/// <param name="SnapshotHeight">The newest block of the newest snapshot; 0 for none.</param>
/// <param name="LacksBlocks">
/// True if the home has lost blocks that this process once had. The index answers no query until they are appended again.
/// </param>
public readonly record struct SharedShard(string? Generation, ulong SnapshotHeight, bool LacksBlocks);
