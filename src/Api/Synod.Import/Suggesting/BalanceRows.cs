using System.Numerics;
using System.Text.RegularExpressions;
using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>
/// Finds lines that may state a balance in words that are not known. Two signs count: the amount is the sum of the lines before it, and the
/// text mentions a balance. A line with both is left out. A first or last line with one of them is a question. A first line that has a
/// running balance is left to <see cref="CarriedBalance"/>.
/// </summary>
internal static partial class BalanceRows
{
    // The sum of fewer lines is often the next amount by chance.
    private const int MinSummed = 3;
    private const int MaxDoubts = 6;
    private const int MaxText = 100;

    /// <summary>The doubts.</summary>
    /// <param name="rows">The mapped rows, in order of time.</param>
    /// <param name="texts">The columns that describe a line.</param>
    public static IEnumerable<Doubt> Among(MappedRow[] rows, ColumnStudy[] texts)
    {
        var lines = rows.Where(row => row.Transaction is not null).ToArray();
        var accounts = lines.GroupBy(line => line.Account, (_, own) => own.ToArray()).ToArray();
        return accounts.Where(own => own.Length > 1 && texts.Length > 0)
            .SelectMany(own => Suspects(accounts.Length == 1 ? rows : own, own))
            .Where(suspect => suspect.Row.Texts.All(text => text.Length <= MaxText))
            .OrderByDescending(suspect => suspect.IsSure)
            .GroupBy(suspect => KeyOf(suspect.Row))
            .Take(MaxDoubts)

            // A condition that also meets ordinary lines is never added unasked.
            .Select(same => DoubtOf(
                same.First().Row, texts.ToDictionary(column => column.Name, column => PatternOf(column, same.First().Row)),
                same.First().IsSure && lines.Where(line => KeyOf(line) == same.Key).All(line => same.Any(s => s.Row == line))));

        string KeyOf(MappedRow row) => string.Join('\n', texts.Select(column => PatternOf(column, row)));
    }

    /// <summary>A regular expression for a row's text, which next month's row meets although it has another date.</summary>
    public static string PatternOf(ColumnStudy column, MappedRow row)
    {
        var text = column.In(row.Line);
        var digit = text.AsSpan().IndexOfAnyInRange('0', '9');
        return digit > 0 && SummaryWords.MentionsBalance(text[..digit])
            ? $"^{Regex.Escape(text[..digit])}[0-9]"
            : $"^{Digits().Replace(Regex.Escape(text), "[0-9]+")}$";
    }

    private static IEnumerable<(MappedRow Row, bool IsSure)> Suspects(MappedRow[] rows, MappedRow[] lines)
    {
        BigInteger? Stated(Summary kind) => rows.FirstOrDefault(row => row.Stated?.Kind == kind)?.Stated!.Balance;
        var opening = Stated(Summary.Opening);
        var sum = lines[0].Change;
        var isClosed = false;
        for (var i = 1; i < lines.Length; i++)
        {
            var line = lines[i];
            var isLast = i == lines.Length - 1;
            var isSum = line.Change == sum + (opening ?? 0) && (line.Balance ?? line.Change) == line.Change;
            var isRepeated = line.Balance == line.Change && lines[i - 1].Balance == line.Change;
            var isUnlikely = isLast && i >= MinSummed && lines.Count(other => other.Texts.SequenceEqual(line.Texts)) == 1;
            if (isRepeated || (isSum && (isUnlikely || (i > 1 && IsNamed(line)))))
            {
                isClosed = true;
                yield return (line, IsNamed(line) || opening is not null);
                continue;
            }

            sum += line.Change;
            if (isLast && IsNamed(line))
            {
                yield return (line, false);
            }
        }

        // If the lines alone lead to the closing balance, the account was empty before them, or the first one is the opening balance.
        var first = lines[0];
        var isIncluded = isClosed || Stated(Summary.Closing) == sum;
        if (opening is null && first.Balance is null && SummaryWords.Of(first.Line.Fields) == Summary.None
            && (isIncluded || IsNamed(first)))
        {
            yield return (first, isIncluded && IsNamed(first));
        }
    }

    private static bool IsNamed(MappedRow line) =>
        (line.Balance ?? line.Change) == line.Change && line.Texts.Any(SummaryWords.MentionsBalance);

    private static Doubt DoubtOf(MappedRow row, Dictionary<string, string> patterns, bool isSure)
    {
        var text = row.Texts.FirstOrDefault() ?? "no text";
        return new Doubt(
            isSure ? Asking.Never : Asking.Always,
            $"Is line {row.Line.Number.Grouped()}, '{text}', only a balance or a total, or should it be booked?",
            [new(AnswerOption.NotBooked, text, Ignore(Patterns(patterns))), new(AnswerOption.Booked, text, same => same)],
            Ignore(Word(MapVersion2.Open)))
        {
            Tried = isSure ? 1 : 2,
        };
    }

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
