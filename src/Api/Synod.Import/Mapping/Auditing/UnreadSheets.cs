namespace Synod.Import;

/// <summary>Finds the sheets of a workbook that look like statements, beside the one that is imported.</summary>
internal static class UnreadSheets
{
    private const int MaxRowsTried = 200;
    private const int MaxFindings = 20;

    /// <summary>The first such sheets that the mapping does not skip, hidden or not.</summary>
    /// <param name="imported">The name of the sheet that is imported.</param>
    public static IReadOnlyList<Finding> Find(ImportMap map, StatementFile file, string imported) =>
    [
        .. SheetRows.ReadBeginnings(file.Open(), MaxRowsTried, file.Cancel)
            .Where(one => one.Sheet != imported && !map.Skipped.Contains(one.Sheet, StringComparer.OrdinalIgnoreCase))
            .Where(one => IsLine(map, one.Row))
            .DistinctBy(one => one.Sheet)
            .Take(MaxFindings)
            .Select(one => Finding.OfUnread(
                $"row {one.Row.Number} of the sheet '{one.Sheet}' has a date and an amount, and only '{imported}' is read", one.Sheet)),
    ];

    private static bool IsLine(ImportMap map, TableRow row)
    {
        var date = Array.FindIndex(row.Fields, cell => IsDate(map, cell));
        return date >= 0 && SummaryWords.Of(row.Fields) == Summary.None
            && row.Fields.Where((_, at) => at != date).Any(cell => !Tables.IsUsualDate(cell) && WrittenNumber.OfMoney(cell) is not null);
    }

    private static bool IsDate(ImportMap map, string cell) => cell.Length is > 0 and <= WrittenDate.MaxLength
        && (Tables.IsUsualDate(cell) || map.Dates.Values.Any(dates => dates.TryParse(cell, out _)));
}
