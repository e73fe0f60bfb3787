namespace Synod.Index;

/// <summary>
/// The memory for the memtables of all shards of a process. An append that finds it exceeded flushes the shards whose memtables have not
/// changed their size for the longest time. So idle shards give their memory to busy ones. Any thread may use it.
/// </summary>
/// <param name="limit">The most bytes between appends.</param>
/// <param name="uncountedBytes">
/// A shard that holds no more than this is never flushed, so that a small ledger needs no files. The estimate of its state covers that.
/// </param>
internal sealed class MemtableBudget(long limit, long uncountedBytes = 12 << 10)
{
    // Sizes are rounded up, so that most appends leave them unchanged and take no lock.
    private const int Step = 4 << 10;

    private readonly Lock _lock = new();

    // Guarded by _lock: the shards that are counted, the next to be flushed first.
    private readonly LinkedList<Account> _accounts = [];

    // Written under _lock.
    private long _used;

    /// <summary>The part of <see cref="HeapPlan.Memtables"/> that is left to the pool of buffers.</summary>
    public static long PoolBytes => HeapPlan.OfProcess.Memtables / 3;

    /// <summary>The budget of this process.</summary>
    public static MemtableBudget Shared { get; } = new(HeapPlan.OfProcess.Memtables - PoolBytes);

    /// <summary>The bytes that are counted.</summary>
    public long Used => Volatile.Read(ref _used);

    public bool IsExceeded => Used > limit;

    /// <summary>A flush leaves a memtable of up to this size in memory. Its run would cost more than it frees.</summary>
    public long KeptBytes => uncountedBytes / 3;

    /// <summary>Opens the account of a shard.</summary>
    /// <param name="tryFlush">Flushes the shard, unless it is busy, and reports its new size.</param>
    public Account Open(Func<ValueTask> tryFlush) => new(this, tryFlush);

    /// <summary>Flushes shards until the rest fits, and tries each at most once. The caller must not be the writer of a shard.</summary>
    public async Task FlushAsync()
    {
        int left;
        lock (_lock)
        {
            left = _accounts.Count;
        }

        for (; left > 0 && IsExceeded && TakeTurn() is { } account; left--)
        {
            await account.TryFlush();
        }
    }

    // Moves the account to the end, so that a concurrent flush takes another one, and a failing shard does not block the rest.
    private Account? TakeTurn()
    {
        lock (_lock)
        {
            if (_accounts.First is not { } first)
            {
                return null;
            }

            _accounts.RemoveFirst();
            _accounts.AddLast(first);
            return first.Value;
        }
    }

    private long CountedOf(long bytes) => bytes <= uncountedBytes ? 0 : (bytes + Step - 1) / Step * Step;

    private void Resize(LinkedListNode<Account> account, long before, long after)
    {
        lock (_lock)
        {
            account.List?.Remove(account);
            if (after > 0)
            {
                _accounts.AddLast(account);
            }

            _used += after - before;
        }
    }

    /// <summary>One shard's part of the budget.</summary>
    internal sealed class Account
    {
        private readonly MemtableBudget _budget;
        private readonly LinkedListNode<Account> _node;
        private long _counted;

        public Account(MemtableBudget budget, Func<ValueTask> tryFlush)
        {
            _budget = budget;
            _node = new LinkedListNode<Account>(this);
            TryFlush = tryFlush;
        }

        public Func<ValueTask> TryFlush { get; }

        /// <summary>Reports the bytes that the shard holds now. Only for its writer.</summary>
        public void Report(long bytes)
        {
            var counted = _budget.CountedOf(bytes);
            if (counted != _counted)
            {
                _budget.Resize(_node, _counted, counted);
                _counted = counted;
            }
        }
    }
}
