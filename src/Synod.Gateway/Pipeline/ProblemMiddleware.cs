using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// Turns into a problem everything that ends a request without an answer: exceptions, and the bare statuses that routing sets (404, 405).
/// It runs before routing, so that nothing escapes it.
/// </summary>
internal sealed class ProblemMiddleware(RequestDelegate next, ILogger<ProblemMiddleware> logger)
{
    // nginx's "client closed request". The client is gone; the status keeps access logs from counting a success.
    private const int ClientClosedRequest = 499;

    public async Task InvokeAsync(HttpContext httpContext)
    {
        ForbidSniffing(httpContext);
        try
        {
            await next(httpContext);
        }
#pragma warning disable CA1031 // This is where every exception of a request ends: each of them becomes an answer.
        catch (Exception e)
#pragma warning restore CA1031
        {
            await AnswerAsync(httpContext, e, logger);
            return;
        }

        if (IsBare(httpContext.Response) && Outcomes.ProblemOfStatus(httpContext.Response.StatusCode, httpContext.Request) is { } problem)
        {
            await new ProblemAnswer(problem).ExecuteAsync(httpContext);
        }
    }

    /// <summary>Sets the header that every answer has: a browser must not guess its type.</summary>
    public static void ForbidSniffing(HttpContext httpContext) => httpContext.Response.Headers.XContentTypeOptions = "nosniff";

    /// <summary>Answers with the problem of an exception, unless the client is gone.</summary>
    public static async Task AnswerAsync(HttpContext httpContext, Exception e, ILogger logger)
    {
        if (IsClientGone(httpContext, e))
        {
            if (!httpContext.Response.HasStarted)
            {
                httpContext.Response.StatusCode = ClientClosedRequest;
            }

            if (e is ClientGoneException)
            {
                // Otherwise Kestrel would drain the body, and log an error since the failed read has not ended.
                httpContext.Abort();
            }

            return;
        }

        var problem = Outcomes.ProblemOf(e);
        if (problem.Type == ProblemType.InternalError)
        {
            // The endpoint's name, not the path: paths hold ids.
            logger.LogError(
                e, "{Method} {Endpoint} failed, trace {TraceId}.",
                httpContext.Request.Method, httpContext.GetEndpoint()?.DisplayName, ProblemAnswer.TraceIdOf(httpContext));
        }

        if (httpContext.Response.HasStarted)
        {
            // Half an answer must not look like a whole one.
            httpContext.Abort();
            return;
        }

        LeaderHeaders.ClearAllButSilo(httpContext.Response);
        ForbidSniffing(httpContext);
        await new ProblemAnswer(problem).ExecuteAsync(httpContext);
    }

    private static bool IsClientGone(HttpContext httpContext, Exception e) =>
        e is ClientGoneException || (e is OperationCanceledException && httpContext.RequestAborted.IsCancellationRequested);

    private static bool IsBare(HttpResponse response) =>
        !response.HasStarted && response.ContentType is null && response.ContentLength is null;
}
