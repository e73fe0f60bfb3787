namespace Synod.Import;

/// <summary>Assigns roles to a statement's columns, by their names and values. <see cref="AmountGuess"/> finds the amount.</summary>
internal sealed class StatementColumns
{
    // A bank's own references are longer than the numbers that count the entries of one statement.
    private const int MinReference = 6;

    /// <summary>Finds the columns.</summary>
    /// <param name="isOfStatementFormat">True for camt.053, MT940 and OFX, whose columns are known.</param>
    /// <exception cref="FormatException">No column is the date.</exception>
    public StatementColumns(StudiedTable table, SuggestAnswers answers, bool isOfStatementFormat)
    {
        Table = table;
        IsOfStatementFormat = isOfStatementFormat;
        var given = answers.Of(AnswerOption.DateColumn) is { } name ? FindDate(name) : null;
        Date = given
            ?? Named(ColumnRole.Date).Where(c => c.IsDate).OrderBy(c => c.Says.IsWholly(ColumnRole.ValueDate)).FirstOrDefault()
            ?? All.FirstOrDefault(c => c.IsDate)
            ?? throw Lacks("date", UnknownDate());
        Dates = new DateColumns(table, answers, Date, isGiven: given is not null || isOfStatementFormat);
        Balance = Named(ColumnRole.Balance).FirstOrDefault(c => c.IsNumber && c.Says.IsBalanceAfter);
        Statuses = [.. All.Where(IsStatus)];
        Currency = new CurrencyColumns(table, answers, Balance, isOfStatementFormat);
    }

    public StudiedTable Table { get; }

    public bool IsOfStatementFormat { get; }

    public IReadOnlyList<ColumnStudy> All => Table.Columns;

    /// <summary>The day on which lines were booked.</summary>
    public ColumnStudy Date { get; }

    public DateColumns Dates { get; }

    public ColumnStudy? Balance { get; }

    public CurrencyColumns Currency { get; }

    /// <summary>The columns that say whether a line happened.</summary>
    public IReadOnlyList<ColumnStudy> Statuses { get; }

    /// <summary>The column that has only headings, with which reports name the account of the lines below; null for none.</summary>
    public ColumnStudy? Sections => All.FirstOrDefault(c => c is { Headings: > 1, Filled: 0 });

    /// <summary>The columns whose names may indicate a role, the likeliest first.</summary>
    public IEnumerable<ColumnStudy> Named(ColumnRole role) => All.Where(c => c.Says.Is(role)).OrderBy(c => c.Says.RankAs(role));

    /// <summary>The error for a file that lacks a column of some kind.</summary>
    public FormatException Lacks(string what, string advice) =>
        new($"none of its columns is the {what}: {string.Join(", ", All.Select(c => $"'{c.Name}'"))}{advice}");

    /// <summary>The column of the bank's own ids; null for none. The references of MT940 do not count: customers choose them.</summary>
    public ColumnStudy? IdOf(string format) => Named(ColumnRole.Id).FirstOrDefault(
        c => c is { IsUnique: true, IsRowNumber: false, IsDate: false } && c.Filled >= Table.Lines && format != "mt940"
            && (format != "camt.053" || Table.Sample.All(row => c.In(row).Length >= MinReference)));

    /// <summary>
    /// The columns among these that describe a line, and that a bank does not change. Names decide, so that two downloads agree.
    /// </summary>
    public static IReadOnlyList<ColumnStudy> TextsAmong(IReadOnlyList<ColumnStudy> columns)
    {
        var lasting = columns
            .Where(c => !c.IsDate && !c.Says.Is(ColumnRole.Category) && !c.Says.Is(ColumnRole.Account) && !c.Says.IsOtherStatus).ToArray();
        var texts = lasting.Where(c => c.Says.Is(ColumnRole.Text) && !c.HasDecimals).ToArray();
        return
        [
            .. texts.Length > 0 ? texts : lasting.Where(c => !c.IsNumber && !c.Says.Is(ColumnRole.Direction)).Take(1),
            .. lasting.Where(c => c.Says.IsWholly(ColumnRole.Reference) || c.Says.IsWholly(ColumnRole.Id)),
        ];
    }

    private ColumnStudy FindDate(string name) =>
        TableColumns.Find(Table.Header, [name], out _).TryGetValue(name, out var at) && All[at].IsDate
            ? All[at]
            : throw Lacks(Wording.Of(cli: $"date '{name}' of --date-column", form: $"date '{name}'"), "");

    private string UnknownDate()
    {
        if (Named(ColumnRole.Date).FirstOrDefault() is not { Dates.FirstMisfit: { } misfit } column)
        {
            return "";
        }

        var place = Table.Sample.FirstOrDefault(row => column.In(row) == misfit) is { } line ? $" in line {line.Number.Grouped()}" : "";
        return $". '{column.Name}' has no single known format ('{misfit}'{place}): "
            + "give it under 'dates' in a mapping, or delete the rows that are not transactions";
    }

    // "State" may belong to an address, and its values are then not words for a status.
    private bool IsStatus(ColumnStudy column)
    {
        if (column.IsDate || column.Says.IsOtherStatus || (column.Words is null && !column.Says.IsWholly(ColumnRole.Status)))
        {
            return false;
        }

        var words = column.Words ?? [.. Table.Sample.Select(column.In).Distinct()];
        var known = words.Select(StatusWords.Of).Where(status => status != LineStatus.Unknown).ToArray();
        return column.Says.Is(ColumnRole.Status)
            ? known.Length > 0 || !(words.Count > 0 && column.Says.Words.Any(word => word is "state" or "estado" or "stato"))
            : !column.Says.Is(ColumnRole.Text) && !column.Says.Is(ColumnRole.Category) && !column.Says.Is(ColumnRole.Direction)
                && known.Length == words.Count && known.Contains(LineStatus.Booked) && column.Filled > 0
                && words.All(word => word.Count(c => c == ' ') <= 1) && known.Any(status => status != LineStatus.Booked);
    }
}
