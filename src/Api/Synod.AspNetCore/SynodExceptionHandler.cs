using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Logging;
using Synod.Client;

namespace Synod.AspNetCore;

/// <summary>
/// Responds to the ledger's refusals and outages. It never passes on an exception's message or detail, which can name other users' accounts
/// and balances, or the service's address.
/// </summary>
internal sealed partial class SynodExceptionHandler(IProblemDetailsService problems, ILogger<SynodExceptionHandler> log) : IExceptionHandler
{
    // The refusals that a user of a correct application can cause. Any other code, also a new one, is left to be logged as a 500.
    private static readonly HashSet<string> UsersRefusals =
    [
        ProblemCodes.InsufficientFunds, ProblemCodes.DebitLimitExceeded, ProblemCodes.OutOfBounds, ProblemCodes.NothingToMove,
        ProblemCodes.AccountNotFound, ProblemCodes.AccountFrozen, ProblemCodes.AccountClosed, ProblemCodes.AccountNotEmpty,
        ProblemCodes.AccountConflict, ProblemCodes.AccountChanged, ProblemCodes.TransactionNotFound, ProblemCodes.TransactionConflict,
        ProblemCodes.MetadataChanged, ProblemCodes.NotPending, ProblemCodes.AlreadyPosted, ProblemCodes.AlreadyVoided,
        ProblemCodes.AlreadyExpired, ProblemCodes.AlreadyReplaced, ProblemCodes.RemainingChanged, ProblemCodes.AmountExceedsPending,
        ProblemCodes.NotPosted, ProblemCodes.AlreadyReversed, ProblemCodes.AmountExceedsOriginal, ProblemCodes.AgainstGrant,
        ProblemCodes.EffectiveInFuture, ProblemCodes.EffectiveBeforeOriginal, ProblemCodes.PeriodClosed, ProblemCodes.BooksOpen,
        ProblemCodes.LedgerSealed, ProblemCodes.LedgerDeleted,
    ];

    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        if (ProblemOf(exception) is not { Status: { } status } problem)
        {
            return false;
        }

        // From .NET 10 on, ASP.NET Core does not log an exception that a handler has taken.
        var level = status >= StatusCodes.Status500InternalServerError ? LogLevel.Warning : LogLevel.Debug;
        LogResponse(log, level, exception, status);

        httpContext.Response.Clear();
        httpContext.Response.StatusCode = status;
        httpContext.Response.Headers.CacheControl = "no-store";

        // While a controller is the endpoint, MVC takes the problem, and writes nothing unless the controller has [ApiController].
        var endpoint = httpContext.GetEndpoint();
        httpContext.SetEndpoint(null);
        await WriteAsync(new ProblemDetailsContext { HttpContext = httpContext, ProblemDetails = problem, Exception = exception });
        httpContext.SetEndpoint(endpoint);
        return true;
    }

    private async Task WriteAsync(ProblemDetailsContext context)
    {
        if (!await problems.TryWriteAsync(context))
        {
            // The request does not accept JSON. It gets it all the same, since a bare status would lose the code.
            await Results.Problem(context.ProblemDetails).ExecuteAsync(context.HttpContext);
        }
    }

    // No detail advises a retry: that pays twice if the application's route makes a new id for each request.
    private static ProblemDetails? ProblemOf(Exception exception) => exception switch
    {
        SynodProblemException refusal when UsersRefusals.Contains(refusal.Problem.Code) => PublicPartOf(refusal),
        SynodOutcomeUnknownException => new ProblemDetails
        {
            Status = StatusCodes.Status504GatewayTimeout,
            Detail = "The ledger did not respond. The request may have taken effect.",
        },
        SynodUnavailableException or SynodProblemException { Status: 408 or 429 or 502 or 503 or 504 } => new ProblemDetails
        {
            Status = StatusCodes.Status503ServiceUnavailable,
            Detail = "The ledger is unavailable.",
        },
        _ => null,
    };

    private static ProblemDetails PublicPartOf(SynodProblemException refusal)
    {
        var problem = new ProblemDetails { Status = refusal.Status, Type = refusal.Type, Title = refusal.Problem.Title };
        if (refusal.Problem.DebitLimit is { } limit)
        {
            problem.Extensions["resetsAt"] = limit.ResetsAt.ToString();
        }

        return problem;
    }

    /// <summary>An application has responded with problem details. It is a warning for an outage, and otherwise debug.</summary>
    /// <seealso href="docs/operate/runbooks.md#troubleshooting"/>
    [LoggerMessage(EventId = 2050, Message = "A call of the ledger has failed, so the request gets {Status}.")]
    private static partial void LogResponse(ILogger log, LogLevel level, Exception exception, int status);
}
