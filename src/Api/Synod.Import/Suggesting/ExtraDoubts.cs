using static Synod.Import.MapChanges;

namespace Synod.Import;

/// <summary>The doubts about further columns of money, such as a refunded part or a tip, which may move beside the amount.</summary>
internal sealed class ExtraDoubts(StatementColumns columns, AmountSource source, SuggestAnswers answers)
{
    private const int MaxAsked = 8;

    private IReadOnlyList<TableRow> Sample => columns.Table.Sample;

    /// <summary>The doubts.</summary>
    /// <param name="income">The source of money that comes in.</param>
    /// <param name="expenses">The destination of money that leaves.</param>
    public IEnumerable<Doubt> All(string income, string expenses)
    {
        var others = columns.All.Except(source.Columns).ToArray();
        var named = others.Where(c => answers.Has(AnswerOption.Deduct, c.Name) || answers.Has(AnswerOption.Add, c.Name)).ToArray();
        var open = source.IsComplete || columns.IsOfStatementFormat ? [] : others.Except(named).Where(MayMove).ToArray();
        var unrelated = open.Where(c => answers.Has(AnswerOption.Unrelated, c.Name)).ToArray();

        // Of equal columns, the one that is named like the amount has its currency.
        var doubted = open.Except(unrelated)
            .OrderByDescending(c => c.Says.Words.Intersect(source.Column.Says.Words).Count()).Take(MaxAsked);
        return named.Union(columns.Table.Different([.. named, .. unrelated, .. doubted])).Select(column => Of(column, income, expenses));
    }

    private static MapChange With(FeeDocument extra) => Transaction(t => t with { Extras = [.. t.Extras ?? [], extra] });

    // The import refuses a line whose only amount is in an unread column, unless the mapping leaves that line out.
    private MapChange LeaveOutLinesOf(ColumnStudy column) => Ignore(Patterns(
        new(source.Columns.ToDictionary(amount => amount.Name, _ => "^[^1-9]*$")) { [column.Name] = "[1-9]" }));

    private bool MayMove(ColumnStudy column)
    {
        if (!column.IsMoney || column.NonZero == 0 || column.Says.Is(ColumnRole.Balance) || column.Says.Is(ColumnRole.Foreign))
        {
            return false;
        }

        if (source.IsReplacedBy(column, Sample))
        {
            return true;
        }

        // Rates and references have more decimals than money, and counts have fewer.
        var isLikeMoney = (column.HasDecimals || !source.Columns.Any(amount => amount.HasDecimals))
            && !column.IsRowNumber && Sample.All(row => column.NumberIn(row) % 0.001m == 0);
        if (column.IsCode || column.Says.Is(ColumnRole.Extra) || !isLikeMoney)
        {
            return column.Says.Is(ColumnRole.Extra) && !column.IsCode;
        }

        // The parts of a total fee are booked with it, and an amount that was not chosen is another form of the one that was.
        var isOtherForm = (column.Says.Is(ColumnRole.Amount) || column.Says.Is(ColumnRole.Net)) && !column.Says.IsOfCharge
            && columns.Table.IsFull(column);
        if (isOtherForm || (column.Says.Is(ColumnRole.Fee) && source.Fees.Count > 0))
        {
            return false;
        }

        // A column with a value in every line is a balance or another form of the amount, unless it is mostly the smaller one.
        var sizes = Sample.Where(row => column.NumberIn(row) != 0).Select(row => Math.Abs(column.NumberIn(row))
            .CompareTo(Math.Abs(source.Column.NumberIn(row)) + Math.Abs(source.Out?.NumberIn(row) ?? 0))).ToArray();
        return column.Filled < columns.Table.Lines ? sizes.Length == 0 || sizes.Any(size => size != 0) : sizes.Sum() < 0;
    }

    private Doubt Of(ColumnStudy column, string income, string expenses)
    {
        var isNegative = column.Negative * 2 > column.NonZero;
        var deducted = columns.Currency.AddTo(new FeeDocument(expenses, column.Name, Negative: isNegative), source);
        var example = Sample.FirstOrDefault(row => column.NumberIn(row) != 0) is { } line
            ? $" ({column.In(line)} in line {line.Number.Grouped()})"
            : "";
        return new Doubt(
            Asking.UnlessFitting,
            $"Does '{column.Name}'{example} move money in addition to the amount?",
            [
                new(AnswerOption.Unrelated, column.Name, source.IsReplacedBy(column, Sample) ? LeaveOutLinesOf(column) : same => same),
                new(AnswerOption.Deduct, column.Name, With(deducted)),
                new(AnswerOption.Add, column.Name, With(deducted with { To = income, Negative = !isNegative })),
            ],
            With(deducted with { Taken = MapVersion2.Open }));
    }
}
