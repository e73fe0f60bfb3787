using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Embedded.Tests;

/// <summary>docs/reference/api/strict.md, on a real store. Requests are JSON with single quotes.</summary>
public sealed class StrictTests : IDisposable
{
    private const string Ambiguous = "422 ambiguous-request";
    private const string Half = "{'amounts': ['30']}";

    private readonly Scratch _directory = new();
    private HttpClient _http = null!;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Ambiguous_requests_are_refused_and_their_plain_spellings_work(int shards)
    {
        await using var app = await StartAsync(shards);

        Assert.Equal(Ambiguous, await PostAsync("/transactions/order/post", Half, key: "ship-1"));
        Assert.Equal(Ambiguous, await PostAsync("/transactions/order/post", "{'total': '30'}", key: "no id"));
        Assert.Equal(Ambiguous, await PostAsync("/transactions/order/post", "{'id': 'ship-1'}", key: "ship-2"));
        Assert.Equal("201", await PostAsync("/transactions/order/post", "{'id': 'ship-1', 'amounts': ['30']}", key: "\"ship-1\""));
        Assert.Equal("201", await PostAsync("/transactions/order/post", "{}", key: "rest"));

        // The chart would open the account "sold".
        string[] refused =
        [
            Pay("t", "ada", "{}"), Pay("t", "ada", "{'share': null}"), Pay("t", "bank", "{'atMost': '5'}"), Total("t", "bank", "ada"),
            Total("t", "sold", "ada"), Pay("t", "ada", "{'of': 'ada'}"), Pay("t", "ada", "{'share': null, 'of': 'ada', 'atMost': '5'}"),
            Pay("t", "ada", "{'share': '1/2', 'atMost': null}"),
        ];
        foreach (var body in refused)
        {
            Assert.Equal((body, Ambiguous), (body, await PostAsync("/transactions", body)));
        }

        Assert.Equal("201", await PostAsync("/transactions", Pay("interest", "bank", "{'share': '1/10', 'of': 'bank'}")));
        Assert.Equal("201", await PostAsync("/transactions", Total("rest-by-card", "ada", "bank")));
        Assert.Equal("201", await PostAsync("/transactions", Pay("t", "ada", "{'share': '1'}")));
    }

    [Fact]
    public async Task An_ambiguous_item_fails_alone_unless_its_batch_is_atomic()
    {
        await using var app = await StartAsync();
        var (before, empty, after) = (Pay("a", "ada", "'1'"), Pay("b", "ada", "{}"), Pay("c", "ada", "'1'"));
        var items = $"'items': [{{'submit': {before}}}, {{'submit': {empty}}}, {{'submit': {after}}}]";

        Assert.Equal(Ambiguous + " item 1", await PostAsync("/batches", $"{{{items}, 'atomic': true}}"));
        Assert.Equal("200 201 422 201", await PostAsync("/batches", $"{{{items}, 'preview': true}}"));
        Assert.Equal("207 201 422 201", await PostAsync("/transactions", $"[{before}, {empty}, {after}]"));

        const string Open = "{'open': {'id': 'new', 'asset': 'EUR/2', 'normalSide': 'debit'}}";
        await SendAsync(HttpMethod.Put, "/chart", "{'rules': []}");
        Assert.Equal("200 201 422", await PostAsync("/batches", $"{{'items': [{Open}, {{'submit': {Total("d", "new", "ada")}}}]}}"));
    }

    [Fact]
    public async Task An_ambiguous_retry_of_a_recorded_request_keeps_its_response()
    {
        await using var app = await StartAsync();
        (string Plain, string Ambiguous)[] formulas =
        [
            (Pay("a", "ada", "{'share': '1/2'}"), Pay("a", "ada", "{'share': '1/2', 'atMost': null}")),
            (Pay("b", "ada", "{'share': '1'}"), Pay("b", "ada", "{}")),
            (Pay("c", "bank", "{'share': '1', 'of': 'bank'}"), Pay("c", "bank", "{'share': '1'}")),
            (Pay("d", "bank", "{'share': '1', 'of': 'sales'}"), Pay("d", "bank", "{'of': 'sales'}")),
        ];
        foreach (var (plain, ambiguous) in formulas)
        {
            Assert.Equal((plain, "201"), (plain, await PostAsync("/transactions", plain)));
            Assert.Equal((ambiguous, "200"), (ambiguous, await PostAsync("/transactions", ambiguous)));
        }

        foreach (var posting in new[] { "{'id': 'ship', 'amounts': ['1']}", Half })
        {
            Assert.Equal("201", await PostAsync("/transactions/order/post", posting));
            Assert.Equal("200", await PostAsync("/transactions/order/post", posting, key: "other"));
        }
    }

