using System.Net.Mime;
using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Holds requests of the API to the <see cref="RequestLimits"/> or the <see cref="ReaderPlaces"/>.</summary>
internal sealed class ConcurrencyMiddleware(RequestDelegate next, RequestLimits limits, ReaderPlaces readers)
{
    public Task InvokeAsync(HttpContext httpContext)
    {
        if (GatewayParts.Of(httpContext) is null)
        {
            return next(httpContext);
        }

        var (request, doc) = (httpContext.Request, httpContext.GetEndpoint()!.Metadata.GetMetadata<OperationDoc>());
        return Waits(request, doc) ? WaitAsync(httpContext)
            : HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) ? ReadAsync(httpContext)
            : WorkAsync(httpContext);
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

    private async Task ReadAsync(HttpContext httpContext)
    {
        using var lease = await limits.Reading.AcquireAsync(cancellationToken: httpContext.RequestAborted);
        await (lease.IsAcquired ? WorkAsync(httpContext) : new ProblemAnswer(limits.TooMany).ExecuteAsync(httpContext));
    }

    private async Task WorkAsync(HttpContext httpContext)
    {
        using var lease = await limits.Working.AcquireAsync(cancellationToken: httpContext.RequestAborted);
        await (lease.IsAcquired ? next(httpContext) : new ProblemAnswer(limits.TooMany).ExecuteAsync(httpContext));
    }
}
