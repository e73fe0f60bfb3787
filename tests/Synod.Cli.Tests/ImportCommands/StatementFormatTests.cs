using System.Text;
using System.Text.Json;
using MiniExcelLibs;

namespace Synod.Cli.Tests;

/// <summary>Statements that are no CSV files. Each has lines of two accounts, and what they must come to.</summary>
public sealed class StatementFormatTests : IDisposable
{
    private readonly Scratch _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_camt_053_statement_is_read_to_the_cent()
    {
        static string Entry(string id, string amount, string direction, string day, string status, string party, string text) => $"""
            <Ntry><NtryRef>{id}</NtryRef><Amt Ccy="EUR">{amount}</Amt><CdtDbtInd>{direction}</CdtDbtInd>{status}
              <BookgDt><Dt>{day}</Dt></BookgDt><ValDt><Dt>{day}</Dt></ValDt>
              <NtryDtls><TxDtls><RltdPties><Dbtr><Nm>{party}</Nm></Dbtr><Cdtr><Pty><Nm>{party}</Nm></Pty></Cdtr></RltdPties>
                <RmtInf><Ustrd>{text}</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>
            """;
        static string Statement(string account, params string[] entries) =>
            $"<Stmt><Id>1</Id><Acct><Id>{account}</Id><Ccy>EUR</Ccy></Acct>{string.Concat(entries)}</Stmt>";
        const string booked = "<Sts><Cd>BOOK</Cd></Sts>";
        var text = $"""
            <?xml version="1.0" encoding="UTF-8"?>
            <Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt><GrpHdr><MsgId>m</MsgId></GrpHdr>
            {Statement(
                "<IBAN>AT001</IBAN>",
                Entry("a", "1800.00", "CRDT", "2026-02-03", booked, "Employer", "Wages &amp; bonus"),
                Entry("b", "31.4", "DBIT", "2026-02-04", "<Sts>BOOK</Sts>", "Kiosk", "Lunch"),
                Entry("c", "9.99", "DBIT", "2026-02-05", "<Sts><Cd>PDNG</Cd></Sts>", "Shop", "not yet"))}
            {Statement("<Othr><Id>77</Id></Othr>", Entry("a", "1000", "CRDT", "2026-02-03", booked, "Ada", "Savings"))}
            </BkToCstmrStmt></Document>
            """;

        var report = await ImportAsync("camt.xml", Encoding.UTF8.GetBytes(text));

        Assert.Equal("bank:77 100000 EUR/2, bank:AT001 176860 EUR/2", BalancesOf(report));
        Assert.Equal(1, report.GetProperty("ignored").GetInt32());
        Assert.Equal("Wages & bonus", report.GetProperty("transactions")[0].GetProperty("metadata").GetProperty("text").GetString());
    }

    [Fact]
    public async Task An_MT940_statement_is_read_to_the_cent()
    {
        const string text = """
            :20:STARTUMS
            :25:12030000/0000202051
            :28C:00001/001
            :60F:C260202EUR1000,00
            :61:2602030203CR1800,00NTRFNONREF//B-1
            :86:166?00GUTSCHRIFT?20Wages?21 and bonus?31AT001?32Employer
            :61:2512310102DR31,4NMSCKIOSK
            Lunch
            :86:plain words
            of two lines
            :62F:C260204EUR2768,60
            -
            :20:STARTUMS
            :25:77
            :60F:C260202EUR0,00
            :61:260203RD1000,NTRFSAVE
            :62F:C260203EUR1000,00
            -
            """;

        var report = await ImportAsync("statement.sta", Encoding.ASCII.GetBytes(text.ReplaceLineEndings("\r\n")));

        Assert.Equal("bank:12030000/0000202051 176860 EUR/2, bank:77 100000 EUR/2", BalancesOf(report));
        var lines = report.GetProperty("transactions");
        Assert.Equal("Wages and bonus", lines[0].GetProperty("metadata").GetProperty("text").GetString());
        Assert.Equal("plain words of two lines", lines[1].GetProperty("metadata").GetProperty("text").GetString());
    }

