namespace Synod.Import;

/// <summary>
/// Finds the columns with amounts that a mapping neither uses nor lists as unrelated. A mapping without that list was confirmed for all
/// the columns that it does not use.
/// </summary>
internal sealed class UnusedColumns : ILineAudit
{
    private const int MaxFindings = 10;

    private readonly List<Column> _columns = [];
    private readonly int[] _amounts;

    public UnusedColumns(ImportMap map, StatementTransfers transfers, IReadOnlyList<string> header)
    {
        _amounts = [.. TableColumns.Find(header, transfers.AmountColumns, out _).Values];
        if (map.Unrelated is not { } unrelated)
        {
            return;
        }

        // A column of balances is checked, also if the mapping does not name it.
        var known = transfers.Columns.Concat(map.Dates.Keys).Concat(map.Id.Columns).Concat(unrelated).Append(map.Balance).OfType<string>();
        var accounted = TableColumns.Find(header, known, out _).Values.ToHashSet();
        _columns.AddRange(TableColumns.Names(header).Select((name, at) => new Column(name, at))
            .Where(column => !accounted.Contains(column.At) && !column.Says.IsBalanceAfter));
    }

    public IEnumerable<Finding> Findings => _columns.Where(column => column.First is not null).Take(MaxFindings).Select(Describe);

    public void Take(MappedRow row)
    {
        if (row.Transaction is null && !row.IsZero)
        {
            return;
        }

        // One text shows that the column is not one of amounts.
        _columns.RemoveAll(column => column.HasText(row.Line));
        foreach (var column in _columns)
        {
            column.First ??= HasAmount(column, row.Line) ? row.Line : null;
        }
    }

    private static Finding Describe(Column column) => new(
        $"line {column.First!.Number.Grouped()} has the amount {column.In(column.First)} in '{column.Name}', a column that is not booked",
        "add the column to the mapping's 'extras' if it moves money, and else to 'unrelated'",
        "Does it move money in addition to the amount?",
        (AnswerOption.Unrelated, column.Name), (AnswerOption.Deduct, column.Name), (AnswerOption.Add, column.Name));

    // Beside amounts with decimals, bare digits are a count or a code.
    private bool HasAmount(Column column, TableRow line) => column.In(line).AsSpan().ContainsAnyInRange('1', '9')
        && (HasMark(column.In(line)) || (!column.IsOfCodes && !_amounts.Any(at => HasDecimals(line.Fields[at]))));

    private static bool HasMark(string cell) => WrittenNumber.OfMoney(cell) is { LastMark: not null };

    private static bool HasDecimals(string cell) => WrittenNumber.OfMoney(cell) is { DecimalMark: not null };

    private sealed class Column(string name, int at)
    {
        public string Name => name;

        public int At => at;

        public ColumnName Says { get; } = new(name);

        public bool IsOfCodes => Says.Is(ColumnRole.Number) || Says.Is(ColumnRole.Id) || Says.Is(ColumnRole.Reference);

        /// <summary>The first line that has an amount in it.</summary>
        public TableRow? First { get; set; }

        public string In(TableRow line) => at < line.Fields.Length ? line.Fields[at] : "";

        public bool HasText(TableRow line) =>
            In(line) is var cell && !WrittenNumber.IsEmpty(cell) && (WrittenNumber.OfMoney(cell) is null || Tables.IsUsualDate(cell));
    }
}
