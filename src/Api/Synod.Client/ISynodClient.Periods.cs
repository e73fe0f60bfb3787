namespace Synod.Client;

/// <content>Sums, statements and the journal of a period.</content>
public partial interface ISynodClient
{
    /// <summary>
    /// Adds up the opening balances, turnover and closing balances of accounts for a period, by asset and by the leading parts of their
    /// ids. Each transaction counts on all shards or on none.
    /// </summary>
    /// <param name="period">The period, which need not have ended.</param>
    /// <param name="query">The accounts to add up, and how to group them.</param>
    /// <returns>One sum for each group and asset. Its balances are credits less debits, whatever the accounts' normal sides.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.MalformedRequest"/>: there are more than 10,000 sums.</exception>
    ApiList<PeriodBalance> SumPeriodBalancesAsync(
        LedgerName ledger, LedgerPeriod period, BalanceQuery query, CancellationToken cancellationToken = default);

    /// <summary>Reads one page of an account's postings in a period, the newest effective date first.</summary>
    /// <param name="period">The period, which need not have ended.</param>
    /// <param name="limit">The most lines on the page, 1 to <see cref="SynodClient.MaxStatementPage"/>.</param>
    /// <param name="cursor">The <see cref="StatementSlice.Next"/> of the previous page; null for the first page.</param>
    /// <returns>
    /// The page. Every page has the opening balance, turnover and closing balance of the whole period, even if nothing was posted in it.
    /// </returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    Task<StatementSlice> ReadPeriodStatementAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, int limit = SynodClient.MaxStatementPage, string? cursor = null,
        CancellationToken cancellationToken = default);

    /// <summary>Lists an account's balance at the end of each day or month in which it had a posting.</summary>
    /// <param name="by">Days or months, in the ledger's time zone.</param>
    /// <param name="period">The effective dates; by default all of them.</param>
    /// <param name="pageSize">The number of days or months in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>The days or months, newest first.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.AccountNotFound"/>: there is no such account.</exception>
    ApiList<HistoryBalance> ReadBalanceHistoryAsync(
        LedgerName ledger, AccountId id, HistoryStep by = HistoryStep.Day, LedgerPeriod period = default,
        int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);

    /// <summary>Lists the postings of a period as a journal, for other accounting software.</summary>
    /// <param name="period">The period, which need not have ended.</param>
    /// <param name="pageSize">The number of transactions in each request, 1 to <see cref="SynodClient.MaxPage"/>.</param>
    /// <returns>A debit line and a credit line for each posted transfer, the oldest effective date first.</returns>
    ApiList<JournalLine> ReadJournalAsync(
        LedgerName ledger, LedgerPeriod period, int pageSize = SynodClient.MaxPage, CancellationToken cancellationToken = default);
}
