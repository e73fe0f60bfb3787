using Synod.Proofs;

namespace Synod.Engine.Ports;

/// <summary>A service that a read replica reads: the original, or another read replica. None of its answers is trusted.</summary>
public interface IBlockSource
{
    /// <summary>The source's address, as it is shown to operators and recorded in evidence that the source has lied.</summary>
    string Name { get; }

    /// <summary>Reads a page of blocks with their checkpoints (docs/reference/formats.md, "Page of blocks").</summary>
    /// <param name="from">The height of the first block.</param>
    /// <param name="wait">How long the source may wait for that block. The page is empty if it does not come.</param>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken cancellationToken);

    /// <summary>Reads a proof file: a checkpoint, and the proof that its Merkle tree extends an earlier tree.</summary>
    /// <param name="oldSize">How many entries the earlier tree has.</param>
    /// <param name="height">The block whose checkpoint is wanted; null for the newest.</param>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken cancellationToken);

    /// <summary>Reads the heights of the shards that have grown; null if the source does not list them.</summary>
    /// <param name="since">Only shards with new blocks since this time, by the source's clock, are wanted; null for all shards.</param>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Reads the heads (height and newest block hash) of the shards that were open at any moment after the given time. A source that cannot
    /// list those shards returns the ones that have new blocks.
    /// </summary>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ShardHeights?> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken) =>
        ReadHeadsAsync(since, cancellationToken);

    /// <summary>
    /// Reads one page of the heads (height and newest block hash) of all ledgers. The page starts after the given ledger, or at the first
    /// ledger if that is null.
    /// </summary>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ShardHeights?> ReadHeadPageAsync(LedgerName? after, CancellationToken cancellationToken) =>
        ReadHeadsAsync(null, cancellationToken);

    /// <summary>
    /// Reads the heads (height and newest block hash) of one ledger's shards, without making the source open the ledger if it is closed as
    /// idle. The result may include other ledgers.
    /// </summary>
    /// <exception cref="SourceException">The source does not answer, or refuses the request.</exception>
    ValueTask<ShardHeights?> ReadHeadsOfAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ReadHeadsAsync(null, cancellationToken);
}

/// <summary>The heights of some shards of a service.</summary>
/// <param name="Now">The service's time just before it read the heights.</param>
/// <param name="Heights">The height of each shard's newest block.</param>
public sealed record ShardHeights(Timestamp Now, IReadOnlyDictionary<ShardKey, ulong> Heights)
{
    /// <summary>
    /// True if the service closes idle ledgers (lets them sleep). A request for a shard may then make the service open that shard again.
    /// </summary>
    public bool Sleeps { get; init; }

    /// <summary>The hash of each shard's newest block. Version 1.5 neither lists nor stores these hashes, so some may be missing.</summary>
    public IReadOnlyDictionary<ShardKey, Hash256> Hashes { get; init; } = new Dictionary<ShardKey, Hash256>();

    /// <summary>
    /// True if <see cref="Heights"/> includes every shard that was open at any moment since the requested time, even a shard that has had
    /// no new block since then.
    /// </summary>
    public bool HasAllChanges { get; init; }

    /// <summary>The cursor for the next page, which is the name of this page's last ledger; null if no page follows.</summary>
    public LedgerName? Next { get; init; }
}

/// <summary>
/// A read replica cannot use its source at the moment. This is no evidence that the source has lied, which would be a
/// <see cref="Discrepancy"/>. The message is written for an operator.
/// </summary>
internal sealed class SourceException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>
/// Durable storage for what a read replica keeps besides its blocks: signed checkpoints, evidence against sources, and whether it has
/// caught up.
/// </summary>
public interface IReplicaNotes
{
    /// <summary>The stored evidence that sources have lied or have a different history, including evidence from earlier runs.</summary>
    IReadOnlyList<Discrepancy> Evidence { get; }

    /// <summary>
    /// True once the replica has finished its initial catch-up. It is false from the first start on an empty directory until
    /// <see cref="KeepCaughtUpAsync"/> is called, even across restarts.
    /// </summary>
    bool HasCaughtUp => true;

    /// <summary>
    /// Durably records that the replica has finished its initial catch-up: it has all blocks that its source had when the replica first
    /// started.
    /// </summary>
    /// <exception cref="StoreException">It may or may not have been noted.</exception>
    ValueTask KeepCaughtUpAsync() => default;

    /// <summary>
    /// Stores evidence that a source has lied or has a different history. The discrepancy appears in <see cref="Evidence"/> even if the
    /// write throws.
    /// </summary>
    /// <exception cref="StoreException">The evidence may not be durable.</exception>
    ValueTask KeepEvidenceAsync(Discrepancy discrepancy);

    /// <summary>The signed checkpoints that were last kept for a shard; empty if there are none.</summary>
    /// <exception cref="StoreException">They cannot be read now.</exception>
    ValueTask<IReadOnlyList<string>> ReadCheckpointsAsync(ShardKey shard);

    /// <summary>Replaces a shard's checkpoints, atomically and durably.</summary>
    /// <exception cref="StoreException">They may or may not have been replaced.</exception>
    ValueTask KeepCheckpointsAsync(ShardKey shard, IReadOnlyList<string> checkpoints);
}

/// <summary>Durably stores the newest checkpoint of each shard that a read replica has cosigned as a witness.</summary>
public interface ICosignedNotes
{
    /// <summary>Reads the last checkpoint of a shard that the read replica has cosigned as a witness; null if there is none.</summary>
    /// <exception cref="StoreException">It cannot be read.</exception>
    ValueTask<SignedNote?> ReadCosignedAsync(ShardKey shard);

    /// <summary>Replaces a shard's stored cosigned checkpoint, atomically and durably.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask KeepCosignedAsync(ShardKey shard, SignedNote checkpoint);
}

/// <summary>Evidence that a source has lied, or that its history differs from the one that the read replica has stored.</summary>
/// <param name="Source">The source's address.</param>
/// <param name="Shard">The shard, such as <c>bank/0</c>.</param>
/// <param name="Fault">A description of the mismatch, in full sentences.</param>
/// <param name="Ours">The signed checkpoint that the read replica has stored; empty if it has none.</param>
/// <param name="Theirs">The checkpoint that the source has shown; empty if it has shown none.</param>
public sealed record Discrepancy(string Source, string Shard, string Fault, string Ours, string Theirs)
{
    /// <summary>The fault and both checkpoints, for an operator.</summary>
    public override string ToString() => $"{Source} is not followed any more. {Fault}"
        + (Ours.Length > 0 ? $"\nThe checkpoint of this copy:\n{Ours.TrimEnd()}" : "")
        + (Theirs.Length > 0 ? $"\nThe checkpoint of {Source}:\n{Theirs.TrimEnd()}" : "");
}
