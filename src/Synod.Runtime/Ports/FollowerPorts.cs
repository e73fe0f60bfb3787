using Synod.Proofs;

namespace Synod.Runtime;

/// <summary>The ports of a read replica (docs/operate/followers.md): all that it asks of its host.</summary>
/// <param name="Sources">The services that it copies and compares, the preferred one first.</param>
/// <param name="Votes">Its only acceptor, with alarms, which may be <see cref="BufferedVotes"/>. No other process may add blocks.</param>
/// <param name="Index">Its lookups on disk.</param>
/// <param name="Notes">Its checkpoints and its evidence.</param>
/// <param name="Signer">The store's own key, which no chain names before a promotion.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The clock.</param>
public sealed record FollowerPorts(
    IReadOnlyList<IBlockSource> Sources, ISlotStore Votes, IShardIndex Index, IFollowerNotes Notes, ICheckpointSigner Signer,
    IEntropy Entropy, TimeProvider Time)
{
    /// <summary>The cache of blocks that all shards share.</summary>
    internal BlockCache Cache { get; } = new();

    /// <inheritdoc cref="ShardPorts.Memory"/>
    internal StateMemory? Memory { get; init; }

    /// <summary>Up to this number of shards, each keeps a request waiting at the source. A source reserves as many places.</summary>
    internal int MaxPolledShards { get; init; } = 64;

    /// <summary>With more shards, each is still fetched and compared once in this time.</summary>
    internal TimeSpan MaxUncompared { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Where ledgers sleep, all heads are compared once in this time.</summary>
    internal TimeSpan MaxUncomparedAsleep { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Where ledgers sleep, the longest idle copies beyond this number are closed early.</summary>
    internal int MaxOpen { get; init; } = 1_000;

    /// <summary>The store's declared format; null for a store that declares none.</summary>
    public IStoreFormat? Format { get; init; }

    /// <summary>The name under which it cosigns, and its notes; null for a read replica that is not a witness.</summary>
    public (string Name, ICosignedNotes Notes)? Witness { get; init; }

    /// <summary>True to keep and serve its copies of deleted ledgers. A witness always does.</summary>
    public bool KeepsDeleted { get; init; }

    /// <summary>Warnings about the store, for operators.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Returns the warnings that come and go while the store is open.</summary>
    public Func<IReadOnlyList<string>> PassingWarnings { get; init; } = () => [];
}

/// <summary>A service that a read replica reads: the original, or another read replica. None of its answers is trusted.</summary>
public interface IBlockSource
{
    /// <summary>Its address, for operators and in evidence.</summary>
    string Name { get; }

    /// <summary>Reads a page of blocks with their checkpoints (docs/reference/formats.md, "Page of blocks").</summary>
    /// <param name="from">The height of the first block.</param>
    /// <param name="wait">How long the source may wait for that block. The page is empty if it does not come.</param>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ReadOnlyMemory<byte>> ReadBlocksAsync(ShardKey shard, ulong from, TimeSpan wait, CancellationToken cancellationToken);

    /// <summary>Reads a checkpoint with the proof that its tree continues an earlier one, as a file.</summary>
    /// <param name="oldSize">How many entries the earlier tree has.</param>
    /// <param name="height">The block whose checkpoint is wanted; null for the newest.</param>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ReadOnlyMemory<byte>> ProveAsync(ShardKey shard, ulong oldSize, ulong? height, CancellationToken cancellationToken);

    /// <summary>Reads the heights of the shards that have grown; null if the source does not list them.</summary>
    /// <param name="since">A time of the source's clock; null for all shards.</param>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ShardHeights?> ReadHeadsAsync(Timestamp? since, CancellationToken cancellationToken) => default;

    /// <summary>Reads the heads of the shards that were awake after a time, or at least of those that have grown.</summary>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ShardHeights?> ReadChangedHeadsAsync(Timestamp since, CancellationToken cancellationToken) =>
        ReadHeadsAsync(since, cancellationToken);

    /// <summary>Reads a page of all heads, after a name or from the first on.</summary>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ShardHeights?> ReadHeadPageAsync(LedgerName? after, CancellationToken cancellationToken) =>
        ReadHeadsAsync(null, cancellationToken);

    /// <summary>Reads a list with the heads of one ledger, without waking it.</summary>
    /// <exception cref="SourceException">It does not answer, or refuses.</exception>
    ValueTask<ShardHeights?> ReadHeadsOfAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        ReadHeadsAsync(null, cancellationToken);
}

/// <summary>The heights of some shards of a service.</summary>
/// <param name="Now">The service's clock, before it read them.</param>
/// <param name="Heights">The newest block of each.</param>
public sealed record ShardHeights(Timestamp Now, IReadOnlyDictionary<ShardKey, ulong> Heights)
{
    /// <summary>True if the service lets idle ledgers sleep, so that a request for a shard may wake it.</summary>
    public bool Sleeps { get; init; }

    /// <summary>The hashes of those blocks. Version 1.5 lists and stores none.</summary>
    public IReadOnlyDictionary<ShardKey, Hash256> Hashes { get; init; } = new Dictionary<ShardKey, Hash256>();

    /// <summary>True if it has every shard that was awake since the time that was asked for, however old its newest block is.</summary>
    public bool HasAllChanges { get; init; }

    /// <summary>The last ledger of a page, if more follow.</summary>
    public LedgerName? Next { get; init; }
}

/// <summary>A source cannot be used now. That is not proof of a lie. The message is a sentence for an operator.</summary>
public sealed class SourceException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The durable notes of a read replica, beside its votes.</summary>
public interface IFollowerNotes
{
    /// <summary>The evidence that was kept, by this process or an earlier one.</summary>
    IReadOnlyList<Discrepancy> Evidence { get; }

    /// <summary>False from the first start on an empty directory until <see cref="KeepCaughtUpAsync"/>, also after restarts.</summary>
    bool HasCaughtUp => true;

    /// <summary>Durably notes that the copy has reached the heights that its source had at its first start.</summary>
    /// <exception cref="StoreException">It may or may not have been noted.</exception>
    ValueTask KeepCaughtUpAsync() => default;

    /// <summary>Adds to the <see cref="Evidence"/>, even if it throws.</summary>
    /// <exception cref="StoreException">The evidence may not be durable.</exception>
    ValueTask KeepEvidenceAsync(Discrepancy discrepancy);

    /// <summary>The signed checkpoints that were last kept for a shard; empty if there are none.</summary>
    /// <exception cref="StoreException">They cannot be read now.</exception>
    ValueTask<IReadOnlyList<string>> ReadCheckpointsAsync(ShardKey shard);

    /// <summary>Replaces a shard's checkpoints, atomically and durably.</summary>
    /// <exception cref="StoreException">They may or may not have been replaced.</exception>
    ValueTask KeepCheckpointsAsync(ShardKey shard, IReadOnlyList<string> checkpoints);
}

/// <summary>The durable notes of a read replica that is a witness.</summary>
public interface ICosignedNotes
{
    /// <summary>The checkpoint of a shard that the read replica has cosigned last; null for none.</summary>
    /// <exception cref="StoreException">It cannot be read.</exception>
    ValueTask<SignedNote?> ReadCosignedAsync(ShardKey shard);

    /// <summary>Replaces that checkpoint, atomically and durably.</summary>
    /// <exception cref="StoreException">It may or may not have been replaced.</exception>
    ValueTask KeepCosignedAsync(ShardKey shard, SignedNote checkpoint);
}

/// <summary>Evidence that a source has lied, or has another history than a read replica's copy.</summary>
/// <param name="Source">The source's address.</param>
/// <param name="Shard">The shard, such as <c>bank/0</c>.</param>
/// <param name="Fault">What does not fit, in sentences.</param>
/// <param name="Ours">The signed checkpoint of the copy; empty if it has none.</param>
/// <param name="Theirs">The checkpoint that the source has shown; empty if it has shown none.</param>
public sealed record Discrepancy(string Source, string Shard, string Fault, string Ours, string Theirs)
{
    /// <summary>The fault and both checkpoints, for an operator.</summary>
    public override string ToString() => $"{Source} is not followed any more. {Fault}"
        + (Ours.Length > 0 ? $"\nThe checkpoint of this copy:\n{Ours.TrimEnd()}" : "")
        + (Theirs.Length > 0 ? $"\nThe checkpoint of {Source}:\n{Theirs.TrimEnd()}" : "");
}
