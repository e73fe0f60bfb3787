namespace Synod.Gateway;

/// <summary>An error of one request, or of one of its items.</summary>
/// <param name="Type">The kind of problem, a row of the table in docs/reference/api/README.md.</param>
/// <param name="Detail">One sentence about this occurrence, for a person.</param>
/// <param name="Errors">The request's errors, with their locations; null for other types.</param>
internal sealed record Problem(ProblemType Type, string Detail, IReadOnlyList<InputError>? Errors = null)
{
    /// <summary>The body did not arrive in time.</summary>
    public static Problem TooSlow { get; } = new(
        ProblemType.RequestTimeout, "The body did not arrive in time, so nothing happened. Send it again with the same id.");

    /// <summary>The accepted content codings, if the body had another (RFC 9110, section 12.5.3); null for other problems.</summary>
    public string? AcceptEncoding { get; init; }

    /// <summary>The item for which a whole batch is refused, from 0; null for other problems.</summary>
    public int? Item { get; init; }

    /// <summary>For lost events, the cursor after the last entries that both histories have; null for other problems.</summary>
    public string? After { get; init; }

    /// <summary>For an incomplete upgrade, the processes that may be older; null for other problems.</summary>
    public IReadOnlyList<string>? Processes { get; init; }

    /// <summary>For a replaced reservation, its successor; null for other problems.</summary>
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>For a reservation that a capture has changed, its remaining amounts; null for other problems.</summary>
    public IReadOnlyList<Amount>? Remaining { get; init; }

    /// <summary>For an exceeded debit limit that the caller may read, that limit; null for other problems.</summary>
    public AccountDebitLimit? DebitLimit { get; init; }

    /// <summary>For a repeated erasure of a key's name, the acceptors that may still have it; null for none.</summary>
    public IReadOnlyList<int>? MissingAcceptors { get; init; }

    /// <summary>If waiting helps, for how long. The default is enough for a failed leader to be replaced.</summary>
    public int RetryAfterSeconds { get; init; } = 1;

    /// <summary>The request is malformed in these places.</summary>
    public static Problem Malformed(IReadOnlyList<InputError> errors) => new(
        ProblemType.MalformedRequest,
        errors.Count == 1 ? errors[0].Message : "The request has several errors, which are listed in 'errors'.",
        errors);
}

/// <summary>Ends a request with a problem. For errors found deep inside the parsing of a request.</summary>
internal sealed class ProblemException(Problem problem) : Exception(problem.Detail)
{
    public Problem Problem { get; } = problem;
}

/// <summary>The client disconnected while its request was read. No answer is sent, and it is not an error of the service.</summary>
internal sealed class ClientGoneException(Exception inner) : Exception("The client went away.", inner);

/// <summary>A row of the table "Problems" in docs/reference/api/README.md.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Name">The last part of the type's URN; one name may stand under two statuses.</param>
/// <param name="Title">One short sentence, the same for every occurrence (RFC 9457, section 3.1.3).</param>
/// <param name="WaitingHelps">True if the answer carries <c>Retry-After</c>.</param>
internal sealed record ProblemType(int Status, string Name, string Title, bool WaitingHelps = false)
{
    private const string Prefix = "urn:synod:problem:";

    /// <summary>The URN that stands in <c>type</c>.</summary>
    public string Urn { get; } = Prefix + Name;

    public static ProblemType MalformedRequest { get; } = new(400, "malformed-request", "The request is malformed.");
    public static ProblemType Unauthorized { get; } = new(401, "unauthorized", "Credentials are required.");
    public static ProblemType Forbidden { get; } = new(403, "forbidden", "The caller may not do this.");
    public static ProblemType NotYours { get; } = new(403, "not-yours", "Only another member of the consortium may do this.");

