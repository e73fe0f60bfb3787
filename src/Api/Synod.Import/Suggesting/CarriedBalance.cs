using System.Text.RegularExpressions;
using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>
/// Asks about an account's first row if it only brings the balance to its amount. The row may be the first payment of an empty account, or
/// carry the last statement's balance over, and the running balance fits both.
/// </summary>
/// <param name="document">The draft of the mapping, which has a column of balances.</param>
/// <param name="rows">The mapped rows, in order of time.</param>
internal sealed class CarriedBalance(StatementColumns columns, MapDocument2 document, MappedRow[] rows)
{
    private const int MaxDoubts = 6;

    // A shorter word is a mark, which many kinds of lines may share.
    private const int MinWord = 3;

    private ColumnStudy Balance => columns.All.Single(column => column.Name == document.Transaction.Balance);

    private IEnumerable<ColumnStudy> Amounts => columns.All.IntersectBy(document.Transaction.Amount.Columns(), column => column.Name);

    /// <summary>The doubts.</summary>
    /// <param name="coverage">The result of checking the rows against the file's balances.</param>
    public IEnumerable<Doubt> Find(Coverage coverage) => rows
        .Where(row => coverage.MayCarryBalance(row) && rows.Count(other => other.Account == row.Account) > 1)
        .Concat(rows.Take(1).Where(HasOnlyBalance))
        .Select(DoubtOf).OfType<Doubt>().DistinctBy(doubt => doubt.Choices[0].Value).Take(MaxDoubts);

    private bool HasOnlyBalance(MappedRow row) => row is { Transaction: null, IsIgnored: false } && Balance.NumberIn(row.Line) != 0
        && columns.Date.In(row.Line).Any(char.IsDigit) && Amounts.All(amount => WrittenNumber.IsEmpty(amount.In(row.Line)));

    // Null if later payments have the same words. A row that calls itself an opening balance is left to LineDoubts.
    private Doubt? DoubtOf(MappedRow row)
    {
        if (SummaryWords.Of(row.Line.Fields) != Summary.None)
        {
            return null;
        }

        var place = $"line {row.Line.Number.Grouped()}";
        var texts = document.Transaction.Texts!;
        var describing = columns.All.Where(column => HasWord(column, row.Line))
            .OrderByDescending(column => KindDoubts.HasKinds(column, columns)).ThenByDescending(column => texts.Contains(column.Name))
            .ToArray();
        if (describing.FirstOrDefault(column => !IsUsual(column, row)) is { } telling)
        {
            var word = telling.In(row.Line);
            return Ask($"{place}, '{word}',", word, new() { [telling.Name] = BalanceRows.PatternOf(telling, row) });
        }

        if (describing.Any(column => texts.Count == 0 || texts.Contains(column.Name)))
        {
            return null;
        }

        return Ask(place, place, Amounts.Append(Balance).ToDictionary(c => c.Name, c => $"^{Regex.Escape(c.In(row.Line))}$"));
    }

    private bool HasWord(ColumnStudy column, TableRow line) => column is { IsDate: false, IsNumber: false }
        && column.In(line) is var cell && (cell.Length >= MinWord || cell.Any(Phrases.HasNoSpaces))
        && DirectionWords.FindWhole(cell) is null && !CurrencyColumns.IsCurrency(column) && !columns.Statuses.Contains(column);

    private bool IsUsual(ColumnStudy column, MappedRow row) => BalanceRows.PatternOf(column, row) is var pattern
        && rows.Where(other => other.Transaction is not null && other.Balance != other.Change)
            .Any(other => BalanceRows.PatternOf(column, other) == pattern);

    private static Doubt Ask(string subject, string answer, Dictionary<string, string> patterns) => new(
        Asking.Always,
        $"Should {subject} be booked, or does it only carry over the account's balance?",
        [
            new(AnswerOption.Booked, answer, same => same), new(AnswerOption.NotBooked, answer, Ignore(Patterns(patterns))),
            new(AnswerOption.In, answer, same => same), new(AnswerOption.Out, answer, same => same),
        ],
        Ignore(Word(MapVersion2.Open)))
    {
        Tried = 2,
    };
}
