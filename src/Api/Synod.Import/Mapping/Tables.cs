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
                Read = () => LabelAsync(reading).Where(one => one.Header is null || !skipped.Contains(NameOf(one.Header)))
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
        await foreach (var (row, header) in LabelAsync(reading).TakeWhile(_ => headers.Count <= MaxOthers))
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

    // Each row with the header of its table, which is null above the first one.
    private static async IAsyncEnumerable<(TableRow Row, TableRow? Header)> LabelAsync(TableReading reading)
    {
        TableRow? header = null;
        TableRow? names = null;
        await foreach (var row in reading.Read())
        {
            if (names is not null)
            {
                if (IsLine(row))
                {
                    header = names;
                }

                yield return (names, header);
            }

            names = HasOnlyNames(row) ? row : null;
            if (names is null)
            {
                yield return (row, header);
            }
        }

        if (names is not null)
        {
            yield return (names, header);
        }
    }

    private static bool HasOnlyNames(TableRow row) => Array.TrueForAll(row.Fields, cell => cell.Length == 0 || IsName(cell))
        && row.Fields.Count(cell => cell.Length > 0) >= MinNames;

    private static bool IsName(string cell) => !char.IsAsciiDigit(cell[0]) && cell.Any(char.IsLetter)
        && (!cell.AsSpan().ContainsAnyInRange('0', '9') || (!IsUsualDate(cell) && WrittenNumber.OfMoney(cell) is null));

    private static bool IsLine(TableRow row) =>
        row.Fields.Any(IsUsualDate) && row.Fields.Any(cell => !IsUsualDate(cell) && WrittenNumber.OfMoney(cell) is not null);

    [GeneratedRegex(@"^(\d{1,4}([-/.])\d\d?\2\d{1,4}|\d\d?[- ]\p{L}{3,9}[- ]\d{2,4}|\p{L}{3,9} \d\d?,? \d{4})(?!\d)")]
    private static partial Regex UsualDate();
}
