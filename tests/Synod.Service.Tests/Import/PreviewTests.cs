using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Synod.Server.Previews.Tests;

/// <summary>The preview of a bank's file, asked of a real server.</summary>
public sealed class PreviewTests : IAsyncLifetime, IDisposable
{
    private const string Route = "/v1/ledgers/home/imports/preview";
    private const string Card = "Date,Text,Amount (EUR)\n2026-03-02,Garage,70.00\n2026-03-03,Bäcker <b>,5.00\n";

    private readonly Scratch _directory = new();
    private readonly HttpClient _http = new();
    private SynodServer _server = null!;

    public async Task InitializeAsync()
    {
        var options = new ServerOptions(_directory["data"], "http://127.0.0.1:0");
        _server = await SynodServer.StartAsync(options, TextWriter.Null, CancellationToken.None);
        _http.BaseAddress = new Uri(_server.Addresses.Single());
        (await _http.PutAsync("/v1/ledgers/home", null)).EnsureSuccessStatusCode();
    }

    public async Task DisposeAsync() => await _server.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("Date,Text,Amount (EUR),Status\n2026-03-02,Tea,-4.00,OK\n2026-03-03,Bus,x,OK\n2026-03-04,Shop,-1.00,Failed\n")]
    [InlineData("Date,Journal,Account,Debit (EUR),Credit (EUR)\n2026-03-02,1,Bank,9.00,\n2026-03-02,1,Sales,,9.00\n")]
    [InlineData(":20:X\n:25:1\n:60F:C260202EUR1,00\n:61:2602030203CR9,90NTRFNONREF\n:86:Zinsen für März\n:62F:C260203EUR10,90\n")]
    public async Task It_says_what_a_dry_run_says_and_writes_nothing(string text)
    {
        var (file, map) = (_directory.Write("statement", text), _directory["map.json"]);
        await CliRun.Of(["import", file, "--suggest", map, "--yes"], CliRun.NoNetwork);
        var dryRun = JsonNode.Parse((await CliRun.Of(["import", file, "--map", map, "--dry-run", "--json"], CliRun.NoNetwork)).Out)!;
        var mapping = await File.ReadAllTextAsync(map);

        // A dry run does not read the ledger.
        var alone = ("compare", "false");
        foreach (var preview in (JsonNode[])[await PreviewAsync(text, alone), await PreviewAsync(text, alone, ("mapping", mapping))])
        {
            Assert.Equal(mapping, (string?)preview["mapping"]);
            Assert.All(
                (string[])["new", "refused", "ignored", "refusedLines", "ignoredLines", "transactions", "balances", "checks"],
                field => Assert.Equal(dryRun[field]!.ToJsonString(), preview[field]!.ToJsonString()));
        }

        Assert.Equal(0, (int)(await _http.GetFromJsonAsync<JsonNode>("/v1/ledgers/home"))!["heads"]![0]!["accounts"]!);
    }

    [Fact]
    public async Task All_transactions_come_and_can_be_sent_by_the_routes_that_exist()
    {
        var text = "Date,Text,Amount (EUR)\n" + string.Concat(Enumerable.Repeat("2026-03-02,Tea,-4.00\n", 1_500));
        var preview = await PreviewAsync(text);
        var transactions = preview["transactions"]!.AsArray();
        Assert.All(transactions, transaction =>
            Assert.True(transaction!.AsObject().Remove("line") && transaction.AsObject().Remove("asset")));

        Assert.Equal(HttpStatusCode.Created, (await _http.PostAsJsonAsync("/v1/ledgers/home/accounts", preview["accounts"])).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await _http.PostAsJsonAsync("/v1/ledgers/home/transactions", transactions)).StatusCode);

        var (file, map) = (_directory.Write("statement", text), _directory.Write("map.json", (string)preview["mapping"]!));
        var again = await CliRun.Of(["import", file, "--map", map, "--ledger", "home", "--server", _server.Addresses.Single()]);
        Assert.StartsWith("0 new, 1,500 already there, 0 refused", again.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_mapping_gives_no_transactions_until_it_is_confirmed()
    {
        var file = Encoding.UTF8.GetBytes(Card);
        var open = await SendAsync(HttpStatusCode.OK, Route, Form(file, ("positive", "out")));
        var again = await SendAsync(HttpStatusCode.OK, Route, Form(file, ("mapping", (string)open["mapping"]!)));
        var proved = await SendAsync(HttpStatusCode.OK, Route, Form(file, ("positive", "out"), ("net-change", "-75.00")));

        Assert.All([open, again], preview => Assert.Empty(preview["transactions"]!.AsArray()));
        Assert.All([open, again], preview =>
            Assert.Equal("net change of bank: -75.00 EUR", (string?)preview["questions"]![0]!["summary"]!.AsArray()[^1]));
        Assert.NotEmpty(proved["transactions"]!.AsArray());
    }

    [Fact]
    public async Task It_compares_the_lines_and_the_balance_with_the_ledger_unless_it_is_told_not_to()
    {
        const string File = "Date,Text,Amount (EUR),Balance\n2026-03-02,Tea,-4.00,96.00\n2026-03-03,Bus,-2.00,94.00\n";
        var first = await PreviewAsync(File);
        (await _http.PostAsJsonAsync("/v1/ledgers/home/accounts", first["accounts"])).EnsureSuccessStatusCode();
        var payment = JsonNode.Parse("""
            {"id": "tea", "effectiveAt": "2026-03-01", "transfers": [{"debit": "expenses", "credit": "bank", "amount": "400"}]}
            """);
        (await _http.PostAsJsonAsync("/v1/ledgers/home/transactions", payment)).EnsureSuccessStatusCode();

        var check = first["checks"]![0]!;
        Assert.Equal((null, "9400", "-600"), ((string?)check["checkedBy"], (string?)check["bankBalance"], (string?)check["ledgerBalance"]));
        Assert.Equal("similar-transaction", (string?)(await PreviewAsync(File))["refusedLines"]![0]!["problem"]);
        Assert.Equal(2, (int)(await PreviewAsync(File, ("compare", "false")))["new"]!);
    }

    [Fact]
    public async Task Only_lines_that_debit_a_limited_account_have_pastLimits()
    {
        const string File = "Date,Text,Amount (EUR)\n2026-03-02,Tea,-4.00\n2026-03-03,Pay,9.00\n";
        var account = JsonNode.Parse("""
            {"id": "expenses", "asset": "EUR/2", "normalSide": "debit", "overdraft": "unlimited"}
            """);
        var limit = JsonNode.Parse("""{"debitLimits": [{"per": "day", "amount": "100", "capsIncoming": true}]}""");
        (await _http.PostAsJsonAsync("/v1/ledgers/home/accounts", account)).EnsureSuccessStatusCode();
        (await _http.PatchAsJsonAsync("/v1/ledgers/home/accounts/expenses", limit)).EnsureSuccessStatusCode();

        var transactions = (await PreviewAsync(File))["transactions"]!.AsArray();

        Assert.Equal([true, null], transactions.Select(transaction => (bool?)transaction!["pastLimits"]));
    }

    [Theory]
    [InlineData(Card)]
    [InlineData("Date,Text,Amount\n01/02/2026 10:00 IST,Tea,-4.00\n")]
    [InlineData("Date,Text,Amount (EUR)\n2026-03-02,Tea,-4.00\n")]
    [InlineData("Date,Amount (EUR),Balance\n2026-03-02,-4.00,1.00\n2026-03-03,-4.00,1.00\n2026-03-04,-4.00,1.00\n")]
    public async Task Questions_name_no_option_of_the_CLI(string text)
    {
        var questions = (await SendAsync(HttpStatusCode.OK, Route, Form(Encoding.UTF8.GetBytes(text))))["questions"]!.AsArray();

        Assert.NotEmpty(questions);
        Assert.All(questions, question => Assert.DoesNotContain("--", (string?)question!["text"], StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_question_comes_with_its_readings_and_is_answered_by_a_part()
    {
        var open = await PreviewAsync(Card);
        var reading = open["questions"]![0]!["readings"]![1]!;
        var answered = await PreviewAsync(Card, ((string)reading["option"]!, (string)reading["value"]!), ("dates", ""));

        Assert.Empty(open["transactions"]!.AsArray());
        Assert.Equal("line 2 takes 70.00 EUR out of bank", (string?)reading["outcome"]);
        Assert.Equal("-7500", (string?)answered["balances"]![0]!["balance"]);
    }

    [Theory]
    [InlineData("%PDF-1.7", "dates", "dmy", "file", "a PDF")]
    [InlineData("", "dates", "dmy", "file", "no line")]
    [InlineData(Card, "mapping", "{", "mapping", "cannot be used")]
    [InlineData(Card, "positive", "up", "positive", "in or out")]
    [InlineData(Card, "colour", "red", "colour", "Unknown part")]
    [InlineData(Card, "file", Card, "file", "twice")]
    public async Task A_wrong_part_is_named(string text, string part, string value, string path, string reason)
    {
        var error = (await SendAsync(HttpStatusCode.BadRequest, Route, Form(Encoding.UTF8.GetBytes(text), (part, value))))["errors"]![0]!;

        Assert.Equal(path, (string?)error["path"]);
        Assert.Contains(reason, (string?)error["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_in_a_code_page_needs_the_part_encoding_with_or_without_a_mapping()
    {
        var file = Encoding.Latin1.GetBytes(Card);
        (string, string)[] ways = [("positive", "out"), ("mapping", (string)(await PreviewAsync(Card, ("positive", "out")))["mapping"]!)];
        foreach (var way in ways)
        {
            var error = (await SendAsync(HttpStatusCode.BadRequest, Route, Form(file, way)))["errors"]![0]!;
            var preview = await SendAsync(HttpStatusCode.OK, Route, Form(file, way, ("encoding", "windows-1252"), ("yes", "true")));

            Assert.Equal("encoding", (string?)error["path"]);
            Assert.Equal("Line 3 is not valid utf-8. Name the file's encoding, such as windows-1252.", (string?)error["message"]);
            Assert.Equal("Bäcker <b>", (string?)preview["transactions"]![1]!["metadata"]!["Text"]);
        }
    }

    [Fact]
    public async Task Other_ledgers_types_and_broken_forms_are_refused()
    {
        var cut = new StringContent("--x\r\nContent-Disposition: form-data; name=file\r\n\r\nDate");
        cut.Headers.ContentType = new("multipart/form-data") { Parameters = { new("boundary", "x") } };

        await SendAsync(HttpStatusCode.NotFound, "/v1/ledgers/none/imports/preview", Form([1]));
        await SendAsync(HttpStatusCode.UnsupportedMediaType, Route, new StringContent(Card));
        await SendAsync(HttpStatusCode.BadRequest, Route, cut);
    }

    [Fact]
    public async Task A_file_that_is_too_large_packed_or_unpacked_is_refused()
    {
        using var packed = new MemoryStream();
        using (var archive = new ZipArchive(packed, ZipArchiveMode.Create))
        {
            using var sheet = archive.CreateEntry("xl/worksheets/sheet1.xml", CompressionLevel.Fastest).Open();
            sheet.Write(new byte[65 << 20]);
        }

        var large = await SendAsync(HttpStatusCode.RequestEntityTooLarge, Route, Form(new byte[(16 << 20) + 1]));
        var unpacked = await SendAsync(HttpStatusCode.RequestEntityTooLarge, Route, Form(packed.ToArray()));

        Assert.Contains("16 MiB", (string?)large["detail"], StringComparison.Ordinal);
        Assert.Contains("unpacks to 65 MiB", (string?)unpacked["detail"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("XFE1")]
    [InlineData("ZZZZZZ1")]
    public async Task A_workbook_with_a_cell_past_the_last_column_of_Excel_is_refused(string cell)
    {
        const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
        Dictionary<string, string> parts = new()
        {
            ["xl/workbook.xml"] = $"""
                <workbook xmlns="{Main}" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">
                <sheets><sheet name="Bank" sheetId="1" r:id="a"/></sheets></workbook>
                """,
            ["xl/_rels/workbook.xml.rels"] = """
                <Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
                <Relationship Id="a" Type="sheet" Target="bank.xml"/></Relationships>
                """,
            ["xl/bank.xml"] = $"""<worksheet xmlns="{Main}"><sheetData><row><c r="{cell}"><v>1</v></c></row></sheetData></worksheet>""",
        };
        using var workbook = new MemoryStream();
        using (var archive = new ZipArchive(workbook, ZipArchiveMode.Create))
        {
            foreach (var (name, text) in parts)
            {
                using var part = archive.CreateEntry(name).Open();
                part.Write(Encoding.UTF8.GetBytes(text));
            }
        }

        var error = (await SendAsync(HttpStatusCode.BadRequest, Route, Form(workbook.ToArray())))["errors"]![0]!;

        Assert.Contains("more than 16,384 columns", (string?)error["message"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("net-change")]
    [InlineData("closing-balance")]
    public async Task A_control_total_confirms_the_preview_or_refuses_it(string part)
    {
        (string, string)[] With(string figure) => [("positive", "out"), ("compare", "true"), (part, figure)];

        var fitting = await PreviewAsync(Card, With("-75,00 €"));
        var differing = await SendAsync(HttpStatusCode.BadRequest, Route, Form(Encoding.UTF8.GetBytes(Card), With("-70")));

        Assert.Equal(part, (string?)fitting["checks"]![0]!["checkedBy"]);
        Assert.Contains("The difference is 5.00 EUR", (string?)differing["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_line_of_a_future_day_is_refused()
    {
        var preview = await PreviewAsync("Date,Text,Amount (EUR)\n2026-03-02,Tea,-4.00\n2099-03-14,Bus,-2.00\n");

        Assert.Equal(1, (int)preview["new"]!);
        Assert.Equal("effective-in-future", (string?)Assert.Single(preview["refusedLines"]!.AsArray())!["problem"]);
    }

    [Fact]
    public async Task The_OpenAPI_document_has_the_form()
    {
        var document = await _http.GetFromJsonAsync<JsonNode>("/openapi/v1.json");

        var form = document!["paths"]!["/v1/ledgers/{ledger}/imports/preview"]!["post"]!["requestBody"]!["content"]!["multipart/form-data"];
        Assert.Equal("binary", (string?)form!["schema"]!["properties"]!["file"]!["format"]);
    }

    private static MultipartFormDataContent Form(byte[] file, params (string Name, string Value)[] parts)
    {
        var form = new MultipartFormDataContent { { new ByteArrayContent(file), "file", "statement" } };
        Array.ForEach(parts, part => form.Add(new StringContent(part.Value), part.Name));
        return form;
    }

    private Task<JsonNode> PreviewAsync(string text, params (string, string)[] parts) =>
        SendAsync(HttpStatusCode.OK, Route, Form(Encoding.UTF8.GetBytes(text), [.. parts, ("yes", "true")]));

    private async Task<JsonNode> SendAsync(HttpStatusCode status, string route, HttpContent body)
    {
        using var response = await _http.PostAsync(route, body);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == status, $"{response.StatusCode}: {text}");
        return JsonNode.Parse(text)!;
    }
}
