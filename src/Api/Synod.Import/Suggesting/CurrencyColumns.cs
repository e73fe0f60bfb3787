namespace Synod.Import;

/// <summary>Finds the columns that name currencies, and the amount that each belongs to.</summary>
internal sealed class CurrencyColumns(StudiedTable table, SuggestAnswers answers)
{
    private const int MaxCurrency = 16;

    private readonly string[] _answered = [.. answers.Assets.Select(Currencies.CodeOf)];

    private IReadOnlyList<ColumnStudy> All => table.Columns;

    /// <summary>True for a column of currencies. It may include unknown currencies, whose lines are refused.</summary>
    public static bool IsCurrency(ColumnStudy column)
    {
        if (column.Filled == 0 || column.IsDate || column.IsNumber)
        {
            return false;
        }

        var words = column.Words?.Where(word => !WrittenNumber.IsEmpty(word)).ToArray();
        var isCode = column.Says.Words is ["code"];
        return column.Says.Is(ColumnRole.Currency)
            ? words?.All(word => word.Length <= MaxCurrency) != false
            : words is not null && !column.Says.Is(ColumnRole.Text) && (!column.Says.IsWholly(ColumnRole.Number) || isCode)
                && words.Any(word => Currencies.AssetOf(word) is not null)
                && words.All(word =>
                    Currencies.AssetOf(word) is not null || (word.Length is >= 3 and <= 5 && word.All(char.IsAsciiLetterUpper)))
                && words.Count(word => Currencies.AssetOf(word) is not null) * 2 >= words.Length;
    }

    /// <summary>The column with the currency of a line; null for none.</summary>
    public ColumnStudy? Of(AmountSource source) => Of(source.Column.Filled > 0 ? source.Column : source.Out ?? source.Column);

    /// <summary>The column with the currency of an amount; null for none.</summary>
    public ColumnStudy? Of(ColumnStudy amount)
    {
        var beside = amount.Index + (FollowsItsCurrency(amount) ? -1 : 1);
        var nearest = CandidatesFor(amount)
            .OrderByDescending(c => WordsOf(c).Intersect(amount.Says.Words).Count())
            .ThenByDescending(c => HasAnswer(c) && !_answered.All(Currencies.IsKnown))
            .ThenBy(c => c.Says.Is(ColumnRole.Currency) ? 0 : 1)
            .ThenBy(c => c.Index == beside ? 0 : Math.Abs(c.Index - amount.Index))
            .FirstOrDefault();

        // If the amount's name has its currency, as in "Amount (EUR)", a currency column belongs to another amount.
        var isOfAnother = amount.Says.Words.Any(word => Currencies.AssetOf(word) is not null)
            && All.Any(c => c != amount && c.IsNumber && c.Says.Is(ColumnRole.Amount));
        return isOfAnother ? null : nearest;
    }

