using System.Numerics;

namespace Synod.Import;

/// <summary>Checks a dry run against figures that a person took from the bank (docs/guides/import.md, "Control totals").</summary>
/// <param name="choices">The figures.</param>
/// <param name="ledger">The ledger's dates.</param>
/// <param name="source">The ledger that the dry run is compared with; null if all accounts start at zero.</param>
internal sealed class ControlTotals(Choices choices, ImportLedger ledger, ILedgerLines? source)
{
    public static readonly AnswerOption NetChange = new(
        "net-change", "[ACCOUNT=]AMOUNT", "Import nothing unless the account's lines add up to this, such as -1,234.50", Repeats: true);

    public static readonly AnswerOption ClosingBalance = new(
        "closing-balance", "[ACCOUNT=]AMOUNT",
        "Import nothing unless the account then has this balance on the day of the file's last line", Repeats: true);

    public static readonly AnswerOption MoneyIn = new(
        "money-in", "[ACCOUNT=]AMOUNT", "Import nothing unless the account's incoming lines add up to this", Repeats: true);

    public static readonly AnswerOption MoneyOut = new(
        "money-out", "[ACCOUNT=]AMOUNT", "Import nothing unless the account's outgoing lines add up to this", Repeats: true);

    public static readonly IReadOnlyList<AnswerOption> Options = [NetChange, ClosingBalance, MoneyIn, MoneyOut];

    /// <summary>Notes in the totals which accounts the figures confirm.</summary>
    /// <param name="run">The lines that the import would add to the ledger.</param>
    /// <param name="tally">The counts of that run.</param>
    /// <exception cref="ChoiceException">A figure cannot be read, or differs.</exception>
    public async Task CheckAsync(ImportMap map, MappedFile file, FileTotals totals, DryRun run, ImportTally tally, ScratchFiles scratch)
    {
        var fitting = new List<(AccountTotal Total, AnswerOption Option, BigInteger Figure)>();
        foreach (var (option, text) in Options.SelectMany(choices.AllOf, (option, text) => (option, text)))
        {
            var (name, figure) = text.Split('=', 2, StringSplitOptions.TrimEntries) is [var left, var right] ? (left, right) : (null, text);
            var total = Choose(option, AccountsOf(map, totals), name, figure, tally);

            // Statements print money out with or without a sign.
            var typed = TypedFigure.Read(option, figure, total.Asset);
            var expected = option == MoneyOut ? BigInteger.Abs(typed) : typed;
            var (found, finding) = option == ClosingBalance
                ? await BalanceAfterAsync(total, totals.LastDate, run.BalanceOf(total.Account))
                : SumOf(option, total);
            if (found == expected)
            {
                fitting.Add((total, option, found));
                continue;
            }

            var missing = option == MoneyOut ? found - expected : expected - found;
            var causes = MisreadingOf(option, total, found, expected) is { } misreading
                ? [misreading]
                : await new DifferenceCauses(map, file, total, missing).FindAsync(totals.Accounts, new LineIds(scratch));
            var advice = causes.Count > 0 ? string.Join(' ', causes)
                : option != ClosingBalance ? "Check the figure, the mapping, and whether the file has all lines."
                : "If the ledger lacks the opening balance or an earlier file, book that first, or give the net change instead.";
            throw new ChoiceException(
                option,
                $"{finding}, not {total.Money(expected)}. The difference is {total.Money(BigInteger.Abs(missing))}. "
                + $"{RefusalsOf(tally)}{advice} Nothing was imported.");
        }

        foreach (var figures in fitting.GroupBy(fit => fit.Total, fit => (fit.Option, fit.Figure)))
        {
            var verdict = VerdictOf(map, figures.Key, [.. figures]);
            figures.Key.Verdict = verdict with { IsOfLedger = verdict.By == ClosingBalance.Name };

            // Refused lines add nothing to the ledger's balance, however they are read.
            var proving = figures.Where(one => one.Option != ClosingBalance || totals.RefusedByLedger == 0).ToArray();
            figures.Key.IsProved = proving.Length > 0 && VerdictOf(map, figures.Key, proving).By is not null;
        }
    }

    // A figure that another unit or sign would also meet confirms nothing.
    private static FigureVerdict VerdictOf(ImportMap map, AccountTotal total, (AnswerOption Option, BigInteger Figure)[] figures)
    {
        if (total.Lines == 0)
        {
            return FigureVerdict.CheckedBy(figures[^1].Option.Name);
        }

        var telling = figures.Where(one => !one.Figure.IsZero).Select(one => one.Option).ToArray();
        var hasIn = telling.Contains(MoneyIn);
        var hasOut = telling.Contains(MoneyOut);
        if (total.Change.IsZero)
        {
            return new(null, hasIn || hasOut
                ? "your figure confirms the unit, but money in equals money out, so they may be swapped"
                : "a sum of zero fits any unit and sign. The money in or out would check the unit");
        }

        if (hasIn && hasOut)
        {
            return FigureVerdict.CheckedBy("money-in-and-out");
        }

        if (Array.FindLast(telling, option => option == NetChange || option == ClosingBalance) is { } whole)
        {
            // A card's file that is read the wrong way round has mostly incoming lines, and they add up to the printed debt.
            var mayBeDebt = map is { File.Format: "csv" or "xlsx", Transfers: StatementTransfers { IsPositiveIn: true } }
                && !hasIn && !hasOut && total.Sign > 0 && total.LinesIn * 2 > total.Lines
                && figures.Any(one => one.Option == whole && one.Figure.Sign > 0);
            return FigureVerdict.CheckedBy(whole.Name, mayBeDebt ? ", unless that is a card's debt: then in and out are swapped" : "");
        }

        return telling.Length == 0 ? new(null, "a figure of zero fits any unit")
            : (hasIn ? total.Out : total.In).IsZero ? FigureVerdict.CheckedBy(telling[0].Name)
            : new(null, $"your figure does not cover the money {(hasIn ? "out" : "in")}");
    }

