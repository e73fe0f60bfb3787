using System.Text;
using System.Text.Json;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>docs/reference/api/README.md, "CSV".</summary>
public class CsvTests
{
    private const string Bank = "/v1/ledgers/bank";

    [Fact]
    public async Task Every_list_is_a_table_with_amounts_in_major_units()
    {
        await using var host = await StartAsync();
        await PayAsync(host, "t-1", "\"reference\":\"ORD-1\",\"metadata\":{\"order\":\"1\"}");

        Assert.Equal(["name,shards,createdAt", "bank,1,2026-01-31T12:00:00.000002Z"], await LinesAsync(host, "/v1/ledgers"));
        Assert.Equal(
            [
                "id,asset,normalSide,balance,debitsPosted,creditsPosted,debitsPending,creditsPending",
                "customers:42,USD/2,credit,1.05,0.00,1.05,0.00,0.00", "customers:43,USD/2,credit,0.00,0.00,0.00,0.00,0.00",
            ],
            await LinesAsync(host, Bank + "/accounts?prefix=customers%3A"));
        Assert.Equal(
            await LinesAsync(host, Bank + "/accounts?prefix=customers%3A"),
            await LinesAsync(host, Bank + "/accounts?id=customers%3A42&id=customers%3A43"));
        Assert.Equal(
            ["group,asset,accounts,debits,credits,balance", "cash,USD/2,1,1.05,0.00,-1.05", "customers,USD/2,2,0.00,1.05,1.05"],
            await LinesAsync(host, Bank + "/balances?group=1"));
        Assert.Equal(
            [
                "timestamp,id,status,debit,credit,asset,amount,reference,metadata,effectiveAt,effectiveDay,postAt",
                "2026-01-31T12:00:00.000005Z,t-1,posted,cash,customers:42,USD/2,1.05,ORD-1,\"{\"\"order\"\":\"\"1\"\"}\","
                    + "2026-01-31T12:00:00.000005Z,2026-01-31,",
            ],
            await LinesAsync(host, Bank + "/transactions"));
        Assert.Equal(
            [
                "timestamp,kind,transaction,reference,otherSide,asset,"
                    + "debitPosted,creditPosted,debitPending,creditPending,balance,effectiveAt,effectiveDay",
                "2026-01-31T12:00:00.000005Z,posted,t-1,ORD-1,cash,USD/2,0.00,1.05,0.00,0.00,1.05,2026-01-31T12:00:00.000005Z,"
                    + "2026-01-31",
            ],
            await LinesAsync(host, Bank + "/accounts/customers%3A42/entries"));
    }

    [Theory]
    [InlineData("=HYPERLINK(\"http://example.com\")", "\"'=HYPERLINK(\"\"http://example.com\"\")\"")]
    [InlineData("+1", "\"'+1\"")]
    [InlineData("-1", "\"'-1\"")]
    [InlineData("@SUM(A1)", "\"'@SUM(A1)\"")]
    [InlineData("=1+1", "\"'=1+1\"")]
    [InlineData("-1+1", "\"'-1+1\"")]
    [InlineData("+cmd", "\"'+cmd\"")]
    [InlineData("1=1", "1=1")]
    [InlineData("Order 17;=6*7;", "\"Order 17;'=6*7;\"")]
    [InlineData("Order 17; -5%", "\"Order 17; -5%\"")]
    public async Task User_text_never_becomes_a_formula(string reference, string cell)
    {
        await using var host = await StartAsync();
        await PayAsync(host, "-t", "\"reference\":" + JsonSerializer.Serialize(reference));

        var transaction = (await LinesAsync(host, Bank + "/transactions"))[1];
        Assert.Contains($",\"'-t\",posted,cash,customers:42,USD/2,1.05,{cell},", transaction, StringComparison.Ordinal);
        var line = (await LinesAsync(host, Bank + "/accounts/cash/entries"))[1];
        Assert.Contains($",posted,\"'-t\",{cell},", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\t=1", "\"'\t'=1\"")]
    [InlineData("\r=1", "\"'\r'=1\"")]
    [InlineData("\n=1", "\"'\n'=1\"")]
    [InlineData("a\r\nb", "\"a\r\nb\"")]
    [InlineData("a,\"é\"", "\"a,\"\"é\"\"\"")]
    [InlineData("a;b", "\"a;b\"")]
    [InlineData("a\tb", "\"a\tb\"")]
    [InlineData("a;;+1\t-1\r\n@b", "\"a;;'+1\t'-1\r\n'@b\"")]
    [InlineData("a;\"=1", "\"a;'\"\"=1\"")]
    [InlineData(null, "")]
    public void Text_in_any_column_is_guarded(string? text, string cell)
    {
        var table = new CsvTable<string?>(("text", (cells, row) => cells.Text(row)), ("n", (cells, _) => cells.Number(-1)));

        Assert.Equal($"text,n\r\n{cell},-1\r\n", Encoding.UTF8.GetString(table.Write([text]).Span));
    }

