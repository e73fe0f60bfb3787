using System.Security.Cryptography;
using System.Text;

namespace Synod.Import;

/// <summary>A mapping's settings for its file. Missing ones are found in the file itself.</summary>
/// <param name="Format">A format's name, as <see cref="FileKind"/> has them.</param>
/// <param name="Encoding">The encoding of text without a byte-order mark.</param>
/// <param name="Delimiter">The character between two fields; null to find it from the header.</param>
/// <param name="Quote">The character around a field that has a delimiter in it.</param>
/// <param name="Columns">The columns' names, for a file without a header; else null.</param>
/// <param name="IsNewestFirst">True if the newest line stands first.</param>
internal sealed record FileStyle(
    string Format, Encoding Encoding, char? Delimiter, char Quote, IReadOnlyList<string>? Columns, bool IsNewestFirst)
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
    /// <summary>How many bytes are looked at to find kind and encoding.</summary>
    public const int HeadBytes = 1 << 16;

    private static readonly char[] Delimiters = [',', ';', '\t', '|'];

    private readonly Stream _content;
    private readonly byte[] _head;
    private readonly (Encoding Encoding, int Bytes)? _mark;
    private OfxCorrections? _corrections;

    /// <summary>Looks at the beginning of a file.</summary>
    /// <param name="content">The file, which can seek.</param>
    /// <param name="cancellationToken">Stops all reading.</param>
    public StatementFile(Stream content, CancellationToken cancellationToken)
    {
        _content = content;
        Cancel = cancellationToken;
        _head = ReadAt(0);
        _mark = TextEncodings.OfMark(_head);
        Kind = FileKind.Of(_head, Open());
    }

    /// <summary>The file's kind.</summary>
    public FileKind Kind { get; }

    /// <summary>Stops all reading.</summary>
    public CancellationToken Cancel { get; }

    /// <summary>The id of its import: the first half of the SHA-256 of its bytes.</summary>
    public string Id => field ??= Convert.ToHexStringLower(SHA256.HashData(new BufferedStream(Open(), HeadBytes)), 0, 16);

    /// <summary>Its bytes from the beginning.</summary>
    public Stream Open() => new StreamView(_content, Cancel);

    /// <summary>The name of its encoding, and whether that is sure.</summary>
    public (string Name, bool IsSure) DetectEncoding()
    {
        if (_mark is not null || Kind.Format is "xlsx" or "camt.053")
        {
            return ((_mark?.Encoding ?? Encoding.UTF8).WebName, true);
        }

        // The first letter that is not ASCII may come late.
        var part = _head;
        var at = 0L;
        while (part.Length == HeadBytes && Ascii.IsValid(part) && !part.Contains((byte)0))
        {
            part = ReadAt(at += HeadBytes);
        }

        return (TextEncodings.Detect(part, out var isSure), isSure);
    }

    /// <summary>A warning if its text is UTF-8 and the mapping names another encoding; otherwise null.</summary>
    public string? WarningOf(Encoding declared) =>
        _mark is null && Kind == FileKind.Csv && declared is not UTF8Encoding && TextEncodings.IsPlainlyUtf8(_head)
            ? $"the text is UTF-8, and the mapping reads it as {declared.WebName}: letters with accents come out wrong"
            : null;

    /// <summary>The possible ways to read it as a table, the likeliest first.</summary>
    /// <exception cref="FormatException">It is of another format than the mapping's.</exception>
    public IReadOnlyList<TableReading> Readings(FileStyle style)
    {
        if (Kind.Format != style.Format)
        {
            throw new FormatException(
                $"this is {Kind.Name}, and the mapping is for {FileKind.Readable.Single(k => k.Format == style.Format).Name}");
        }

        var encoding = _mark?.Encoding ?? style.Encoding;
        return style.Format switch
        {
            "csv" =>
            [
                .. DelimitersOf(style, encoding)
                    .Select(delimiter => OfText(new CsvStyle(delimiter, style.Quote, encoding, HasBreaksInCells: true))),
            ],
            "xlsx" => [.. SheetRows.Sheets(Open()).Select(OfSheet)],
            _ => [new(null, () => StatementLine.ToTable(Lines(style)).ToAsyncEnumerable())],
        };
    }

    /// <summary>The lines of camt, MT940 or OFX, with balances. A closing balance ends a statement. Other formats have none.</summary>
    /// <param name="unread">Gets the other records that have an amount; null if they are not wanted.</param>
    public IEnumerable<StatementLine> Lines(FileStyle style, UnreadRecords? unread = null) => style.Format switch
    {
        "camt.053" => CamtStatement.Read(Open(), unread),
        "mt940" => SwiftStatement.Read(Text(style.Encoding), unread),
        "ofx" => ReadOfx(style.Encoding, unread),
        _ => [],
    };

    private char[] DelimitersOf(FileStyle style, Encoding encoding)
    {
        // Excel writes a first line "sep=;" for itself.
        var first = encoding.GetString(_head.AsSpan(_mark?.Bytes ?? 0, Math.Min(32, _head.Length - (_mark?.Bytes ?? 0)))).Trim('"');
        char? named = first.StartsWith("sep=", StringComparison.OrdinalIgnoreCase) && first.Length > 4 ? first[4] : style.Delimiter;
        return named is { } delimiter ? [delimiter] : Delimiters;
    }

    private TableReading OfText(CsvStyle style) => new(
        style.Delimiter, () => new CsvLines(style).ReadAsync(new StreamView(_content, Cancel) { Position = _mark?.Bytes ?? 0 }, Cancel));

    private TableReading OfSheet(string name) =>
        new(null, () => SheetRows.Read(Open(), name, Cancel).ToAsyncEnumerable()) { Sheet = name };

    private IEnumerable<StatementLine> ReadOfx(Encoding encoding, UnreadRecords? unread) => OfxStatement.Read(Text(encoding), unread)
        .Select((_corrections ??= new OfxCorrections(() => OfxStatement.Read(Text(encoding), unread: null))).Apply);

    private StreamReader Text(Encoding encoding) => new(Open(), encoding, detectEncodingFromByteOrderMarks: true, HeadBytes);

    private byte[] ReadAt(long position)
    {
        var bytes = new byte[HeadBytes];
        _content.Position = position;
        return bytes[.._content.ReadAtLeast(bytes, HeadBytes, throwOnEndOfStream: false)];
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
