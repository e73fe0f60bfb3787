namespace Synod.Import.Tests;

/// <summary>A file is read as its mark, the user or its header says, and otherwise as UTF-8.</summary>
public class EncodingTests
{
    private const string Name = "Café €5";
    private const string Table = $"Date,Text,Amount\n2026-03-02,{Name},-4.00\n";
    private const string Western = "OFXHEADER:100\r\nENCODING:USASCII\r\nCHARSET:1252\r\n\r\n";

    [Theory]
    [InlineData("utf-8", false, "")]
    [InlineData("utf-8", true, "")]
    [InlineData("utf-16", true, "")]
    [InlineData("utf-16BE", true, "")]
    [InlineData("utf-32", true, "")]
    [InlineData("utf-8", true, "--encoding windows-1252")]
    [InlineData("utf-16", false, "--encoding utf-16")]
    [InlineData("windows-1252", false, "--encoding windows-1252")]
    [InlineData("gb18030", false, "--encoding gb18030")]
    public async Task Texts_come_out_as_they_were_written(string encoding, bool hasMark, string answers)
    {
        byte[] content = [.. hasMark ? TextEncodings.Of(encoding)!.GetPreamble() : [], .. BytesOf(Table, encoding)];

        Assert.Equal(Name, await NameAsync(await MapOfAsync(content, answers), content));
    }

    [Theory]
    [InlineData("utf-8", "\n", "E92C")]
    [InlineData("utf-8", "\r\n", "E92C")]
    [InlineData("utf-8", "\r", "E92C")]
    [InlineData("utf-8", "\n", "C3")]
    [InlineData("utf-16", "\n", "00D82C00")]
    [InlineData("big5", "\n", "812C")]
    public async Task An_invalid_byte_far_down_is_found_before_the_first_line_is_read(string encoding, string end, string invalid)
    {
        var lines = ("Date,Text,Amount\n" + string.Concat(Enumerable.Repeat("2026-03-02,Tea,-4.00\n", 4_000))).ReplaceLineEndings(end);
        var good = BytesOf(lines, encoding);
        var map = await MapOfAsync(good, "--encoding " + encoding);
        using var scratch = new ScratchFiles(Path.GetTempPath(), "", CancellationToken.None);
        using var content = new MemoryStream([.. TextEncodings.Of(encoding)!.GetPreamble(), .. good, .. Convert.FromHexString(invalid)]);

        var refusal = await Assert.ThrowsAsync<EncodingException>(
            () => MappedFile.OpenAsync(map, new StatementFile(content, CancellationToken.None), scratch));

        Assert.StartsWith($"line 4002 is not valid {encoding}.", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Western, "windows-1252")]
    [InlineData("OFXHEADER:100\nENCODING:USASCII\nCHARSET:8859-15\n\n", "iso-8859-15")]
    [InlineData("OFXHEADER:100\nENCODING:USASCII\nCHARSET:NONE\n\n", "utf-8")]
    [InlineData("OFXHEADER:100\nENCODING:UTF-8\nCHARSET:1252\n\n", "utf-8")]
    [InlineData("<?xml version=\"1.0\" encoding=\"windows-1252\"?><?OFX OFXHEADER=\"200\"?>", "windows-1252")]
    [InlineData("<?xml version=\"1.0\"?><?OFX OFXHEADER=\"200\"?>", "utf-8")]
    public async Task Each_OFX_file_is_read_as_it_declares(string header, string encoding)
    {
        var map = await MapOfAsync(OfxOf(Western, "windows-1252"), "");

        Assert.Equal(Name, await NameAsync(map, OfxOf(header, encoding)));
    }

    [Fact]
    public async Task A_mapping_that_names_an_encoding_wins_over_a_wrong_header()
    {
        var content = OfxOf(Western, "utf-8");

        Assert.Equal(Name, await NameAsync(await MapOfAsync(content, "--encoding utf-8"), content));
    }

    [Fact]
    public async Task An_OFX_file_in_UTF_8_that_declares_a_code_page_is_refused() =>
        await Assert.ThrowsAsync<EncodingException>(() => MapOfAsync(OfxOf(Western, "utf-8"), ""));

    [Fact]
    public async Task A_mapping_for_a_code_page_reads_a_file_without_accents()
    {
        var map = await MapOfAsync(BytesOf(Table, "windows-1252"), "--encoding windows-1252");

        Assert.Equal("Cafe", await NameAsync(map, BytesOf(Table.Replace(Name, "Cafe", StringComparison.Ordinal), "utf-8")));
    }

    [Fact]
    public async Task XML_is_read_as_it_declares()
    {
        var content = BytesOf(
            $"""
            <?xml version="1.0" encoding="windows-1252"?>
            <Document><BkToCstmrStmt><Stmt><Ntry><Amt Ccy="EUR">4.00</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts>
            <BookgDt><Dt>2026-03-02</Dt></BookgDt><AddtlNtryInf>{Name}</AddtlNtryInf></Ntry></Stmt></BkToCstmrStmt></Document>
            """,
            "windows-1252");

        Assert.Equal(Name, await NameAsync(await MapOfAsync(content, ""), content));
    }

    private static byte[] BytesOf(string text, string encoding) => TextEncodings.Of(encoding)!.GetBytes(text);

    private static byte[] OfxOf(string header, string encoding) => BytesOf(
        $"{header}<OFX><STMTRS><CURDEF>EUR<STMTTRN><DTPOSTED>20260302<TRNAMT>-4.00<FITID>a<NAME>{Name}</STMTTRN></STMTRS></OFX>", encoding);

    private static async Task<ImportMap> MapOfAsync(byte[] content, string answers) =>
        ImportMap.Parse(MapText.Write(await Downloads.SuggestAsync(content, "--asset EUR/2 " + answers)));

    private static async Task<string> NameAsync(ImportMap map, byte[] content) =>
        Assert.Single(await Maps.ReadAsync(map, content)).Texts.Single(text => text.StartsWith("Caf", StringComparison.Ordinal));
}
