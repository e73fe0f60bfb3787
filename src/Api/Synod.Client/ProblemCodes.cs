namespace Synod.Client;

/// <summary>The values of <see cref="Problem.Code"/>, which say why the service refused a request or an item of a batch.</summary>
/// <remarks>The codes are stable. Later versions add new ones, so expect codes that are not listed here.</remarks>
/// <example>
/// <code>
/// try
/// {
///     var purchase = new Transfer(Debit: ada, Credit: sales, euro.ToAmount(500.00m));
///     await client.SubmitAsync(shop, new SubmitTransaction(TransactionId.Parse("order-1"), purchase));
/// }
/// catch (SynodProblemException e) when (e.Problem.Code == ProblemCodes.InsufficientFunds)
/// {
///     Console.WriteLine("Ada cannot afford order-1.");
/// }
/// </code>
/// </example>
public static class ProblemCodes
{
    /// <summary>The request is invalid. <see cref="Problem.Detail"/> or <see cref="Problem.Errors"/> says where. HTTP 400.</summary>
    public const string MalformedRequest = "malformed-request";

    /// <summary>The API key or token is missing or invalid. HTTP 401.</summary>
    public const string Unauthorized = "unauthorized";

    /// <summary>The caller lacks the permission that <see cref="Problem.Detail"/> names. HTTP 403.</summary>
    public const string Forbidden = "forbidden";

    /// <summary>A page of another website may have sent the request. HTTP 403.</summary>
    public const string OtherSite = "other-site";

    /// <summary>Only another member of the consortium may do this. HTTP 403.</summary>
    public const string NotYours = "not-yours";

    /// <summary>The ledger does not exist. HTTP 404.</summary>
    public const string LedgerNotFound = "ledger-not-found";

    /// <summary>The account does not exist. HTTP 404 or 422.</summary>
    public const string AccountNotFound = "account-not-found";

    /// <summary>The transaction does not exist. HTTP 404.</summary>
    public const string TransactionNotFound = "transaction-not-found";

    /// <summary>The ledger has no shard of this number. HTTP 404.</summary>
    public const string ShardNotFound = "shard-not-found";

    /// <summary>The shard has no block at this height yet. HTTP 404.</summary>
    public const string BlockNotFound = "block-not-found";

    /// <summary>The webhook does not exist. HTTP 404.</summary>
    public const string WebhookNotFound = "webhook-not-found";

    /// <summary>The event is not among the webhook's failed events. HTTP 404.</summary>
    public const string EventNotFound = "event-not-found";

    /// <summary>The API key does not exist. HTTP 404.</summary>
    public const string KeyNotFound = "key-not-found";

    /// <summary>The route, or the proof or tile that it names, does not exist. HTTP 404.</summary>
    public const string NotFound = "not-found";

    /// <summary>The path does not support this HTTP method. HTTP 405.</summary>
    public const string MethodNotAllowed = "method-not-allowed";

    /// <summary>The request's body arrived too slowly, and nothing happened. Retry with the same id. HTTP 408.</summary>
    public const string RequestTimeout = "request-timeout";

    /// <summary>The ledger exists with other settings, or this kind of ledger or service does not allow the request. HTTP 409.</summary>
    public const string LedgerConflict = "ledger-conflict";

    /// <summary>The account's id exists with other settings. HTTP 409.</summary>
    public const string AccountConflict = "account-conflict";

    /// <summary>The transaction's id exists with other content. HTTP 409.</summary>
    public const string TransactionConflict = "transaction-conflict";

    /// <summary>The webhook exists with other settings, or would exceed a limit. HTTP 409.</summary>
    public const string WebhookConflict = "webhook-conflict";

    /// <summary>The request conflicts with the existing API keys, for example because the name is taken. HTTP 409.</summary>
    public const string KeyConflict = "key-conflict";

    /// <summary>
    /// The feature needs a newer store format. The <see cref="Problem.Processes"/> may not read it, or forbid it with <c>--max-format</c>.
    /// HTTP 409.
    /// </summary>
    public const string UpgradeIncomplete = "upgrade-incomplete";

