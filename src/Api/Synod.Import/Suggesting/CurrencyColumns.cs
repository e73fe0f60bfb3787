namespace Synod.Import;

/// <summary>
/// Settles the currency of the amounts. A column of currencies may describe something else, such as a fund or a merchant, and balances
/// fit any currency. So a column counts only if its name ties it to the amounts, or if it agrees with the user.
/// </summary>
/// <param name="balance">The column of balances; null for none.</param>
/// <param name="isOfStatementFormat">True if the file's format defines the column.</param>
internal sealed class CurrencyColumns(StudiedTable table, SuggestAnswers answers, ColumnStudy? balance, bool isOfStatementFormat)
{
    private const int MaxCurrency = 16;

    private readonly IReadOnlyList<Asset> _given = answers.Assets;

    private IReadOnlyList<ColumnStudy> All => table.Columns;

    private bool IsCoinGiven => !_given.Select(Currencies.CodeOf).All(Currencies.IsKnown);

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
                && words.All(word => Currencies.AssetOf(word) is not null || IsCode(word))
                && words.Count(word => Currencies.AssetOf(word) is not null) * 2 >= words.Length;
    }

    /// <summary>The columns with the currency of a line: none, one, or one each for the incoming and the outgoing amount.</summary>
    public ColumnStudy[] Of(AmountSource source)
    {
        if (source.Out is { } spent && Of(source.Column) is { } ofIn && Of(spent) is { } ofOut && ofIn != ofOut
            && (SharedWords(ofOut, spent).Any() || table.Sample.All(row => ofIn.In(row).Length == 0 || ofOut.In(row).Length == 0)))
        {
            return [ofIn, ofOut];
        }

        return Of(source.Column.Filled > 0 ? source.Column : source.Out ?? source.Column) is { } only ? [only] : [];
    }

    /// <summary>The column with the currency of an amount; null for none.</summary>
    public ColumnStudy? Of(ColumnStudy amount)
    {
        var beside = amount.Index + (FollowsItsCurrency(amount) ? -1 : 1);
        var nearest = CandidatesFor(amount)
            .OrderByDescending(c => SharedWords(c, amount).Count())
            .ThenByDescending(c => HasAnswer(c) && IsCoinGiven)
            .ThenByDescending(c => IsNamedFor(c, amount))
            .ThenBy(c => c.Says.Is(ColumnRole.Currency) ? 0 : 1)
            .ThenBy(c => c.Index == beside ? 0 : Math.Abs(c.Index - amount.Index))
            .FirstOrDefault();

        // If the amount's name has its currency, as in "Amount (EUR)", a currency column belongs to another amount.
        var isOfAnother = amount.Says.Words.Any(word => Currencies.AssetOf(word) is not null)
            && All.Any(c => c != amount && c.IsNumber && c.Says.Is(ColumnRole.Amount));
        return isOfAnother ? null : nearest;
    }

    /// <summary>The mapping's assets, which are open unless the file or the user settles them.</summary>
    /// <param name="currencies">The columns with the currency of a line.</param>
    public string[] AssetsOf(AmountSource source, ColumnStudy[] currencies)
    {
        if (currencies.Length > 0 && !IsProved(source, currencies))
        {
            return [MapVersion2.Open];
        }

        var found = currencies.Length > 0 ? currencies.SelectMany(ValuesOf).Select(Currencies.OnlyOneOf)
            : source.Columns.Append(balance).OfType<ColumnStudy>()
                .SelectMany(c => c.Currencies.Select(Currencies.OnlyOneOf).Concat(c.Says.Words.Select(Currencies.AssetOf)));
        string[] assets = [.. found.OfType<Asset>().Distinct().Select(asset => asset.Value).Order(StringComparer.Ordinal)];
        if (_given is [var first, ..])
        {
            // Answers are added to the currencies that the column has, unless one of them is a currency of ISO 4217.
            var kept = _given.Any(asset => Currencies.AssetOf(Currencies.CodeOf(asset)) is not null) ? [] : assets;
            return currencies.Length == 0 ? [first.Value] : [.. kept, .. _given.Select(asset => asset.Value)];
        }

        return assets.Length == 1 || (assets.Length > 1 && currencies.Length > 0) ? assets : [MapVersion2.Open];
    }

    /// <summary>The question about a mapping's currency; null if it is settled.</summary>
    public OpenQuestion? Ask(MapDocument2 document)
    {
        if (document.Assets[0] != MapVersion2.Open)
        {
            return All.FirstOrDefault(c => c.Name == document.Transaction.Amount.Column) is { } amount ? AskAboutRival(amount) : null;
        }

        if (_given.Count == 0)
        {
            return new OpenQuestion(
                "Which currency are the amounts in?" + Wording.Of(cli: " Give it with --asset, such as --asset EUR/2.", form: ""),
                [new(AnswerOption.Asset.Name, null, null)]);
        }

        return AskAboutOthers(All.First(c => !ValuesOf(c).All(IsGiven)
            && (c.Name == document.Currency || document.Transaction.Amount.Currencies?.ContainsValue(c.Name) == true)));
    }

    /// <summary>Adds to a fee the columns of its own currencies, if the file has any.</summary>
    public FeeDocument AddTo(FeeDocument fee, AmountSource source)
    {
        var own = All.IntersectBy(fee.Columns(), c => c.Name).Select(c => (c.Name, Currency: OfFee(c, source)))
            .Where(pair => pair.Currency is not null).ToDictionary(pair => pair.Name, pair => pair.Currency!.Name);
        return own.Count == 0 ? fee : fee with { Currencies = own };
    }

    // Without the numbers that tell equal names apart.
    private static IEnumerable<string> WordsOf(ColumnStudy column) => column.Says.Words.Where(word => word.Any(char.IsLetter));

    private static bool IsCode(string word) => word.Length is >= 3 and <= 5 && word.All(char.IsAsciiLetterUpper);

    private static IEnumerable<string> SharedWords(ColumnStudy column, ColumnStudy amount) =>
        WordsOf(column).Intersect(amount.Says.Words).Where(word => !new ColumnName(word).Is(ColumnRole.Currency));

    // True for "Currency" and "Account currency", and for "Debit currency" beside "Debit".
    private static bool IsNamedFor(ColumnStudy column, ColumnStudy amount) => column.Says.Is(ColumnRole.Charged)
        || new ColumnName(string.Join(' ', WordsOf(column))).IsWholly(ColumnRole.Currency)
        || SharedWords(column, amount).Any(word => word.Length > 2);

    // The values of a column, or those of its first lines if there are many.
    private string[] ValuesOf(ColumnStudy column) =>
        [.. (column.Words ?? table.Sample.Select(column.In)).Where(value => !WrittenNumber.IsEmpty(value))];

    private bool IsGiven(string value) => _given.Any(asset => Currencies.IsWrittenAs(asset, value));

    private bool IsProved(AmountSource source, ColumnStudy[] currencies)
    {
        var values = currencies.SelectMany(ValuesOf).ToArray();
        if (isOfStatementFormat || values.All(IsGiven) || (IsCoinGiven && currencies.Any(HasAnswer)))
        {
            return true;
        }

        // Lines in another currency than the given one are refused. That would be unfair to all lines, or to those of one running balance.
        var isNamed = currencies.All(column => IsNamedFor(column, source.Column) || IsNamedFor(column, source.Out ?? source.Column));
        return isNamed && (_given.Count == 0 || (values.Any(IsGiven) && balance is null));
    }

    private OpenQuestion AskAboutOthers(ColumnStudy column)
    {
        var others = ValuesOf(column).Where(value => !IsGiven(value)).ToArray();
        var known = others.Select(Currencies.OnlyOneOf).OfType<Asset>().Select(Currencies.CodeOf).Distinct().ToArray();
        var codes = known.Length > 0 ? string.Join(',', known) : null;
        var given = string.Join(" or ", _given.Select(Currencies.CodeOf));
        var advice = Wording.Of(
            cli: $" If so, add --asset {codes ?? "CODE/SCALE"}. "
                + $"If all amounts are in {given}, add {SuggestAnswers.Typed(AnswerOption.Unrelated.Name, column.Name)}.",
            form: "");
        return new OpenQuestion(
            $"'{column.Name}' has {others[0]}, and not {given}. Is that the currency of a line's amount?{advice}",
            [
                new(AnswerOption.Unrelated.Name, column.Name, $"all amounts are in {given}"),
                new(AnswerOption.Asset.Name, codes, "each currency gets an account of its own"),
            ]);
    }

    // Null unless two columns disagree on an amount's currency, and neither name nor place decides.
    private OpenQuestion? AskAboutRival(ColumnStudy amount)
    {
        if (Of(amount) is not { } chosen || SharedWords(chosen, amount).Any())
        {
            return null;
        }

        var isBeside = Math.Abs(chosen.Index - amount.Index) == 1;
        var (rival, line) = CandidatesFor(amount).Where(c => c.Says.Is(ColumnRole.Currency) && (!isBeside || c.Says.Is(ColumnRole.Charged)))
            .SelectMany(c => table.Sample.Where(row => Differ(c.In(row), chosen.In(row))), (c, row) => (c, row)).FirstOrDefault();
        if (rival is null)
        {
            return null;
        }

        var (left, right) = chosen.Index < rival.Index ? (chosen, rival) : (rival, chosen);
        return OpenQuestion.Choosing($"Which column is not the currency of '{amount.Name}'?", [Without(left, right), Without(right, left)]);

        OpenReading Without(ColumnStudy dropped, ColumnStudy kept) =>
            new(AnswerOption.Unrelated.Name, dropped.Name, $"line {line.Number.Grouped()} is in {kept.In(line)}");

        static bool Differ(string one, string other) =>
            !WrittenNumber.IsEmpty(one) && !WrittenNumber.IsEmpty(other) && !one.Equals(other, StringComparison.OrdinalIgnoreCase);
    }

    private bool MayHaveCurrencyOf(ColumnStudy column, ColumnStudy amount)
    {
        // In a month without income, the column for its currency is empty too.
        if (column.Filled == 0)
        {
            return amount.Filled == 0 && column != amount && column.Says.Is(ColumnRole.Currency) && SharedWords(column, amount).Any();
        }

        // A column of another name that only repeats the given currency in some lines would refuse the others.
        bool Counts(string value) => IsGiven(value) ? column.Filled >= amount.Filled : Currencies.IsKnown(value) || IsCode(value);
        return (IsCurrency(column) || HasAnswer(column)) && column.Filled * 2 >= amount.Filled
            && (IsNamedFor(column, amount) || ValuesOf(column).Any(Counts));
    }

    private IEnumerable<ColumnStudy> CandidatesFor(ColumnStudy amount) => All
        .Where(c => MayHaveCurrencyOf(c, amount) && !answers.Has(AnswerOption.Unrelated, c.Name))
        .Where(c => amount.Says.Is(ColumnRole.Foreign) || !c.Says.Is(ColumnRole.Foreign))
        .Where(c => amount.Says.IsOfCharge || !c.Says.IsOfCharge);

    // A fee's currency is named after it. Or it is named like the amount's currency, and stands beside the fee in the same way.
    private ColumnStudy? OfFee(ColumnStudy fee, AmountSource source)
    {
        var ofLine = Of(source).FirstOrDefault();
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
        return values.Intersect(_given.Select(Currencies.CodeOf), StringComparer.OrdinalIgnoreCase).Any()
            && values.Count(value => value.Length <= MaxCurrency && value.All(char.IsAsciiLetterOrDigit)) * 2 >= values.Length
            && !answers.Has(AnswerOption.Unrelated, column.Name);
    }
}
