using System.Security.Cryptography;
using System.Text;

namespace Synod.Import;

/// <summary>A mapping's settings for its file. Missing ones are found in the file itself.</summary>
/// <param name="Format">A format's name, as <see cref="FileKind"/> has them.</param>
/// <param name="Encoding">The encoding of text without a byte-order mark; null for the one that the file declares, or UTF-8.</param>
/// <param name="Delimiter">The character between two fields; null to find it from the header.</param>
/// <param name="Quote">The character around a field that has a delimiter in it.</param>
/// <param name="Columns">The columns' names, for a file without a header; else null.</param>
/// <param name="IsNewestFirst">True if the newest line stands first.</param>
internal sealed record FileStyle(
    string Format, Encoding? Encoding, char? Delimiter, char Quote, IReadOnlyList<string>? Columns, bool IsNewestFirst)
{
    /// <summary>The columns in which an empty cell has the value above it.</summary>
    public IReadOnlyList<string> Repeat { get; init; } = [];

    /// <summary>True if cells beyond the header go on with the text of the last column.</summary>
    public bool JoinsExtraCells { get; init; }
}

/// <summary>One way to read a file as a table: a sheet of a workbook, or a delimiter between fields.</summary>
/// <param name="Delimiter">The delimiter, of a CSV file.</param>
/// <param name="Read">Reads the table from its beginning, also while another reading is under way.</param>
internal sealed record TableReading(char? Delimiter, Func<IAsyncEnumerable<TableRow>> Read)
{
    /// <summary>The name of the sheet, of a workbook.</summary>
    public string? Sheet { get; init; }
}

/// <summary>A file as a bank or a spreadsheet wrote it, which can be read more than once.</summary>
internal sealed class StatementFile
{
    // How many bytes are looked at to find its kind.
    private const int HeadBytes = 1 << 16;

    // A noncharacter, so no text has it.
    private const char Invalid = '\uFFFF';

    private static readonly char[] Delimiters = [',', ';', '\t', '|'];

    private readonly Stream _content;
    private readonly Encoding? _declared;
    private Encoding? _checked;
    private OfxCorrections? _corrections;

    /// <summary>Looks at the beginning of a file.</summary>
    /// <param name="content">The file, which can seek.</param>
    /// <param name="cancellationToken">Stops all reading.</param>
    public StatementFile(Stream content, CancellationToken cancellationToken)
    {
        _content = content;
        Cancel = cancellationToken;
        var bytes = new byte[HeadBytes];
        bytes = bytes[..Open().ReadAtLeast(bytes, HeadBytes, throwOnEndOfStream: false)];
        Mark = TextEncodings.OfMark(bytes);
        var head = (Mark?.Replacing(Invalid) ?? Encoding.Latin1).GetString(bytes);
        Kind = FileKind.Of(bytes, head, Open());
        _declared = Kind == FileKind.Ofx ? OfxHeader.EncodingOf(head) : null;
    }

    private enum Decoded
    {
        Invalid,
        OnlyAscii,
        BeyondAscii,
    }

    /// <summary>The file's kind.</summary>
    public FileKind Kind { get; }

    /// <summary>The encoding of its byte-order mark; null if it has none.</summary>
    public Encoding? Mark { get; }

    /// <summary>The name of the encoding that the user gives for this file, which overrides a mapping's; null for none.</summary>
    public string? NamedEncoding { get; init; }

    /// <summary>Stops all reading.</summary>
    public CancellationToken Cancel { get; }

    /// <summary>The id of its import: the first half of the SHA-256 of its bytes.</summary>
    public string Id => field ??= Convert.ToHexStringLower(SHA256.HashData(new BufferedStream(Open(), HeadBytes)), 0, 16);

    /// <summary>Its bytes from the beginning.</summary>
    public Stream Open() => new StreamView(_content, Cancel);

    /// <summary>Its text from the beginning. All of it is decoded once in advance, so that no import stops halfway.</summary>
    /// <exception cref="EncodingException">It has bytes that are invalid in its encoding, or would be garbled by it.</exception>
    public TextReader Text(FileStyle style)
    {
        var certain = Mark ?? (NamedEncoding is null ? null : TextEncodings.Of(NamedEncoding));
        var encoding = certain ?? style.Encoding ?? _declared ?? TextEncodings.Utf8;
        if (encoding.Equals(_checked))
        {
            return ReaderOf(encoding);
        }

        // A code page decodes UTF-8 without an error, but its own letters are hardly ever valid UTF-8.
        if (certain is null && encoding is not UTF8Encoding && Decode(TextEncodings.Utf8) == Decoded.BeyondAscii)
        {
            throw new EncodingException($"the file looks like UTF-8, and reading it as {encoding.WebName} would garble its texts", "utf-8");
        }

        if (Decode(encoding) == Decoded.Invalid)
        {
            throw new EncodingException($"line {FirstInvalidLine(encoding)} is not valid {encoding.WebName}", "windows-1252");
        }

        _checked = encoding;
        return ReaderOf(encoding);
    }