    private static (BigInteger Sum, string Finding) SumOf(AnswerOption option, AccountTotal total)
    {
        var (sum, lines) = option == MoneyIn ? (total.In, "incoming lines")
            : option == MoneyOut ? (total.Out, "outgoing lines")
            : (total.Change, "lines");
        return (sum, $"The {lines} of '{total.Account}' add up to {total.Money(sum)}");
    }

    private static string? MisreadingOf(AnswerOption option, AccountTotal total, BigInteger found, BigInteger expected)
    {
        if (option != ClosingBalance && found == expected * BigInteger.Pow(10, total.Asset.Scale))
        {
            return "The figure fits if the file has minor units, such as cents: "
                + Wording.Of(cli: "run --suggest with --units minor.", form: "set \"units\": \"minor\" in the mapping's amount.");
        }

        if (option == MoneyIn || option == MoneyOut)
        {
            return expected == (option == MoneyIn ? total.Out : total.In)
                ? "The figure fits the other direction: check whether the mapping swaps in and out."
                : null;
        }

        if (found == -expected && expected.Sign > 0)
        {
            return "The figure fits with the opposite sign. If it is a debt, as on a card's statement, keep the mapping and give it as "
                + $"{total.Asset.ToMajor(found)}. Otherwise check whether the mapping swaps in and out.";
        }

        return found == -expected || expected - found == -2 * total.Change
            ? "The figure fits with the opposite sign: check its sign, and whether the mapping swaps in and out."
            : null;
    }

    private static string RefusalsOf(ImportTally tally) => tally.Shown is not [var first, ..] ? ""
        : $"Line {first.Line.Grouped()} {(tally.Refused == 1 ? "is" : $"and {(tally.Refused - 1).Grouped()} more are")} refused "
            + $"({first.Detail.TrimEnd('.')}). ";

    private static AccountTotal[] AccountsOf(ImportMap map, FileTotals totals) =>
        map.Transfers is StatementTransfers && BankStatement.IdleAccountOf(map, null) is var (only, asset)
            ? [totals.Of(only, asset)]
            : [.. totals.Accounts];

    // Without a name, the currency beside the figure chooses among several accounts.
    private static AccountTotal Choose(AnswerOption option, AccountTotal[] all, string? name, string figure, ImportTally tally)
    {
        var fitting = name is not null ? Array.FindAll(all, total => total.Account.Value == name)
            : all.Length > 1 && WrittenNumber.Of(figure) is { Word: [_, ..] word }
                ? Array.FindAll(all, total => Currencies.IsWrittenAs(total.Asset, word))
            : all;
        if (fitting is [var chosen])
        {
            return chosen;
        }

        var shown = all.Take(ImportTally.MaxShown).Select(total => $"'{total.Account}' by {total.Money(total.Change)}");
        throw new ChoiceException(option, all.Length == 0
            ? $"{RefusalsOf(tally)}The mapping books no line of this file, so there is nothing to check."
            : $"The file changes {string.Join(", ", shown)}{(all.Length > ImportTally.MaxShown ? ", and more accounts" : "")}. "
                + $"Name the figure's account, as in '{all[0].Account}={figure}'.");
    }

    private async Task<(BigInteger Balance, string Finding)> BalanceAfterAsync(AccountTotal total, Timestamp? lastDate, BigInteger added)
    {
        DateOnly? day = ledger.DateFor(lastDate) is { } date ? ledger.Calendar.DayOf(date) : null;
        var booked = BigInteger.Zero;
        if (source is not null && await source.FindAccountAsync(total.Account) is var (asset, _))
        {
            var end = ledger.Calendar.BeginOf(day?.AddDays(1) ?? new DateOnly(LedgerDays.LastYear, 12, 31));
            booked = asset == total.Asset
                ? total.Sign * await source.ReadDebitAsync(total.Account, end)
                : throw new ChoiceException(ClosingBalance, $"'{total.Account}' holds {asset}, but the file is in {total.Asset}.");
        }

        var start = source is null
            ? $"Without a ledger, '{total.Account}' starts at zero"
            : $"'{total.Account}' has {total.Money(booked)} in the ledger{(day is null ? "" : $" at the end of {day:O}")}";
        return (booked + added, $"{start}. The new lines bring it to {total.Money(booked + added)}");
    }
}
