using System.Buffers;

namespace Synod.Import;

/// <summary>The location of the table in a file that has no mapping yet.</summary>
/// <param name="Reading">The way to read the file.</param>
/// <param name="Header">The columns' names as they are written.</param>
/// <param name="RowsAbove">How many rows stand before the first line of data.</param>
/// <param name="HasHeader">False if the names are made up, since the first row is data.</param>
internal sealed record TableGuess(TableReading Reading, IReadOnlyList<string> Header, int RowsAbove, bool HasHeader)
{
    private const int MaxRows = 100;
    private const int MaxColumns = 1_000;
    private const int MaxName = 200;

    private static readonly SearchValues<char> OfDates = SearchValues.Create("-/.:_ 年[");

    /// <summary>Finds the table; null if there is none.</summary>
    /// <param name="readings">The ways to read the file.</param>
    /// <param name="dates">The formats that dates may have.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    public static async Task<TableGuess?> FindAsync(
        IReadOnlyList<TableReading> readings, IReadOnlyList<DateText> dates, CancellationToken cancellationToken)
    {
        TableGuess? best = null;
        var days = dates.Where(format => !DateStudy.IsDigits(format)).ToArray();
        foreach (var reading in readings)
        {
            var rows = await reading.Read().Take(MaxRows)
                .Select(row => row.Fields.Length > MaxColumns ? row with { Fields = [] } : row).ToArrayAsync(cancellationToken);
            var guess = Of(reading, rows, value => IsDay(value, days, cancellationToken));
            if (guess is not null && (best is null || guess.Header.Count > best.Header.Count))
            {
                best = guess;
            }
        }

        return best;
    }

    // The first line of data has a date and a number. The header is the row above it that has the most names.
    private static TableGuess? Of(TableReading reading, TableRow[] rows, Func<string, bool> isDay)
    {
        // A title may have a date and a number too. So a row with known names of a date and an amount column takes precedence.
        var known = Array.FindIndex(rows, IsKnownHeader);
        var data = Array.FindIndex(rows, known + 1, row => row.Fields.Any(isDay) && row.Fields.Any(f => IsAmount(f) && !isDay(f)));
        if (known >= 0 && data >= 0 && rows[data].Fields.Length <= rows[known].Fields.Length + 1)
        {
            return new TableGuess(reading, rows[known].Fields, known + 1, true);
        }

        if (data < 0)
        {
            // Days may be written as bare digits. Then the header is a row of names above one with a number.
            var names = Array.FindIndex(
                rows, row => row.Fields.Count(IsName) > 1 && row.Fields.All(f => f.Length == 0 || IsName(f))
                    && rows.SkipWhile(r => r != row).Skip(1).FirstOrDefault(r => !r.IsBlank)?.Fields.Any(IsAmount) == true);
            return names < 0 ? OfBareDays(reading, rows) : new TableGuess(reading, rows[names].Fields, names + 1, true);
        }

        var width = rows[data].Fields.Length;
        var header = rows[..data]
            .Select((row, i) => (row.Fields, Index: i, Names: row.Fields.Count(IsName)))
            .Where(r => r.Names > 1 && r.Names >= width / 2 && !r.Fields.Any(IsAmount))
            .OrderByDescending(r => r.Names).ThenByDescending(r => r.Index)
            .FirstOrDefault();
        return header.Fields is { } found
            ? new TableGuess(reading, found, header.Index + 1, true)
            : new TableGuess(reading, [.. Enumerable.Range(1, width).Select(i => $"column {i}")], data, false);
    }

    // A table without a header, in which one column has a day such as 20260302 in every row. Its made-up name marks it as the date.
    private static TableGuess? OfBareDays(TableReading reading, TableRow[] rows)
    {
        var lines = rows.Where(row => !row.IsBlank).ToArray();
        var format = new DateText("yyyyMMdd", 2000);
        var places = Enumerable.Range(0, lines.FirstOrDefault()?.Fields.Length ?? 0).ToArray();
        var date = Array.FindIndex(places, i => lines.All(
            row => format.TryParseExact(row.Fields.ElementAtOrDefault(i) ?? "", out var day) && day.Year is >= 1970 and < 2100));
        return date < 0 || lines[0].Fields.Count(IsAmount) < 2
            ? null
            : new TableGuess(reading, [.. places.Select(i => i == date ? "date" : $"column {i + 1}")], 0, false);
    }

    private static bool IsKnownHeader(TableRow row)
    {
        var names = row.Fields.Length > 1 && row.Fields.All(field => field.Length == 0 || (IsName(field) && field.Length <= MaxName))
            ? row.Fields.Select(field => new ColumnName(field)).ToArray()
            : [];
        return names.Any(name => name.IsWholly(ColumnRole.Date))
            && names.Any(name => !name.Is(ColumnRole.Date) && (name.Is(ColumnRole.Amount) || name.Is(ColumnRole.Out)));
    }

    private static bool IsDay(string value, IReadOnlyList<DateText> dates, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return value.AsSpan().ContainsAny(OfDates) && new DateStudy(dates).Take(value);
    }

    private static bool IsAmount(string value) => WrittenNumber.OfMoney(value) is not null;

    private static bool IsName(string value) => value.Any(char.IsLetter) && !IsAmount(value);
}
