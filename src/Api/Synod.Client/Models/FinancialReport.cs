using System.Numerics;
using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>The accounts of a <see cref="FinancialReport"/>, by the prefixes of their ids. The longest match counts.</summary>
public sealed record ChartOfAccounts
{
    private const int MaxPrefixes = 100;

    /// <summary>Sales and other income.</summary>
    public IReadOnlyList<string> Income { get; init; } = [];

    /// <summary>Costs.</summary>
    public IReadOnlyList<string> Expenses { get; init; } = [];

    /// <summary>Money and claims of the business.</summary>
    public IReadOnlyList<string> Assets { get; init; } = [];

    /// <summary>Its debts.</summary>
    public IReadOnlyList<string> Liabilities { get; init; } = [];

    /// <summary>Its capital.</summary>
    public IReadOnlyList<string> Equity { get; init; } = [];

    /// <summary>The prefixes of all five kinds.</summary>
    public IReadOnlyList<string> Prefixes => [.. Income, .. Expenses, .. Assets, .. Liabilities, .. Equity];

    /// <summary>The reason why the chart is invalid; null if it is valid.</summary>
    public string? Problem =>
        Prefixes.Count > MaxPrefixes ? $"A report can have at most {MaxPrefixes} prefixes."
        : Prefixes.Where(prefix => !AccountId.TryParse(prefix, out _)).ToArray() is [var wrong, ..]
            ? $"'{wrong}' is not the beginning of an account id."
        : Prefixes.GroupBy(prefix => prefix).FirstOrDefault(same => same.Count() > 1) is { Key: var twice }
            ? $"The prefix '{twice}' is given twice. An account can appear only once in a report."
        : null;
}

/// <summary>
/// The result of a period and the balance sheet at its end, for one asset, in minor units. Amounts are positive on their section's usual
/// side: debit for expenses, assets and unnamed debits, credit for all else.
/// </summary>
/// <param name="Asset">The asset.</param>
/// <param name="Income">The income of the period.</param>
/// <param name="Expenses">The expenses of the period.</param>
/// <param name="Assets">The assets at its end.</param>
/// <param name="UnnamedDebits">Accounts that the chart does not name, by the first part of their ids, with a debit balance.</param>
/// <param name="Liabilities">The liabilities at its end.</param>
/// <param name="Equity">The equity at its end.</param>
/// <param name="EarlierResults">Income less expenses of the time before the period.</param>
/// <param name="UnnamedCredits">Accounts that the chart does not name, and that have a credit balance.</param>
public sealed record FinancialReport(
    Asset Asset, ReportSection Income, ReportSection Expenses, ReportSection Assets, ReportSection UnnamedDebits,
    ReportSection Liabilities, ReportSection Equity, [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger EarlierResults,
    ReportSection UnnamedCredits)
{
    // More groups of unnamed accounts than this are shown as one line.
    private const int MaxUnnamed = 100;

    /// <summary>Income less expenses: a profit if positive, and a loss if negative.</summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger Result => Income.Total - Expenses.Total;

    /// <summary>The side of the balance sheet that has the assets.</summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger DebitSide => Assets.Total + UnnamedDebits.Total;

    /// <summary>The side that has liabilities, equity and results. It equals <see cref="DebitSide"/>.</summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger CreditSide => Liabilities.Total + Equity.Total + EarlierResults + Result + UnnamedCredits.Total;

    /// <summary>The period's transactions with <c>year-end=true</c> and their reversals, oldest first. The report omits them.</summary>
    public IReadOnlyList<TransactionId> YearEnd { get; init => field = value ?? []; } = [];

    /// <summary>The report of one asset.</summary>
    /// <param name="sums">The sums of all accounts of the asset, with a group for each prefix of the chart.</param>
    internal static FinancialReport Of(ChartOfAccounts chart, IGrouping<Asset, PeriodBalance> sums)
    {
        var groups = sums.ToDictionary(sum => sum.Group);
        var unnamed = sums.ExceptBy(chart.Prefixes, sum => sum.Group).Where(sum => !sum.Closing.IsZero)
            .Select(sum => new ReportLine(sum.Group, sum.Accounts, sum.Closing)).ToArray();
        if (unnamed.Length > MaxUnnamed)
        {
            unnamed = [new("", unnamed.Sum(line => line.Accounts), new ReportSection(unnamed).Total)];
        }

        return new FinancialReport(
            sums.Key,
            Section(chart.Income, sum => sum.Balance),
            Section(chart.Expenses, sum => -sum.Balance),
            Section(chart.Assets, sum => -sum.Closing),
            new ReportSection([.. unnamed.Where(line => line.Amount < 0).Select(line => line with { Amount = -line.Amount })]),
            Section(chart.Liabilities, sum => sum.Closing),
            Section(chart.Equity, sum => sum.Closing),
            Section([.. chart.Income, .. chart.Expenses], sum => sum.Opening).Total,
            new ReportSection([.. unnamed.Where(line => line.Amount > 0)]));

        ReportSection Section(IEnumerable<string> prefixes, Func<PeriodBalance, BigInteger> amountOf) => new(
            [.. prefixes.Where(groups.ContainsKey).Select(name => new ReportLine(name, groups[name].Accounts, amountOf(groups[name])))]);
    }
}

/// <summary>A section of a report, such as the income.</summary>
/// <param name="Lines">A line for each prefix that has accounts of the asset, in the order of the chart.</param>
public sealed record ReportSection(IReadOnlyList<ReportLine> Lines)
{
    /// <summary>The sum of the lines.</summary>
    [JsonConverter(typeof(SignedAmountConverter))]
    public BigInteger Total => Lines.Aggregate(BigInteger.Zero, (sum, line) => sum + line.Amount);
}

/// <summary>A line of a report, which adds up a group of accounts.</summary>
/// <param name="Group">
/// The beginning of their ids. It is empty if the accounts that the chart does not name form too many groups, and so share one line.
/// </param>
/// <param name="Accounts">How many accounts there are.</param>
/// <param name="Amount">Their sum.</param>
public sealed record ReportLine(string Group, long Accounts, [property: JsonConverter(typeof(SignedAmountConverter))] BigInteger Amount);
