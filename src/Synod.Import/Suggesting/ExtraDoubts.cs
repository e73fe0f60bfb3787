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
        var open = source.IsComplete || columns.IsOfStatementFormat ? [] : others.Except(named).ToArray();

        // Of equal columns, the one that is named like the amount has its currency.
        var doubted = open.Where(MayMove).OrderByDescending(c => c.Says.Words.Intersect(source.Column.Says.Words).Count()).Take(MaxAsked);
        return
        [
            .. named.Union(columns.Table.Different([.. named, .. doubted])).Select(column => Of(column, income, expenses)),
            .. open.Where(MayMoveLater).Select(column => OfUnused(column, expenses)),
        ];
    }

    private static MapChange With(FeeDocument extra) => Transaction(t => t with { Extras = [.. t.Extras ?? [], extra] });

    // A file without an amount in the column does not show what one would mean. So a later line that has one is refused.
    private static Doubt OfUnused(ColumnStudy column, string expenses)
    {
        var refuse = new Choice(null, "", With(new FeeDocument(expenses, column.Name, Taken: FeeDocument.Unknown)));
        return new Doubt(Asking.Never, "", [refuse, new(AnswerOption.Unrelated, column.Name, same => same)], same => same) { Tried = 1 };
    }

    // True for a column that has only zeros or empty cells, and may have money in next month's file.
    private bool MayMoveLater(ColumnStudy column)
    {
        var name = column.Says;
        if (column.NonZero > 0 || name.IsBesideTheMoney || name.Is(ColumnRole.Net))
        {
            return false;
        }

        if (column.Filled == 0)
        {
            // "Refund reason" and "Fee type" will have texts.
            var isFee = name.Is(ColumnRole.Fee) && !source.Fees.Any(fee => fee.Says.IsTotal);
            return (isFee || name.Is(ColumnRole.Extra)) && (name.Words.Count == 1 || name.Is(ColumnRole.Amount));
        }

        if (name.IsKnown)
        {
            var isOtherSide = source.Out is null && (name.Is(ColumnRole.In) || name.Is(ColumnRole.Out));
            return column.IsMoney && (isOtherSide || name.Is(ColumnRole.Extra));
        }

        // Beside amounts with decimals, a bare 0 is a count or a flag.
        return column.IsMoney && (column.HasDecimals || !source.Columns.Any(amount => amount.HasDecimals));
    }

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

        // Rates and references have more decimals than money.
        if (column.Says.IsKnown || !column.HasDecimals || Sample.Any(row => column.NumberIn(row) % 0.001m != 0))
        {
            return column.Says.Is(ColumnRole.Extra) && !column.IsCode;
        }

        // A column with a value in every line is a balance or another form of the amount, unless it is always the smaller one.
        var sizes = Sample.Where(row => column.NumberIn(row) != 0).Select(row => Math.Abs(column.NumberIn(row))
            .CompareTo(Math.Abs(source.Column.NumberIn(row)) + Math.Abs(source.Out?.NumberIn(row) ?? 0))).ToArray();
        return column.Filled < columns.Table.Lines
            ? sizes.Length == 0 || sizes.Any(size => size != 0)
            : source.Column.Says.IsKnown && sizes.All(size => size < 0);
    }

    private Doubt Of(ColumnStudy column, string income, string expenses)
    {
        var isNegative = column.Negative * 2 > column.NonZero;
        var deducted = columns.Currency.AddTo(new FeeDocument(expenses, column.Name, Negative: isNegative), source);
        var example = Sample.FirstOrDefault(row => column.NumberIn(row) != 0) is { } line
            ? $" ({column.In(line)} in line {line.Number.Grouped()})"
            : "";
        return new Doubt(
            Asking.UnlessProved,
            $"Does '{column.Name}'{example} move money in addition to the amount?",
            [
                new(AnswerOption.Unrelated, column.Name, source.IsReplacedBy(column, Sample) ? LeaveOutLinesOf(column) : same => same),
                new(AnswerOption.Deduct, column.Name, With(deducted)),
                new(AnswerOption.Add, column.Name, With(deducted with { To = income, Negative = !isNegative })),
            ],
            With(deducted with { Taken = MapVersion2.Open }));
    }
}
