using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>Maps outcomes to problems, in this one place. Status, title and headers follow from the problem's type.</summary>
internal static class ProblemMapper
{
    /// <summary>The problem of a refusal by the ledger's rules.</summary>
    public static Problem ProblemOf(Refusal refusal) =>
        new(TypeOf(refusal.Code), refusal.Explanation ?? (refusal.Detail + AdviceOn(refusal.Code)))
        {
            Item = refusal.Item,
            ReplacedBy = refusal.ReplacedBy,
            Remaining = refusal.Remaining,
            DebitLimit = refusal.DebitLimit,
        };

    /// <summary>The result that ends an atomic batch or a preview as a whole; null if each item has its own.</summary>
    public static CommandResult? OfWhole(IReadOnlyList<CommandResult> results) => results[0] is CommandResult.Refused { Why.Item: { } item }
        ? results[item]
        : results.OfType<CommandResult.Failed>().FirstOrDefault();

    /// <summary>
    /// Why a process is not ready. Only this problem distinguishes a standby from a process that is fenced permanently. Other answers need
    /// not, since callers have to ask another process in both cases.
    /// </summary>
    public static Problem StateOf(UnavailableException why) =>
        why.Reason == UnavailableReason.Standby ? new Problem(ProblemType.Standby, why.Message) : ProblemOf(why);

    /// <summary>The problem of an exception. An unexpected one is an internal error, whose details are not revealed.</summary>
    public static Problem ProblemOf(Exception exception) => exception switch
    {
        ProblemException known => known.Problem,
        RefusedException refused => ProblemOf(refused.Why),
        LedgerNotFoundException { IsDeleted: true } => new Problem(ProblemType.LedgerDeleted, exception.Message),
        LedgerNotFoundException => new Problem(ProblemType.LedgerNotFound, exception.Message + NotFoundProblems.LedgerAdvice),
        UnavailableException unavailable => new Problem(TypeOf(unavailable.Reason), exception.Message),
        OutcomeUnknownException => new Problem(ProblemType.OutcomeUnknown, exception.Message),
        UpgradeIncompleteException older => new Problem(ProblemType.UpgradeIncomplete, older.Message) { Processes = older.Processes },
        HistoryLostException => new Problem(ProblemType.HistoryLost, exception.Message),
        NotYetException { IsDate: true } => new Problem(ProblemType.EffectiveInFuture, exception.Message),
        NotYetException => Problem.Malformed([new InputError("query.at", exception.Message)]),
        BadHttpRequestException bad => ProblemOf(bad),
        _ => new Problem(
            ProblemType.InternalError,
            "The server has logged an internal error under this trace id. A write may have happened: repeat it with the same id."),
    };

    // Errors that the server raised while the gateway read the body. Its own limits are not reported as a malformed body.
    private static Problem ProblemOf(BadHttpRequestException bad) => bad.StatusCode switch
    {
        StatusCodes.Status408RequestTimeout => Problem.TooSlow,
        StatusCodes.Status413PayloadTooLarge => new Problem(ProblemType.TooLarge, bad.Message),
        StatusCodes.Status431RequestHeaderFieldsTooLarge => new Problem(ProblemType.HeadersTooLarge, bad.Message),
        _ => Problem.Malformed([new InputError("request", "The server cannot read this request: " + bad.Message)]),
    };

    /// <summary>The problem of a bare status, as routing and the server set it; null if it is not one of ours.</summary>
    public static Problem? ProblemOfStatus(int status, HttpRequest request) => status switch
    {
        400 => Problem.Malformed([new InputError("request", "The server cannot read this request.")]),
        404 => new Problem(
            ProblemType.NotFound, $"No route has this path. {RouteAdvice.For(request) ?? "The routes are listed in /openapi/v1.json."}"),
        405 => new Problem(
            ProblemType.MethodNotAllowed,
            $"This path does not support {request.Method}. {RouteAdvice.For(request) ?? "The header Allow lists its methods."}"),
        413 => new Problem(ProblemType.TooLarge, "The body is larger than the server's limit. Send the items in several requests."),
        415 => new Problem(ProblemType.UnsupportedMediaType, "The Content-Type is not supported. Send application/json."),
        500 => new Problem(ProblemType.InternalError, "The server has logged an internal error under this trace id."),
        _ => null,
    };

