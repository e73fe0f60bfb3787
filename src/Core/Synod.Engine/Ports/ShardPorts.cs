namespace Synod.Engine.Ports;

/// <summary>Everything that a shard needs from its host: storage, a signer, randomness and a clock.</summary>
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
/// The ports stay open until <c>Shard.RunAsync</c> has ended. Otherwise the newest block is voted on and never indexed, and its
/// callers learn nothing.
/// </item>
/// </list>
/// The index may be lost at any time: it is written again from the votes.
/// </remarks>
/// <param name="Acceptors">Its acceptors, in the order of their numbers; null for one whose store is lost.</param>
/// <param name="Index">The shard's index.</param>
/// <param name="Signer">The signer of checkpoints.</param>
/// <param name="Entropy">Randomness.</param>
/// <param name="Time">The clock.</param>
public sealed record ShardPorts(
    IReadOnlyList<IAcceptor?> Acceptors, IShardIndex Index, ICheckpointSigner Signer, IEntropy Entropy, TimeProvider Time)
{
    /// <summary>
    /// Creates the ports of a shard whose acceptors may change. The shard then uses <see cref="Store"/>, and <see cref="Acceptors"/> is
    /// empty.
    /// </summary>
    public ShardPorts(IStoreAcceptors store, IShardIndex index, ICheckpointSigner signer, IEntropy entropy, TimeProvider time)
        : this([], index, signer, entropy, time) => Store = store;

    /// <summary>The acceptors of its store.</summary>
    public IStoreAcceptors Store
    {
        get => field ?? new FixedAcceptors(Acceptors.Count, (number, _) => Acceptors[number - 1]);
        internal init;
    }

    /// <summary>The set of acceptors that decides the shard's first slots: see <see cref="LedgerInfo.FirstSet"/>.</summary>
    public AcceptorSetId FirstSet { get; init; }

    /// <summary>
    /// The latest step in the deletion of this shard's ledger, as recorded in the list of ledgers; null if there is none. The shard applies
    /// that step before it executes any command.
    /// </summary>
    public LedgerDeletion? Deletion { get; init; }

    /// <summary>Raises the store's format; null for a store that declares none. A host gives all its shards the same one.</summary>
    public IFormatGate? Format { get; init; }

    /// <summary>Stores each shard's newest checkpoint next to the votes; null for a store that keeps no checkpoints there.</summary>
    public ICheckpointLog? Checkpoints { get; init; }

    /// <summary>The consortia that its store is a member of; null if this process only reads their ledgers.</summary>
    public IMemberships? Memberships { get; init; }

    /// <summary>The witnesses; null for a service that has none.</summary>
    public IWitnesses? Witnesses { get; init; }

    /// <summary>The cache of blocks. A host gives all its shards the same one.</summary>
    public BlockCache Cache { get; init; } = new();

    /// <summary>
    /// Tracks and limits the memory that ledger state takes; null for no limit. A host gives all its shards and standbys the same instance.
    /// </summary>
    public StateMemory? Memory { get; init; }

    /// <summary>
    /// The process's clock, which gives each shard's own clock its starting time. A host gives all its shards and standbys the same
    /// instance.
    /// </summary>
    public ProcessClock Clock { get; init; } = new(Time);

    /// <summary>
    /// The clock that limits how long the commit of a cross-shard transaction (a "rider") waits to share a block with other commands; null
    /// to use <see cref="Time"/>. A host sets this clock if a user's test may stop <see cref="Time"/>.
    /// </summary>
    public TimeProvider? CommitDelayTime { get; init; }

    /// <summary>
    /// Given a block's height, returns the signature of its checkpoint that a read replica has copied from its source. This property is
    /// null unless the shard is in a read replica.
    /// </summary>
    internal Func<ulong, byte[]?>? CopiedSignature { get; init; }

    /// <summary>
    /// Limits the memory for blocks that leaders have sent to this process's standbys. A host gives all its standbys the same instance.
    /// </summary>
    internal ByteQuota PushedBlocks { get; init; } = new(HeapPlan.OfProcess.PushedBlocks);

    /// <summary>Limits the memory for blocks whose index appends are held back. A host gives all its shards the same instance.</summary>
    internal ByteQuota HeldAppends { get; init; } = new(HeapPlan.OfProcess.HeldAppends);

    /// <summary>
    /// Creates the counter through which a shard reports the size of its state to <see cref="Memory"/>; null if there is no such limit.
    /// </summary>
    internal CountedState? CountStateOf(ShardKey shard) => Memory is null ? null : new CountedState(Memory, shard);
}

