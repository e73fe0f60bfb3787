using System.Diagnostics;
using System.Globalization;
using System.Net.Mime;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Synod.Gateway;

/// <summary>Writes a problem as the answer (RFC 9457), with the headers that belong to its type.</summary>
internal sealed class ProblemAnswer(Problem problem, int? status = null) : IResult
{
    private const string MediaType = "application/problem+json";
    private const string Bearer = "Bearer";

    public Problem Problem => problem;

    public Task ExecuteAsync(HttpContext httpContext)
    {
        GatewayTelemetry.CountProblem(problem.Type.Name);
        var answerStatus = status ?? problem.Type.Status;
        var response = httpContext.Response;
        response.Headers.CacheControl = "no-store";
        if (problem.Type.WaitingHelps && httpContext.Request.Headers.Accept == MediaTypeNames.Text.EventStream)
        {
            // A browser's EventSource would give up permanently at any other status. After an empty stream it reconnects.
            response.StatusCode = StatusCodes.Status200OK;
            response.ContentType = MediaTypeNames.Text.EventStream;
            return response.StartAsync(httpContext.RequestAborted);
        }

        response.StatusCode = answerStatus;
        if (problem.Type.WaitingHelps)
        {
            response.Headers.RetryAfter = problem.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture);
        }

        // The response may have the challenges of an application's login already.
        if (problem.Type == ProblemType.Unauthorized && !response.Headers.WWWAuthenticate.Any(IsBearerChallenge))
        {
            response.Headers.Append(HeaderNames.WWWAuthenticate, Bearer);
        }

        if (problem.AcceptEncoding is { } codings)
        {
            response.Headers.AcceptEncoding = codings;
        }

        var mayBeUnread = problem.Type == ProblemType.RequestTimeout
            || (problem.Type == ProblemType.Overloaded && httpContext.Request.ContentLength > BodyLimits.SmallBody);
        if (mayBeUnread && HttpProtocol.IsHttp11(httpContext.Request.Protocol))
        {
            // The rest of the body may still come. The next request would wait behind it, and through a proxy that may be another tenant's.
            response.Headers.Connection = "close";
        }

        var traceId = problem.Type == ProblemType.InternalError ? TraceIdOf(httpContext) : null;
        var body = new ProblemBody(
            problem.Type.Urn, problem.Type.Title, answerStatus, problem.Detail, problem.Errors, traceId, problem.Item, problem.After,
            problem.Processes, problem.ReplacedBy?.Value, problem.Remaining, problem.MissingAcceptors, problem.DebitLimit);
        return response.WriteAsJsonAsync(body, GatewayJson.Written, MediaType, httpContext.RequestAborted);
    }

    /// <summary>True for a value of <c>WWW-Authenticate</c> that asks for a bearer token.</summary>
    public static bool IsBearerChallenge(string? challenge) => challenge?.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>The id under which a fault is logged: the trace's, or the request's if tracing is off.</summary>
    public static string TraceIdOf(HttpContext httpContext) =>
        Activity.Current?.TraceId.ToString() ?? httpContext.TraceIdentifier;
}
