using Synod.Client;
using Synod.Gateway;

namespace Synod.Embedded;

/// <content>Sums, statements and the journal of a period.</content>
internal sealed partial class EmbeddedClient
{
    public ApiList<PeriodBalance> SumPeriodBalancesAsync(
        LedgerName ledger, LedgerPeriod period, BalanceQuery query, CancellationToken cancellationToken)
    {
        var (from, before) = DatesOf(period);
        var dates = new SumFilter(EffectiveBefore: before) { EffectiveFrom = from };
        return SumsOf(ledger, query, dates, ResponseMapper.OfPeriod, CsvTables.PeriodBalances, cancellationToken);
    }

    public Task<StatementSlice> ReadPeriodStatementAsync(
        LedgerName ledger, AccountId id, LedgerPeriod period, int limit, string? cursor, CancellationToken cancellationToken) =>
        ReadSliceAsync(ledger, id, StatementOrder.NewestDateFirst, DatesOf(period), limit, cursor, cancellationToken);

    public ApiList<HistoryBalance> ReadBalanceHistoryAsync(
        LedgerName ledger, AccountId id, HistoryStep by, LedgerPeriod period, int pageSize, CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        var dates = DatesOf(period);
        return new EmbeddedList<BalanceHistory, HistoryBalance>(
            token => PagesAsync<BalanceHistory, StatementPosition>(
                ReadAsync, page => page.Next is { } next ? new StatementPosition(next, page.Height) : null, token),
            ResponseMapper.StepsOf, (page, _) => new(CsvTables.History(page.Account).Write(page.Steps)), cancellationToken);

        async Task<BalanceHistory> ReadAsync(LedgerCall call, StatementPosition? place)
        {
            var zone = (await call.ReadCalendarAsync(ledger)).TimeZone;
            var question = new ReadBalanceHistory(id, by == HistoryStep.Month, dates, pageSize, zone, place?.Position, place?.Height);
            return await call.AskAboutAsync<BalanceHistory>(ledger, id, question);
        }
    }

    public ApiList<JournalLine> ReadJournalAsync(LedgerName ledger, LedgerPeriod period, int pageSize, CancellationToken cancellationToken)
    {
        CheckPageSize(pageSize);
        var dates = DatesOf(period);
        return new EmbeddedList<(JournalPage Page, LedgerCalendar Calendar), JournalLine>(
            token => PagesAsync<(JournalPage Page, LedgerCalendar Calendar), (ChainPlace Last, IReadOnlyList<ulong> Heights)>(
                async (call, after) => (
                    await call.AskAsync(ledger, new ReadJournal(dates, after?.Last, pageSize, after?.Heights)),
                    await call.ReadCalendarAsync(ledger)),
                read => read.Page.Next is { } last ? (last, read.Page.Heights) : null, token),
            read => ResponseMapper.LinesOf(read.Page, read.Calendar),
            (read, _) => new(CsvTables.Journal(read.Calendar).Write(JournalRow.Of(read.Page))), cancellationToken);
    }

    private static DateRange DatesOf(LedgerPeriod period)
    {
        CheckDates(period.From, period.Before);
        return new DateRange(period.From, period.Before);
    }
}
