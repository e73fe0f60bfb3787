using System.CommandLine;
using System.Numerics;
using Spectre.Console;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod report</c>: the result of a period, and the balance sheet at its end.</summary>
internal static class ReportCommand
{
    public static Command Build(CommonOptions options)
    {
        var income = Prefixes("--income", "income");
        var expenses = Prefixes("--expenses", "expenses");
        var assets = Prefixes("--assets", "assets");
        var liabilities = Prefixes("--liabilities", "liabilities");
        var equity = Prefixes("--equity", "equity");
        var dates = new PeriodOptions();
        var command = new Command("report", "Show a period's profit and loss, and its closing balance sheet. Default: all dates.")
        {
            options.Ledger, income, expenses, assets, liabilities, equity, dates.Period, dates.From, dates.Before,
        };
        return options.Online(command).Does(options, async session =>
        {
            var chart = new ChartOfAccounts
            {
                Income = session.Get(income) ?? [],
                Expenses = session.Get(expenses) ?? [],
                Assets = session.Get(assets) ?? [],
                Liabilities = session.Get(liabilities) ?? [],
                Equity = session.Get(equity) ?? [],
            };
            if (chart.Problem is { } problem)
            {
                throw CliException.Usage(problem);
            }

            var period = await dates.ReadAsync(session);
            await ShowAsync(session, period, chart, await session.Client.ReadReportAsync(session.Ledger, period, chart, session.Cancel));
        });
    }

    private static Option<string[]?> Prefixes(string name, string what) => new(name)
    {
        Description = $"The id prefixes of the accounts to report as {what}.",
        HelpName = "PREFIX",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private static async Task ShowAsync(
        CommandSession session, LedgerPeriod period, ChartOfAccounts chart, IReadOnlyList<FinancialReport> reports)
    {
        var found = reports.SelectMany(r => new[] { r.Income, r.Expenses, r.Assets, r.Liabilities, r.Equity }).SelectMany(s => s.Lines);
        foreach (var prefix in chart.Prefixes.Except(found.Select(line => line.Group)))
        {
            session.Output.Note($"No account matches the prefix '{prefix}'.");
        }

        if (!HasResult(chart))
        {
            session.Output.NoteAfterResult("For profit and loss, name the accounts with --income PREFIX and --expenses PREFIX.");
        }

        var calendar = await session.ShownCalendarAsync();
        session.Output.Result(reports, SynodJson.Default.IReadOnlyListFinancialReport, console =>
        {
            console.WriteFields(
                ("ledger", session.Ledger.Value), ("from", period.From == default ? null : calendar.Show(period.From)),
                ("before", calendar.Show(period.Before)));
            foreach (var report in reports)
            {
                Write(console, report, chart);
            }
        });
    }

    private static bool HasResult(ChartOfAccounts chart) => chart.Income.Count + chart.Expenses.Count > 0;

    private static void Write(IAnsiConsole console, FinancialReport report, ChartOfAccounts chart)
    {
        var currency = ">" + Currencies.CodeOf(report.Asset);
        var namesBoth = chart is { Income.Count: > 0, Expenses.Count: > 0 };
        var hasUnnamed = report.UnnamedDebits.Lines.Count + report.UnnamedCredits.Lines.Count > 0;
        var result = Sum(hasUnnamed && !namesBoth ? "result of the named accounts" : "result", report.Result);
        string[][] results = HasResult(chart) ? [Sum("earlier results", report.EarlierResults), result] : [];
        if (HasResult(chart))
        {
            console.WriteTable(
                ["profit and loss", "accounts", currency],
                [
                    .. Lines("income", report.Income), Sum("total income", report.Income.Total),
                    .. Lines("expenses", report.Expenses), Sum("total expenses", report.Expenses.Total),
                    result,
                ]);
        }

        console.WriteTable(
            ["balance sheet", "accounts", currency],
            [
                .. Lines("assets", report.Assets), .. Lines("not named", report.UnnamedDebits), Sum("total assets", report.DebitSide),
                ["", "", ""],
                .. Lines("liabilities", report.Liabilities), .. Lines("equity", report.Equity), .. results,
                .. Lines("not named", report.UnnamedCredits), Sum("total liabilities and equity", report.CreditSide),
            ]);
        if (report.YearEnd.Count > 0)
        {
            console.WriteFields(("before the year-end entries", string.Join(", ", report.YearEnd)));
        }

        IEnumerable<string[]> Lines(string name, ReportSection section) => section.Lines.Select(line => new[]
        {
            name, line.Group.Length > 0 ? line.Group : $"({Texts.Number(line.Accounts)} accounts)", report.Asset.ToMajor(line.Amount),
        });

        string[] Sum(string name, BigInteger amount) => [name, "", report.Asset.ToMajor(amount)];
    }
}
