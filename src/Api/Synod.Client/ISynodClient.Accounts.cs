namespace Synod.Client;

/// <content>Accounts and statements.</content>
public partial interface ISynodClient
{
    /// <summary>Opens an account. It is safe to retry.</summary>
    /// <returns>The account in its current state.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AccountConflict"/>: the id exists with other settings.</para>
    /// <para><see cref="ProblemCodes.AgainstChart"/>: the chart of accounts does not allow the account.</para>
    /// <para><see cref="ProblemCodes.AmbiguousRequest"/>: a debit limit lacks <see cref="DebitLimit.CapsIncoming"/>.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The account may have been opened. Call again.</exception>
    /// <example>
    /// <code>
    /// var euro = Asset.Parse("EUR/2");
    /// var bank = AccountId.Parse("bank");
    /// var ada = AccountId.Parse("wallets:ada");
    /// var sales = AccountId.Parse("sales");
    /// await client.OpenAccountAsync(shop, new OpenAccount(bank, euro) { NormalSide = NormalSide.Debit });
    /// await client.OpenAccountAsync(shop, new OpenAccount(ada, euro));
    /// await client.OpenAccountAsync(shop, new OpenAccount(sales, euro));
    /// </code>
    /// </example>
    Task<Written<AccountDetails>> OpenAccountAsync(
        LedgerName ledger, OpenAccount account, CancellationToken cancellationToken = default);

    /// <summary>Opens many accounts in one request. Each is opened or refused by itself. It is safe to retry.</summary>
    /// <param name="accounts">At most <see cref="SynodClient.MaxBatch"/> accounts.</param>
    /// <returns>One result for each account, in order.</returns>
    /// <exception cref="SynodItemsFailedException">Some items have failed, and the others have taken effect.</exception>
    /// <exception cref="ArgumentOutOfRangeException">There are too many accounts.</exception>
    /// <exception cref="SynodProblemException">
    /// The request is refused as a whole, for example with <see cref="ProblemCodes.LedgerNotFound"/>.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">Any of the accounts may have been opened. Call again.</exception>
    Task<IReadOnlyList<ItemResult>> OpenAccountsAsync(
        LedgerName ledger, IReadOnlyList<OpenAccount> accounts, CancellationToken cancellationToken = default);

    /// <summary>
    /// Changes an account's overdraft, status, debit limits or metadata. Each value that is given replaces the old one as a whole.
    /// <see cref="ChangeAccount.ThisPeriod"/> raises or resets a debit limit for its present period only.
    /// </summary>
    /// <remarks>
    /// Without a <see cref="ChangeAccount.Revision"/>, the client reads the newest one and sends that, so its retries undo no later change.
    /// The client of an embedded ledger instead reports an unknown outcome, and does not retry. Set the revision if the change depends on
    /// what you have read, or if your own code repeats the call.
    /// </remarks>
    /// <returns>The account after the change.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AccountChanged"/>: the account is not at the given revision, or the limit's period is not the given
    /// one. Or a response was lost, and another caller has changed the account since.</para>
    /// <para><see cref="ProblemCodes.AmbiguousRequest"/>: it omits a limit, or lacks <see cref="DebitLimit.CapsIncoming"/>.</para>
    /// <para><see cref="ProblemCodes.AccountNotEmpty"/>: it cannot be closed yet.</para>
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The account may have been changed. Call again with the same change.</exception>
    Task<AccountDetails> ChangeAccountAsync(
        LedgerName ledger, ChangeAccount change, CancellationToken cancellationToken = default);

    /// <summary>Reads an account with its balance, now or as it was recorded at a past point.</summary>
    /// <param name="at">The block or time to read at; null for now.</param>
    /// <param name="local">
    /// True to read the process's own state, without confirmation by a majority of acceptors. The result may be stale.
    /// </param>
    /// <returns>The account. Its amounts are in minor units.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.AccountNotFound"/>: there is no such account. <see cref="SynodFinders.FindAccountAsync"/> returns null
    /// instead.
    /// </exception>
    /// <example>
    /// <code>
    /// var wallet = await client.ReadAccountAsync(shop, ada);
    /// Console.WriteLine($"Ada can spend {wallet.Asset.ToDecimal(wallet.Available)} EUR.");
    /// </code>
    /// </example>
    Task<AccountDetails> ReadAccountAsync(
        LedgerName ledger, AccountId id, ReadPoint? at = null, bool local = false, CancellationToken cancellationToken = default);