    [Theory]
    [InlineData("/transactions/order/post", "{}", "{'amounts': null}")]
    [InlineData("/transactions/order/post", "{'id': 'ship'}", "{'id': 'ship', 'total': null}")]
    [InlineData("/transactions/order/post", "{'amounts': ['1'], 'total': null}", "{'amounts': ['1'], 'id': null}")]
    [InlineData(
        "/transactions/top-up/reverse", "{'id': 'r', 'pastOverdraft': true}", "{'id': 'r', 'pastOverdraft': true, 'amounts': null}")]
    public async Task A_null_is_refused_until_its_request_is_recorded(string path, string plain, string withNull)
    {
        await using var app = await StartAsync(shards: 4);

        Assert.Equal(Ambiguous, await PostAsync(path, withNull));
        Assert.Equal("201", await PostAsync(path, plain));
        Assert.Equal("200", await PostAsync(path, withNull));
    }

    [Fact]
    public async Task A_null_refuses_its_own_item_or_all_new_items_of_its_batch()
    {
        await using var app = await StartAsync();
        var (first, endless) = (Pay("a", "ada", "'1'"), Pay("b", "ada", "'1'", more: ", 'pending': {'timeout': null}"));
        var malformed = Pay("c", "ada", "'0'", more: ", 'pending': {'timeout': null}");
        const string Post = "{'post': {'transaction': 'order', 'amounts': null}}";
        const string Void = "{'void': {'transaction': 'order'}}";

        Assert.Equal(Ambiguous, await PostAsync("/transactions", endless));
        Assert.Equal("207 400 201 422", await PostAsync("/transactions", $"[{malformed}, {first}, {endless}]"));
        var items = $"{Post}, {{'submit': {first}}}, {{'submit': {endless}}}";
        Assert.Equal("200 422 200 422", await PostAsync("/batches", $"{{'items': [{items}]}}"));
        Assert.Equal("200 200 422", await PostAsync("/batches", $"{{'items': [{{'submit': {first}}}, {Void}], 'preview': null}}"));
    }

    private static string Pay(string id, string debit, string amount, string credit = "sales", string more = "") =>
        $"{{'id': '{id}', 'transfers': [{{'debit': '{debit}', 'credit': '{credit}', 'amount': {amount}}}]{more}}}";

    private static string Total(string id, string first, string last) =>
        $"{{'id': '{id}', 'total': '5', 'transfers': [{{'debit': '{first}', 'credit': 'sales'}}, "
        + $"{{'debit': '{last}', 'credit': 'sales'}}]}}";

    // Ada has 100, of which "order" reserves 60.
    private async Task<TestApplication> StartAsync(int shards = 1)
    {
        var app = await TestApplication.StartAsync(
            services => services.AddSynodLedger(new SynodLedgerOptions { Data = _directory.Data }));
        _http = app.Http;
        await SendAsync(HttpMethod.Put, "", $"{{'shards': {shards}}}");
        await SendAsync(HttpMethod.Put, "/chart", """
            {'rules': [{'accounts': 'bank', 'asset': 'EUR/2', 'normalSide': 'debit'},
                       {'accounts': 'sold', 'asset': 'EUR/2', 'normalSide': 'debit'}, {'accounts': '*', 'asset': 'EUR/2'}]}
            """);
        await PostAsync("/transactions", Pay("top-up", "bank", "'100'", credit: "ada"));
        Assert.Matches("^20[01]$", await PostAsync("/transactions", Pay("order", "ada", "'60'", more: ", 'pending': {}")));
        return app;
    }

    private Task<string> PostAsync(string path, string body, string? key = null) => SendAsync(HttpMethod.Post, path, body, key);

    // Returns the status, and then the problem or the status of each item.
    private async Task<string> SendAsync(HttpMethod method, string path, string body, string? key = null)
    {
        using var request = new HttpRequestMessage(method, "/v1/ledgers/shop" + path);
        request.Content = new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json");
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using var response = await _http.SendAsync(request);
        var json = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        string?[] words =
        [
            $"{(int)response.StatusCode}", json["type"]?.ToString().Split(':')[^1], json["item"] is { } item ? $"item {item}" : null,
            .. json["results"]?.AsArray().Select(result => $"{result!["status"]}") ?? [],
        ];
        return string.Join(' ', words.OfType<string>());
    }
}
