using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Holds requests of the API to the <see cref="RequestLimits"/>, and refuses further ones at once.</summary>
internal sealed class ConcurrencyMiddleware(RequestDelegate next, RequestLimits limits)
{
    private static readonly Problem TooMany = new(
        ProblemType.Overloaded, "Too many requests are waiting here. Send fewer at a time, or more items in each.");

    public Task InvokeAsync(HttpContext httpContext) =>
        GatewayParts.Of(httpContext) is null ? next(httpContext) : InvokeLimitedAsync(httpContext);

    private async Task InvokeLimitedAsync(HttpContext httpContext)
    {
        // Receipts that wait for absent witnesses must not take the places of payments.
        var waits = httpContext.GetEndpoint()!.Metadata.GetMetadata<OperationDoc>()?.Waits == true
            || (httpContext.Request.QueryString.HasValue && httpContext.Request.Query[QueryDoc.Witnessed.Name] == "true");
        var limiter = waits ? limits.Waiting : limits.Working;
        using var lease = await limiter.AcquireAsync(cancellationToken: httpContext.RequestAborted);
        await (lease.IsAcquired ? next(httpContext) : new ProblemAnswer(TooMany).ExecuteAsync(httpContext));
    }
}
