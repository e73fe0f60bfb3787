using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.Extensions.Logging;

namespace Synod.Gateway;

/// <summary>
/// Turns into a problem everything that ends a request without an answer: exceptions, and the bare statuses that routing sets (404, 405).
/// It runs before routing, so that nothing escapes it.
/// </summary>
internal sealed partial class ProblemMiddleware(RequestDelegate next, ILogger<ProblemMiddleware> logger)
{
    // nginx's "client closed request". The client is gone; the status keeps access logs from counting a success.
    private const int ClientClosedRequest = 499;

    private static readonly Problem TimedOut = new(
        ProblemType.OutcomeUnknown,
        "The application's request timeout has ended this request. A write may have happened: repeat it with the same id.");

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

        if (IsBare(httpContext.Response)
            && ProblemMapper.ProblemOfStatus(httpContext.Response.StatusCode, httpContext.Request) is { } problem)
        {
            await new ProblemAnswer(problem).ExecuteAsync(httpContext);
        }
    }

    /// <summary>Sets the header that every answer has: a browser must not guess its type.</summary>
    public static void ForbidSniffing(HttpContext httpContext) => httpContext.Response.Headers.XContentTypeOptions = "nosniff";

    /// <summary>Answers with the problem of an exception, unless the client is gone.</summary>
    public static async Task AnswerAsync(HttpContext httpContext, Exception e, ILogger logger)
    {
        var isTimedOut = e is OperationCanceledException
            && httpContext.Features.Get<IHttpRequestTimeoutFeature>()?.RequestTimeoutToken.IsCancellationRequested == true;
        if (isTimedOut)
        {
            // The client still waits, and the cancelled token would end the response too.
            httpContext.RequestAborted = CancellationToken.None;
        }
        else if (e is ClientGoneException || (e is OperationCanceledException && httpContext.RequestAborted.IsCancellationRequested))
        {
            EndCancelled(httpContext, e);
            return;
        }

        var problem = isTimedOut ? TimedOut : ProblemMapper.ProblemOf(e);
        if (problem.Type == ProblemType.InternalError)
        {
            // The endpoint's name, not the path: paths hold ids.
            LogFailed(
                    logger, e, httpContext.Request.Method, httpContext.GetEndpoint()?.DisplayName, ProblemAnswer.TraceIdOf(httpContext));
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

    private static void EndCancelled(HttpContext httpContext, Exception e)
    {
        if (!httpContext.Response.HasStarted)
        {
            // Any middleware may have cancelled the request of a client that still waits, and a client repeats a 504. If the client is
            // gone, Kestrel logs and counts the request as a 499 itself.
            httpContext.Response.StatusCode = e is ClientGoneException ? ClientClosedRequest : StatusCodes.Status504GatewayTimeout;
        }

        if (e is ClientGoneException)
        {
            // Otherwise Kestrel would drain the body, and log an error since the failed read has not ended.
            httpContext.Abort();
        }
    }

    private static bool IsBare(HttpResponse response) =>
        !response.HasStarted && response.ContentType is null && response.ContentLength is null;

    /// <summary>A request has got 500.</summary>
    /// <seealso href="docs/operate/runbooks.md#an-unexpected-error-is-logged"/>
    [LoggerMessage(EventId = 2002, Level = LogLevel.Error, Message = "{Method} {Endpoint} failed, trace {TraceId}.")]
    private static partial void LogFailed(ILogger log, Exception cause, string method, string? endpoint, string traceId);
}