    public static ProblemType OtherSite { get; } = new(403, "other-site", "A page of another web site may have sent this.");
    public static ProblemType KeyNotFound { get; } = new(404, "key-not-found", "There is no such key.");
    public static ProblemType KeyConflict { get; } = new(409, "key-conflict", "The keys do not allow this change.");
    public static ProblemType LedgerNotFound { get; } = new(404, "ledger-not-found", "There is no such ledger.");
    public static ProblemType AccountNotFound { get; } = new(404, "account-not-found", "There is no such account.");
    public static ProblemType TransactionNotFound { get; } = new(404, "transaction-not-found", "There is no such transaction.");
    public static ProblemType ShardNotFound { get; } = new(404, "shard-not-found", "The ledger has no such shard.");
    public static ProblemType BlockNotFound { get; } = new(404, "block-not-found", "The shard has no such block yet.");
    public static ProblemType WebhookNotFound { get; } = new(404, "webhook-not-found", "There is no such webhook.");
    public static ProblemType EventNotFound { get; } = new(404, "event-not-found", "The event is not among those that failed.");
    public static ProblemType NotFound { get; } = new(404, "not-found", "There is nothing at this path.");
    public static ProblemType MethodNotAllowed { get; } = new(405, "method-not-allowed", "The resource does not answer this method.");
    public static ProblemType RequestTimeout { get; } = new(408, "request-timeout", "The request did not arrive in time.");
    public static ProblemType LedgerConflict { get; } = new(409, "ledger-conflict", "The request conflicts with the ledger's settings.");
    public static ProblemType AccountConflict { get; } = new(409, "account-conflict", "The account exists with other settings.");
    public static ProblemType TransactionConflict { get; } = new(409, "transaction-conflict", "The transaction exists with other content.");
    public static ProblemType WebhookConflict { get; } = new(
        409, "webhook-conflict", "The webhook exists with other settings, or there are too many.");
    public static ProblemType UpgradeIncomplete { get; } = new(409, "upgrade-incomplete", "Some processes may run an older version.");
    public static ProblemType LedgerSealed { get; } = new(409, "ledger-sealed", "The ledger is sealed for deletion.");
    public static ProblemType GracePeriod { get; } = new(409, "grace-period", "The ledger cannot be purged yet.");
    public static ProblemType LedgerDeleted { get; } = new(410, "ledger-deleted", "The ledger was deleted.");
    public static ProblemType HistoryLost { get; } = new(410, "history-lost", "This part of the history was lost in a setback.");
    public static ProblemType TooLarge { get; } = new(413, "too-large", "The request is too large.");
    public static ProblemType UnsupportedMediaType { get; } = new(
        415, "unsupported-media-type", "The body is of a type that is not read here.");
    public static ProblemType UnknownAccount { get; } = new(422, "account-not-found", "There is no such account.");
    public static ProblemType AssetMismatch { get; } = new(422, "asset-mismatch", "The accounts count different assets.");
    public static ProblemType InsufficientFunds { get; } = new(422, "insufficient-funds", "An account would pass its overdraft.");
    public static ProblemType DebitLimitExceeded { get; } = new(422, "debit-limit-exceeded", "An account would pass its debit limit.");
    public static ProblemType Overflow { get; } = new(422, "overflow", "A total would pass 2^128 - 1.");
    public static ProblemType NotPending { get; } = new(422, "not-pending", "The transaction reserved nothing.");
    public static ProblemType AlreadyPosted { get; } = new(422, "already-posted", "The reservation is posted already.");
    public static ProblemType AlreadyVoided { get; } = new(422, "already-voided", "The reservation is voided already.");
    public static ProblemType AlreadyExpired { get; } = new(422, "already-expired", "The reservation has expired.");
    public static ProblemType AlreadyReplaced { get; } = new(422, "already-replaced", "The reservation was replaced.");
    public static ProblemType NotReplaceable { get; } = new(422, "not-replaceable", "This transaction cannot replace the reservation.");
    public static ProblemType RemainingChanged { get; } = new(422, "remaining-changed", "The reservation has other remaining amounts.");
    public static ProblemType AmountExceedsPending { get; } = new(
        422, "amount-exceeds-pending", "The amounts do not fit what was reserved.");
    public static ProblemType NotPosted { get; } = new(422, "not-posted", "Only a posted transaction can be reversed.");
    public static ProblemType AlreadyReversed { get; } = new(422, "already-reversed", "The transaction is reversed already.");
    public static ProblemType EffectiveInFuture { get; } = new(
        422, "effective-in-future", "Nothing takes effect after the time of its block.");
    public static ProblemType EffectiveBeforeOriginal { get; } = new(
        422, "effective-before-original", "A refund is not dated on an earlier day than its original.");
    public static ProblemType AmountExceedsOriginal { get; } = new(422, "amount-exceeds-original", "More was to be refunded than is left.");
    public static ProblemType NothingToMove { get; } = new(422, "nothing-to-move", "All amounts come to 0.");
    public static ProblemType FormulasApart { get; } = new(422, "formulas-apart", "The accounts of the formulas are on different shards.");
    public static ProblemType ShardFull { get; } = new(422, "shard-full", "The shard has no room for more state.");
    public static ProblemType AccountChanged { get; } = new(409, "account-changed", "The account was changed meanwhile.");
    public static ProblemType MetadataChanged { get; } = new(409, "metadata-changed", "The metadata was changed meanwhile.");
    public static ProblemType LimitReached { get; } = new(422, "limit-reached", "The transaction would pass one of its limits.");
    public static ProblemType AccountFrozen { get; } = new(422, "account-frozen", "Nothing is taken from a frozen account.");
    public static ProblemType AccountClosed { get; } = new(422, "account-closed", "The account is closed.");
    public static ProblemType AccountNotEmpty { get; } = new(422, "account-not-empty", "Only an empty account is closed.");
    public static ProblemType PeriodClosed { get; } = new(422, "period-closed", "The books of that time are closed.");

