namespace Synod.Import;

/// <summary>
/// Finds the values of a mapping's <c>kinds</c> columns whose effect it does not state. A word such as <c>Credit</c> states its own, and
/// <see cref="UnreadDirections"/> holds its lines to that.
/// </summary>
internal sealed class NewKinds : ILineAudit
{
    private const int MaxFindings = 10;

    private readonly (KindColumn Kinds, int At)[] _columns;
    private readonly Coverage _coverage;
    private readonly Dictionary<string, Finding> _found = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _unchecked = new(StringComparer.OrdinalIgnoreCase);

    public NewKinds(StatementTransfers transfers, IReadOnlyList<string> header, Coverage coverage)
    {
        _coverage = coverage;
        var positions = TableColumns.Find(header, transfers.Kinds.Select(kinds => kinds.Column), out _);
        _columns = [.. transfers.Kinds.Where(kinds => !kinds.IsOpen).Select(kinds => (kinds, positions[kinds.Column]))];
    }

    public IEnumerable<Finding> Findings => _found.Values;

    /// <summary>The findings that balances cannot settle, since only an account's first line has the value.</summary>
    public IEnumerable<Finding> Unchecked => _unchecked.Select(value => _found[value]);

    public void Take(MappedRow row)
    {
        if (row.Transaction is null)
        {
            return;
        }

        foreach (var (kinds, at) in _columns)
        {
            var value = row.Line.Fields[at];
            if (!WrittenNumber.IsEmpty(value) && !kinds.Lists(value) && !DirectionWords.IsClear(value))
            {
                TakeNew(row, kinds.Column, value);
            }
        }
    }

    // A suggested mapping may leave a kind such as "Card purchase" unlisted.
    private static bool IsOutgoingAsNamed(MappedRow row, string value) => row.Change.Sign < 0
        && DirectionWords.FindAtEnd(value) is { } word && !DirectionWords.MeansIncoming(word, [word]) && !DirectionWords.IsRefund(word);

    private void TakeNew(MappedRow row, string column, string value)
    {
        var isUnchecked = _coverage.IsUnchecked(row) && !IsOutgoingAsNamed(row, value);
        if (!isUnchecked)
        {
            _unchecked.Remove(value);
        }

        if (_found.ContainsKey(value) || (_found.Count >= MaxFindings && !isUnchecked))
        {
            return;
        }

        var fact = $"line {row.Line.Number.Grouped()} has '{value}' in '{column}', which the mapping does not list";
        _found.Add(value, Finding.OfKind(fact, value));
        if (isUnchecked)
        {
            _unchecked.Add(value);
        }
    }
}
