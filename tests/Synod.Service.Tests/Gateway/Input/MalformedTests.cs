namespace Synod.Gateway.Tests;

/// <summary>A malformed request is refused with the place of its error. The scenarios test well-formed requests.</summary>
public sealed class MalformedTests(SharedBank bank) : IClassFixture<SharedBank>
{
    private const string Payment = """{"id": "t", "transfers": [{"debit": "cash", "credit": "customers:42", "amount": """;

    [Theory]
    [InlineData("PUT closed", "{}", "$.before")]
    [InlineData("PUT closed", """{"before": null}""", "$.before")]
    [InlineData("PUT closed", """{"before": "2026-02-30"}""", "$.before")]
    [InlineData("PUT closed", """{"before": "2026-02-01T00:00:00Z", "after": 1}""", "$.after")]
    [InlineData("PATCH accounts/cash", "{}", "$")]
    [InlineData("PATCH accounts/cash", """{"revision": 1}""", "$")]
    [InlineData("PATCH accounts/cash", """{"status": null}""", "$")]
    [InlineData("PATCH accounts/cash", """{"status": "gone"}""", "$.status")]
    [InlineData("PATCH accounts/cash", """{"overdraft": 5}""", "$.overdraft")]
    [InlineData("PATCH accounts/cash", """{"status": "open", "revision": -1}""", "$.revision")]
    [InlineData("PATCH accounts/cash", """{"status": "open", "asset": "EUR/2"}""", "$.asset")]
    [InlineData("POST transactions", Payment + """{"share": "0"}}]}""", "$.transfers[0].amount.share")]
    [InlineData("POST transactions", Payment + """{"share": 4}}]}""", "$.transfers[0].amount.share")]
    [InlineData("POST transactions", Payment + """{"share": "1/"}}]}""", "$.transfers[0].amount.share")]
    [InlineData("POST transactions", Payment + """{"of": "a b"}}]}""", "$.transfers[0].amount.of")]
    [InlineData("POST transactions", Payment + """{"atMost": "-1"}}]}""", "$.transfers[0].amount.atMost")]
    [InlineData("POST transactions", Payment + """{"plus": "10"}}]}""", "$.transfers[0].amount.plus")]
    [InlineData("POST transactions", Payment + "[]}]}", "$.transfers[0].amount")]
    [InlineData("POST transactions", Payment + """{}}], "pending": {}}""", "$.transfers")]
    [InlineData("POST transactions/t/post", """{"id": "a b"}""", "$.id")]
    [InlineData("POST transactions/t/post", """{"id": "t"}""", "$.id")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "amounts": []}""", "$.amounts")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "amounts": ["0"]}""", "$.amounts")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "amounts": ["-1"]}""", "$.amounts[0]")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "pastOverdraft": "yes"}""", "$.pastOverdraft")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "pending": true}""", "$.pending")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "pending": {"timeout": 0}}""", "$.pending.timeout")]
    [InlineData("POST transactions/t/reverse", """{"id": "r", "pending": {}, "effectiveAt": "2026-01-31T10:00:00Z"}""", "$.effectiveAt")]
    [InlineData("PATCH transactions/t", "{}", "$.metadata")]
    [InlineData("PATCH transactions/t", """{"metadata": {}}""", "$.metadata")]
    [InlineData("PATCH transactions/t", """{"metadata": ["a"]}""", "$.metadata")]
    [InlineData("PATCH transactions/t", """{"metadata": {"a": 1}}""", "$.metadata.a")]
    [InlineData("PATCH transactions/t", """{"metadata": {"": null}}""", "$.metadata")]
    [InlineData("PATCH transactions/t", """{"metadata": {"a": "b", "a": null}}""", "$.metadata")]
    [InlineData("PATCH transactions/t", """{"metadata": {"a": "b"}, "revision": -1}""", "$.revision")]
    [InlineData("PATCH transactions/t", """{"metadata": {"a": "b"}, "reference": "new"}""", "$.reference")]
    public Task A_body_is_refused(string request, string body, string path) => AssertRefusedAsync(request, body, path);

    [Theory]
    [InlineData("1")]
    [InlineData("\"2026-02-30\"")]
    [InlineData("\"2026-01-31T10:00:00\"")]
    [InlineData("\"2026-01-31T10:00:00+24:00\"")]
    [InlineData("\"2026-02-30T10:00:00Z\"")]
    [InlineData("\"1969-12-31T23:59:59Z\"")]
    public async Task A_date_is_refused(string date)
    {
        await AssertRefusedAsync("POST transactions", Payment + $$"""
            "1"}], "effectiveAt": {{date}}}
            """, "$.effectiveAt");
        await AssertRefusedAsync("POST transactions/t/post", $$"""{"effectiveAt": {{date}}}""", "$.effectiveAt");
        await AssertRefusedAsync("POST transactions/t/reverse", $$"""{"id": "r", "effectiveAt": {{date}}}""", "$.effectiveAt");
    }

    [Theory]
    [InlineData("accounts?id=cash&effectiveBefore=yesterday", "query.effectiveBefore")]
    [InlineData("accounts?id=cash&effectiveBefore=1969-12-31T00:00:00Z", "query.effectiveBefore")]
    [InlineData("accounts?id=cash&known=0.1", "query.known")]
    [InlineData("accounts?id=cash&effectiveBefore=2026&known=0", "query.known")]
    [InlineData("accounts?effectiveBefore=2026-01-01", "query.id")]
    [InlineData("accounts/cash/entries?order=value", "query.order")]
    [InlineData("accounts/cash/entries?order=asc&effectiveFrom=2026-01", "query.order")]
    [InlineData("accounts/cash/entries?effectiveFrom=2026-02&effectiveBefore=2026-01", "query.effectiveFrom")]
    [InlineData("accounts/cash/entries?order=effective&cursor=9", "query.cursor")]
    [InlineData("accounts/cash/entries?cursor=9.9", "query.cursor")]
    [InlineData("accounts/cash/entries?period=2026&effectiveBefore=2027", "query.period")]
    [InlineData("accounts/cash/history?by=week&cursor=AAAA", "query.cursor query.by")]
    [InlineData("accounts/cash/statement?from=x", "query.from")]
    [InlineData("accounts/cash/stated-balances?cursor=x", "query.cursor")]
    [InlineData("balances?period=2026-Q5", "query.period")]
    [InlineData("balances?period=2026-01-01T00:00:00Z", "query.period")]
    [InlineData("balances?period=2026&effectiveFrom=2026-02", "query.period")]
    [InlineData("balances?period=2026&at=2026-01-01T00:00:00Z", "query.at")]
    [InlineData("balances?effectiveFrom=2026-Q2&effectiveBefore=2026-04", "query.effectiveFrom")]
    [InlineData("balances?under=a&under=", "query.under")]
    [InlineData("transactions?period=", "query.period")]
    [InlineData("transactions?without=", "query.without")]
    [InlineData("transactions?id=a%20b", "query.id")]
    [InlineData("journal?period=november", "query.period")]
    [InlineData("journal?limit=0", "query.limit")]
    [InlineData("journal?account=a", "query")]
    public Task A_query_is_refused(string query, string paths) => AssertRefusedAsync("GET " + query, null, paths);

    [Fact]
    public async Task A_query_past_its_limit_is_refused()
    {
        var beginnings = Enumerable.Range(0, 101).Select(n => $"under={n}");
        await AssertRefusedAsync("GET balances?" + string.Join('&', beginnings), null, "query.under");
        await AssertRefusedAsync("GET transactions?" + string.Join('&', Enumerable.Repeat("id=a", 101)), null, "query.id");
        await AssertRefusedAsync("GET transactions?search=" + new string('a', 257), null, "query.search");
    }

    private async Task AssertRefusedAsync(string request, string? body, string paths)
    {
        using var message = new HttpRequestMessage(new HttpMethod(request.Split(' ')[0]), "/v1/ledgers/bank/" + request.Split(' ')[1]);
        message.Content = body is null ? null : new StringContent(body, System.Text.Encoding.UTF8, "application/json");

        Assert.Equal(paths.Split(' '), await (await bank.Host.Client.SendAsync(message)).MalformedAsync());
    }
}
