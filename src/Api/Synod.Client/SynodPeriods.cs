namespace Synod.Client;

/// <summary>Extension methods of <see cref="ISynodClient"/> for accounting periods and their financial reports.</summary>
public static class SynodPeriods
{
    /// <summary>Returns the dates of a day, month, quarter or year in a ledger's time zone, from a text such as a user types.</summary>
    /// <param name="period">Such as <c>2026-11-30</c>, <c>2026-11</c>, <c>2026-Q4</c> or <c>2026</c>.</param>
    /// <exception cref="FormatException">The text is not a period, or the period begins before 1970.</exception>
    /// <exception cref="TimeZoneNotFoundException">This version does not know the ledger's time zone.</exception>
    public static async Task<LedgerPeriod> ReadPeriodAsync(
        this ISynodClient client, LedgerName ledger, string period, CancellationToken cancellationToken = default)
    {
        var calendar = await ReadCalendarAsync(client, ledger, cancellationToken);
        return calendar.TryParsePeriod(period, out var begin, out var end)
            ? new LedgerPeriod(begin, end)
            : throw new FormatException("A period must be written like 2026-11-30, 2026-11, 2026-Q4 or 2026, and begin in 1970 or later.");
    }

    /// <summary>Returns the dates of a month in a ledger's time zone.</summary>
    /// <param name="month">Any day of the month.</param>
    /// <exception cref="ArgumentOutOfRangeException">The month is not between 1970 and 2255.</exception>
    /// <exception cref="TimeZoneNotFoundException">This version does not know the ledger's time zone.</exception>
    public static async Task<LedgerPeriod> ReadMonthAsync(
        this ISynodClient client, LedgerName ledger, DateOnly month, CancellationToken cancellationToken = default)
    {
        var calendar = await ReadCalendarAsync(client, ledger, cancellationToken);
        return calendar.TryFindMonth(month, out var begin, out var end)
            ? new LedgerPeriod(begin, end)
            : throw new ArgumentOutOfRangeException(nameof(month), month, "A month must be between 1970 and 2255.");
    }

    /// <summary>
    /// Permanently closes a ledger's books up to the end of a month in its time zone. It is safe to retry, also after a later month was
    /// closed.
    /// </summary>
    /// <param name="month">Any day of the month.</param>
    /// <returns>The ledger, with the latest date that was closed in <see cref="LedgerDetails.ClosedBefore"/>.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.EffectiveInFuture"/>: the month has not ended.</exception>
    /// <exception cref="SynodOutcomeUnknownException">Some or all shards may have closed their books. Call again.</exception>
    public static async Task<LedgerDetails> CloseMonthAsync(
        this ISynodClient client, LedgerName ledger, DateOnly month, CancellationToken cancellationToken = default)
    {
        var period = await client.ReadMonthAsync(ledger, month, cancellationToken);
        return await client.CloseBooksAsync(ledger, period.Before!.Value, cancellationToken);
    }

    /// <summary>
    /// Reads the profit or loss of a period and the balance sheet at its end, for each asset, all as of one moment. The period's
    /// <see cref="FinancialReport.YearEnd"/> entries are left out.
    /// </summary>
    /// <param name="chart">
    /// Which accounts are income, expenses, assets, liabilities and equity: up to 100 prefixes, each named once.
    /// </param>
    /// <exception cref="ArgumentException">The chart has a <see cref="ChartOfAccounts.Problem"/>.</exception>
    public static async Task<IReadOnlyList<FinancialReport>> ReadReportAsync(
        this ISynodClient client, LedgerName ledger, LedgerPeriod period, ChartOfAccounts chart,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(chart);
        if (chart.Problem is { } problem)
        {
            throw new ArgumentException(problem, nameof(chart));
        }

        try
        {
            return await ReportAsync(group: 1);
        }
        catch (SynodProblemException e) when (e.Problem.Errors is [{ Path: "query.group" }])
        {
            // The accounts outside the chart form more groups than fit in an answer.
            return await ReportAsync(group: 0);
        }

        async Task<IReadOnlyList<FinancialReport>> ReportAsync(int group)
        {
            // An entry that is posted between the two lists may or may not be in the sums.
            YearEndEntries before, entries = await YearEndEntries.ReadAsync(client, ledger, period, cancellationToken);
            List<PeriodBalance> sums;
            do
            {
                before = entries;
                sums = await SumAsync(group);
                entries = await YearEndEntries.ReadAsync(client, ledger, period, cancellationToken);
            }
            while (!entries.AreSameAs(before));

            return [.. entries.SubtractFrom(sums, group, chart.Prefixes).GroupBy(sum => sum.Asset)
                .OrderBy(same => same.Key.Value, StringComparer.Ordinal)
                .Select(same => FinancialReport.Of(chart, same) with { YearEnd = entries.IdsOf(same.Key) })];
        }

        async Task<List<PeriodBalance>> SumAsync(int group)
        {
            var all = new List<PeriodBalance>();
            var query = new BalanceQuery { Group = group, Under = chart.Prefixes };
            await foreach (var sum in client.SumPeriodBalancesAsync(ledger, period, query, cancellationToken))
            {
                all.Add(sum);
            }

            return all;
        }
    }

    private static async Task<LedgerCalendar> ReadCalendarAsync(ISynodClient client, LedgerName ledger, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);

        // A key restricted to some accounts may list ledgers, but not read one. For an unlisted ledger, the read throws the right error.
        var zone = (await client.FindListedLedgerAsync(ledger, cancellationToken))?.TimeZone
            ?? (await client.ReadLedgerAsync(ledger, cancellationToken)).TimeZone;
        return LedgerCalendar.TryFind(zone, out var calendar)
            ? calendar
            : throw new TimeZoneNotFoundException($"This version does not know the ledger's time zone, {zone}. Upgrade Synod.Client.");
    }
}