    /// <summary>The account is not at the given revision, or its debit limit is not in the given period. Read it again. HTTP 409.</summary>
    public const string AccountChanged = "account-changed";

    /// <summary>The transaction's metadata is not at the given revision. Read it again. HTTP 409.</summary>
    public const string MetadataChanged = "metadata-changed";

    /// <summary>The chart of accounts is not at the given revision. Read it again. HTTP 409.</summary>
    public const string ChartChanged = "chart-changed";

    /// <summary>The ledger is sealed for deletion, and takes no new writes. HTTP 409.</summary>
    public const string LedgerSealed = "ledger-sealed";

    /// <summary>The ledger cannot be purged before its <see cref="DeletionDetails.PurgeAfter"/> time. HTTP 409.</summary>
    public const string GracePeriod = "grace-period";

    /// <summary>The ledger was purged. Do not retry. HTTP 410.</summary>
    public const string LedgerDeleted = "ledger-deleted";

    /// <summary>
    /// The cursor or position belongs to history that a recovery has lost, or to another store. For events, resume from
    /// <see cref="Problem.After"/>. HTTP 410.
    /// </summary>
    public const string HistoryLost = "history-lost";

    /// <summary>The request exceeds a limit on its size. HTTP 413.</summary>
    public const string TooLarge = "too-large";

    /// <summary>The route does not accept the body's media type. HTTP 415.</summary>
    public const string UnsupportedMediaType = "unsupported-media-type";

    /// <summary>The accounts have different assets. HTTP 422.</summary>
    public const string AssetMismatch = "asset-mismatch";

    /// <summary>An account would exceed its overdraft. HTTP 422.</summary>
    public const string InsufficientFunds = "insufficient-funds";

    /// <summary>
    /// An account would exceed one of its debit limits, which is in <see cref="Problem.DebitLimit"/> if the caller may read it. HTTP 422.
    /// </summary>
    public const string DebitLimitExceeded = "debit-limit-exceeded";

    /// <summary>All formulas of the transaction came to 0. HTTP 422.</summary>
    public const string NothingToMove = "nothing-to-move";

    /// <summary>One shard cannot evaluate all formulas and bounds of the transaction. HTTP 422.</summary>
    public const string FormulasApart = "formulas-apart";

    /// <summary>An account would leave the bounds that the transaction sets. HTTP 422.</summary>
    public const string OutOfBounds = "out-of-bounds";

    /// <summary>The account is frozen, so it cannot pay or reserve money. HTTP 422.</summary>
    public const string AccountFrozen = "account-frozen";

    /// <summary>The account is closed, so it takes part in no transfer. HTTP 422.</summary>
    public const string AccountClosed = "account-closed";

    /// <summary>The account cannot be closed, because it has a balance, pending or held amounts, or grants. HTTP 422.</summary>
    public const string AccountNotEmpty = "account-not-empty";

    /// <summary>The chart of accounts does not allow the account or the transfer. HTTP 422.</summary>
    public const string AgainstChart = "against-chart";

    /// <summary>New state would exceed the limit on memory, or on a shard's accounts. HTTP 422.</summary>
    public const string ShardFull = "shard-full";

    /// <summary>The rules for grants, which are credits that expire, do not allow the request. HTTP 422.</summary>
    public const string AgainstGrant = "against-grant";

    /// <summary>
    /// The request is ambiguous. <see cref="Problem.Detail"/> says how to write it instead. HTTP 422.
    /// </summary>
    public const string AmbiguousRequest = "ambiguous-request";

    /// <summary>A total would exceed 2^128 - 1. HTTP 422.</summary>
    public const string Overflow = "overflow";

    /// <summary>The transaction was never pending. HTTP 422.</summary>
    public const string NotPending = "not-pending";

    /// <summary>The pending transaction has already been posted. HTTP 422.</summary>
    public const string AlreadyPosted = "already-posted";

    /// <summary>The pending transaction has already been voided. HTTP 422.</summary>
    public const string AlreadyVoided = "already-voided";

    /// <summary>The pending transaction has expired. HTTP 422.</summary>
    public const string AlreadyExpired = "already-expired";

    /// <summary>The pending transaction was replaced by the one in <see cref="Problem.ReplacedBy"/>. HTTP 422.</summary>
    public const string AlreadyReplaced = "already-replaced";