    [Theory]
    [InlineData("OFXHEADER:100\nDATA:OFXSGML\nVERSION:102\nENCODING:USASCII\nCHARSET:1252\n\n", "")]
    [InlineData("<?xml version=\"1.0\"?><?OFX OFXHEADER=\"200\" VERSION=\"211\"?>", "</{0}>")]
    public async Task An_OFX_file_is_read_to_the_cent(string header, string end)
    {
        string Tag(string name, string value) => $"<{name}>{value}{end.Replace("{0}", name, StringComparison.Ordinal)}\n";
        string Transaction(string id, string amount, string name) =>
            $"<STMTTRN>\n{Tag("TRNTYPE", "OTHER")}{Tag("DTPOSTED", "20260203120000[-5:EST]")}{Tag("TRNAMT", amount)}"
            + $"{Tag("FITID", id)}{Tag("NAME", name)}</STMTTRN>\n";
        string Statement(string account, params string[] transactions) =>
            $"<STMTRS>\n{Tag("CURDEF", "USD")}<BANKACCTFROM>\n{Tag("ACCTID", account)}</BANKACCTFROM>\n<BANKTRANLIST>\n"
            + $"{string.Concat(transactions)}</BANKTRANLIST>\n</STMTRS>\n";
        var text = header + "<OFX>\n" + Statement("1", Transaction("a", "1800.00", "Employer"), Transaction("b", "-31.40", "Tom &amp; Co"))
            + Statement("2", Transaction("c", "1000", "Ada")) + "</OFX>\n";

        var report = await ImportAsync("statement.ofx", Encoding.ASCII.GetBytes(text));

        Assert.Equal("bank:1 176860 USD/2, bank:2 100000 USD/2", BalancesOf(report));
        Assert.Equal("Tom & Co", report.GetProperty("transactions")[1].GetProperty("metadata").GetProperty("name").GetString());
    }

    [Fact]
    public async Task A_workbook_is_read_to_the_cent()
    {
        static Dictionary<string, object?> Row(string account, DateTime day, object amount, string currency, string? text) =>
            new() { ["Account no"] = account, ["Date"] = day, ["Amount"] = amount, ["Currency"] = currency, ["Text"] = text };
        using var content = new MemoryStream();
        content.SaveAs(new Dictionary<string, object>
        {
            ["About"] = new[] { new Dictionary<string, object?> { ["Bank"] = "of Ada" } },
            ["Lines"] = new[]
            {
                Row("1", new DateTime(2026, 2, 3), 1800.1 + 0.2, "EUR", "Wages"),
                Row("1", new DateTime(2026, 2, 4, 9, 30, 0), -31.4, "EUR", null),
                Row("2", new DateTime(2026, 2, 5), 1000m, "USD", "Savings"),
            },
        });

        var report = await ImportAsync("statement.xlsx", content.ToArray(), "--positive", "in", "--accounts", "none");

        Assert.Equal("bank:EUR 176890 EUR/2, bank:USD 100000 USD/2", BalancesOf(report));
        Assert.DoesNotContain("sheet", report.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_further_sheet_with_lines_is_a_question()
    {
        static Dictionary<string, object?>[] Lines(object day) => [new() { ["Date"] = day, ["Amount"] = -31.4 }];
        using var content = new MemoryStream();
        content.SaveAs(new Dictionary<string, object>
        {
            ["March"] = Lines(new DateTime(2026, 3, 3)),
            ["April"] = Lines(new DateTime(2026, 4, 3)),
            ["May"] = Lines("3 May 2026"),
        });

        var report = await ImportAsync("statement.xlsx", content.ToArray(), "--asset", "EUR", "--skip", "March", "--skip", "May");
        var asked = await RunAsync("import", _directory["statement.xlsx"], "--suggest", _directory["map.json"], "--asset", "EUR");

        Assert.StartsWith(
            "2026-04-03", report.GetProperty("transactions")[0].GetProperty("effectiveAt").GetString(), StringComparison.Ordinal);
        Assert.Matches("Say --skip April.\nopen: .* Say --skip May.", asked.Out);
    }

    [Theory]
    [InlineData("<Document><BkToCstmrStmt><Stmt><Ntry>", "not well-formed")]
    [InlineData(":20:X\n:25:1\n:60F:C260202EUR1,00\n:61:tomorrow\n", "':61:tomorrow'")]
    [InlineData("PK\u0003\u0004", "cut off")]
    public async Task A_damaged_statement_is_called_damaged(string content, string reason)
    {
        await File.WriteAllBytesAsync(_directory["statement"], Encoding.Latin1.GetBytes(content));

        var run = await RunAsync("import", _directory["statement"], "--suggest", _directory["map.json"]);

        Assert.Equal(ExitCode.Usage, run.Code);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
    }

    private async Task<JsonElement> ImportAsync(string name, byte[] content, params string[] answers)
    {
        await File.WriteAllBytesAsync(_directory[name], content);
        var suggested = await RunAsync(["import", _directory[name], "--suggest", _directory["map.json"], "--yes", .. answers]);
        var run = await RunAsync("import", _directory[name], "--map", _directory["map.json"], "--dry-run", "--json");

        Assert.True(run.Code == ExitCode.Ok, suggested.Out + suggested.Error + run.Out + run.Error);
        return run.Json;
    }

    private static string BalancesOf(JsonElement report) => string.Join(", ", report.GetProperty("balances").EnumerateArray()
        .Select(b => $"{b.GetProperty("account").GetString()} {b.GetProperty("balance").GetString()} {b.GetProperty("asset").GetString()}")
        .Where(b => b.StartsWith("bank", StringComparison.Ordinal)));

    private static Task<CliRun> RunAsync(params string[] args) => CliRun.Of(args, CliRun.NoNetwork);
}
