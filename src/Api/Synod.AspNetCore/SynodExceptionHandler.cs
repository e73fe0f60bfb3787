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

        httpContext.Response.StatusCode = status;
        var context = new ProblemDetailsContext { HttpContext = httpContext, ProblemDetails = problem, Exception = exception };
        if (!await problems.TryWriteAsync(context))
        {
            // The request does not accept JSON. It gets it all the same, since a bare status would lose the code.
            await Results.Problem(problem).ExecuteAsync(httpContext);
        }

        return true;
    }

    private static ProblemDetails? ProblemOf(Exception exception) => exception switch
    {
        SynodProblemException refusal when UsersRefusals.Contains(refusal.Problem.Code) =>
            new ProblemDetails { Status = refusal.Status, Type = refusal.Type, Title = refusal.Problem.Title },
        SynodOutcomeUnknownException => new ProblemDetails
        {
            Status = StatusCodes.Status504GatewayTimeout,
            Detail = "The request may have taken effect. Send the same request again to learn its outcome.",
        },
        SynodUnavailableException or SynodProblemException { Status: 408 or 429 or 502 or 503 or 504 } => new ProblemDetails
        {
            Status = StatusCodes.Status503ServiceUnavailable,
            Detail = "The ledger is unavailable. Send the same request again later.",
        },
        _ => null,
    };

    /// <summary>An application has responded with problem details. It is a warning for an outage, and otherwise debug.</summary>
    /// <seealso href="docs/operate/runbooks.md#troubleshooting"/>
    [LoggerMessage(EventId = 2050, Message = "A call of the ledger has failed, so the request gets {Status}.")]
    private static partial void LogResponse(ILogger log, LogLevel level, Exception exception, int status);
}
