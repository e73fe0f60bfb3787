using System.Globalization;

namespace Synod.Import;

/// <summary>
/// Settles which column dates the lines, and the order of day, month and year. Balances prove neither, so two readings that fit are a
/// question.
/// </summary>
internal sealed class DateColumns
{
    private readonly StudiedTable _table;
    private readonly ColumnStudy _date;
    private readonly string? _order;
    private readonly Dictionary<string, string>? _zones;

    /// <param name="date">The likeliest column, or the one that is given.</param>
    /// <param name="isGiven">True if the user or the file's format names the column.</param>
    public DateColumns(StudiedTable table, SuggestAnswers answers, ColumnStudy date, bool isGiven)
    {
        _table = table;
        _date = date;
        _order = answers.Of(AnswerOption.Dates) ?? (date.Dates.Readings is [var only] ? DateStudy.OrderOf(only) : null);
        _zones = answers.AllOf(AnswerOption.Zone) is [_, ..] given
            ? given.Select(text => text.Split('=')).DistinctBy(zone => zone[0]).ToDictionary(zone => zone[0], zone => zone[1])
            : null;
        ColumnQuestion = isGiven ? null : AskForColumn();
    }

    /// <summary>The question which column dates the lines; null if that is settled.</summary>
    public OpenQuestion? ColumnQuestion { get; }

    /// <summary>True if the newest line stands first; null if the dates do not show that, or are still in question.</summary>
    public bool? IsNewestFirst =>
        ColumnQuestion is null && FormatOf(_date) is { } format && _date.Dates.SpanOf(format) is var (first, last) && first != last
            ? first > last
            : null;

    /// <summary>A column's entry under the mapping's <c>dates</c>.</summary>
    public DateDocument DocumentOf(ColumnStudy column) => FormatOf(column) switch
    {
        null => new DateDocument(MapVersion2.Open),
        var format when format.Format.Contains("yyyy", StringComparison.Ordinal) => new DateDocument(format.Format, Zones: _zones),
        var format => new DateDocument(format.Format, format.TwoDigitYearsFrom, _zones),
    };

    /// <summary>The question in which order a column writes day, month and year.</summary>
    public OpenQuestion AskForOrder(ColumnStudy column)
    {
        var readings = column.Dates.Readings;
        var line = _table.Sample.FirstOrDefault(row => readings.DistinctBy(format => DayOf(column.In(row), format)).Count() > 1);
        OpenReading Way(DateText format) => new(AnswerOption.Dates.Name, DateStudy.OrderOf(format), Describe(line, column, format));
        return OpenQuestion.Choosing($"In which order does '{column.Name}' write day, month and year?", [.. readings.Select(Way)]);
    }

    /// <summary>The question what the abbreviation of a time zone means; null if none is in doubt.</summary>
    public OpenQuestion? AskForZone()
    {
        var zone = _table.Sample.Select(row => WrittenDate.Of(_date.In(row)))
            .FirstOrDefault(date => date.HasDoubtfulZone && _zones?.ContainsKey(date.Zone) != true)?.Zone;
        return zone is null ? null : new OpenQuestion(
            $"Which time zone is {zone} in '{_date.Name}', in the form {zone}=+05:30?" + Wording.Of(cli: " Give it with --zone.", form: ""),
            [new(AnswerOption.Zone.Name, null, null)]);
    }

    private static DateTime? DayOf(string cell, DateText format) => format.TryParse(cell, out var date) ? date.Date : null;

    private static string? Describe(TableRow? line, ColumnStudy column, DateText format) =>
        line is not null && DayOf(column.In(line), format) is { } day
            ? $"line {line.Number.Grouped()} is dated {day.ToString("d MMMM yyyy", CultureInfo.InvariantCulture)}"
            : null;

    // Null while the order is in question.
    private DateText? FormatOf(ColumnStudy column) => column.Dates.Readings is [var only]
        ? only
        : column.Dates.Readings.FirstOrDefault(format => DateStudy.OrderOf(format) == _order);

    private OpenQuestion? AskForColumn()
    {
        var all = _table.Columns.Where(column => column.IsDate && column.Dates.Count * 2 >= _date.Dates.Count).Prepend(_date).Distinct()
            .Select(column => (Column: column, Format: FormatOf(column) ?? column.Dates.Readings[0])).ToArray();
        int CountDays(TableRow row) => all.Select(one => DayOf(one.Column.In(row), one.Format)).OfType<DateTime>().Distinct().Count();
        var line = _table.Sample.FirstOrDefault(row => CountDays(row) > 1);

        // Columns that agree may differ in the next file, so the name must then say that this one dates the lines.
        if (all.Length == 1 || (line is null && _date.Says.IsWholly(ColumnRole.Date)))
        {
            return null;
        }

        // The cell is quoted as it stands, since its order may be in question too.
        OpenReading Way(ColumnStudy column) => new(
            AnswerOption.DateColumn.Name, column.Name, line is null ? null : $"line {line.Number.Grouped()} is dated '{column.In(line)}'");
        return OpenQuestion.Choosing("Which column has the date on which a line is booked?", [.. all.Select(one => Way(one.Column))]);
    }
}
