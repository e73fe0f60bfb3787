using System.Net.Mime;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Holds requests of the API to the <see cref="RequestLimits"/> or the <see cref="ReaderPermits"/>.</summary>
internal sealed class ConcurrencyMiddleware(RequestDelegate next, RequestLimits limits, ReaderPermits readers)
{
    public Task InvokeAsync(HttpContext httpContext)
    {
        if (GatewayParts.Of(httpContext) is null)
        {
            return next(httpContext);
        }

        var request = httpContext.Request;
        var doc = httpContext.GetEndpoint()!.Metadata.GetMetadata<OperationDoc>();
        if (Waits(request, doc))
        {
            return WaitAsync(httpContext);
        }

        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        {
            return PassAsync(limits.Reading, httpContext, WorkAsync);
        }

        return doc?.EndsReservation == true ? EndReservationAsync(httpContext) : WorkAsync(httpContext);
    }

    // A stream ignores "wait". Receipts that wait for absent witnesses must not take the places of payments either.
    private static bool Waits(HttpRequest request, OperationDoc? doc) => doc?.Waits == true
        ? request.Query[QueryDoc.Wait.Name] != "0" || HeaderInput.Prefers(request, MediaTypeNames.Text.EventStream)
        : request.QueryString.HasValue && request.Query[QueryDoc.Witnessed.Name] == "true";

    private async Task WaitAsync(HttpContext httpContext)
    {
        var caller = Caller.Of(httpContext);
        var id = caller.IdIn(httpContext);
        if (readers.Take(id, caller.May(Right.Read, null)) is { } refusal)
        {
            await new ProblemAnswer(refusal).ExecuteAsync(httpContext);
            return;
        }

        try
        {
            await next(httpContext);
        }
        finally
        {
            readers.Release(id);
        }
    }

    private async Task EndReservationAsync(HttpContext httpContext)
    {
        using var lease = limits.Ending.AttemptAcquire();
        await (lease.IsAcquired ? next(httpContext) : WorkAsync(httpContext));
    }

    private Task WorkAsync(HttpContext httpContext) => PassAsync(limits.Working, httpContext, next);

    private async Task PassAsync(ConcurrencyLimiter limiter, HttpContext httpContext, RequestDelegate then)
    {
        var lease = limiter.AttemptAcquire();
        if (lease.IsAcquired || !await TryReserveAsync(httpContext))
        {
            using var held = lease.IsAcquired ? lease : await limiter.AcquireAsync(cancellationToken: httpContext.RequestAborted);

            // The key may have been revoked while the request was queued.
            var refusal = lease.IsAcquired ? null : held.IsAcquired ? httpContext.Features.Get<KeyCheck>()?.Invoke() : limits.TooMany;
            await (refusal is null ? then(httpContext) : new ProblemAnswer(refusal).ExecuteAsync(httpContext));
        }
    }

    /// <summary>Answers the request in a place of the reserve; false if there is none for its caller.</summary>
    private async Task<bool> TryReserveAsync(HttpContext httpContext)
    {
        var caller = Caller.Of(httpContext);
        var id = caller.IdIn(httpContext);
        if (caller == Caller.Anyone || !limits.Reserve.TryTake(id, caller.May(Right.Read, null)))
        {
            return false;
        }

        try
        {
            await next(httpContext);
            return true;
        }
        finally
        {
            limits.Reserve.Release(id);
        }
    }
}
