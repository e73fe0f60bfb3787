using System.Globalization;
using System.Numerics;
using Spectre.Console;

namespace Synod.Cli;

/// <summary>The output of an import, for a person.</summary>
internal static class ImportOutput
{
    private const int MaxBalances = 20;
    private const int MaxText = 60;

    /// <summary>The report of an import, or of a dry run.</summary>
    public static void WriteImport(this IAnsiConsole console, TextWriter output, ImportReport report, string tally)
    {
        output.WriteLine(tally + (report.DryRun ? " (dry run: nothing was sent)" : ""));
        output.WriteRefused(report.RefusedLines, report.Refused);
        foreach (var left in report.IgnoredLines)
        {
            output.WriteLine($"  left out: {left.Lines:N0} because {left.Reason}");
        }

        output.WriteLine($"{report.AccountsOpened:N0} accounts opened, {report.Seconds:0.0} s");
        if (report.Transactions is { Count: > 0 } planned)
        {
            console.WritePlan(output, planned, report.Balances!);
        }

        output.WriteChecks(report.Checks);
        if (report.DryRun && report.Checks.Any(check => check.CheckedBy is null))
        {
            output.WriteLine("To check the amounts, add the bank's own figure: "
                + "--net-change AMOUNT, --closing-balance AMOUNT, or --money-in and --money-out.");
        }
    }

    /// <summary>The first refused lines.</summary>
    public static void WriteRefused(this TextWriter output, IReadOnlyList<RefusedLine> lines, long total)
    {
        foreach (var refused in lines)
        {
            // An undo finds some transactions by the id of their file, without their lines.
            output.WriteLine($"  {(refused.Line > 0 ? $"line {refused.Line:N0}: " : "")}{refused.Problem}: {refused.Detail}");
        }

        if (total > lines.Count)
        {
            output.WriteLine($"  and {total - lines.Count:N0} more: see --report");
        }
    }

    private static void WriteChecks(this TextWriter output, IReadOnlyList<AccountCheck> checks)
    {
        foreach (var check in checks.OrderBy(check => check.CheckedBy is not null).Take(MaxBalances))
        {
            output.WriteLine($"net change of {check.Account}: {MoneyOf(check.NetChange, check.Asset)}, {check.Detail}");
        }

        if (checks.Count > MaxBalances)
        {
            output.WriteLine($"{checks.Count(check => check.CheckedBy is not null):N0} of {checks.Count:N0} accounts checked: see --json");
        }
    }

    private static void WritePlan(
        this IAnsiConsole console, TextWriter output, IReadOnlyList<PlannedTransaction> transactions,
        IReadOnlyList<PlannedBalance> balances)
    {
        console.WriteTable(
            [">line", "date", "debit", "credit", ">amount", "id", "metadata"],
            transactions.SelectMany(t => t.Transfers.Select((transfer, i) => new[]
            {
                i > 0 ? "" : t.Line.ToString("N0", CultureInfo.InvariantCulture),
                i > 0 ? "" : t.EffectiveAt?[..10] ?? "",
                transfer.Debit,
                transfer.Credit,
                MoneyOf(transfer.Amount, t.Asset),
                i > 0 ? "" : t.Id,
                i > 0 ? "" : Shortened(Texts.Pairs((t.Metadata ?? Metadata.None).With(ImportedLine.FileKey, null)) ?? ""),
            })));
        console.WriteTable(
            ["account", ">balance"], balances.Take(MaxBalances).Select(b => new[] { b.Account, MoneyOf(b.Balance, b.Asset) }));
        if (balances.Count > MaxBalances)
        {
            output.WriteLine($"and {balances.Count - MaxBalances:N0} more accounts: see --json");
        }
    }

    private static string MoneyOf(string minor, string asset) =>
        Texts.Money(BigInteger.Parse(minor, CultureInfo.InvariantCulture), Asset.Parse(asset));

    /// <summary>A user's text for a cell of a table.</summary>
    public static string Shortened(string text)
    {
        text = string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));
        return text.Length <= MaxText ? text : text[..(MaxText - 1)] + "…";
    }
}

/// <summary>
/// The result of an import, with the first refused lines. For a dry run it also has the first transactions, and all balances.
/// </summary>
internal sealed record ImportReport(
    string File, string? Ledger, bool DryRun, long New, long AlreadyThere, long Refused, long Ignored, long AccountsOpened,
    IReadOnlyList<RefusedLine> RefusedLines, IReadOnlyList<IgnoredLines> IgnoredLines, string? Warning,
    IReadOnlyList<PlannedTransaction>? Transactions, IReadOnlyList<PlannedBalance>? Balances, IReadOnlyList<AccountCheck> Checks,
    double Seconds);
