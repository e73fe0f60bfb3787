namespace Synod.Engine.Ports;

/// <summary>
/// Divides a process's heap into memory budgets, one for each purpose (docs/reference/limits.md, "Memory"). Even if all budgets are used up
/// at once, an eighth of the heap is left for the garbage collector.
/// </summary>
/// <param name="Heap">The heap's maximum size in bytes.</param>
public readonly record struct HeapPlan(long Heap)
{
    /// <summary>
    /// The budgets of this process. They follow from its heap limit, or else from the memory of its container or machine.
    /// </summary>
    public static HeapPlan OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>
    /// The default limit on the bytes of in-memory state: accounts, pending transactions, grants (expiring credits), ledgers and API keys.
    /// </summary>
    public long State => Percent(50);

    /// <summary>The bytes for write requests that this process has admitted and not yet answered.</summary>
    public long Writes => Percent(9);

    /// <summary>
    /// The bytes for grain calls that are queued for admission. Those calls may also borrow half of the unused <see cref="State"/> budget.
    /// </summary>
    public long WaitingCalls => Percent(1);

    /// <summary>The bytes for pages of query results that the gateway is serializing.</summary>
    public long Pages => Heap / 16;

    /// <summary>The bytes for large blocks that the gateway is rendering as JSON.</summary>
    public long BlocksAsJson => Percent(1);

    /// <summary>The bytes for commands that any silo has sent to the shards that this silo leads.</summary>
    public long LeaderCommands => Percent(4);

    /// <summary>
    /// The bytes for pages of query results that this silo is reading from the shards that it leads, whichever silo asked for them.
    /// </summary>
    public long LeaderPages => Percent(4);

    /// <summary>The bytes for the memtables of all shards' indexes, and for the pool of their buffers.</summary>
    public long Memtables => Percent(5);

    /// <summary>The bytes for cached blocks: those read back from the acceptors, and those kept for read replicas.</summary>
    public long BlockCache => Percent(3);

    /// <summary>The bytes for pieces of index files that are being uploaded to blob storage.</summary>
    public long Uploads => Percent(2);

    /// <summary>The bytes for blocks that are queued for an acceptor that lags behind the majority.</summary>
    public long QueuedVotes => Percent(1);

    /// <summary>The bytes for blocks that this silo, as a standby, has received from the shards' leaders.</summary>
    public long PushedBlocks => Percent(1);

    /// <summary>The bytes for small blocks whose index appends are held back, to be written in groups.</summary>
    public long HeldAppends => Heap / 400;

    /// <summary>
    /// The bytes for large request and response bodies. They are allocated outside the heap. A container has room for them there, since its
    /// memory exceeds the heap by a third.
    /// </summary>
    public long Bodies => Heap / 8;

    /// <summary>
    /// The bytes for the Bloom filters of the indexes' sorted files (runs). Like <see cref="Bodies"/>, they are allocated outside the heap.
    /// </summary>
    public long Filters => Heap / 8;

    private long Percent(int percent) => Heap * percent / 100;
}
