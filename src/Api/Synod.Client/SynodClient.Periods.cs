namespace Synod.Client;

/// <content>Sums, statements and the journal of a period.</content>
public sealed partial class SynodClient
{
    /// <summary>The <see cref="BalanceQuery.Group"/> that gives one sum for each account, as in a trial balance.</summary>
    public const int EachAccount = AccountId.MaxLength;

    /// <inheritdoc/>
    public ApiList<PeriodBalance> SumPeriodBalancesAsync(
        LedgerName ledger, LedgerPeriod period, BalanceQuery query, CancellationToken cancellationToken = default) =>
        ListOf<PeriodBalanceList, PeriodBalance>(
            ApiPath.Ledger(ledger) + "/balances", WireJson.Default.PeriodBalanceList, cancellationToken,
            GroupsQuery(query), PeriodQuery(period));

    /// <inheritdoc/>
    public Task<StatementSlice> ReadPeriodStatementAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, int limit = MaxStatementPage, string? cursor = null,
        CancellationToken cancellationToken = default) => ReadSliceAsync(ledger, id, PeriodQuery(period), limit, cursor, cancellationToken);

    /// <inheritdoc/>
    public ApiList<HistoryBalance> ReadBalanceHistoryAsync(
        LedgerName ledger, AccountId id, HistoryStep by = HistoryStep.Day, LedgerPeriod period = default, int pageSize = MaxPage,
        CancellationToken cancellationToken = default) => ListOf<HistoryPage, HistoryBalance>(
            ApiPath.Account(ledger, id) + "/history", WireJson.Default.HistoryPage, cancellationToken,
            by == HistoryStep.Month ? "by=month" : "", PeriodQuery(period), PageSizeQuery(pageSize));

    /// <inheritdoc/>
    public ApiList<JournalLine> ReadJournalAsync(
        LedgerName ledger, LedgerPeriod period, int pageSize = MaxPage, CancellationToken cancellationToken = default) =>
        ListOf<JournalSlice, JournalLine>(
            ApiPath.Ledger(ledger) + "/journal", WireJson.Default.JournalSlice, cancellationToken,
            PeriodQuery(period), PageSizeQuery(pageSize));

    private static string PeriodQuery(LedgerPeriod period) =>
        JoinQuery([Query("effectiveFrom", period.From.ToString()), Query("effectiveBefore", period.Before)]);
}
