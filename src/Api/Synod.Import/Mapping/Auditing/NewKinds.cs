namespace Synod.Import;

/// <summary>
/// Finds the values of a mapping's <c>kinds</c> columns whose effect it does not state. A word such as <c>Credit</c> states its own, and
/// <see cref="UnreadDirections"/> holds its lines to that.
/// </summary>
internal sealed class NewKinds : ILineAudit
{
    private const int MaxFindings = 10;

    private readonly (KindColumn Kinds, int At)[] _columns;
    private readonly Dictionary<string, Finding> _found = new(StringComparer.OrdinalIgnoreCase);

    public NewKinds(StatementTransfers transfers, IReadOnlyList<string> header)
    {
        var positions = TableColumns.Find(header, transfers.Kinds.Select(kinds => kinds.Column), out _);
        _columns = [.. transfers.Kinds.Where(kinds => !kinds.IsOpen).Select(kinds => (kinds, positions[kinds.Column]))];
    }

    public IEnumerable<Finding> Findings => _found.Values;

    public void Take(MappedRow row)
    {
        if (row.Transaction is null || _found.Count >= MaxFindings)
        {
            return;
        }

        foreach (var (kinds, at) in _columns)
        {
            var value = row.Line.Fields[at];
            if (!WrittenNumber.IsEmpty(value) && !kinds.Lists(value) && !DirectionWords.IsClear(value))
            {
                var fact = $"line {row.Line.Number.Grouped()} has '{value}' in '{kinds.Column}', which the mapping does not list";
                _found.TryAdd(value, Finding.OfKind(fact, value));
            }
        }
    }
}
