namespace Synod.Engine.Ports;

/// <summary>How a shard behaves. The defaults suit one machine with local disks.</summary>
public sealed record ShardOptions : EngineOptions
{
    /// <summary>Creates the default options.</summary>
    public ShardOptions()
    {
    }

    /// <summary>Copies the options that a user has set. All others have their defaults.</summary>
    public ShardOptions(EngineOptions chosen)
        : base(chosen)
    {
    }

    /// <summary>How long one acceptor may take for one request.</summary>
    public TimeSpan AcceptorTimeout { get; init; } = Timeouts.Acceptor;

    /// <summary>How long a submission may wait before it is answered "unknown" or "unavailable".</summary>
    public TimeSpan SubmitTimeout { get; init; } = Timeouts.Submit;

    /// <summary>How long a silo may read history for one query. A caller in another silo times out after 30 s.</summary>
    public TimeSpan ReadTimeout { get; init; } = Timeouts.HistoryRead;

    /// <summary>
    /// The shortest pause after a failed attempt to become a shard's leader. Each pause is random, between a base and twice the base. The
    /// base starts at this value, and doubles with each failure.
    /// </summary>
    public TimeSpan BackoffMin { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The upper limit for the pause after a failed attempt to become a shard's leader (see <see cref="BackoffMin"/>).</summary>
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How many commands may be queued in a shard. Further commands are refused as "overloaded", except those that end pending transactions
    /// and the steps of cross-shard transactions.
    /// </summary>
    public int MaxWaitingCommands { get; init; } = 8 * Block.MaxEntries;

    /// <summary>How many commands go into one block at most.</summary>
    public int CommandsPerBlock { get; init; } = Block.MaxEntries;

    /// <summary>
    /// The memory limit for loading the existing transactions that an atomic batch refers to, and for the results of a preview.
    /// </summary>
    internal long MaxBytesTogether { get; init; } = HeapPlan.OfProcess.Heap / 2;

    /// <summary>
    /// The limit on expiries in one block. At the start of a block, up to this many due grants (expiring credits) and pending transactions
    /// expire. Up to as many pending transactions again may expire if the block's commands need that. If a block has more commands than
    /// this value, the limit rises to the number of commands, at most half a block, so that expiry keeps up with creation.
    /// </summary>
    public int ExpiriesPerBlock { get; init; } = Block.MaxEntries / 8;

    /// <summary>
    /// Once this many commands are queued, the leader starts a block without waiting for more. If the commands are plain transactions
    /// without options, the leader executes them while the previous block is still being decided.
    /// </summary>
    public int ManyCommands { get; init; } = Block.MaxEntries / 4;

    /// <summary>
    /// The minimum number of new entries between two snapshots. For a large state, the interval is longer: a quarter of the number of
    /// accounts, pending transactions and grants (expiring credits). So snapshots cost a bounded share of the work, and a start replays
    /// little more than one interval.
    /// </summary>
    public int SnapshotEveryEntries { get; init; } = 100_000;

    /// <summary>How many slots are read at once while catching up, whatever size their blocks have.</summary>
    public int CatchUpSlots { get; init; } = 4;

    /// <summary>This many bytes of small blocks are read at once while catching up.</summary>
    public long CatchUpBytes { get; init; } = 4 << 20;

    /// <summary>
    /// How long one shard's prepared part (leg) of a cross-shard transaction may wait for the decision to commit or abort. After that, any
    /// process that finds the leg aborts the attempt, even if the process that runs the transaction is alive. This must be longer than a
    /// transaction takes.
    /// </summary>
    public TimeSpan HoldTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often a shard looks for its prepared parts of cross-shard transactions that have waited longer than <see cref="HoldTimeout"/>
    /// for a decision.
    /// </summary>
    public TimeSpan HoldCheckPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A command that is sent to another process expires unless it gets into a block within this time. If the response is lost, the sender
    /// waits this long before it reports "unknown", so that the command can no longer take effect afterwards.
    /// </summary>
    public TimeSpan CommandLifetime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a transaction id may stay claimed, that is, reserved for one shard in the register that keeps ids unique across shards. If
    /// a claim lasts longer, the register starts a new term (a fencing epoch), which ends all claims.
    /// </summary>
    public TimeSpan ClaimTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// One page of a search by metadata covers at most this many entries of the chain. That range corresponds to 256 keys of the index.
    /// </summary>
    internal ulong EntriesPerSearch { get; init; } = 1 << 26;

    /// <summary>
    /// In a ledger with several shards, a single payment is batched with others once its caller has this many other payments in progress.
    /// </summary>
    internal int MaxLonePayments { get; init; } = 8;

    /// <summary>
    /// A leader indexes this many small blocks at once before it holds appends back for groups: after its start, and after a read or the
    /// time limit has ended a group.
    /// </summary>
    internal int BlocksBeforeHolding { get; init; } = 16;

    /// <summary>The maximum size of the process's heap, in bytes.</summary>
    internal long Heap { get; init; } = HeapPlan.OfProcess.Heap;

    /// <summary>
    /// Returns true if the live objects in the heap take more than the given bytes. It may force a full garbage collection to find out.
    /// </summary>
    internal Func<long, bool> HasMoreLiveBytes { get; init; } =
        bytes => GC.GetTotalMemory(forceFullCollection: false) > bytes && GC.GetTotalMemory(forceFullCollection: true) > bytes;

    /// <summary>Applies a chosen block to the state. Tests replace it to run out of memory there.</summary>
    internal Action<ShardState, BlockDraft> CommitToState { get; init; } = (state, draft) => state.Commit(draft);

    /// <summary>The reaction of a shard's leader when another proposer has taken over the shard.</summary>
    public WhenDeposed WhenDeposed { get; init; } = WhenDeposed.Retire;
}

/// <summary>A leader's reaction when an acceptor shows it a higher ballot of another proposer.</summary>
public enum WhenDeposed
{
    /// <summary>Stop permanently. This suits a single machine, where the newer process is meant to take over.</summary>
    Retire,

    /// <summary>
    /// Try to become the leader again after a pause. This suits a cluster, where the silo that serves a shard must lead it.
    /// </summary>
    Recover,

    /// <summary>Stop until the host reopens the ledgers, which it does once the process that took over has ended.</summary>
    StandBy,
}
