namespace Synod.Runtime;

/// <summary>Divides some of a process's memory among the requests under way (docs/internals/architecture.md, "Memory").</summary>
/// <remarks>
/// A ledger may take half of the memory that the other ledgers leave, so some is always free for one more ledger. One lease at a time may
/// exceed that share, by any amount. So a request of any size is served, and leases that wait to grow cannot deadlock.
/// A request gives that place up when its response begins, since the client decides how long that takes.
/// </remarks>
/// <param name="limit">The bytes to divide.</param>
/// <param name="time">Ends waits.</param>
public sealed class MemoryBudget(long limit, TimeProvider time)
{
    /// <summary>A lease of up to this many bytes is not counted, and never waits.</summary>
    public const int Uncounted = 16 << 10;

    /// <summary>How long a request waits for memory. It is well below the clients' time for one attempt.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<LedgerName, long> _ofLedger = [];
    private readonly Dictionary<LedgerName, long> _unread = [];
    private readonly LinkedList<Waiter> _waiters = new();
    private long _total;
    private MemoryLease? _oversized;

    /// <summary>The most memory of this process's heap: its own limit, or that of its container or machine.</summary>
    public static long Heap => HeapPlan.OfProcess.Heap;

    /// <summary>The refusal of a request that does not fit.</summary>
    public UnavailableException Exhausted => new(
        UnavailableReason.Overloaded,
        $"Large requests of this or other ledgers leave too small a share of {limit >> 20} MiB of memory. Try again, or send fewer items.");

    /// <summary>A lease up to this size gets the larger share of <see cref="MemoryLease.TryGrowPastShareTo"/>.</summary>
    private long Modest { get; init; }

    /// <summary>The budget for the writes of a process with a heap of this size.</summary>
    public static MemoryBudget ForWrites(long heap, TimeProvider time) => ForCommands(new HeapPlan(heap).Writes, time);

    /// <summary>A budget of this size in which large batches leave room for single captures and refunds.</summary>
    internal static MemoryBudget ForCommands(long limit, TimeProvider time) => new(limit, time) { Modest = MemoryCosts.OfSingleAction };

    /// <summary>Creates an empty lease.</summary>
    public MemoryLease Lease(LedgerName ledger) => new(this, ledger);

    internal bool TryGrow(MemoryLease lease, long bytes, bool isPastShare = false)
    {
        lock (_lock)
        {
            var own = _ofLedger.GetValueOrDefault(lease.Ledger);
            var left = limit - (_total - own);

            // A full share and the oversized lease take three quarters.
            var share = isPastShare || bytes <= Modest ? left / 5 * 4 : left / 2;
            if (own - lease.Counted + bytes > share)
            {
                // Otherwise one ledger could fill the budget with unread responses, one after another.
                if (_unread.GetValueOrDefault(lease.Ledger) <= limit / 8)
                {
                    _oversized ??= lease;
                }

                if (_oversized != lease)
                {
                    return false;
                }
            }

            Resize(lease, bytes);
            return true;
        }
    }

    internal async Task GrowAsync(MemoryLease lease, long bytes, bool isLoaded, CancellationToken cancellationToken)
    {
        var waiter = new Waiter(lease, bytes, isLoaded, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        LinkedListNode<Waiter> place;
        lock (_lock)
        {
            if (TryGrow(lease, bytes))
            {
                return;
            }

            if (isLoaded && !MayWaitLoaded(lease.Ledger, bytes))
            {
                throw Exhausted;
            }

            // A request that holds memory goes first, since its end frees that memory too.
            place = lease.Bytes > 0 ? _waiters.AddFirst(waiter) : _waiters.AddLast(waiter);
        }

        try
        {
            await waiter.Admitted.StayOnScheduler().WaitAsync(MaxWait, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw Exhausted;
        }
        finally
        {
            lock (_lock)
            {
                place.List?.Remove(place);
            }
        }
    }

    internal void Resize(MemoryLease lease, long bytes)
    {
        lock (_lock)
        {
            // The oversized lease counts as half a share at most. Otherwise it would shut out all other requests.
            var counted = lease == _oversized ? Math.Min(bytes, limit / 4) : bytes;
            Add(_ofLedger, lease.Ledger, counted - lease.Counted);
            _total += counted - lease.Counted;
            lease.Bytes = bytes;
            lease.Counted = counted;
        }
    }

    internal void Shrink(MemoryLease lease, long unread)
    {
        lock (_lock)
        {
            // A response that the budget cannot hold keeps the place, so that there is only one such.
            if (_oversized == lease && (unread == 0 || _total - lease.Counted + unread <= limit))
            {
                _oversized = null;
            }

            Resize(lease, unread);
            Add(_unread, lease.Ledger, unread - lease.Unread);
            lease.Unread = unread;

            // Other ledgers first, so that ledgers take turns at the oversized lease.
            AdmitWaiters(except: lease.Ledger);
            AdmitWaiters(except: null);
        }
    }

    private static void Add(Dictionary<LedgerName, long> sums, LedgerName ledger, long bytes)
    {
        sums[ledger] = sums.GetValueOrDefault(ledger) + bytes;
        if (sums[ledger] == 0)
        {
            sums.Remove(ledger);
        }
    }

    // The content of a loaded request is in memory uncounted, and takes at most a quarter of the bytes that the request asks for.
    // Each ledger may have one such waiter, and all together may ask for twice the budget.
    private bool MayWaitLoaded(LedgerName ledger, long bytes)
    {
        var loaded = _waiters.Where(waiter => waiter.IsLoaded).ToArray();
        return !loaded.Any(waiter => waiter.Lease.Ledger == ledger) || loaded.Sum(waiter => waiter.Bytes) + bytes <= 2 * limit;
    }

    private void AdmitWaiters(LedgerName? except)
    {
        for (var place = _waiters.First; place is not null;)
        {
            var next = place.Next;
            var (lease, bytes, _, admitted) = place.Value;
            if (lease.Ledger != except && TryGrow(lease, bytes))
            {
                _waiters.Remove(place);
                admitted.SetResult();
            }

            place = next;
        }
    }

    private sealed record Waiter(MemoryLease Lease, long Bytes, bool IsLoaded, TaskCompletionSource Admitted);
}
