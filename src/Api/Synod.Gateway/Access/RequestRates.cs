using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Holds each caller to <see cref="GatewayOptions.RequestsPerSecond"/>, on the fast path and the general path together.</summary>
internal sealed class RequestRates(GatewayOptions options) : IDisposable
{
    private readonly PartitionedRateLimiter<string>? _buckets = options.RequestsPerSecond is not { } most ? null
        : PartitionedRateLimiter.Create<string, string>(caller => RateLimitPartition.GetTokenBucketLimiter(
            caller, _ => new TokenBucketRateLimiterOptions
            {
                TokenLimit = most,
                TokensPerPeriod = most,
                ReplenishmentPeriod = TimeSpan.FromSeconds(1),
            }));

    /// <summary>The refusal of a request that is over the limit.</summary>
    public Problem Exceeded => new(
        ProblemType.Overloaded, $"This caller has exceeded the limit of {options.RequestsPerSecond} requests per second "
            + "(--rate-limit, or RequestsPerSecond in .NET). Slow down, or send batches.");

    /// <summary>Counts a request. Returns false, and counts nothing, if its caller is over the limit.</summary>
    public bool TryCount(HttpContext httpContext, Caller caller) =>
        _buckets is null || httpContext.Features.Get<Counted>() is not null
        || _buckets.AttemptAcquire(caller.IdIn(httpContext)).IsAcquired;

    /// <summary>Keeps the general path from counting a request that the fast path has counted.</summary>
    public void MarkCounted(HttpContext httpContext)
    {
        if (_buckets is not null)
        {
            httpContext.Features.Set(new Counted());
        }
    }

    public void Dispose() => _buckets?.Dispose();

    private sealed class Counted;
}
