using System.Numerics;

namespace Synod.Import;

/// <summary>Sums up what a new mapping would book, so that a person can confirm it.</summary>
internal sealed class Confirmation
{
    public static readonly AnswerOption Yes = new("yes", "true|false", "If true, confirm what a new mapping books");

    private const int MaxKinds = 30;
    private const int MaxExample = 40;

    private readonly ImportMap _map;
    private readonly Coverage _coverage;
    private readonly int[] _kindsAt;
    private readonly Dictionary<(AccountId Account, string Kind, bool IsIncoming), Lines> _kinds = [];

    public Confirmation(ImportMap map, MappedFile file)
    {
        _map = map;
        _coverage = file.Coverage;
        _kindsAt = [.. TableColumns.Find(file.Header, (map.Transfers as StatementTransfers)?.KindColumns ?? [], out _).Values];
    }

    /// <summary>Adds a line that would be booked.</summary>
    public void Take(MappedRow row)
    {
        if (_map.Transfers is not StatementTransfers)
        {
            return;
        }

        var kind = string.Join(", ", _kindsAt.Select(at => row.Line.Fields[at]).Where(value => !WrittenNumber.IsEmpty(value)));
        var key = (row.Account, Kind: kind, row.Change.Sign >= 0);
        if (_kinds.Count >= MaxKinds && !_kinds.ContainsKey(key))
        {
            key.Kind = "other kinds";
        }

        var lines = _kinds.GetValueOrDefault(key) ?? new Lines(row, 0, BigInteger.Zero);
        _kinds[key] = lines with { Count = lines.Count + 1, Sum = lines.Sum + row.Change };
    }

    /// <summary>The question, once all lines are taken.</summary>
    public OpenQuestion Ask(ImportTally tally, FileTotals totals)
    {
        var question = !totals.Accounts.Any() && tally.Shown is [var first, ..] ? AskForColumn(first) : AskForYes(totals);
        return question with
        {
            Summary =
            [
                .. _kinds.Take(2 * MaxKinds).Select(kind => Describe(kind.Key.Account, kind.Key.Kind, kind.Value)),
                .. tally.IgnoredByReason.Select(left => $"left out: {left.Lines.Grouped()} because {left.Reason}"),
                .. tally.Refused > 0 ? [$"refused: {tally.Refused.Grouped()}"] : Array.Empty<string>(),
                .. _map.Unrelated is [_, ..] columns
                    ? [$"columns that are not booked: {string.Join(", ", columns)}"]
                    : Array.Empty<string>(),
                .. totals.Accounts.Take(MaxKinds).Select(total => $"net change of {total.Account}: {total.Money(total.Change)}"),
                .. _coverage.UnreachedFigure is { } figure
                    ? [$"the lines do not end at the {figure}: the file may be cut off"]
                    : Array.Empty<string>(),
            ],
        };
    }

    private static OpenQuestion AskForColumn(RefusedLine first) => new(
        $"This new mapping refuses every line, such as line {first.Line.Grouped()} ({first.Detail.TrimEnd('.')}). "
        + "Which column is the amount?" + Wording.Of(cli: " Give it to --suggest with --amount COLUMN, or correct the mapping.", form: ""),
        [new(AnswerOption.Amount.Name, null, null)]);

    private static OpenQuestion AskForYes(FileTotals totals) => new(
        "Nothing proves this new mapping. Is this what the file should book?"
        + Wording.Of(cli: $" Give the bank's figure with {FiguresFor(totals)}, or say --yes.", form: ""),
        [
            new(Yes.Name, "true", "book it as shown"),
            new((totals.RefusedByLedger > 0 ? ControlTotals.NetChange : ControlTotals.ClosingBalance).Name, null, null),
        ]);

    private static string FiguresFor(FileTotals totals) =>
        totals.RefusedByLedger > 0 ? "--net-change AMOUNT" : "--closing-balance AMOUNT or --net-change AMOUNT";

    private static string Describe(AccountId account, string kind, Lines lines)
    {
        var first = lines.First;
        string Money(BigInteger amount) => $"{Gaps.Text(BigInteger.Abs(amount), first.Asset)} {Currencies.CodeOf(first.Asset)}";
        var text = string.Concat(string.Join(' ', first.Texts).Take(MaxExample).Select(c => char.IsControl(c) ? ' ' : c));
        return $"{(kind.Length > 0 ? kind + ": " : "")}{lines.Count.Grouped()} {(lines.Count == 1 ? "line" : "lines")}, "
            + $"{Money(lines.Sum)} {(first.Change.Sign >= 0 ? "into" : "out of")} {account}, "
            + $"such as line {first.Line.Number.Grouped()}: {Money(first.Change)} {text}".TrimEnd();
    }

    private sealed record Lines(MappedRow First, long Count, BigInteger Sum);
}
