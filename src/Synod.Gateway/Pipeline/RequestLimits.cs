using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;

namespace Synod.Gateway;

/// <summary>
/// The limits of running and queued requests of the API. All clients share them: they protect the process, not one client from another.
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "It lives as long as the process, and holds only its waiters.")]
internal sealed class RequestLimits(GatewayOptions options)
{
    /// <summary>For requests that work.</summary>
    public ConcurrencyLimiter Working { get; } = LimiterOf(options.MaxConcurrentRequests, options.MaxQueuedRequests);

    /// <summary>For requests that wait for events or for witnesses.</summary>
    public ConcurrencyLimiter Waiting { get; } = LimiterOf(options.MaxEventReaders, queued: 0);

    private static ConcurrencyLimiter LimiterOf(int requests, int queued) => new(new ConcurrencyLimiterOptions
    {
        PermitLimit = requests,
        QueueLimit = queued,
        QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
    });
}
