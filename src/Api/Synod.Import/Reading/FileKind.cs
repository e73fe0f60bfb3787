using System.IO.Compression;
using System.Text.RegularExpressions;

namespace Synod.Import;

/// <summary>The kind of a file, by its first bytes. Its name does not count.</summary>
/// <param name="Format">The format's name in a mapping; null for a file that is not a table.</param>
/// <param name="Name">The kind's name for people.</param>
internal sealed partial record FileKind(string? Format, string Name)
{
    public static readonly FileKind Csv = new("csv", "a table of text");
    public static readonly FileKind Sheet = new("xlsx", "an Excel workbook");
    public static readonly FileKind Camt = new("camt.053", "a camt.053 statement");
    public static readonly FileKind Swift = new("mt940", "an MT940 statement");
    public static readonly FileKind Ofx = new("ofx", "an OFX file");

    /// <summary>The kinds that can be imported.</summary>
    public static readonly IReadOnlyList<FileKind> Readable = [Csv, Sheet, Camt, Swift, Ofx];

    // Real sheets compress by a factor of 10 to 20. A large workbook with a far higher factor is refused.
    private const long LargeBytes = 1L << 30;
    private const int MaxShrinking = 100;

    /// <summary>How many bytes a workbook has when it is unpacked; 0 for other files. No part is unpacked beyond its stated size.</summary>
    public double UnpackedBytes { get; private init; }

    /// <summary>Recognises the kind of a file.</summary>
    /// <param name="head">Its first bytes.</param>
    /// <param name="text">The same bytes as text, of which only ASCII counts.</param>
    /// <param name="content">The whole file, which can seek.</param>
    public static FileKind Of(ReadOnlySpan<byte> head, string text, Stream content) => head switch
    {
        [0x50, 0x4B, 0x03, 0x04, ..] => OfArchive(content),
        [0xD0, 0xCF, 0x11, 0xE0, ..] => Sheet,
        [0x1F, 0x8B, ..] => new(null, "a gzip archive"),
        [0x89, 0x50, 0x4E, 0x47, ..] or [0xFF, 0xD8, 0xFF, ..] => new(null, "a picture"),
        [0x25, 0x50, 0x44, 0x46, ..] => new(null, "a PDF"),
        _ => OfText(text.TrimStart('\uFEFF', ' ', '\t', '\r', '\n')),
    };

    private static FileKind OfArchive(Stream content)
    {
        try
        {
            using var archive = new ZipArchive(content, ZipArchiveMode.Read, leaveOpen: true);
            var unpacked = archive.Entries.Sum(entry => (double)(ulong)entry.Length);
            return unpacked > LargeBytes && unpacked > content.Length * MaxShrinking
                    ? new(null, $"an archive that unpacks to {(unpacked / LargeBytes).Grouped()} GiB") { UnpackedBytes = unpacked }
                : archive.Entries.Any(e => e.FullName.StartsWith("xl/", StringComparison.Ordinal)) ? Sheet with { UnpackedBytes = unpacked }
                : archive.GetEntry("content.xml") is not null ? new(null, "an OpenDocument file: save it as xlsx or CSV")
                : new(null, "a ZIP archive: unpack it first");
        }
        catch (InvalidDataException)
        {
            return new(null, "a ZIP archive or a workbook that is cut off");
        }
    }

    private static FileKind OfText(string text)
    {
        bool Begins(string with) => text.StartsWith(with, StringComparison.OrdinalIgnoreCase);
        bool Has(string part) => text.Contains(part, StringComparison.OrdinalIgnoreCase);
        return Begins("OFXHEADER") || (Begins("<") && Has("<OFX>")) ? Ofx
            : Begins("{1:") || Begins(":20:") || (Has("\n:20:") && Has("\n:25:")) || SwiftFields().IsMatch(text) ? Swift
            : Begins("<") && (Has("BkToCstmrStmt") || Has("BkToCstmrAcctRpt") || Has("BkToCstmrDbtCdtNtfctn")) ? Camt
            : Begins("<!doctype html") || Begins("<html") || (Begins("<") && Has("<table")) ? new(null, "a web page")
            : Begins("<?xml") ? new(null, "an XML file, but not a camt.053 statement, camt.052 report or camt.054 notification")
            : Begins("{\\rtf") ? new(null, "an RTF document")
            : Begins("{\"") || Begins("{\n") || Begins("{\r") || Begins("[{") || Begins("[\n") ? new(null, "a JSON file")
            : Begins("!Type:") || Begins("!Account") ? new(null, "a QIF file")
            : Csv;
    }

    [GeneratedRegex(@"(^|[\r\n]|@@) *:(60[FM]?:[CD]\d{6}|61:\d{6,10}R?[CD])")]
    private static partial Regex SwiftFields();
}