    /// <summary>The status of a result: 201 for new, 200 for a repeat, else its problem's.</summary>
    public static int StatusOf(CommandResult result) => ProblemOf(result)?.Type.Status
        ?? (result is CommandResult.Done { IsRepeat: true } or CommandResult.Previewed { IsRepeat: true } ? 200 : 201);

    /// <summary>The problem of a result; null if it was done.</summary>
    public static Problem? ProblemOf(CommandResult result) => result switch
    {
        CommandResult.Done or CommandResult.Previewed => null,
        CommandResult.Refused refused => ProblemOf(refused.Why),
        CommandResult.Failed failed => ProblemOf(failed.Why),
        _ => throw new InvalidOperationException($"There is no problem for a {result.GetType()}."),
    };

    /// <summary>The result of a command that was done. Throws the problem of any other.</summary>
    public static CommandResult.Done Done(CommandResult result) => result switch
    {
        CommandResult.Done done => done,
        CommandResult.Failed { Why: OutcomeUnknownException unknown } => throw unknown,
        _ => throw new ProblemException(ProblemOf(result)!),
    };

    /// <summary>A word for logs and metrics, of a small set.</summary>
    public static string WordOf(object? response) => response switch
    {
        null => "not-found",
        LedgerCreation creation => WordOf(creation.Result),
        OrderStep step => WordOf(step.Result),
        IReadOnlyList<OrderStep> steps => steps is [var first, ..] ? WordOf(first) : "repeated",
        CommandResult.Done { IsRepeat: true } => "repeated",
        CommandResult.Done => "created",
        CommandResult.Previewed => "previewed",
        CommandResult result => ProblemOf(result)!.Type.Name,
        IReadOnlyList<CommandResult> { Count: 1 } one => WordOf(one[0]),
        IReadOnlyList<CommandResult> => "batch",
        _ => "ok",
    };

    /// <summary>The word of an exception, for logs and metrics.</summary>
    public static string WordOf(Exception exception, CancellationToken cancellationToken) =>
        exception is OperationCanceledException && cancellationToken.IsCancellationRequested
            ? "cancelled"
            : ProblemOf(exception).Type.Name;

    /// <summary>True if the cause is the service's health rather than the request.</summary>
    public static bool IsForOperators(Exception exception) => exception
        is OutcomeUnknownException
        or UnavailableException
        {
            Reason: UnavailableReason.NoQuorum or UnavailableReason.Fenced or UnavailableReason.Stopped or UnavailableReason.Clock,
        };

    // The ledger states only the fact, since audits quote it too.
    private static string AdviceOn(RefusalCode code) => code switch
    {
        RefusalCode.AccountNotFound => " Check the id, or open the account first.",
        RefusalCode.AssetMismatch => " To exchange assets, use separate transfers for each asset.",
        RefusalCode.TransactionConflict => " Use a new id, or retry the first request unchanged.",
        RefusalCode.NotPending => " To undo a posted transaction, reverse it.",
        RefusalCode.NotPosted => " If it is still pending, void it instead.",
        RefusalCode.AccountChanged or RefusalCode.MetadataChanged or RefusalCode.ChartChanged => " Read it again, and repeat your change.",
        RefusalCode.AccountFrozen =>
            " To book only this, as for a chargeback, send pastFreeze (--past-freeze in the CLI). Unfreezing lets all payments through.",
        RefusalCode.AccountClosed => " Set its status to open first.",
        RefusalCode.AlreadyVoided or RefusalCode.AlreadyExpired => " Its amounts were released. To pay, submit a new transaction.",
        RefusalCode.AlreadyReplaced => " Read that transaction, and use its id if your request still applies.",
        RefusalCode.AlreadyPosted => " To give the money back, reverse it.",
        _ => "",
    };

