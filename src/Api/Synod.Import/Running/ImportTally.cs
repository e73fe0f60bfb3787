using System.Globalization;

namespace Synod.Import;

/// <summary>A line that did not go in, and why.</summary>
/// <param name="Line">The line's number in the file, from 1.</param>
/// <param name="Problem"><c>malformed</c>, or the last part of the ledger's problem type.</param>
/// <param name="Detail">One sentence.</param>
internal sealed record RefusedLine(long Line, string Problem, string Detail);

/// <summary>Lines that the mapping leaves out for one reason.</summary>
/// <param name="Lines">How many there are.</param>
internal sealed record IgnoredLines(string Reason, long Lines);

/// <summary>The counts of an import so far. It stores the first refused lines only, since every line of a file may be wrong.</summary>
/// <param name="report">Gets every refused line, with its text; null for none.</param>
internal sealed class ImportTally(Action<RefusedLine, string>? report = null)
{
    /// <summary>How many refused lines, and how many reasons to leave lines out, are kept; the report file has all refused lines.</summary>
    public const int MaxShown = 20;

    private const string OtherReasons = "other reasons";

    private readonly List<RefusedLine> _shown = [];
    private readonly Dictionary<string, long> _ignored = [];

    public long New { get; private set; }

    public long AlreadyThere { get; private set; }

    public long Refused { get; private set; }

    public long Ignored { get; private set; }

    public long AccountsOpened { get; private set; }

    /// <summary>The last line whose outcome is known, with those before it; 0 for none.</summary>
    public long LastLine { get; private set; }

    public IReadOnlyList<RefusedLine> Shown => _shown;

    public IReadOnlyList<IgnoredLines> IgnoredByReason => [.. _ignored.Select(i => new IgnoredLines(i.Key, i.Value))];

    public void Done(bool isNew)
    {
        New += isNew ? 1 : 0;
        AlreadyThere += isNew ? 0 : 1;
    }

    public void Opened(bool isNew) => AccountsOpened += isNew ? 1 : 0;

    /// <summary>Refuses a line, or all lines of a journal's entry.</summary>
    public void Refuse(MappedRow row, string problem, string detail)
    {
        foreach (var line in row.OtherLines.Prepend(row.Line))
        {
            Refuse(line.Number, line.Text, problem, detail);
        }
    }

    public void Refuse(long line, string text, string problem, string detail)
    {
        Refused++;
        var refused = new RefusedLine(line, problem, detail);
        report?.Invoke(refused, text);
        if (_shown.Count < MaxShown)
        {
            _shown.Add(refused);
        }
    }

    public void Ignore(MappedRow row)
    {
        var reason = row.Problem;
        var lines = 1 + row.OtherLines.Count;
        Ignored += lines;
        if (!_ignored.ContainsKey(reason) && _ignored.Count >= MaxShown)
        {
            reason = OtherReasons;
        }

        _ignored[reason] = _ignored.GetValueOrDefault(reason) + lines;
    }

    public void DoneUpTo(long line) => LastLine = line;

    /// <summary>The tally in one line: <c>0 new, 49,102 already there, 1 refused (line 49,104)</c>.</summary>
    public string Describe()
    {
        var leftOut = Ignored == 0 ? "" : $", {Ignored.Grouped()} left out";
        return $"{New.Grouped()} new, {AlreadyThere.Grouped()} already there, {Refused.Grouped()} refused{Where()}{leftOut}";
    }

    private string Where()
    {
        const int most = 5;
        var lines = string.Join(", ", _shown.Take(most).Select(r => r.Line.ToString("N0", CultureInfo.InvariantCulture)));
        return Refused switch
        {
            0 => "",
            1 => $" (line {lines})",
            > most => $" (lines {lines}, …)",
            _ => $" (lines {lines})",
        };
    }
}