    /// <summary>A question if two columns disagree on an amount's currency, and neither name nor place decides; else null.</summary>
    public OpenQuestion? QuestionOf(ColumnStudy amount)
    {
        if (Of(amount) is not { } chosen || Math.Abs(chosen.Index - amount.Index) == 1 || WordsOf(chosen).Intersect(WordsOf(amount)).Any())
        {
            return null;
        }

        var (rival, line) = CandidatesFor(amount).Where(c => c.Says.Is(ColumnRole.Currency))
            .SelectMany(c => table.Sample.Where(row => Differ(c.In(row), chosen.In(row))), (c, row) => (c, row)).FirstOrDefault();
        if (rival is null)
        {
            return null;
        }

        OpenReading[] ways = [Without(chosen, rival), Without(rival, chosen)];
        return OpenQuestion.Choosing($"Which column is not the currency of '{amount.Name}'?", ways);

        OpenReading Without(ColumnStudy dropped, ColumnStudy kept) =>
            new(AnswerOption.Unrelated.Name, dropped.Name, $"line {line.Number.Grouped()} is in {kept.In(line)}");

        static bool Differ(string one, string other) =>
            !WrittenNumber.IsEmpty(one) && !WrittenNumber.IsEmpty(other) && !one.Equals(other, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Adds to a fee the columns of its own currencies, if the file has any.</summary>
    public FeeDocument AddTo(FeeDocument fee, AmountSource source)
    {
        var own = All.IntersectBy(fee.Columns(), c => c.Name).Select(c => (c.Name, Currency: OfFee(c, source)))
            .Where(pair => pair.Currency is not null).ToDictionary(pair => pair.Name, pair => pair.Currency!.Name);
        return own.Count == 0 ? fee : fee with { Currencies = own };
    }

    /// <summary>The values of a column, or those of its first lines if there are many.</summary>
    public IReadOnlyCollection<string> ValuesOf(ColumnStudy column) => column.Words ?? [.. table.Sample.Select(column.In)];

    // Without the numbers that tell equal names apart.
    private static IEnumerable<string> WordsOf(ColumnStudy column) => column.Says.Words.Where(word => word.Any(char.IsLetter));

    private IEnumerable<ColumnStudy> CandidatesFor(ColumnStudy amount) => All
        .Where(c => (IsCurrency(c) || HasAnswer(c)) && !answers.Has(AnswerOption.Unrelated, c.Name) && c.Filled * 2 >= amount.Filled)
        .Where(c => amount.Says.Is(ColumnRole.Foreign) || !c.Says.Is(ColumnRole.Foreign))
        .Where(c => amount.Says.IsOfCharge || !c.Says.IsOfCharge);

    // A fee's currency is named after it. Or it is named like the amount's currency, and stands beside the fee in the same way.
    private ColumnStudy? OfFee(ColumnStudy fee, AmountSource source)
    {
        var ofLine = Of(source);
        var others = All
            .Where(c => c != ofLine && c != fee && (IsCurrency(c) || HasAnswer(c) || (c.Filled == 0 && c.Says.Is(ColumnRole.Currency))))
            .ToArray();
        var words = WordsOf(fee).Except(source.Column.Says.Words)
            .Where(word => word.Length > 2 && !new ColumnName(word).Is(ColumnRole.Currency)).ToArray();
        int Likeness(ColumnStudy c) => (c.Says.Is(ColumnRole.Fee) && fee.Says.Is(ColumnRole.Fee) ? 1 : 0)
            + words.Count(word => c.Says.Words.Any(other => other.StartsWith(word, StringComparison.Ordinal)));
        return others.Where(c => Likeness(c) > 0).MaxBy(c => (Likeness(c), -Math.Abs(c.Index - fee.Index - 1)))
            ?? others.FirstOrDefault(c => ofLine is not null
                && c.Index - fee.Index == ofLine.Index - source.Column.Index && WordsOf(c).SequenceEqual(WordsOf(ofLine)));
    }

    // True for "Currency, Amount, Currency, Fee", unless the first of them follows another amount.
    private bool FollowsItsCurrency(ColumnStudy amount) =>
        All.ElementAtOrDefault(amount.Index - 2)?.IsMoney != true && All.ElementAtOrDefault(amount.Index - 1) is { } before
        && IsCurrency(before) && All.ElementAtOrDefault(amount.Index + 2)?.Says.IsOfCharge == true;

    // No list has all coins. So a column of short codes names currencies if one of them is an answer to --asset.
    private bool HasAnswer(ColumnStudy column)
    {
        if (column.IsNumber || column.Says.IsWholly(ColumnRole.Text))
        {
            return false;
        }

        var values = ValuesOf(column);
        return values.Intersect(_answered, StringComparer.OrdinalIgnoreCase).Any()
            && values.Count(value => value.Length <= MaxCurrency && value.All(char.IsAsciiLetterOrDigit)) * 2 >= values.Count
            && !answers.Has(AnswerOption.Unrelated, column.Name);
    }
}