    private static ProblemType TypeOf(UnavailableReason reason) => reason switch
    {
        UnavailableReason.NoQuorum => ProblemType.NoQuorum,
        UnavailableReason.Fenced or UnavailableReason.Standby => ProblemType.Fenced,
        UnavailableReason.Starting or UnavailableReason.TermOver => ProblemType.Starting,
        UnavailableReason.Draining => ProblemType.Draining,
        UnavailableReason.Overloaded or UnavailableReason.TooLate => ProblemType.Overloaded,
        UnavailableReason.Stopped => ProblemType.Stopped,
        UnavailableReason.Clock => ProblemType.Clock,
        UnavailableReason.Follower => ProblemType.Follower,
        UnavailableReason.NotWitnessed => ProblemType.NotWitnessed,
        UnavailableReason.Deleted => ProblemType.LedgerDeleted,
        _ => throw new InvalidOperationException($"There is no problem for the reason {reason}."),
    };

    private static ProblemType TypeOf(RefusalCode code) => code switch
    {
        RefusalCode.AccountNotFound => ProblemType.UnknownAccount,
        RefusalCode.AccountConflict => ProblemType.AccountConflict,
        RefusalCode.AssetMismatch => ProblemType.AssetMismatch,
        RefusalCode.InsufficientFunds => ProblemType.InsufficientFunds,
        RefusalCode.DebitLimitExceeded => ProblemType.DebitLimitExceeded,
        RefusalCode.Overflow => ProblemType.Overflow,
        RefusalCode.TransactionNotFound => ProblemType.TransactionNotFound,
        RefusalCode.TransactionConflict => ProblemType.TransactionConflict,
        RefusalCode.NotPending => ProblemType.NotPending,
        RefusalCode.AlreadyPosted => ProblemType.AlreadyPosted,
        RefusalCode.AlreadyVoided => ProblemType.AlreadyVoided,
        RefusalCode.AlreadyExpired => ProblemType.AlreadyExpired,
        RefusalCode.AlreadyReplaced => ProblemType.AlreadyReplaced,
        RefusalCode.NotReplaceable => ProblemType.NotReplaceable,
        RefusalCode.RemainingChanged => ProblemType.RemainingChanged,
        RefusalCode.AmountExceedsPending => ProblemType.AmountExceedsPending,
        RefusalCode.NotPosted => ProblemType.NotPosted,
        RefusalCode.AlreadyReversed => ProblemType.AlreadyReversed,
        RefusalCode.LedgerConflict => ProblemType.LedgerConflict,
        RefusalCode.Undecided => ProblemType.Undecided,
        RefusalCode.EffectiveInFuture => ProblemType.EffectiveInFuture,
        RefusalCode.EffectiveBeforeOriginal => ProblemType.EffectiveBeforeOriginal,
        RefusalCode.PeriodClosed => ProblemType.PeriodClosed,
        RefusalCode.NothingToMove => ProblemType.NothingToMove,
        RefusalCode.ShardFull => ProblemType.ShardFull,
        RefusalCode.FormulasApart => ProblemType.FormulasApart,
        RefusalCode.AmountExceedsOriginal => ProblemType.AmountExceedsOriginal,
        RefusalCode.AccountChanged => ProblemType.AccountChanged,
        RefusalCode.MetadataChanged => ProblemType.MetadataChanged,
        RefusalCode.LimitReached => ProblemType.LimitReached,
        RefusalCode.NotYours => ProblemType.NotYours,
        RefusalCode.AccountFrozen => ProblemType.AccountFrozen,
        RefusalCode.AccountClosed => ProblemType.AccountClosed,
        RefusalCode.AccountNotEmpty => ProblemType.AccountNotEmpty,
        RefusalCode.OutOfBounds => ProblemType.OutOfBounds,
        RefusalCode.AgainstChart => ProblemType.AgainstChart,
        RefusalCode.AgainstGrant => ProblemType.AgainstGrant,
        RefusalCode.AmbiguousRequest => ProblemType.AmbiguousRequest,
        RefusalCode.ChartChanged => ProblemType.ChartChanged,
        RefusalCode.BatchApart => ProblemType.BatchApart,
        RefusalCode.TooLarge => ProblemType.TooLarge,
        RefusalCode.BooksOpen => ProblemType.BooksOpen,
        RefusalCode.LedgerSealed => ProblemType.LedgerSealed,
        RefusalCode.GracePeriod => ProblemType.GracePeriod,

        // The other refusals occur only between a shard and its ledger, and never reach a client.
        _ => throw new InvalidOperationException($"There is no problem for the refusal {code}."),
    };
}
