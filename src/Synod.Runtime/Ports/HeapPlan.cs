namespace Synod.Runtime;

/// <summary>
/// Divides a process's heap among its budgets (docs/reference/limits.md, "Memory"). All of them can be full at once, and the garbage
/// collector still has more than an eighth of the heap.
/// </summary>
/// <param name="Heap">The most bytes of the heap.</param>
public readonly record struct HeapPlan(long Heap)
{
    /// <summary>The plan of this process, by its heap limit or that of its container or machine.</summary>
    public static HeapPlan OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The default limit on accounts, pending transactions, grants, ledgers and API keys.</summary>
    public long State => Percent(50);

    /// <summary>The writes that this process has admitted, until they are answered.</summary>
    public long Writes => Percent(9);

    /// <summary>Calls over grains that wait for their turn. They may also borrow half of the <see cref="State"/> that is unused.</summary>
    public long WaitingCalls => Percent(1);

    /// <summary>The pages that the gateway serializes.</summary>
    public long Pages => Heap / 16;

    /// <summary>The large blocks that the gateway shows as JSON.</summary>
    public long BlocksAsJson => Percent(1);

    /// <summary>The commands that all silos have sent to the shards that this one leads.</summary>
    public long LeaderCommands => Percent(4);

    /// <summary>The pages that those shards read for all silos.</summary>
    public long LeaderPages => Percent(4);

    /// <summary>The memtables of all shards' indexes, and the pool of their buffers.</summary>
    public long Memtables => Percent(5);

    /// <summary>Blocks that were read back from the acceptors, or are kept for read replicas.</summary>
    public long BlockCache => Percent(3);

    /// <summary>Pieces of an index on their way to blobs.</summary>
    public long Uploads => Percent(2);

    /// <summary>Blocks that wait for an acceptor that is slower than the majority.</summary>
    public long QueuedVotes => Percent(1);

    /// <summary>Blocks that leaders have pushed to this silo's standbys.</summary>
    public long PushedBlocks => Percent(1);

    /// <summary>Large bodies of requests and responses. They are outside the heap, where a container leaves a third of its size.</summary>
    public long Bodies => Heap / 8;

    /// <summary>The Bloom filters of the indexes' runs. They are outside the heap too.</summary>
    public long Filters => Heap / 8;

    private long Percent(int percent) => Heap * percent / 100;
}