    /// <summary>Reads several accounts, on any shards, as of one moment.</summary>
    /// <param name="ids">1 to <see cref="SynodClient.MaxAccounts"/> accounts.</param>
    /// <returns>The accounts, in the order of <paramref name="ids"/>.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: one of the accounts does not exist.</exception>
    Task<IReadOnlyList<AccountDetails>> ReadAccountsAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads several accounts with the totals of all postings that are effective before a date, whenever they were recorded.
    /// </summary>
    /// <param name="ids">1 to <see cref="SynodClient.MaxAccounts"/> accounts, on any shards.</param>
    /// <param name="before">The date, which must not be in the future.</param>
    /// <param name="known">
    /// The <see cref="AccountList.Known"/> of an earlier result, to get that result again; null to include all postings recorded so far.
    /// </param>
    /// <returns>The accounts as of one moment, in the order of <paramref name="ids"/>. Their pending totals are zero.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.AccountNotFound"/>: one of the accounts does not exist.</para>
    /// <para><see cref="ProblemCodes.EffectiveInFuture"/>: the date is in the future.</para>
    /// </exception>
    Task<AccountList> ReadAccountsBeforeAsync(
        LedgerName ledger, IReadOnlyList<AccountId> ids, Timestamp before, string? known = null,
        CancellationToken cancellationToken = default);

    /// <summary>Lists the accounts that match a query.</summary>
    /// <param name="query">The filter. An empty query matches all accounts.</param>
    /// <param name="pageSize">The number of accounts in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>
    /// The accounts, sorted by id. Their totals are read page by page: for totals of one moment, use <see cref="SumBalancesAsync"/>.
    /// </returns>
    ApiList<AccountSummary> FindAccountsAsync(
        LedgerName ledger, AccountQuery query, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);

    /// <summary>
    /// Adds up the posted totals of accounts, by asset and by the leading parts of their ids. Each transaction counts on all shards or on
    /// none.
    /// </summary>
    /// <param name="query">The accounts to add up, and how to group them.</param>
    /// <param name="at">Only postings recorded by this time; null for all.</param>
    /// <param name="effectiveBefore">
    /// Only postings effective before this date, whenever they were recorded; null for all. It cannot be combined with
    /// <paramref name="at"/>.
    /// </param>
    /// <returns>One sum for each group and asset. Its balance is credits less debits, whatever the accounts' normal sides.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.MalformedRequest"/>: there are more than 10,000 sums.</exception>
    ApiList<GroupBalance> SumBalancesAsync(
        LedgerName ledger, BalanceQuery query, Timestamp? at = null, Timestamp? effectiveBefore = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads one page of an account's statement, the newest line first.</summary>
    /// <param name="limit">The most lines on the page, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <param name="cursor">The <see cref="StatementSlice.Next"/> of the previous page; null for the first page.</param>
    /// <returns>The page. Continue until its <see cref="StatementSlice.Next"/> is null.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, int limit, string? cursor = null, CancellationToken cancellationToken = default);

    /// <summary>Reads one page of an account's statement, in a given order.</summary>
    /// <param name="order">The order of the lines.</param>
    /// <param name="limit">The most lines on the page, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <param name="cursor">The <see cref="StatementSlice.Next"/> of the previous page in the same order; null for the first page.</param>
    /// <returns>The page. Continue until its <see cref="StatementSlice.Next"/> is null.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    Task<StatementSlice> ReadStatementPageAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int limit, string? cursor = null,
        CancellationToken cancellationToken = default);

    /// <summary>Lists an account's whole statement: the entries that changed its posted or pending totals.</summary>
    /// <param name="pageSize">The number of lines in each request, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <returns>The lines, newest first.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    IAsyncEnumerable<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default);

    /// <summary>Lists an account's whole statement, in a given order.</summary>
    /// <param name="order">The order of the lines.</param>
    /// <param name="pageSize">The number of lines in each request, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <returns>The lines, in that order.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, StatementOrder order, int pageSize = SynodClient.MaxStatementPage,
        CancellationToken cancellationToken = default);

    /// <summary>Lists an account's postings in a range of effective dates.</summary>
    /// <param name="effectiveFrom">The first date; null for no lower bound.</param>
    /// <param name="effectiveBefore">The first date after the range; null for no upper bound.</param>
    /// <param name="pageSize">The number of lines in each request, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <returns>The postings, the newest effective date first.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    ApiList<StatementItem> ReadStatementAsync(
        LedgerName ledger, AccountId id, Timestamp? effectiveFrom, Timestamp? effectiveBefore,
        int pageSize = SynodClient.MaxStatementPage, CancellationToken cancellationToken = default);
}
