namespace Synod.Runtime;

/// <summary>The ports of a shard: all that it asks of its host.</summary>
/// <remarks>
/// The host's duties, in the order in which a shard relies on them, and what breaks without each:
/// <list type="number">
/// <item>
/// <see cref="Entropy"/> gives bytes that no process has drawn before. The id of a proposer is made of them: two proposers with one id
/// could have different blocks chosen in one slot.
/// </item>
/// <item>
/// An acceptor answers after its vote is on the disk. Otherwise a power cut takes back a block whose callers were answered.
/// </item>
/// <item>
/// An acceptor that lost votes is null in <see cref="Acceptors"/>, and a damaged record is an exception. An acceptor that forgets a vote
/// and answers would let a second block be chosen in the slot.
/// </item>
/// <item>
/// <see cref="Format"/> is durable when <see cref="IStoreFormat.RaiseAsync"/> returns. Otherwise an older program opens the store and
/// mistakes a new kind of entry for damage.
/// </item>
/// <item>
/// The ports stay open until <see cref="Shard.RunAsync"/> has ended. Otherwise the newest block is voted on and never indexed, and its
/// callers learn nothing.
/// </item>
/// </list>
/// The index may be lost at any time: it is written again from the votes.
/// </remarks>
/// <param name="Acceptors">Its acceptors, in the order of their numbers; null for one whose store is lost.</param>
/// <param name="Index">Its lookups on disk.</param>
/// <param name="Signer">The signer of checkpoints.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The clock.</param>
public sealed record ShardPorts(
    IReadOnlyList<IAcceptor?> Acceptors, IShardIndex Index, ICheckpointSigner Signer, IEntropy Entropy, TimeProvider Time)
{
    /// <summary>The ports of a shard whose acceptors may change. <see cref="Acceptors"/> is then empty.</summary>
    public ShardPorts(IStoreAcceptors store, IShardIndex index, ICheckpointSigner signer, IEntropy entropy, TimeProvider time)
        : this([], index, signer, entropy, time) => Store = store;

    /// <summary>The acceptors of its store.</summary>
    public IStoreAcceptors Store
    {
        get => field ?? new FixedAcceptors(Acceptors.Count, (number, _) => Acceptors[number - 1]);
        private init;
    }

    /// <summary>The <see cref="LedgerInfo.FirstSet"/> of its ledger.</summary>
    public AcceptorSetId FirstSet { get; init; }

    /// <summary>Its ledger's deletion in the directory; null for none. The shard takes that step before its first command.</summary>
    public LedgerDeletion? Deletion { get; init; }

    /// <summary>Raises the store's format; null for a store that declares none. A host gives all its shards the same one.</summary>
    public IFormatGate? Format { get; init; }

    /// <summary>The newest checkpoints beside the votes; null for a store that keeps none.</summary>
    public ICheckpointLog? Checkpoints { get; init; }

    /// <summary>The consortia that its store is a member of; null if this process only reads their ledgers.</summary>
    public IMemberships? Memberships { get; init; }

    /// <summary>The witnesses; null for a service that has none.</summary>
    public IWitnesses? Witnesses { get; init; }

    /// <summary>The cache of blocks. A host gives all its shards the same one.</summary>
    public BlockCache Cache { get; init; } = new();

    /// <summary>Counts and limits state; null for no limit. A host gives all its shards and standbys the same one.</summary>
    public StateMemory? Memory { get; init; }

    /// <summary>The time of the process. A host gives all its shards and standbys the same one.</summary>
    public ProcessClock Clock { get; init; } = new(Time);

    /// <summary>Times the wait of riders; null for <see cref="Time"/>. A host sets it if a user's test may stop that clock.</summary>
    public TimeProvider? RiderTime { get; init; }

    /// <summary>In a read replica, finds the source's signature of a block's checkpoint by its height; otherwise null.</summary>
    internal Func<ulong, byte[]?>? CopiedSignature { get; init; }

    /// <summary>The memory for blocks that leaders have pushed. A host gives all its standbys the same one.</summary>
    internal ByteQuota PushedBlocks { get; init; } = new(HeapPlan.OfProcess.PushedBlocks);

    /// <summary>A new chain's part of the <see cref="Memory"/>.</summary>
    internal CountedState? CountStateOf(ShardKey shard) => Memory is null ? null : new CountedState(Memory, shard);
}

/// <summary>The only source of randomness: a host's is cryptographic, the simulator's a seed.</summary>
public interface IEntropy
{
    /// <summary>Fills <paramref name="buffer"/> with unpredictable bytes.</summary>
    void Fill(Span<byte> buffer);
}

/// <summary>A store's declared format. A program that reads only older ones refuses the store, and says why.</summary>
public interface IStoreFormat
{
    /// <summary>A format that the store had when this process opened it. It needs no request.</summary>
    int FormatAtOpening => StoreFormats.First;

    /// <summary>A format that this process has seen the store declare, at the opening or since. It needs no request.</summary>
    int KnownFormat => FormatAtOpening;

    /// <summary>The newest format of the program that created the store; 0 before format 10, and for a restored store.</summary>
    int CreatorFormat => 0;

    /// <summary>Durably raises the store's declared format to at least this one.</summary>
    /// <exception cref="StoreException">The format may or may not have been raised.</exception>
    ValueTask RaiseAsync(int format, CancellationToken cancellationToken);

    /// <summary>Reads the declared format, which another process may have raised.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<int> ReadAsync(CancellationToken cancellationToken);

    /// <summary>The nodes with acceptors that do not confirm that they read a format. Other stores have none.</summary>
    ValueTask<IReadOnlyList<string>> FindOlderMachinesAsync(int format, CancellationToken cancellationToken) => new([]);
}

/// <summary>The contents of a shard's first block, and its ledger's time zone.</summary>
/// <param name="Shards">How many shards its ledger has.</param>
/// <param name="Origin">The first line of its checkpoints.</param>
public sealed record ShardIdentity(int Shards, string Origin)
{
    /// <summary>The <see cref="ShardLayout.Together"/> of its ledger.</summary>
    public int? Together { get; init; }

    /// <summary>The hash of its first member list, if a consortium decides its blocks; otherwise null.</summary>
    public Proofs.Hash256? Members { get; init; }

    /// <summary>The time zone of its ledger's days.</summary>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <summary>Where its ledger's accounts are.</summary>
    public ShardLayout Layout => new(Shards, Together);
}

/// <summary>The statistics of a shard's recovery.</summary>
/// <param name="SnapshotHeight">The height of the snapshot that it started from; 0 for none.</param>
/// <param name="Height">The height of its chain.</param>
/// <param name="Entries">How many entries its tree has.</param>
/// <param name="Accounts">How many accounts it has.</param>
/// <param name="Duration">How long it took.</param>
public sealed record ShardRecovery(ulong SnapshotHeight, ulong Height, ulong Entries, int Accounts, TimeSpan Duration);