/// <summary>The only source of randomness. A real host uses a cryptographic generator, and the simulator a seeded one.</summary>
public interface IEntropy
{
    /// <summary>Fills <paramref name="buffer"/> with unpredictable bytes.</summary>
    void Fill(Span<byte> buffer);
}

/// <summary>
/// Reads and raises the format number that a store declares. A version of Synod that knows only older formats refuses to open the store,
/// and says why.
/// </summary>
public interface IStoreFormat
{
    /// <summary>A lower bound for the store's format at the time when this process opened the store. Reading it sends no request.</summary>
    int FormatAtOpening => StoreFormats.OldestWritten;

    /// <summary>
    /// The store's former format, if this process has raised it to <see cref="StoreFormats.OldestWritten"/> by opening it; otherwise null.
    /// </summary>
    int? RaisedFrom => null;

    /// <summary>
    /// A lower bound for the store's current format, from what this process saw when it opened the store or later. Reading it sends no
    /// request.
    /// </summary>
    int KnownFormat => FormatAtOpening;

    /// <summary>
    /// Shows which version of Synod created the store: it is the newest store format which that version supported. It is 0 if that version
    /// predates format 10, and for a restored store.
    /// </summary>
    int CreatorFormat => 0;

    /// <summary>Durably raises the store's declared format to at least this one.</summary>
    /// <exception cref="StoreException">The format may or may not have been raised.</exception>
    ValueTask RaiseAsync(int format, CancellationToken cancellationToken);

    /// <summary>Reads the declared format, which another process may have raised.</summary>
    /// <exception cref="StoreException">The store cannot be read now.</exception>
    ValueTask<int> ReadAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Lists the nodes that host an acceptor and do not confirm that they can read the given format. The list is empty for a store that is
    /// not on cluster nodes.
    /// </summary>
    ValueTask<IReadOnlyList<string>> FindOlderNodesAsync(int format, CancellationToken cancellationToken) => new([]);
}

/// <summary>The contents of a shard's first block, and its ledger's time zone.</summary>
/// <param name="Shards">How many shards its ledger has.</param>
/// <param name="Origin">The shard's name in its checkpoints, where it is the first line.</param>
public sealed record ShardIdentity(int Shards, string Origin)
{
    /// <summary>
    /// Set if the ledger keeps accounts whose ids have the same first part on one shard; null if the whole id decides the shard. See
    /// <see cref="ShardLayout.Together"/>.
    /// </summary>
    public int? Together { get; init; }

    /// <summary>The hash of the ledger's first member list, if a consortium decides the ledger's blocks; otherwise null.</summary>
    public Proofs.Hash256? Members { get; init; }

    /// <summary>The time zone in which the ledger's days begin and end.</summary>
    public string TimeZone { get; init; } = LedgerCalendar.Utc;

    /// <summary>How the ledger's accounts are distributed over its shards.</summary>
    public ShardLayout Layout => new(Shards, Together);
}

/// <summary>The statistics of a shard's recovery.</summary>
/// <param name="SnapshotHeight">The height of the snapshot that it started from; 0 for none.</param>
/// <param name="Height">The height of its chain.</param>
/// <param name="Entries">How many entries its tree has.</param>
/// <param name="Accounts">How many accounts it has.</param>
/// <param name="Duration">How long it took.</param>
public sealed record ShardRecovery(ulong SnapshotHeight, ulong Height, ulong Entries, int Accounts, TimeSpan Duration);
