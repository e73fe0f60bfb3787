namespace Synod.Ledger;

/// <summary>Why a command was refused. Refused commands leave no trace in the chain and do not use up their id.</summary>
/// <param name="Code">The rule that refused it.</param>
/// <param name="Detail">One sentence for a person, naming the account, asset or transaction at fault.</param>
public sealed record Refusal(RefusalCode Code, string Detail)
{
    /// <summary>
    /// The account at fault, if its holds could change the answer once they are settled (docs/internals/cross-shard.md). Null if the
    /// refusal does not depend on holds.
    /// </summary>
    public AccountId? Held { get; init; }

    /// <summary>True if the answer may change once the holds are settled.</summary>
    public bool MayPass => Held is not null;

    /// <summary>If a whole batch is refused: the number of the item at fault, from 0. Otherwise null.</summary>
    public int? Item { get; init; }

    /// <summary>
    /// A text to show instead of <see cref="Detail"/>, with the amounts in major units, or with advice for this case. Null if the refusal
    /// has neither. It may reveal a balance, which is why it is not the detail: logs and audits pass that on.
    /// </summary>
    public string? Explanation { get; init; }

    /// <summary>The account that lacks funds, or would pass its debit limit. Null for other refusals.</summary>
    public AccountId? Lacking { get; init; }

    /// <summary>The successor of a reservation that is <see cref="RefusalCode.AlreadyReplaced"/>. Null for other refusals.</summary>
    public TransactionId? ReplacedBy { get; init; }

    /// <summary>With <see cref="RefusalCode.RemainingChanged"/>: the reservation's remaining amounts. Null for other refusals.</summary>
    public ValueList<Amount>? Remaining { get; init; }

    /// <summary>With <see cref="RefusalCode.DebitLimitExceeded"/>: the limit. Null for other refusals.</summary>
    public AccountDebitLimit? DebitLimit { get; init; }
}

/// <summary>The ledger's rules, named as in the API's problem types (docs/reference/api/README.md).</summary>
public enum RefusalCode
{
    /// <summary>An account of the transaction does not exist.</summary>
    AccountNotFound,

    /// <summary>The account exists with other settings.</summary>
    AccountConflict,

    /// <summary>The debit and the credit account count different assets.</summary>
    AssetMismatch,

    /// <summary>An account would pass its overdraft.</summary>
    InsufficientFunds,

    /// <summary>A total would pass 2^128 - 1.</summary>
    Overflow,

    /// <summary>The transaction does not exist.</summary>
    TransactionNotFound,

    /// <summary>The transaction exists with other content.</summary>
    TransactionConflict,

    /// <summary>The transaction was posted at once, so there is nothing to post or void.</summary>
    NotPending,

    /// <summary>The reservation is posted already, with other amounts or when a void was asked.</summary>
    AlreadyPosted,

    /// <summary>The reservation is voided already.</summary>
    AlreadyVoided,

    /// <summary>The reservation has expired.</summary>
    AlreadyExpired,

    /// <summary>More was to be posted than is reserved, or the number of amounts is not the number of transfers.</summary>
    AmountExceedsPending,

    /// <summary>Only a posted transaction can be reversed.</summary>
    NotPosted,

    /// <summary>Another transaction reverses it already.</summary>
    AlreadyReversed,

    /// <summary>The accounts of the transaction live on different shards.</summary>
    CrossShard,

    /// <summary>The ledger exists with other settings, or its kind does not allow the request.</summary>
    LedgerConflict,

    /// <summary>The transaction is being decided: this step came too late, and must be repeated.</summary>
    Undecided,

    /// <summary>It would take effect after the time of its block.</summary>
    EffectiveInFuture,

    /// <summary>It would take effect in a period whose books are closed.</summary>
    PeriodClosed,

    /// <summary>The account was changed since the client read it.</summary>
    AccountChanged,

    /// <summary>The account is frozen, and its balance would fall.</summary>
    AccountFrozen,

    /// <summary>The account is closed.</summary>
    AccountClosed,

    /// <summary>There is money on the account, or some of it is reserved or held: it cannot be closed.</summary>
    AccountNotEmpty,

    /// <summary>More was to be refunded than is left, or the number of amounts is not the number of transfers.</summary>
    AmountExceedsOriginal,

    /// <summary>All amounts come to 0.</summary>
    NothingToMove,

    /// <summary>The accounts of the formulas are on different shards.</summary>
    FormulasApart,

    /// <summary>The holds on a formula's account must be resolved first. The ledger does that; clients never see this code.</summary>
    Unsettled,

    /// <summary>A formula comes to more than other shards hold for it. The ledger tries again; clients never see this code.</summary>
    EstimateTooLow,

    /// <summary>The command would add state beyond the limit on memory, or an account beyond a shard's 2^29.</summary>
    ShardFull,

    /// <summary>The transaction's metadata was changed since the client read it.</summary>
    MetadataChanged,

    /// <summary>The transaction would have too much metadata, too many versions of it, or too many reserved refunds.</summary>
    LimitReached,

    /// <summary>In a consortium ledger: it concerns an account or an id of another member, or an asset that another issues.</summary>
    NotYours,

    /// <summary>A refund would take effect on an earlier day of the ledger than the transaction that it refunds.</summary>
    EffectiveBeforeOriginal,

    /// <summary>The transaction would leave an account outside the bounds that it names.</summary>
    OutOfBounds,

    /// <summary>The chart of accounts does not allow the account, or the transfer.</summary>
    AgainstChart,

    /// <summary>The chart of accounts was changed since the client read it.</summary>
    ChartChanged,

    /// <summary>The items of an atomic batch, or of a preview, are not all for one shard.</summary>
    BatchApart,

    /// <summary>The entries of a transaction, an atomic batch or a preview do not fit in one block.</summary>
    TooLarge,

    /// <summary>The books are not closed for the date, so its balances may still change.</summary>
    BooksOpen,

    /// <summary>The ledger is sealed for deletion.</summary>
    LedgerSealed,

    /// <summary>The ledger cannot be purged yet.</summary>
    GracePeriod,

    /// <summary>The transaction breaks a rule for credits that expire.</summary>
    AgainstGrant,

    /// <summary>The request probably means something other than its sender intends.</summary>
    AmbiguousRequest,

    /// <summary>Another transaction has replaced the reservation.</summary>
    AlreadyReplaced,

    /// <summary>The reservation is a refund, is due, or has another home shard than its successor.</summary>
    NotReplaceable,

    /// <summary>The reservation has other remaining amounts than <see cref="SubmitTransaction.IfRemaining"/>.</summary>
    RemainingChanged,

    /// <summary>An account would pass one of its debit limits.</summary>
    DebitLimitExceeded,

    /// <summary>
    /// A debit needs another entry for its limits, such as the beginning of a day. The leader writes it; clients never see this code.
    /// </summary>
    DayNotBegun,
}
