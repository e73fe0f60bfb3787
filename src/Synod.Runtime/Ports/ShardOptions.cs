namespace Synod.Runtime;

/// <summary>How a shard behaves. The defaults suit one machine with local disks.</summary>
public sealed record ShardOptions
{
    /// <summary>How long one acceptor may take for one request.</summary>
    public TimeSpan AcceptorTimeout { get; init; } = Timeouts.Acceptor;

    /// <summary>How long a submission may wait before it is answered "unknown" or "unavailable".</summary>
    public TimeSpan SubmitTimeout { get; init; } = Timeouts.Submit;

    /// <summary>How long a silo reads history for one question. Its caller in another silo gives up after 30 s.</summary>
    public TimeSpan ReadTimeout { get; init; } = Timeouts.HistoryRead;

    /// <summary>
    /// The shortest pause after a failed leader recovery. Each pause is random, between a base and twice the base. The base doubles with
    /// each failure.
    /// </summary>
    public TimeSpan BackoffMin { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The pause does not grow past this.</summary>
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How many commands may wait; more are answered "overloaded", except ends of reservations and cross-shard steps.</summary>
    public int MaxWaitingCommands { get; init; } = 8 * Block.MaxEntries;

    /// <summary>How many commands go into one block at most.</summary>
    public int CommandsPerBlock { get; init; } = Block.MaxEntries;

    /// <summary>The most memory for the earlier transactions that an atomic batch names, or for the results of a preview.</summary>
    internal long MaxBytesTogether { get; init; } = HeapPlan.OfProcess.Heap / 2;

    /// <summary>
    /// How many due grants and reservations may expire at the start of a block. As many more reservations may expire when its commands need
    /// that. A block with more commands has their number as its limit, up to half a block, so that they expire as fast as they are made.
    /// </summary>
    public int ExpiriesPerBlock { get; init; } = Block.MaxEntries / 8;

    /// <summary>
    /// This many commands are worth a block without waiting for more. If they are transactions without options, they are executed while the
    /// previous block is still being decided.
    /// </summary>
    public int ManyCommands { get; init; } = Block.MaxEntries / 4;

    /// <summary>
    /// A snapshot is taken after this many new entries, or after a quarter of the number of accounts, reservations and grants if that is
    /// more. So snapshots cost a bounded share of the work, and a start replays little more than one interval.
    /// </summary>
    public int SnapshotEveryEntries { get; init; } = 100_000;

    /// <summary>How many slots are read at once while catching up, whatever size their blocks have.</summary>
    public int CatchUpSlots { get; init; } = 4;

    /// <summary>This many bytes of small blocks are read at once while catching up.</summary>
    public long CatchUpBytes { get; init; } = 4 << 20;

    /// <summary>
    /// How long a leg may be held without a decision of its home. After that, any process that finds the hold aborts the attempt, even if
    /// its coordinator is alive. It must be longer than a transaction takes.
    /// </summary>
    public TimeSpan HoldTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often a shard checks its holds.</summary>
    public TimeSpan HoldCheckPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A command that is sent to another process must get into a block within this time. If its answer is lost, its caller waits this long
    /// before it answers "unknown".
    /// </summary>
    public TimeSpan CommandLifetime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a transaction id may be claimed for its home. After that the register of ids begins a new term.</summary>
    public TimeSpan ClaimTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A page of a search by metadata covers at most this many entries: 256 keys of the index.</summary>
    internal ulong EntriesPerSearch { get; init; } = 1 << 26;

    /// <summary>On several shards, a payment joins a group if so many others of its author are in progress.</summary>
    internal int MaxLonePayments { get; init; } = 8;

    /// <summary>How long after its seal a ledger cannot be purged.</summary>
    public TimeSpan DeletionGrace { get; init; } = GracePeriod.Default;

    /// <summary>How long after its last call a ledger falls asleep (docs/internals/sleeping.md); null if all ledgers stay awake.</summary>
    public TimeSpan? SleepAfter { get; init; }

    /// <summary>
    /// The store's format is not raised above this one, which is at least <see cref="StoreFormats.MinLimit"/>; null for no limit.
    /// </summary>
    public int? MaxFormat { get; init; }

    /// <summary>The most memory for the state of all ledgers of a process, in MiB; null for half of the heap, and 0 for no limit.</summary>
    public int? StateLimitMib { get; init; }

    /// <summary>The most bytes of the process's heap.</summary>
    internal long Heap { get; init; } = HeapPlan.OfProcess.Heap;

    /// <summary>Tells whether the heap holds more than so many bytes, without its garbage.</summary>
    internal Func<long, bool> HasMoreLiveBytes { get; init; } =
        bytes => GC.GetTotalMemory(forceFullCollection: false) > bytes && GC.GetTotalMemory(forceFullCollection: true) > bytes;

    /// <summary>Applies a chosen block to the state. Tests replace it to run out of memory there.</summary>
    internal Action<ShardState, BlockDraft> CommitToState { get; init; } = (state, draft) => state.Commit(draft);

    /// <summary>True to refuse ambiguous requests (docs/reference/api/strict.md). Otherwise the log warns once of each kind.</summary>
    public bool Strict { get; init; }

    /// <summary>The reaction when another proposer has taken over.</summary>
    public WhenDeposed WhenDeposed { get; init; } = WhenDeposed.Retire;

    /// <summary>Checks the options that every host lets its user set.</summary>
    /// <returns>One fault for each option that is out of range.</returns>
    public IEnumerable<OptionFault> FindFaults()
    {
        if (!GracePeriod.IsValid(DeletionGrace))
        {
            yield return new OptionFault(nameof(DeletionGrace), DeletionGrace, GracePeriod.Range, $"{GracePeriod.Default.Days} days");
        }

        if (SleepAfter is { } sleepAfter && sleepAfter <= TimeSpan.Zero)
        {
            yield return new OptionFault(nameof(SleepAfter), sleepAfter, "above 0", "ledgers that never sleep");
        }

        if (MaxFormat is { } maxFormat && maxFormat < StoreFormats.MinLimit)
        {
            yield return new OptionFault(nameof(MaxFormat), maxFormat, $"at least {StoreFormats.MinLimit}", "no limit");
        }

        if (StateLimitMib is { } stateLimit && stateLimit < 0)
        {
            yield return new OptionFault(nameof(StateLimitMib), stateLimit, "at least 0", "half of the heap");
        }
    }
}

/// <summary>A leader's reaction when an acceptor shows it a higher ballot of another proposer.</summary>
public enum WhenDeposed
{
    /// <summary>Stop permanently: on one machine the newer process is meant to lead.</summary>
    Retire,

    /// <summary>Run leader recovery again after a pause: in a cluster, the silo that serves a shard must lead it.</summary>
    WalkAgain,

    /// <summary>Stop until the host opens the ledgers again, which it does when the newer process has ended.</summary>
    StandBy,
}
