using Synod.Engine.Ports;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Bounds the memory that requests in progress take, and divides it among ledgers so that one ledger cannot starve the others
/// (docs/internals/architecture.md, "Memory"). Each request reserves its bytes through a <see cref="MemoryLease"/>.
/// </summary>
/// <remarks>
/// A ledger's share is half of the memory that the other ledgers leave free, so there is always room for one more ledger. One lease at a
/// time, the oversized lease, may exceed its ledger's share by any amount. So a request of any size can be served, and leases that wait to
/// grow cannot deadlock. A lease normally gives up that privilege when its response begins, because a client may take any time to read the
/// response.
/// </remarks>
/// <param name="limit">The bytes to divide.</param>
/// <param name="time">The clock that times out waits for memory.</param>
public sealed class MemoryBudget(long limit, TimeProvider time)
{
    /// <summary>A request that reserves up to this many bytes is not counted against the budget, and never waits for memory.</summary>
    public const int Uncounted = 16 << 10;

    /// <summary>
    /// How long a request waits for memory before it is refused. This is well below the clients' timeout for one attempt.
    /// </summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    // All guarded by _lock.
    private readonly Dictionary<LedgerName, long> _countedByLedger = [];
    private readonly Dictionary<LedgerName, long> _unreadByLedger = [];
    private readonly LinkedList<Waiter> _waiters = new();
    private long _total;
    private MemoryLease? _oversized;

    /// <summary>The maximum size of this process's heap: its configured limit, or else that of its container or machine.</summary>
    public static long Heap => HeapPlan.OfProcess.Heap;

    /// <summary>Creates the "overloaded" exception for a request that does not fit into the budget.</summary>
    public UnavailableException Exhausted => new(
        UnavailableReason.Overloaded,
        $"Large requests of this or other ledgers leave too small a share of {limit >> 20} MiB of memory. Try again, or send fewer items.");

    /// <summary>
    /// A request that reserves up to this many bytes counts as small. For a small request, its ledger may use four fifths of the memory
    /// that other ledgers leave free, instead of the usual half. <see cref="MemoryLease.TryGrowPastShareTo"/> grants the same larger share.
    /// </summary>
    private long MaxSmallLease { get; init; }

    /// <summary>The budget for the writes of a process with a heap of this size.</summary>
    public static MemoryBudget ForWrites(long heap, TimeProvider time) => ForCommands(new HeapPlan(heap).Writes, time);

    /// <summary>
    /// Creates a memory budget for commands. Small requests, such as a single capture or refund, may exceed their ledger's normal share of
    /// the budget, so that large batches cannot crowd them out.
    /// </summary>
    internal static MemoryBudget ForCommands(long limit, TimeProvider time) =>
        new(limit, time) { MaxSmallLease = MemoryCosts.OfSingleAction };

    /// <summary>Creates a lease, through which one request of a ledger reserves memory. It starts with no bytes.</summary>
    public MemoryLease Lease(LedgerName ledger) => new(this, ledger);

    internal bool TryGrow(MemoryLease lease, long bytes, bool isPastShare = false)
    {
        lock (_lock)
        {
            var own = _countedByLedger.GetValueOrDefault(lease.Ledger);
            var left = limit - (_total - own);

            // A ledger may normally use half of the memory that other ledgers leave. Small requests, and those with isPastShare, may use
            // four fifths, so that they fit even while large requests take three quarters: the normal half, plus a quarter for the one
            // request that may exceed its share.
            var share = isPastShare || bytes <= MaxSmallLease ? left / 5 * 4 : left / 2;
            if (own - lease.Counted + bytes > share)
            {
                // One request at a time (_oversized) may exceed its ledger's share. It may do so only if that ledger's clients have few
                // response bytes left to read. Otherwise the ledger could fill the budget with one large unread response after another.
                if (_unreadByLedger.GetValueOrDefault(lease.Ledger) <= limit / 8)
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

            // A request that already holds memory goes to the front of the queue, because finishing it frees that memory too.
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
            // The one request that may exceed its ledger's share (_oversized) is counted as at most a quarter of the budget. Counting its
            // full size could shut out all other requests.
            var counted = lease == _oversized ? Math.Min(bytes, limit / 4) : bytes;
            Add(_countedByLedger, lease.Ledger, counted - lease.Counted);
            _total += counted - lease.Counted;
            lease.Bytes = bytes;
            lease.Counted = counted;
        }
    }

    internal void Shrink(MemoryLease lease, long unread)
    {
        lock (_lock)
        {
            // Only one request at a time (_oversized) may exceed its ledger's share. This request gives up that privilege here, unless its
            // response does not fit into the budget. In that case it keeps the privilege, so that only one such response exists at a time.
            if (_oversized == lease && (unread == 0 || _total - lease.Counted + unread <= limit))
            {
                _oversized = null;
            }

            Resize(lease, unread);
            Add(_unreadByLedger, lease.Ledger, unread - lease.Unread);
            lease.Unread = unread;

            // Admit the waiters of other ledgers first, so that the right to exceed a ledger's share, which only one request has at a time,
            // does not keep going to the same ledger.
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

    // True if a request whose content is already in memory may wait for its reservation. Such waiting must be limited, because the budget
    // does not count the content, which takes up to a quarter of the bytes requested. Each ledger may always have one such waiting request.
    // A further one may wait only if all such requests together ask for at most twice the budget.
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
