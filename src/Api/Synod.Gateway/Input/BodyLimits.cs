using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// Limits for large bodies of requests and answers: memory for all together, and time for each. Small bodies are not counted, so they still
/// pass when large ones use up the limit.
/// </summary>
internal sealed class BodyLimits(GatewayOptions options, TimeProvider time)
{
    /// <summary>The most bytes of a small body. The server's minimum data rate ends one that stalls.</summary>
    public const int SmallBody = MemoryBudget.Uncounted;

    /// <summary>The most bytes of a body that is kept in an array.</summary>
    public const int MediumBody = 256 * 1024;

    // Regions are reused, which saves page faults. The pool has room for the concurrent large bodies of a busy server.
    private readonly BodyRegion?[] _idle = new BodyRegion?[8];
    private readonly MemoryBudget _memory = new(
        Math.Min(options.MaxBodyBytesTogether, Math.Max(new HeapPlan(options.Memory).Bodies, options.MinBodyBytesTogether)), time);

    /// <summary>There is no memory left for another large body.</summary>
    public Problem Exhausted => ProblemMapper.ProblemOf(_memory.Exhausted);

    /// <summary>The most bytes of a request's body.</summary>
    public int MaxBytes => options.MaxBodyBytes;

    /// <summary>The ledger whose share of memory a request uses. Routes outside the ledgers use that of the ledger list.</summary>
    public static LedgerName LedgerOf(HttpContext httpContext) =>
        LedgerName.TryParse(httpContext.Request.RouteValues["ledger"] as string, out var ledger) ? ledger : LedgerName.Directory;

    /// <summary>Counts the buffer of a response; false if it does not fit. A ledger's uploads leave room for a medium one.</summary>
    public static bool TryCountResponse(MemoryLease lease, int length, int capacity) =>
        length <= MediumBody ? lease.TryGrowPastShareTo(capacity) : lease.TryGrowTo(capacity);

    /// <summary>Memory for a body of any length.</summary>
    public BodyRegion RentRegion()
    {
        for (var i = 0; i < _idle.Length; i++)
        {
            if (Interlocked.Exchange(ref _idle[i], null) is { } region)
            {
                return region;
            }
        }

        return new BodyRegion(options.MaxBodyBytes);
    }

    /// <summary>Takes a region back, and frees it if much of it was written or enough are kept.</summary>
    public void Return(BodyRegion region, int written)
    {
        for (var i = 0; i < _idle.Length && written <= BodyRegion.MinMemory; i++)
        {
            if (Interlocked.CompareExchange(ref _idle[i], region, null) is null)
            {
                return;
            }
        }

        ((IDisposable)region).Dispose();
    }

    /// <summary>Counts the memory of a large body, from now until the request is answered.</summary>
    public MemoryLease Lease(HttpContext httpContext)
    {
        var lease = Lease(LedgerOf(httpContext));
        httpContext.Response.RegisterForDispose(lease);
        return lease;
    }

    /// <summary>Counts the memory of a request's large body until the response begins, which a client may be slow to read.</summary>
    public MemoryLease LeaseForUpload(HttpContext httpContext)
    {
        var lease = Lease(httpContext);
        httpContext.Response.OnStarting(() =>
        {
            lease.Release();
            return Task.CompletedTask;
        });
        return lease;
    }

    /// <summary>Counts the memory of a large body until the lease is disposed of.</summary>
    public MemoryLease Lease(LedgerName ledger) => _memory.Lease(ledger);

    /// <summary>Calls <paramref name="expired"/> unless the timer is disposed before a body's time is over.</summary>
    public ITimer StartTimer(TimerCallback expired, object state) =>
        time.CreateTimer(expired, state, options.BodyTimeout, Timeout.InfiniteTimeSpan);
}
