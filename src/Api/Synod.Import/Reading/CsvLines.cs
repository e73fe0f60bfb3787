using System.Runtime.CompilerServices;
using CsvHelper;

namespace Synod.Import;

/// <summary>The style of a CSV file.</summary>
/// <param name="Delimiter">The character between two fields.</param>
/// <param name="Quote">The character around a field that has a delimiter in it.</param>
/// <param name="HasBreaksInCells">True if a quoted field may go on in the next line.</param>
internal sealed record CsvStyle(char Delimiter, char Quote, bool HasBreaksInCells)
{
    /// <summary>True if the reader accepts these characters: they differ, and each is printable ASCII or a tab.</summary>
    public static bool AreMarks(char delimiter, char quote) => delimiter != quote && IsMark(delimiter) && IsMark(quote);

    private static bool IsMark(char character) => character is '\t' or (>= ' ' and <= '~');
}

/// <summary>
/// Reads a CSV file (RFC 4180). A quote that is not closed spoils its own line only: if it ran on, it would swallow the good lines after
/// it, and their payments would be lost.
/// </summary>
internal sealed class CsvLines
{
    // A file without line breaks must not fill the memory.
    private const int MaxRowBytes = 1 << 20;

    private readonly CsvStyle _style;
    private readonly CsvReaderOptions _options;

    // The reader's faults of rows that it has read and not yet returned.
    private readonly Dictionary<long, CsvMalformedReason> _malformed = [];

    public CsvLines(CsvStyle style)
    {
        _style = style;
        _options = new CsvReaderOptions
        {
            Separator = style.Delimiter,
            Quote = style.Quote,
            HasHeader = false,
            DetectSeparatorHint = false,
            AllowLineBreaksInQuotes = style.HasBreaksInCells,
            TrimWhitespace = true,
            TrimInsideQuotes = true,
            TrackLineNumbers = true,
            SkipEmptyLines = true,
            MaxRecordSize = MaxRowBytes,
            MalformedData = CsvMalformedDataHandling.Recover,
            OnMalformedRecord = found => _malformed[found.LineNumber] = found.Reason,
        };
    }

    /// <summary>The rows of a file, empty lines left out.</summary>
    /// <exception cref="FormatException">A row is longer than any row of data.</exception>
    public async IAsyncEnumerable<TableRow> ReadAsync(
        TextReader file, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var reader = CsvReader.Create(file, _options);
        while (await MoveNextAsync(reader, cancellationToken))
        {
            var row = RowOf(reader, 0);
            if (row.Problem.Length > 0 && _style.HasBreaksInCells && row.Text.Contains('\n', StringComparison.Ordinal))
            {
                foreach (var line in ReadApart(row.Text, row.Number))
                {
                    yield return line;
                }
            }
            else
            {
                yield return row;
            }
        }
    }

    // A quote that is not closed has made one row of several lines: each is read again on its own.
    private IEnumerable<TableRow> ReadApart(string text, long first)
    {
        var lines = new CsvLines(_style with { HasBreaksInCells = false });
        using var reader = CsvReader.Create(new StringReader(text), lines._options);
        while (reader.Read())
        {
            yield return lines.RowOf(reader, first - 1);
        }
    }

    private TableRow RowOf(CsvReader reader, long linesBefore)
    {
        var text = reader.Current.ToString();
        CsvMalformedReason? reason = _malformed.Remove(reader.LineNumber, out var found) ? found : null;
        return new TableRow(linesBefore + reader.LineNumber, text, reader.Current.ToArray(), ProblemOf(reason));
    }

    private static async ValueTask<bool> MoveNextAsync(CsvReader reader, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadAsync(cancellationToken);
        }
        catch (CsvFormatException exception)
        {
            throw new FormatException(
                $"line {reader.LineNumber + 1} or one soon after it has over {MaxRowBytes} bytes, or a quote that is not closed",
                exception);
        }
    }

    private static string ProblemOf(CsvMalformedReason? reason) => reason switch
    {
        CsvMalformedReason.LineBreakInQuotes or CsvMalformedReason.UnterminatedQuote =>
            "a quote is not closed: the line is cut off or malformed",
        null => "",
        _ => "a field has a quote in its middle",
    };
}