    [Theory]
    [InlineData("a;=6*7;")]
    [InlineData("a;\"=6*7")]
    [InlineData("a\t-1\n@b;+1")]
    public async Task Metadata_starts_no_formula_and_reads_back_exactly(string value)
    {
        await using var host = await StartAsync();
        await PayAsync(host, "t", $"\"metadata\":{{\"note\":{JsonSerializer.Serialize(value)}}}");

        var line = (await LinesAsync(host, Bank + "/transactions"))[1];
        var json = line[line.IndexOf('{', StringComparison.Ordinal)..(line.LastIndexOf('}') + 1)];
        var pairs = JsonSerializer.Deserialize<Dictionary<string, string>>(json.Replace("\"\"", "\"", StringComparison.Ordinal));

        Assert.Equal(value, pairs!["note"]);
        Assert.DoesNotContain(line.Split(';', '\t', '\n'), cell => cell.TrimStart('"') is ['=' or '+' or '-' or '@', ..]);
    }

    [Fact]
    public async Task The_next_page_is_a_link()
    {
        await using var host = await StartAsync();
        var (lines, next) = (new List<string>(), (string?)"?prefix=c&limit=2");
        while (next is not null)
        {
            using var response = await SendAsync(host, Bank + "/accounts" + next);
            lines.AddRange((await response.TextAsync()).Split("\r\n")[1..^1]);
            next = response.Headers.TryGetValues("Link", out var links) ? links.Single().Split('<', '>')[1] : null;
        }

        Assert.Equal(["cash", "customers:42", "customers:43"], lines.Select(line => line.Split(',')[0]));
    }

    [Fact]
    public async Task An_amount_of_any_length_is_a_number()
    {
        await using var host = await StartAsync();
        host.Ledgers.Sums = [new AccountSum("", Asset.Parse("WEI/18"), 1, UInt128.MaxValue, 0)];
        Assert.Equal(
            ",WEI/18,1,340282366920938463463.374607431768211455,0.000000000000000000,-340282366920938463463.374607431768211455",
            (await LinesAsync(host, Bank + "/balances"))[1]);
    }

    [Fact]
    public async Task A_client_that_does_not_prefer_CSV_gets_JSON()
    {
        await using var host = await StartAsync();
        using var response = await SendAsync(host, Bank + "/accounts?prefix=", "application/json, text/csv;q=0.5");
        Assert.Equal("application/json", response.Content.Headers.ContentType?.MediaType);
        Assert.Equal("Accept", Assert.Single(response.Headers.Vary));
    }

    private static async Task<GatewayHost> StartAsync()
    {
        var host = await GatewayHost.StartAsync();
        await host.OpenBankAsync();
        return host;
    }

    private static async Task PayAsync(GatewayHost host, string id, string more) => (await host.PostAsync(
        Bank + "/transactions",
        $$"""{"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:42","amount":"105"}],{{more}}}""")).EnsureSuccessStatusCode();

    internal static async Task<string[]> LinesAsync(GatewayHost host, string address)
    {
        using var response = await SendAsync(host, address);
        Assert.Equal("text/csv; charset=utf-8", response.Content.Headers.ContentType?.ToString());
        return (await response.TextAsync()).Split("\r\n")[..^1];
    }

    private static async Task<HttpResponseMessage> SendAsync(GatewayHost host, string address, string accept = "text/csv")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        return (await host.Client.SendAsync(request)).EnsureSuccessStatusCode();
    }
}