    public static ProblemType BooksOpen { get; } = new(422, "books-open", "The books of that time are not closed.");

    public static ProblemType OutOfBounds { get; } = new(422, "out-of-bounds", "An account would be outside its bounds.");

    public static ProblemType BatchApart { get; } = new(422, "batch-apart", "The items of the batch concern different shards.");

    public static ProblemType AgainstChart { get; } = new(422, "against-chart", "The chart of accounts does not allow this.");

    public static ProblemType AgainstGrant { get; } = new(422, "against-grant", "The rules for credits that expire do not allow this.");

    public static ProblemType AmbiguousRequest { get; } = new(422, "ambiguous-request", "The request is ambiguous.");

    public static ProblemType ChartChanged { get; } = new(409, "chart-changed", "The chart of accounts was changed meanwhile.");
    public static ProblemType Overloaded { get; } = new(429, "overloaded", "Too much is waiting: slow down.", WaitingHelps: true);
    public static ProblemType HeadersTooLarge { get; } = new(431, "headers-too-large", "The request's headers are too large.");
    public static ProblemType InternalError { get; } = new(500, "internal-error", "The service has a fault.");
    public static ProblemType NoQuorum { get; } = new(503, "no-quorum", "No majority of acceptors answers.", WaitingHelps: true);
    public static ProblemType Fenced { get; } = new(503, "fenced", "Another process leads now.");
    public static ProblemType Standby { get; } = new(503, "standby", "A newer process leads, and this one stands by.", WaitingHelps: true);
    public static ProblemType Follower { get; } = new(503, "follower", "This is a follower, which only answers reads from its copy.");
    public static ProblemType Starting { get; } = new(503, "starting", "The service is starting.", WaitingHelps: true);
    public static ProblemType Draining { get; } = new(503, "draining", "The service is shutting down.", WaitingHelps: true);
    public static ProblemType Stopped { get; } = new(503, "stopped", "The service has stopped, and needs an operator.");
    public static ProblemType Clock { get; } = new(503, "clock", "The machine's clock may be wrong.");
    public static ProblemType Undecided { get; } = new(
        503, "transaction-undecided", "The transaction is being decided.", WaitingHelps: true);
    public static ProblemType NotWitnessed { get; } = new(503, "not-witnessed", "Too few witnesses have cosigned.", WaitingHelps: true);
    public static ProblemType OutcomeUnknown { get; } = new(504, "outcome-unknown", "It may have happened: repeat with the same id.");

    /// <summary>Every row, in the order of the table.</summary>
    public static IReadOnlyList<ProblemType> All { get; } =
    [
        MalformedRequest, Unauthorized, Forbidden, OtherSite, NotYours,
        KeyNotFound, KeyConflict, UpgradeIncomplete, LedgerNotFound, AccountNotFound, TransactionNotFound,
        ShardNotFound, BlockNotFound, WebhookNotFound, EventNotFound, NotFound,
        MethodNotAllowed, RequestTimeout, LedgerConflict, AccountConflict, TransactionConflict, WebhookConflict, HistoryLost, TooLarge,
        LedgerSealed, GracePeriod, LedgerDeleted,
        UnsupportedMediaType, UnknownAccount, AssetMismatch, InsufficientFunds, Overflow, NotPending, AlreadyPosted, AlreadyVoided,
        AlreadyExpired, AmountExceedsPending, NotPosted, AlreadyReversed, AmountExceedsOriginal, EffectiveInFuture, PeriodClosed,
        AccountChanged, AccountFrozen, AccountClosed, AccountNotEmpty, NothingToMove, FormulasApart, ShardFull, MetadataChanged,
        LimitReached, EffectiveBeforeOriginal, BooksOpen, OutOfBounds, BatchApart, AgainstChart, AgainstGrant, AmbiguousRequest,
        AlreadyReplaced, NotReplaceable, RemainingChanged, DebitLimitExceeded, ChartChanged, Overloaded,
        HeadersTooLarge, InternalError, NoQuorum, Fenced, Standby, Starting, Draining, Stopped, Clock, Follower, Undecided, NotWitnessed,
        OutcomeUnknown,
    ];
}
