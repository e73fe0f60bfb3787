namespace Synod.Import;

/// <summary>Reads the rows above a table's header, which often have a name and its figure in one cell.</summary>
internal static class TitleRow
{
    /// <summary>The row with each figure in a cell of its own: <c>Closing balance: 1,180.00 AED</c> becomes two cells.</summary>
    public static TableRow Split(TableRow title)
    {
        // Without quotes, the commas of the figure have cut it into cells.
        var isCut = title.Fields is [var first, _, ..] && first.Contains(':', StringComparison.Ordinal) && char.IsAsciiDigit(first[^1]);
        return isCut && Split(string.Join(',', title.Fields).TrimEnd(',')) is [_, _] whole
            ? title with { Fields = whole }
            : title with { Fields = [.. title.Fields.SelectMany(Split)] };
    }

    /// <summary>True for an amount of money with decimals. Other numbers may be years or account numbers.</summary>
    public static bool IsFigure(string cell) => WrittenNumber.OfMoney(cell) is { DecimalMark: not null };

    private static string[] Split(string cell)
    {
        var digit = cell.AsSpan().IndexOfAnyInRange('0', '9');
        if (digit < 0 || IsFigure(cell))
        {
            return [cell];
        }

        var end = cell.Contains(':', StringComparison.Ordinal) ? cell.LastIndexOf(':') : cell.LastIndexOf(' ', digit);
        return end > 0 && cell[(end + 1)..].Trim() is var figure && IsFigure(figure) ? [cell[..end], figure] : [cell];
    }
}
