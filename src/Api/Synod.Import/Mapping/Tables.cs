using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>
/// Tells apart the tables of a report. A table begins with a row of names above a row that has a date and an amount, and reaches to the
/// next such row.
/// </summary>
internal static partial class Tables
{
    private const int MinNames = 3;
    private const int MaxOthers = 10;

    // A header and the undated rows below it, such as an opening balance.
    private const int MaxRowsAboveLine = 6;

    /// <summary>The name by which a mapping skips a table: the names of its columns.</summary>
    public static string NameOf(TableRow header) => string.Join(", ", header.Fields.Where(cell => cell.Length > 0));

    public static string Describe(TableRow header) => $"the file has several tables, and line {header.Number.Grouped()} is the header "
        + "of one that is not read";

    /// <summary>True for a text that begins like 2026-03-02, 2.3.2026, 2 Mar 26 or March 2, 2026.</summary>
    public static bool IsUsualDate(string cell) => UsualDate().IsMatch(cell);

    /// <summary>The readings of a file without the sheets and tables of some names.</summary>
    public static IReadOnlyList<TableReading> Without(this IReadOnlyList<TableReading> readings, IReadOnlyCollection<string> names)
    {
        var skipped = names.ToHashSet(StringComparer.OrdinalIgnoreCase);
        return skipped.Count == 0 ? readings :
        [
            .. readings.Where(reading => reading.Sheet is null || !skipped.Contains(reading.Sheet)).Select(reading => reading with
            {
                Read = () => LabelAsync(reading, titles: 0).Where(one => one.Header is null || !skipped.Contains(NameOf(one.Header)))
                    .Select(one => one.Row),
            }),
        ];
    }

    /// <summary>The headers of the first tables beside the one that is read.</summary>
    /// <param name="rowsAbove">How many rows stand before the first line of that one, with its header; 0 if it has none.</param>
    public static async Task<IReadOnlyList<TableRow>> FindOthersAsync(TableReading reading, int rowsAbove)
    {
        var own = new List<string>();
        var headers = new Dictionary<string, TableRow>();
        var count = 0L;
        await foreach (var (row, header) in LabelAsync(reading, rowsAbove).TakeWhile(_ => headers.Count <= MaxOthers))
        {
            // A header may have a second row, with units or a translation.
            count++;
            var isOwn = rowsAbove > 0 && (count == rowsAbove || (count == rowsAbove + 1 && ReferenceEquals(row, header)));
            if (isOwn)
            {
                own.Add(NameOf(row));
            }

            if (ReferenceEquals(row, header))
            {
                headers.TryAdd(NameOf(row), row);
            }
        }

        return [.. headers.Where(header => !own.Contains(header.Key)).Select(header => header.Value)];
    }

    // Each row with the header of its table, which is null above the first one. Among the titles, a header stands right above its line.
    private static async IAsyncEnumerable<(TableRow Row, TableRow? Header)> LabelAsync(TableReading reading, int titles)
    {
        TableRow? header = null;
        var held = new List<TableRow>();
        var count = 0L;
        await foreach (var row in reading.Read())
        {
            count++;
            if (held.Count == 0 && !HasOnlyNames(row))
            {
                yield return (row, header);
                continue;
            }

            var isLine = held.Count > 0 && IsLine(row);
            var next = isLine ? FindHeader(count > titles ? held : held[^1..], row) : null;
            held.Add(row);
            while (held.Count > (isLine ? 0 : MaxRowsAboveLine))
            {
                if (ReferenceEquals(held[0], next))
                {
                    header = next;
                }

                yield return (held[0], header);
                held.RemoveAt(0);
            }
        }

        foreach (var row in held)
        {
            yield return (row, header);
        }
    }

    // A row that continues a line's texts names neither the date's column nor those of the amounts. A header further up must name both.
    private static TableRow? FindHeader(List<TableRow> above, TableRow line)
    {
        var date = Array.FindIndex(line.Fields, IsUsualDate);
        if (HasOnlyNames(above[^1]) && (Names(above[^1], date) || NamesAmounts(above[^1])))
        {
            return above[^1];
        }

        // This also stops at a header that has too few names, so that no title above it takes its place.
        var nearest = above.FindLast(row => Names(row, date) && row.Fields.Count(cell => cell.Length > 0) > 1 && !row.Fields.Any(IsAmount));
        return nearest is not null && HasOnlyNames(nearest) && NamesAmounts(nearest) ? nearest : null;

        static bool Names(TableRow row, int column) => row.Fields.ElementAtOrDefault(column) is [_, ..] cell && IsName(cell);

        bool NamesAmounts(TableRow row) => line.Fields.Index().All(cell => !IsAmount(cell.Item) || Names(row, cell.Index));
    }

    private static bool HasOnlyNames(TableRow row) => Array.TrueForAll(row.Fields, cell => cell.Length == 0 || IsName(cell))
        && row.Fields.Count(cell => cell.Length > 0) >= MinNames;

    private static bool IsName(string cell) => !char.IsAsciiDigit(cell[0]) && cell.Any(char.IsLetter)
        && (!cell.AsSpan().ContainsAnyInRange('0', '9') || (!IsUsualDate(cell) && WrittenNumber.OfMoney(cell) is null));

    private static bool IsLine(TableRow row) => row.Fields.Any(IsUsualDate) && row.Fields.Any(IsAmount);

    private static bool IsAmount(string cell) => !IsUsualDate(cell) && WrittenNumber.OfMoney(cell) is not null;

    [GeneratedRegex(@"^(\d{1,4}([-/.])\d\d?\2\d{1,4}|\d\d?[- ]\p{L}{3,9}[- ]\d{2,4}|\p{L}{3,9} \d\d?,? \d{4})(?!\d)")]
    private static partial Regex UsualDate();
}
