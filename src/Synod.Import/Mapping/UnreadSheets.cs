using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>Finds the sheets of a workbook that look like statements, beside the one that is imported.</summary>
internal static partial class UnreadSheets
{
    private const int MaxRowsTried = 200;
    private const int MaxWarnings = 20;

    /// <summary>A warning for each of the first such sheets, hidden or not.</summary>
    /// <param name="imported">The name of the sheet that is imported.</param>
    public static IReadOnlyList<string> FindWarnings(ImportMap map, StatementFile file, string imported) =>
    [
        .. SheetRows.ReadBeginnings(file.Open(), MaxRowsTried, file.Cancel)
            .Where(one => one.Sheet != imported && IsLine(map, one.Row))
            .DistinctBy(one => one.Sheet)
            .Take(MaxWarnings)
            .Select(one => $"the sheet '{one.Sheet}' is left out, although its row {one.Row.Number} has a date and an amount: "
                + $"only '{imported}' is read, so save each further statement as a file of its own"),
    ];

    private static bool IsLine(ImportMap map, TableRow row)
    {
        var date = Array.FindIndex(row.Fields, cell => IsDate(map, cell));
        return date >= 0 && SummaryWords.Of(row.Fields) == Summary.None
            && row.Fields.Where((_, at) => at != date).Any(cell => !UsualDate().IsMatch(cell) && WrittenNumber.OfMoney(cell) is not null);
    }

    private static bool IsDate(ImportMap map, string cell) => cell.Length is > 0 and <= WrittenDate.MaxLength
        && (UsualDate().IsMatch(cell) || map.Dates.Values.Any(dates => dates.TryParse(cell, out _)));

    // Such as 2026-03-02, 2.3.2026, 2 Mar 26 and March 2, 2026.
    [GeneratedRegex(@"^(\d{1,4}([-/.])\d\d?\2\d{1,4}|\d\d?[- ]\p{L}{3,9}[- ]\d{2,4}|\p{L}{3,9} \d\d?,? \d{4})(?!\d)")]
    private static partial Regex UsualDate();
}
