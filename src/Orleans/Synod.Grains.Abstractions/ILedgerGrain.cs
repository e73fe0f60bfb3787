namespace Synod.Grains;

/// <summary>
/// A ledger, for apps that are clients of the cluster. The grain's key is the ledger's name. It keeps no state, so any number of
/// activations can answer, each on the silo that is called.
/// </summary>
/// <remarks>
/// Refusals by the ledger's rules are values. Exceptions are for failures that are not the client's fault:
/// <see cref="LedgerNotFoundException"/>, <see cref="UnavailableException"/> (nothing happened; ask again later) and
/// <see cref="OutcomeUnknownException"/> (it may have happened; repeat with the same id to learn). A call that Orleans itself gives up, by
/// a timeout or since a silo was lost, is an unknown outcome too. So is a cancelled call: its commands may be dropped or executed.
/// A silo that has no time for a call refuses it as <see cref="UnavailableReason.Overloaded"/>, before the caller's timeout.
/// </remarks>
[Alias("synod.ILedgerGrain")]
public interface ILedgerGrain : IGrainWithStringKey
{
    /// <summary>Creates the ledger. Repeating the call is harmless.</summary>
    /// <param name="shards">How many shards it is split into. It cannot be changed.</param>
    [Alias("create")]
    Task<LedgerCreation> CreateAsync(int shards, CancellationToken cancellationToken);

    /// <summary>Creates the ledger. Repeating the call is harmless.</summary>
    /// <param name="shards">How many shards it is split into. It cannot be changed.</param>
    /// <param name="timeZone">The time zone of its days and months, such as <c>Europe/Prague</c>. It cannot be changed.</param>
    [Alias("create-in-zone")]
    Task<LedgerCreation> CreateAsync(int shards, string timeZone, CancellationToken cancellationToken);

    /// <summary>Creates the ledger; the same again is a repeat.</summary>
    /// <param name="shards">How many shards it is split into. It cannot be changed.</param>
    /// <param name="timeZone">The time zone of its days and months, such as <c>UTC</c>. It cannot be changed.</param>
    /// <param name="together">1, the only value: accounts whose ids have the same first part are on one shard, permanently.</param>
    [Alias("create-together")]
    Task<LedgerCreation> CreateAsync(int shards, string timeZone, int together, CancellationToken cancellationToken);

    /// <summary>The ledger with the heads of its shards; null if there is none of that name.</summary>
    [Alias("find")]
    [Takes(Right.Read)]
    Task<LedgerView?> FindAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Permanently closes the books for the time before a date: later postings cannot be effective before it. Repeating the call is
    /// harmless.
    /// </summary>
    /// <param name="before">The date, not in the future.</param>
    [Alias("close")]
    Task<CommandResult> CloseBooksAsync(Timestamp before, CancellationToken cancellationToken);

    /// <summary>
    /// Executes independent commands, each with its own result, in an order of the shard's choosing that keeps the
    /// caller's order among commands of one shard. The retry of a pending transaction whose money was released since is refused.
    /// </summary>
    [Alias("submit")]
    [Takes(Right.Write)]
    Task<IReadOnlyList<CommandResult>> SubmitAsync(
        [Immutable] IReadOnlyList<Command> commands, CancellationToken cancellationToken);

    /// <summary>
    /// Opens, submits, posts, voids and reverses. If the batch is refused as a whole, every result is that refusal, with its
    /// <see cref="Refusal.Item"/>.
    /// </summary>
    /// <param name="commands">The items. Without a switch they are independent.</param>
    /// <param name="atomic">True if all take effect, or none.</param>
    /// <param name="preview">True to change nothing: an accepted item is <see cref="CommandResult.Previewed"/>.</param>
    /// <exception cref="UpgradeIncompleteException">An item needs a newer silo, or a store format that a limit forbids.</exception>
    [Alias("submit-batch")]
    [Takes(Right.Write)]
    Task<IReadOnlyList<CommandResult>> SubmitBatchAsync(
        [Immutable] IReadOnlyList<Command> commands, bool atomic, bool preview, CancellationToken cancellationToken);

