namespace Synod.Import;

/// <summary>A table without a mapping, and the findings of one pass over it.</summary>
internal sealed class StudiedTable
{
    private const int SampleRows = 1_000;
    private const int MaxRecordType = 3;

    private readonly ColumnStudy[] _columns;
    private readonly List<TableRow> _sample = [];
    private readonly List<TableRow> _titles = [];
    private readonly Dictionary<Summary, TableRow> _summaries = [];

    private StudiedTable(TableGuess guess, IReadOnlyList<DateText> dates)
    {
        Header = guess.Header;
        _columns = [.. TableColumns.Names(guess.Header).Select((name, i) => new ColumnStudy(i, name, dates))];
    }

    /// <summary>The names of the columns as the file has them, or as they were made up.</summary>
    public IReadOnlyList<string> Header { get; }

    public IReadOnlyList<ColumnStudy> Columns => _columns;

    /// <summary>Its first rows.</summary>
    public IReadOnlyList<TableRow> Sample => _sample;

    /// <summary>The rows above its header.</summary>
    public IReadOnlyList<TableRow> Titles => _titles;

    /// <summary>Its last line; null if it has none.</summary>
    public TableRow? Last { get; private set; }

    /// <summary>True if the sample's lines have to lead from an opening to a closing balance.</summary>
    public bool HasSum => IsSampleAll && _summaries.ContainsKey(Summary.Opening) && _summaries.ContainsKey(Summary.Closing);

    /// <summary>True if the last column is a text that goes on beyond the header in most rows. In a few rows, that is damage.</summary>
    public bool HasExtraCells => _columns[^1] is { IsNumber: false, IsDate: false, HasDecimals: false }
        && _sample.Count(row => row.Fields.Skip(Header.Count).Any(cell => cell.Length > 0)) * 2 > _sample.Count;

    /// <summary>True if the sample has all its rows.</summary>
    public bool IsSampleAll { get; private set; } = true;

    /// <summary>How many rows are lines: not headings, totals or balances.</summary>
    public long Lines { get; private set; }

    /// <summary>For each kind of summary, its first row, above or below the header. For closing balances it is the last row.</summary>
    public IReadOnlyDictionary<Summary, TableRow> Summaries => _summaries;

    /// <summary>Reads a table to its end.</summary>
    /// <exception cref="FormatException">It has no row.</exception>
    public static async Task<StudiedTable> ReadAsync(TableGuess guess, IReadOnlyList<DateText> dates, LineIds ids)
    {
        var table = new StudiedTable(guess, dates);
        var header = guess.Header.ToArray();
        var above = guess.RowsAbove;
        await foreach (var row in guess.Reading.Read())
        {
            var isAbove = above > 0;
            above -= isAbove ? 1 : 0;
            if (row.IsBlank || row.Fields.AsSpan().SequenceEqual(header))
            {
                continue;
            }

            var summary = SummaryWords.Of((isAbove ? TitleRow.Split(row) : row).Fields);
            if (summary != Summary.None && (!table._summaries.ContainsKey(summary) || summary == Summary.Closing))
            {
                table._summaries[summary] = row;
            }

            if (isAbove)
            {
                table._titles.Add(row);
            }
            else
            {
                table.Take(row, summary != Summary.None, ids);
            }
        }

        return table._sample.Count > 0 ? table : throw new FormatException("it has a header, and no line below it");
    }

    /// <summary>True if a column is filled in nearly all lines.</summary>
    public bool IsFull(ColumnStudy column) =>
        column.Filled > 0 && (column.Filled * 10 >= Lines * 9 || (Lines > 2 && Lines - column.Filled == 1));

    /// <summary>The columns without those whose numbers repeat an earlier one's.</summary>
    public IEnumerable<ColumnStudy> Different(ColumnStudy[] all) => all.Where((column, i) => !all.Take(i).Any(
        earlier => earlier.NonZero == column.NonZero && Sample.All(row => earlier.NumberIn(row) == column.NumberIn(row))));

    private static bool IsRecordType(string cell) => cell.Length is >= 1 and <= MaxRecordType && cell.All(char.IsAsciiLetterUpper);

    // Settlement reports begin each row with its type, such as SB for a line and SF for a sum. Each type has its own columns.
    private bool IsOfOtherRecordType(string[] undated) =>
        Last is { Fields: [var type, ..] } && undated is [var other, ..] && other != type && IsRecordType(type) && IsRecordType(other)
        && (undated.Length < _columns.Length || _columns.Any(column => column.Dates.Count > 0 && undated[column.Index].Length > 0));

    private void Take(TableRow row, bool isSummary, LineIds ids)
    {
        IsSampleAll = _sample.Count < SampleRows;
        if (IsSampleAll)
        {
            _sample.Add(row);
        }

        var fields = row.Fields;
        var isDated = false;
        var width = Math.Min(fields.Length, _columns.Length);
        for (var i = 0; i < width; i++)
        {
            isDated |= _columns[i].TakeDate(fields[i]);
        }

        if (!isDated && (SummaryWords.IsTotal(fields) || IsOfOtherRecordType(fields)))
        {
            return;
        }

        if (!isDated && fields.Count(field => field.Length > 0) == 1 && Array.FindIndex(fields, field => field.Length > 0) is var at)
        {
            _columns[Math.Min(at, width - 1)].Headings++;
            return;
        }

        // A dated opening balance counts as a line, since it may have the only amount in its column.
        if (row.LeftOut.Length == 0 && (!isSummary || (isDated && SummaryWords.Of(fields) == Summary.Opening)))
        {
            Lines++;
            Last = row;
            var hasNumber = !isSummary && fields.Any(cell => cell.AsSpan().ContainsAnyInRange('1', '9'));
            for (var i = 0; i < width; i++)
            {
                _columns[i].Take(fields[i], ids);
                if (hasNumber)
                {
                    _columns[i].TakeBesideNumber(fields[i]);
                }
            }
        }
    }
}
