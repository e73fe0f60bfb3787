namespace Synod.Import;

/// <summary>
/// Finds the amount of a line that is zero by its mapping, in a column that the mapping does not read. A mapping that was written for a
/// month without income may lack the column of incoming money.
/// </summary>
/// <param name="unread">The unread columns whose names allow an amount, with their places.</param>
/// <param name="describing">Those that have amounts beside the mapping's own, and so are a balance or another form of them.</param>
internal sealed class UnreadAmounts((string Name, int At)[] unread, IReadOnlySet<int> describing)
{
    /// <summary>Reads the rows until the columns are known.</summary>
    public static async Task<UnreadAmounts> FindAsync(
        ImportMap map, IReadOnlyList<string> header, IAsyncEnumerable<TableRow> rows, RowMapper mapper)
    {
        var read = map.Transfers.Columns.Concat(map.Dates.Keys).Concat(map.Id.Columns).Append(map.Balance).OfType<string>();
        var taken = TableColumns.Find(header, read, out _).Values;
        var unread = TableColumns.Names(header).Select((name, at) => (Name: name, At: at))
            .Where(column => !taken.Contains(column.At) && MayBeAmount(new ColumnName(column.Name))).ToArray();
        var describing = new HashSet<int>();
        await foreach (var row in rows.TakeWhile(_ => describing.Count < unread.Length))
        {
            var found = unread.Select(column => column.At).Where(at => !describing.Contains(at) && HasAmount(row, at)).ToArray();
            if (found.Length > 0 && mapper.Read(row).Move is { LacksAmount: false })
            {
                describing.UnionWith(found);
            }
        }

        return new UnreadAmounts(unread, describing);
    }

    /// <summary>Why a line that is zero by its mapping is refused; null if it has no amount, or several that may cancel out.</summary>
    public string? Problem(TableRow line) =>
        unread.Where(column => HasAmount(line, column.At)).ToArray() is [var (name, at)] && !describing.Contains(at)
            ? $"{name}: '{line.Fields[at]}' is the line's only amount, and the mapping does not read it: {Wording.SuggestAgain}"
            : null;

    private static bool MayBeAmount(ColumnName name) => !name.IsKnown || (!name.IsBesideTheMoney && !name.Is(ColumnRole.Number)
        && (name.Is(ColumnRole.In) || name.Is(ColumnRole.Out) || name.Is(ColumnRole.Amount) || name.Is(ColumnRole.Fee)));

    // Without a mark, a number may be a code or a count.
    private static bool HasAmount(TableRow line, int at) => at < line.Fields.Length
        && WrittenNumber.OfMoney(line.Fields[at]) is { LastMark: not null } number && number.Digits.AsSpan().ContainsAnyInRange('1', '9');
}
