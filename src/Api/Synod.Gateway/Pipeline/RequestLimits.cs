using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>The limits of the requests that work, and of the items that they submit.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and holds only its waiters.")]
internal sealed class RequestLimits(GatewayOptions options, AccessControl access)
{
    /// <summary>The places of all requests that work.</summary>
    public ConcurrencyLimiter Working { get; } = LimiterOf(options.MaxConcurrentRequests, options.MaxQueuedRequests);

    /// <summary>A read needs one of these places first, so that reads leave a quarter of the working places to writes.</summary>
    public ConcurrencyLimiter Reading { get; } = LimiterOf(MaxReads(options), options.MaxQueuedRequests);

    /// <summary>Further places for posts, captures and voids. In the queue, their reservations might expire.</summary>
    public ConcurrencyLimiter Ending { get; } = LimiterOf(Math.Max(1, options.MaxConcurrentRequests / 4), queued: 0);

    /// <summary>Lets a few requests of each key or token pass the queues, which other callers may keep full with slow requests.</summary>
    public PermitPool Reserve { get; } = new(pool: 0, reserve: options.MaxConcurrentRequests);

    /// <summary>Parsing holds a thread, and errors that are not counted yet. One ledger gets as many processors for it as scans.</summary>
    public LedgerPermits Parsing { get; } = new(options.MaxScans);

    /// <summary>The refusal of a request that finds a queue full.</summary>
    public Problem TooMany { get; } = new(
        ProblemType.Overloaded,
        $"Too many requests are waiting here: {options.MaxConcurrentRequests} may run, {MaxReads(options)} of them reads, and "
        + $"{options.MaxQueuedRequests} may queue. Send fewer at a time, or more items in each.");

    public static int MaxReads(GatewayOptions options) => (int)Math.Max(1, options.MaxConcurrentRequests * 3L / 4);

    /// <summary>Counts the items of a request against its caller's rate.</summary>
    /// <exception cref="ProblemException">They are too many now.</exception>
    public void Charge(HttpContext httpContext, Caller caller, int items)
    {
        if (items > 0 && access.Rates.Limits(caller.Rate)
            && access.Rates.Charge(caller.IdIn(httpContext), caller.Rate, items) is var (why, seconds))
        {
            throw new ProblemException(new Problem(ProblemType.Overloaded, why) { RetryAfterSeconds = seconds });
        }
    }

    private static ConcurrencyLimiter LimiterOf(int requests, int queued) => new(new ConcurrencyLimiterOptions
    {
        PermitLimit = requests,
        QueueLimit = queued,
        QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
    });
}
