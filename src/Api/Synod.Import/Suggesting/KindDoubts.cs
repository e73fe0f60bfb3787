using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>
/// The doubts about columns that sort lines into a few kinds, in whatever language. The mapping lists their values, so that a new one in a
/// later file stops the import.
/// </summary>
/// <param name="document">The draft of the mapping.</param>
internal sealed class KindDoubts(StatementColumns columns, AmountSource source, MapDocument2 document, SuggestAnswers answers)
{
    private const int MaxKinds = 20;
    private const int MaxAsked = 8;

    private static readonly StringComparer Alike = StringComparer.OrdinalIgnoreCase;

    private IReadOnlyList<TableRow> Sample => columns.Table.Sample;

    private ColumnStudy? Direction { get; } = columns.All.FirstOrDefault(c => c.Name == document.Transaction.Amount.Direction?.Column);

    /// <summary>True for a column whose few values repeat, or that is empty, unless its name gives it another role.</summary>
    public static bool HasKinds(ColumnStudy column, StatementColumns columns)
    {
        if (column is not { IsDate: false, IsNumber: false, Headings: 0, Words.Count: <= MaxKinds } || column.Says.Is(ColumnRole.Text)
            || CurrencyColumns.IsCurrency(column) || columns.Statuses.Contains(column) || column.Says.IsOtherStatus)
        {
            return false;
        }

        // The name of a batch or a period changes from file to file.
        var values = ValuesOf(column);
        if (values.Count(value => value.Any(char.IsDigit)) * 2 > values.Length)
        {
            return false;
        }

        // A file's only column of texts describes its lines, unless it is very repetitive.
        var hasOtherTexts = columns.All.Any(other => other != column && other is { IsDate: false, IsNumber: false }
            && (other.Says.Is(ColumnRole.Text) || (other.Words?.Count ?? int.MaxValue) > values.Length));
        return column.Says.Is(ColumnRole.Direction) || (!column.Says.IsKnown && values.Length * (hasOtherTexts ? 2 : 4) <= column.Filled);
    }

    public IEnumerable<Doubt> All()
    {
        var all = columns.IsOfStatementFormat ? [] : columns.All.Except([Direction, .. columns.Statuses, .. source.Columns])
            .OfType<ColumnStudy>().Where(c => !c.IsDate && !c.IsNumber && c.Name != document.Currency).ToArray();
        foreach (var column in all)
        {
            var hasKinds = HasKinds(column, columns) && !answers.Has(AnswerOption.Unrelated, column.Name);
            if (hasKinds)
            {
                string[] booked = [.. ValuesOf(column).Where(value => !MayContradict(column, value))];
                yield return Doubt.Silent([Kinds(column, kinds => kinds with { Booked = booked, Open = false })]);
            }

            foreach (var value in AnsweredIn(column).Union(hasKinds ? ExceptionsIn(column) : [], Alike))
            {
                yield return Of(column, value);
            }
        }
    }

    private static string[] ValuesOf(ColumnStudy column) => [.. column.Words!.Where(word => !WrittenNumber.IsEmpty(word))];

    private static MapChange Kinds(ColumnStudy column, Func<KindDocument, KindDocument> change) => document => document with
    {
        Kinds =
        [
            .. (document.Kinds ?? []).Append(new(column.Name, Open: true)).DistinctBy(kinds => kinds.Column)
                .Select(kinds => kinds.Column == column.Name ? change(kinds) : kinds),
        ],
    };

    private static Doubt Of(ColumnStudy column, string value)
    {
        KindDocument Unlisted(KindDocument kinds) => kinds with { Booked = kinds.Booked?.Except([value], Alike).ToArray() };
        return new Doubt(
            Asking.UnlessFitting,
            $"Are lines with '{value}' in '{column.Name}' booked?",
            [
                new(AnswerOption.Booked, value, Kinds(column, k => k with { Booked = [.. (k.Booked ?? []).Union([value], Alike)] })),
                new(AnswerOption.NotBooked, value, map => Ignore(Condition(column.Name, [value]))(Kinds(column, Unlisted)(map))),
                new(AnswerOption.In, value, Kinds(column, k => Unlisted(k) with { In = [.. k.In ?? [], value] })),
                new(AnswerOption.Out, value, Kinds(column, k => Unlisted(k) with { Out = [.. k.Out ?? [], value] })),
            ],
            Ignore(Word(MapVersion2.Open)))
        {
            Tried = 2,
        };
    }

    // A listed value is taken on trust. So words of direction stay unlisted, and so do purchases that have no minus.
    private bool MayContradict(ColumnStudy column, string value) => DirectionWords.IsClear(value)
        || (DirectionWords.FindAtEnd(value) is { } word && !DirectionWords.MeansIncoming(word, [word]) && !DirectionWords.IsRefund(word)
            && Sample.Any(row => Alike.Equals(column.In(row), value) && source.Column.NumberIn(row) > 0));

    // A text with digits that is left out is a row of balances, whose next one has another date.
    private IEnumerable<string> AnsweredIn(ColumnStudy column) => (column.Words ?? Sample.Select(column.In)).Where(value =>
        answers.Has(AnswerOption.In, value) || answers.Has(AnswerOption.Out, value) || answers.Has(AnswerOption.Booked, value)
        || (answers.Has(AnswerOption.NotBooked, value) && !(document.Transaction.Texts!.Contains(column.Name) && value.Any(char.IsDigit))));

    // If most lines have one value, whichever way their money goes, the column is not about directions. It may be a status, a source of
    // funds or a type of record, and its other values may then mark lines that leave the account alone.
    private IEnumerable<string> ExceptionsIn(ColumnStudy column)
    {
        var lines = Sample.Where(row => source.Columns.Any(amount => amount.NumberIn(row) != 0)).ToArray();
        if (lines.GroupBy(column.In, Alike).MaxBy(same => same.Count()) is not { } usual || WrittenNumber.IsEmpty(usual.Key)
            || usual.Count() * 2 <= lines.Length || usual.DistinctBy(WayOf).Count() < Math.Min(2, lines.DistinctBy(WayOf).Count()))
        {
            return [];
        }

        return ValuesOf(column).Except([usual.Key], Alike).Take(MaxAsked);
    }

    private (int Sign, string? Word) WayOf(TableRow line) => (Math.Sign(source.Column.NumberIn(line)), Direction?.In(line));
}