    /// <summary>The pending transaction is a refund, or another shard would decide its successor. HTTP 422.</summary>
    public const string NotReplaceable = "not-replaceable";

    /// <summary>
    /// The pending transaction's remaining amounts are not the expected ones. <see cref="Problem.Remaining"/> has the present amounts. HTTP
    /// 422.
    /// </summary>
    public const string RemainingChanged = "remaining-changed";

    /// <summary>
    /// An amount exceeds what is still reserved, or the request does not fit the pending transaction's transfers. HTTP 422.
    /// </summary>
    public const string AmountExceedsPending = "amount-exceeds-pending";

    /// <summary>The transaction is not posted, so it cannot be reversed. HTTP 422.</summary>
    public const string NotPosted = "not-posted";

    /// <summary>The transaction has nothing left to refund. HTTP 422.</summary>
    public const string AlreadyReversed = "already-reversed";

    /// <summary>An amount exceeds what is left to refund, or there is not one amount for each transfer. HTTP 422.</summary>
    public const string AmountExceedsOriginal = "amount-exceeds-original";

    /// <summary>
    /// The metadata or chart is too large, or there are too many metadata updates, pending refunds, grants or draws. HTTP 422.
    /// </summary>
    public const string LimitReached = "limit-reached";

    /// <summary>An effective date or closing date is later than the ledger's time. HTTP 422.</summary>
    public const string EffectiveInFuture = "effective-in-future";

    /// <summary>A refund is dated on an earlier day than its original. HTTP 422.</summary>
    public const string EffectiveBeforeOriginal = "effective-before-original";

    /// <summary>The date is in closed books. HTTP 422.</summary>
    public const string PeriodClosed = "period-closed";

    /// <summary>The books are not closed for the month of the balance proof. HTTP 422.</summary>
    public const string BooksOpen = "books-open";

    /// <summary>An atomic batch or a preview spans several shards. HTTP 422.</summary>
    public const string BatchApart = "batch-apart";

    /// <summary>The service is overloaded, or the caller has exceeded its rate. Slow down. HTTP 429.</summary>
    public const string Overloaded = "overloaded";

    /// <summary>The trailers of a chunked body are too many or too long. HTTP 431.</summary>
    public const string HeadersTooLarge = "headers-too-large";

    /// <summary>The service failed, and has logged the cause. A write may have happened. HTTP 500.</summary>
    public const string InternalError = "internal-error";

    /// <summary>No majority of acceptors responds, and nothing happened. Retry later. HTTP 503.</summary>
    public const string NoQuorum = "no-quorum";

    /// <summary>Another process has taken over from this one, and nothing happened. Try another server. HTTP 503.</summary>
    public const string Fenced = "fenced";

    /// <summary>This process stands by while a newer one leads, and nothing happened. Retry later. HTTP 503.</summary>
    public const string Standby = "standby";

    /// <summary>The process is starting, and nothing happened. Retry later. HTTP 503.</summary>
    public const string Starting = "starting";

    /// <summary>The process is shutting down, and nothing happened. Retry later. HTTP 503.</summary>
    public const string Draining = "draining";

    /// <summary>The process has stopped and needs an operator, and nothing happened. Try another server. HTTP 503.</summary>
    public const string Stopped = "stopped";

    /// <summary>
    /// The node's clock may be wrong, so it writes nothing. Or the node lacks the time zone that a debit limit needs. HTTP 503.
    /// </summary>
    public const string Clock = "clock";

    /// <summary>A read replica cannot serve writes or strong reads. Call the primary service. HTTP 503.</summary>
    public const string Follower = "follower";

    /// <summary>Another request is still deciding a transaction with this id. Retry later. HTTP 503.</summary>
    public const string TransactionUndecided = "transaction-undecided";

    /// <summary>Too few witnesses cosigned the checkpoint in time. Retry later. HTTP 503.</summary>
    public const string NotWitnessed = "not-witnessed";

    /// <summary>The write may have happened. Retry with the same id. HTTP 504.</summary>
    public const string OutcomeUnknown = "outcome-unknown";
}