    /// <summary>The possible ways to read it as a table, the likeliest first.</summary>
    /// <exception cref="FormatException">It is of another format or encoding than the mapping's.</exception>
    public IReadOnlyList<TableReading> Readings(FileStyle style)
    {
        if (Kind.Format != style.Format)
        {
            throw new FormatException(
                $"this is {Kind.Name}, and the mapping is for {FileKind.Readable.Single(k => k.Format == style.Format).Name}");
        }

        return style.Format switch
        {
            "csv" => [.. DelimitersOf(style).Select(delimiter => OfText(style, delimiter))],
            "xlsx" => [.. SheetRows.Sheets(Open()).Select(OfSheet)],
            _ => [new(null, () => StatementLine.ToTable(Lines(style)).ToAsyncEnumerable())],
        };
    }

    /// <summary>The lines of camt, MT940 or OFX, with balances. A closing balance ends a statement. Other formats have none.</summary>
    /// <param name="unread">Gets the other records that have an amount; null if they are not wanted.</param>
    public IEnumerable<StatementLine> Lines(FileStyle style, UnreadRecords? unread = null) => style.Format switch
    {
        "camt.053" => CamtStatement.Read(Open(), unread),
        "mt940" => SwiftStatement.Read(Text(style), unread),
        "ofx" => ReadOfx(style, unread),
        _ => [],
    };

    private char[] DelimitersOf(FileStyle style)
    {
        // Excel writes a first line "sep=;" for itself.
        using var text = Text(style);
        var start = new char[32];
        var first = new string(start, 0, text.ReadBlock(start)).Trim('"');
        if (first.StartsWith("sep=", StringComparison.OrdinalIgnoreCase) && first.Length > 4 && CsvStyle.AreMarks(first[4], style.Quote))
        {
            return [first[4]];
        }

        return style.Delimiter is { } delimiter ? [delimiter] : [.. Delimiters.Where(usual => usual != style.Quote)];
    }

    private TableReading OfText(FileStyle style, char delimiter) => new(
        delimiter, () => new CsvLines(new CsvStyle(delimiter, style.Quote, HasBreaksInCells: true)).ReadAsync(Text(style), Cancel));

    private TableReading OfSheet(string name) =>
        new(null, () => SheetRows.Read(Open(), name, Cancel).ToAsyncEnumerable()) { Sheet = name };

    private IEnumerable<StatementLine> ReadOfx(FileStyle style, UnreadRecords? unread) => OfxStatement.Read(Text(style), unread)
        .Select((_corrections ??= new OfxCorrections(() => OfxStatement.Read(Text(style), unread: null))).Apply);

    // It skips the encoding's own byte-order mark. Its detection of marks would switch to a decoder that does not throw.
    private StreamReader ReaderOf(Encoding encoding) => new(Open(), encoding, detectEncodingFromByteOrderMarks: false, HeadBytes);

    private Decoded Decode(Encoding encoding)
    {
        using var text = ReaderOf(encoding);
        var buffer = new char[HeadBytes];
        var isAscii = true;
        try
        {
            for (int read; (read = text.Read(buffer)) > 0;)
            {
                isAscii &= Ascii.IsValid(buffer.AsSpan(0, read));
            }
        }
        catch (DecoderFallbackException)
        {
            return Decoded.Invalid;
        }

        return isAscii ? Decoded.OnlyAscii : Decoded.BeyondAscii;
    }

    // The decoder's exception has only a position in a buffer.
    private long FirstInvalidLine(Encoding encoding)
    {
        using var text = ReaderOf(encoding.Replacing(Invalid));
        var line = 1L;
        while (text.Read() is var next and not (-1 or Invalid))
        {
            if (next == '\n' || (next == '\r' && text.Peek() != '\n'))
            {
                line++;
            }
        }

        return line;
    }
}

/// <summary>One row of a table, from whatever kind of file.</summary>
/// <param name="Number">The line of the file where it begins, or its number in a sheet, from 1.</param>
/// <param name="Text">The row as it stands there.</param>
/// <param name="Fields">Its fields without the spaces around them.</param>
/// <param name="Problem">The fault of the row's syntax; empty for none.</param>
internal sealed record TableRow(long Number, string Text, string[] Fields, string Problem)
{
    /// <summary>Why the file's format says that the line moves no money; empty if it does not say so.</summary>
    public string LeftOut { get; init; } = "";

    /// <summary>True if the line that is left out once counted, so that an earlier file may have brought it.</summary>
    public bool IsWithdrawn { get; init; }

    /// <summary>The payer's and payee's references in camt, MT940 and OFX. They are not columns, so ids do not depend on them.</summary>
    public string[] References { get; init; } = [];

    /// <summary>Further texts that may name a posting, and that are not shown. They keep the line breaks of the file.</summary>
    public string[] Details { get; init; } = [];

    /// <summary>True if no field has a text: a line of bare separators, as spreadsheets write empty rows.</summary>
    public bool IsBlank => Problem.Length == 0 && Array.TrueForAll(Fields, string.IsNullOrWhiteSpace);
}
