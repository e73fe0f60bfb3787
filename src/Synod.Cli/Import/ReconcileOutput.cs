using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Spectre.Console;

namespace Synod.Cli;

/// <summary>The output of a reconciliation.</summary>
internal sealed class ReconcileOutput(IAnsiConsole console, TextWriter output, Asset asset)
{
    private const int MaxRows = 200;

    public static bool IsProposed(ReconciledMatch match) => match.State == "proposed";

    public static async Task WriteAsync(CommandSession session, Reconciliation result, int saved, ScratchFiles scratch)
    {
        var type = PreviewJson.Default.Reconciliation;
        var output = session.Host.Out;
        if (!session.Output.IsJson)
        {
            var asset = Asset.Parse(result.Statement!.Asset);
            session.Output.Result(result, type, console => new ReconcileOutput(console, output, asset).Write(result, saved));
            return;
        }

        // A million matches are too long for one string.
        using var json = new StreamReader(scratch.Create());
        await JsonSerializer.SerializeAsync(json.BaseStream, result, type, session.Cancel);
        json.BaseStream.Position = 0;
        var buffer = new char[1 << 14];
        for (int read; (read = await json.ReadAsync(buffer, session.Cancel)) > 0;)
        {
            await output.WriteAsync(buffer.AsMemory(0, read), session.Cancel);
        }

        await output.WriteLineAsync();
    }

    private static string Counted(int count, string noun) => $"{count:N0} {noun}{(count == 1 ? "" : "s")}";

    private void Write(Reconciliation result, int saved)
    {
        var proposals = result.Matches.Where(IsProposed).SelectMany(match => match.Lines, (match, line) => (match, line));
        var proposed = WriteTable(["proposed", ">line", "date", ">amount", "text", "postings", ">difference"], proposals, p =>
        [
            p.match.Rule, .. CellsOf(p.line), ImportOutput.Shortened(string.Join(',', p.match.Postings.Select(posting => posting.Id))),
            p.match.Difference == "0" ? "" : Major(p.match.Difference),
        ]);
        var lines = WriteTable([">open line", "date", ">amount", "text"], result.OpenLines, CellsOf);
        var postings = WriteTable(["open posting", "date", ">amount", "text"], result.OpenPostings, p =>
        [
            p.Id, p.Date.ToIso(), Major(p.Amount),
            p.BookedTwiceWith is { } twin ? $"perhaps booked twice: line {twin}" : ImportOutput.Shortened($"{p.Reference} {p.Text}".Trim()),
        ]);
        var matched = result.Matches.Sum(match => match.Lines.Count()) - proposed;
        output.WriteRefused(result.RefusedLines, result.RefusedLines.Count);
        output.WriteLine(
            $"{matched:N0} matched, {proposed:N0} proposed, {Counted(lines, "open line")}, "
            + $"{Counted(postings, "open posting")} ({(saved == 0 ? "nothing was" : Counted(saved, "change"))} saved)");
        Write(result.Statement!);
    }

    private void Write(ReconciledStatement statement)
    {
        (string Name, string Amount)[] rows =
        [
            ($"books on {statement.Date:O}", Major(statement.Books)), ("not yet at the bank", Major(statement.NotAtBank, "+")),
            ("not yet in the books", Major(statement.NotInBooks, "+")), ("unexplained", Major(statement.Unexplained, "+")),
            ($"bank on {statement.Date:O}", Major(statement.Bank)),
        ];
        foreach (var (name, amount) in rows)
        {
            output.WriteLine($"{name,-24}{amount.PadLeft(rows.Max(row => row.Amount.Length))}");
        }

        foreach (var note in statement.Bank is null ? ["The file has no balance for that day: add --closing-balance."] : statement.Causes)
        {
            output.WriteLine($"  {note}");
        }
    }

    private int WriteTable<T>(string[] columns, IEnumerable<T> items, Func<T, string[]> cellsOf)
    {
        var count = items.Count();
        if (count > 0)
        {
            console.WriteTable(columns, items.Take(MaxRows).Select(cellsOf));
        }

        if (count > MaxRows)
        {
            output.WriteLine($"and {count - MaxRows:N0} more: see --json");
        }

        return count;
    }

    private string[] CellsOf(ReconciledLine line) =>
        [$"{line.Line}", line.Date.ToIso(), Major(line.Amount), ImportOutput.Shortened(line.Text)];

    private string Major(string? minor, string plus = "") => minor is null
        ? "unknown"
        : (minor[0] is '-' or '0' ? "" : plus) + asset.ToMajor(BigInteger.Parse(minor, CultureInfo.InvariantCulture));
}