    /// <summary>Ends a pending transaction at its real price. Repeating the call is harmless.</summary>
    [Alias("settle")]
    [Takes(Right.Write)]
    Task<CommandResult> SettleAsync(SettlePending settlement, CancellationToken cancellationToken);

    /// <summary>Changes what a finished order has charged, by moving only the difference.</summary>
    /// <param name="preview">True to change nothing: an accepted transaction is <see cref="CommandResult.Previewed"/>.</param>
    /// <returns>A result for each new transaction, or one refusal or failure. <see cref="StepIds"/> gives their ids.</returns>
    [Alias("correct")]
    [Takes(Right.Write)]
    Task<IReadOnlyList<CommandResult>> CorrectAsync(CorrectTransaction correction, bool preview, CancellationToken cancellationToken);

    /// <summary>An account, now or at a past point; null if it does not (or did not yet) exist.</summary>
    /// <exception cref="NotYetException">There is no such block yet, or the time is in the future.</exception>
    [Alias("account")]
    [Takes(Right.Read)]
    Task<AccountView?> FindAccountAsync(
        AccountId id, AsOf? asOf, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>
    /// Several accounts, on any shards, as of one moment after this call began; null for one that does not exist.
    /// </summary>
    [Alias("accounts")]
    [Takes(Right.Read)]
    Task<IReadOnlyList<AccountView?>> ReadAccountsAsync(
        [Immutable] IReadOnlyList<AccountId> accounts, CancellationToken cancellationToken);

    /// <summary>
    /// Several accounts, on any shards, as of one moment. Their totals include only postings effective before a date. A future date is
    /// refused.
    /// </summary>
    [Alias("past")]
    [Takes(Right.Read)]
    Task<PastAccounts> ReadPastAsync(
        [Immutable] IReadOnlyList<AccountId> accounts, Past past, CancellationToken cancellationToken);

    /// <summary>
    /// Accounts in the order of their ids, each as it was at some time after this call began. There may be fewer than
    /// <paramref name="limit"/> on a page, or none, and more on the next.
    /// </summary>
    /// <param name="filter">Which accounts. From the second page on with <see cref="AccountList.Heights"/>.</param>
    /// <param name="after">The <see cref="AccountList.Next"/> of the page before; null for the first.</param>
    /// <param name="limit">At most this many accounts, 1 to 1,000.</param>
    [Alias("list-accounts")]
    [Takes(Right.Read)]
    Task<AccountList> ListAccountsAsync(AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken);

    /// <summary>Like <see cref="ListAccountsAsync"/>, for the accounts that fit a pattern such as <c>*:promo</c>.</summary>
    /// <exception cref="ArgumentException">The pattern is malformed.</exception>
    [Alias("list-matching")]
    [Takes(Right.Read)]
    Task<AccountList> ListMatchingAsync(
        string match, AccountFilter filter, AccountId? after, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Transactions, newest first by block time, or by their dates if the filter has some. A long search is cut short: the page then has
    /// fewer than <paramref name="limit"/>, or none, and the next page continues.
    /// </summary>
    /// <param name="filter">Which transactions. From the second page on with <see cref="TransactionList.Heights"/>.</param>
    /// <param name="after">The <see cref="TransactionList.Next"/> of the page before; null for the first.</param>
    /// <param name="limit">At most this many transactions, 1 to 1,000.</param>
    [Alias("list-transactions")]
    [Takes(Right.Read)]
    Task<TransactionList> ListTransactionsAsync(
        TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken);

    /// <summary>Like <see cref="ListTransactionsAsync"/>, for the captures of a pending transaction.</summary>
    [Alias("list-captures")]
    [Takes(Right.Read)]
    Task<TransactionList> ListCapturesAsync(
        TransactionId pending, TransactionFilter filter, ChainPlace? after, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// The grants that have an amount left, by expiry and then by account. There may be fewer than <paramref name="limit"/> on a page, or
    /// none, and more on the next. <see cref="ChangeGrant"/> ends or extends one.
    /// </summary>
    /// <param name="filter">Which grants.</param>
    /// <param name="after">The <see cref="GrantList.Next"/> of the page before; null for the first.</param>
    /// <param name="limit">At most this many grants, 1 to 1,000.</param>
    [Alias("list-grants")]
    [Takes(Right.Read)]
    Task<GrantList> ListGrantsAsync(GrantFilter filter, GrantPlace? after, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Events from the chains. Within a shard none is lost, repeated or out of order. Across shards they are ordered by block time, as far
    /// as each shard has advanced.
    /// </summary>
    /// <param name="filter">Which events.</param>
    /// <param name="from">
    /// The <see cref="EventPage.Next"/> of the page before; empty to begin with the first event, null for events from now on.
    /// </param>
    /// <param name="limit">At most this many events, 1 to 1,000.</param>
    /// <param name="wait">How long to wait for the first event if there is none yet: less than the client's response timeout.</param>
    [Alias("events")]
    [Takes(Right.Read)]
    Task<EventPage> ReadEventsAsync(
        EventFilter filter, IReadOnlyList<ulong>? from, int limit, TimeSpan wait, CancellationToken cancellationToken);

    /// <summary>
    /// Adds up the posted totals of accounts. Each transaction counts on all shards or on none, so that the balances of all accounts come
    /// to zero.
    /// </summary>
    /// <param name="filter">Which accounts, and which of their postings.</param>
    /// <exception cref="NotYetException">The date is in the future, and is not the end of a period.</exception>
    [Alias("sums")]
    [Takes(Right.Read)]
    Task<IReadOnlyList<AccountSum>> SumAccountsAsync(SumFilter filter, CancellationToken cancellationToken);

    /// <summary>Like <see cref="SumAccountsAsync"/>, for the accounts that fit a pattern such as <c>*:promo</c>.</summary>
    /// <exception cref="ArgumentException">The pattern is malformed.</exception>
    [Alias("sum-matching")]
    [Takes(Right.Read)]
    Task<IReadOnlyList<AccountSum>> SumMatchingAsync(string match, SumFilter filter, CancellationToken cancellationToken);

    /// <summary>
    /// All postings in a range of effective dates, the oldest date first. A page may have fewer than <paramref name="limit"/>, or none, and
    /// more may follow.
    /// </summary>
    /// <param name="after">The <see cref="JournalPage.Next"/> of the page before; null for the first.</param>
    /// <param name="heights">The <see cref="JournalPage.Heights"/> of the page before; null for the first.</param>
    /// <param name="limit">At most this many transactions, 1 to 1,000.</param>
    [Alias("journal")]
    [Takes(Right.Read)]
    Task<JournalPage> ReadJournalAsync(
        DateRange dates, ChainPlace? after, IReadOnlyList<ulong>? heights, int limit, CancellationToken cancellationToken);

    /// <summary>An account's statement, newest first; null if the account does not exist.</summary>
    /// <param name="before">Only entries before this position of the shard's tree; null for the newest.</param>
    /// <param name="limit">At most this many lines, 1 to 1,000.</param>
    /// <param name="consistency">How current the answer must be.</param>
    [Alias("statement")]
    [Takes(Right.Read)]
    Task<StatementPage?> ReadStatementAsync(
        AccountId id, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>An account's statement by effective date, newest first; null if the account does not exist.</summary>
    /// <param name="dates">Only postings effective in this range.</param>
    /// <param name="before">The <see cref="StatementPage.Next"/> of the page before; null for the newest.</param>
    /// <param name="limit">At most this many lines, 1 to 1,000.</param>
    /// <param name="consistency">How current the answer must be.</param>
    [Alias("dated-statement")]
    [Takes(Right.Read)]
    Task<StatementPage?> ReadDatedStatementAsync(
        AccountId id, DateRange dates, ulong? before, int limit, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>An account's statement, oldest first; null if the account does not exist.</summary>
    /// <param name="from">Only entries from this position of the shard's tree on; 0 for the oldest.</param>
    /// <param name="limit">At most this many lines, 1 to 1,000.</param>
    /// <param name="consistency">How current the answer must be.</param>
    [Alias("statement-from")]
    [Takes(Right.Read)]
    Task<StatementPage?> ReadStatementFromAsync(
        AccountId id, ulong from, int limit, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>A transaction; null if it does not exist.</summary>
    [Alias("transaction")]
    [Takes(Right.Read)]
    Task<TransactionView?> FindTransactionAsync(
        TransactionId id, ReadConsistency consistency, CancellationToken cancellationToken);

    /// <summary>
    /// All versions of a transaction's metadata, oldest first; null if it does not exist. <see cref="ChangeMetadata"/> makes a new one.
    /// </summary>
    [Alias("metadata-versions")]
    [Takes(Right.Read)]
    Task<IReadOnlyList<MetadataVersion>?> ReadMetadataVersionsAsync(TransactionId id, CancellationToken cancellationToken);

    /// <summary>All webhooks, by name.</summary>
    [Alias("webhooks")]
    Task<IReadOnlyList<WebhookState>> ListWebhooksAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Creates a webhook for events from now on. Repeating the call changes nothing. Only the answer to the first call has its secret.
    /// </summary>
    [Alias("create-webhook")]
    Task<WebhookCreation> CreateWebhookAsync(Webhook webhook, CancellationToken cancellationToken);

    /// <summary>Gives a webhook another address, and returns it; null if there is none. That resumes a dead one.</summary>
    [Alias("change-webhook-url")]
    Task<WebhookState?> ChangeWebhookUrlAsync(string name, string url, CancellationToken cancellationToken);

    /// <summary>Gives a webhook a new secret; null if there is no such webhook. The secret that it replaces signs too for a day.</summary>
    [Alias("change-webhook-secret")]
    Task<WebhookCreation?> ChangeWebhookSecretAsync(string name, CancellationToken cancellationToken);

    /// <summary>Deletes a webhook, and returns it as it was; null if there is none.</summary>
    [Alias("delete-webhook")]
    Task<WebhookState?> DeleteWebhookAsync(string name, CancellationToken cancellationToken);

    /// <summary>Resumes a webhook, even a dead one, and returns it; null if there is none.</summary>
    /// <param name="name">The webhook.</param>
    /// <param name="from">
    /// The <see cref="EventPage.Next"/> after which events are sent again, empty for all; null for where it stopped.
    /// </param>
    [Alias("replay-webhook")]
    Task<WebhookState?> ReplayWebhookAsync(string name, IReadOnlyList<ulong>? from, CancellationToken cancellationToken);

    /// <summary>Resends at once the events that a webhook has refused while accepting others.</summary>
    /// <param name="name">The webhook.</param>
    /// <param name="id">The <see cref="FailedEvent.Id"/> of one; null for all.</param>
    /// <returns>The events as they were; null if there is no such webhook.</returns>
    [Alias("retry-failed-events")]
    Task<IReadOnlyList<FailedEvent>?> RetryFailedEventsAsync(string name, string? id, CancellationToken cancellationToken);

    /// <summary>Takes a failed event of a webhook off the list, so that it is not sent any more.</summary>
    /// <returns>The event as it was, or nothing if it is not among them; null if there is no such webhook.</returns>
    [Alias("forget-failed-event")]
    Task<IReadOnlyList<FailedEvent>?> ForgetFailedEventAsync(string name, string id, CancellationToken cancellationToken);

    /// <summary>
    /// A transaction's receipt, one tlog-proof or, if it is on several shards, one for each (docs/reference/formats.md, "Receipt"); null if
    /// there is no such transaction.
    /// </summary>
    [Alias("receipt")]
    [Takes(Right.Read)]
    Task<string?> FindReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken);

    /// <summary>
    /// The same with the cosignatures of a quorum of witnesses (docs/operate/witnesses.md), for which it waits up to 15 seconds.
    /// </summary>
    /// <exception cref="InvalidOperationException">The silos' policy does not list the ledger.</exception>
    /// <exception cref="UnavailableException">Too few witnesses have cosigned in time.</exception>
    [Alias("witnessed-receipt")]
    [Takes(Right.Read)]
    Task<string?> FindWitnessedReceiptAsync(TransactionId id, ReceiptOf of, CancellationToken cancellationToken);

    /// <summary>The ledger's <c>log</c> lines for a policy of witnesses.</summary>
    [Alias("log-keys")]
    [Takes(Right.Read)]
    Task<string> LogKeysAsync(CancellationToken cancellationToken);

    /// <summary>
    /// A proof of an account's balance, and of all postings that led to it; null if there is no such account. The balance is recorded in
    /// the chain for this purpose.
    /// </summary>
    /// <param name="from">
    /// The position in the shard's tree of an earlier balance that was proved, or 0 for the account's opening; null for the balance alone.
    /// </param>
    [Alias("prove-balance")]
    [Takes(Right.Read)]
    Task<BalanceProof?> ProveBalanceAsync(AccountId id, ulong? from, CancellationToken cancellationToken);

    /// <summary>The verifier keys of the ledger's shards, in the order of the shards.</summary>
    [Alias("keys")]
    [Takes(Right.Read)]
    Task<IReadOnlyList<string>> VerifierKeysAsync(CancellationToken cancellationToken);

    /// <summary>
    /// A file of trusted keys that verifies every receipt of the ledger, old or new (docs/reference/formats.md, "Change of key").
    /// </summary>
    [Alias("key-history")]
    [Takes(Right.Read)]
    Task<string> KeyHistoryAsync(CancellationToken cancellationToken);

    /// <summary>The newest signed checkpoint of a shard; null if the ledger has no such shard.</summary>
    [Alias("checkpoint")]
    [Takes(Right.Read)]
    Task<string?> CheckpointAsync(int shard, CancellationToken cancellationToken);

    /// <summary>A chosen block's bytes; null if there is none at that height.</summary>
    [Alias("block")]
    [Takes(Right.Read)]
    Task<ReadOnlyMemory<byte>?> FindBlockAsync(int shard, ulong height, CancellationToken cancellationToken);

    /// <summary>Sets the chart of accounts. Repeating the call is harmless, and completes a change that a failure interrupted.</summary>
    /// <param name="rules">The first rule that fits an account counts. Without rules, everything is allowed.</param>
    /// <param name="revision">The revision that was read; null for any.</param>
    /// <exception cref="ArgumentException">A rule is malformed.</exception>
    /// <exception cref="RefusedException">The revision has changed, the chart is too long, or an application declares it.</exception>
    [Alias("set-chart")]
    Task<ChartView> SetChartAsync([Immutable] IReadOnlyList<ChartRule> rules, int? revision, CancellationToken cancellationToken);

    /// <summary>The chart of accounts.</summary>
    [Alias("chart")]
    [Takes(Right.Read)]
    Task<ChartView> ReadChartAsync(CancellationToken cancellationToken);

    /// <summary>An account's totals for each day or month with postings, newest first; null if the account does not exist.</summary>
    /// <param name="byMonth">True for months, false for days, in the ledger's time zone.</param>
    /// <param name="dates">Only postings effective in this range.</param>
    /// <param name="before">The <see cref="BalanceHistory.Next"/> of the page before; null for the first.</param>
    /// <param name="height">The <see cref="BalanceHistory.Height"/> of the page before; null for the first.</param>
    /// <param name="limit">At most this many days or months, 1 to 1,000.</param>
    [Alias("balance-history")]
    [Takes(Right.Read)]
    Task<BalanceHistory?> ReadBalanceHistoryAsync(
        AccountId id, bool byMonth, DateRange dates, ulong? before, ulong? height, int limit, CancellationToken cancellationToken);

    /// <summary>Whose key or token submitted a transaction; null if the transaction does not exist.</summary>
    [Alias("author")]
    [Takes(Right.Read)]
    Task<TransactionAuthor?> FindAuthorAsync(TransactionId id, CancellationToken cancellationToken);

    /// <summary>The receipt of an account's balance at the end of a closed month, which is recorded in the chain for this.</summary>
    /// <param name="month">Any day of the month.</param>
    /// <exception cref="RefusedException">The month is not closed, or there is no such account.</exception>
    [Alias("prove-closed-balance")]
    [Takes(Right.Write)]
    Task<string> ProveClosedBalanceAsync(AccountId id, DateOnly month, CancellationToken cancellationToken);
}

/// <summary>The author of a transaction.</summary>
/// <param name="Id">The author's id in the chain: 32 hex digits. Null if the caller needed no key.</param>
/// <param name="Name">The name of the author's key. Null for the holder of a token, and for a name that was erased.</param>
[GenerateSerializer, Immutable, Alias("synod.TransactionAuthor")]
public sealed record TransactionAuthor(string? Id, string? Name);
