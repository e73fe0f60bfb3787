using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Testing;
using Xunit;

namespace WebShop.Tests;

public sealed partial class ShopTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("web-shop-");
    private readonly FakeTimeProvider _time = new();
    private readonly Guid _order = Guid.NewGuid();
    private readonly SynodTestLedger _ledger;
    private readonly Instance _shop;

    public ShopTests()
    {
        _ledger = new SynodTestLedger(_time);
        _shop = new Instance(_ledger, Database, _time);
    }

    private string Database => Path.Combine(_folder.FullName, "shop.db");

    private TransactionId Payment => TransactionId.Parse($"order-{_order}");

    public void Dispose()
    {
        _shop.Dispose();
        _ledger.Dispose();
        SqliteConnection.ClearAllPools();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_shop_reserves_captures_and_refunds_with_its_own_loops()
    {
        await using var shop = new Instance(_ledger, Database, _time, runsLoops: true);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        await shop.TopUpAsync(1, "30.00");
        foreach (var (action, status, wallet) in
            new[] { ("place", "Reserved", "30.00 5.00"), ("ship", "Paid", "5.00 5.00"), ("refund", "Refunded", "30.00 30.00") })
        {
            (await shop.RequestAsync(action, _order)).EnsureSuccessStatusCode();
            while (await shop.ReadAsync($"/orders/{_order}", "status") != status)
            {
                await poll.WaitForNextTickAsync(patience.Token);
            }

            Assert.Equal(wallet, await shop.ReadAsync("/wallets/1", "balance", "available"));
        }
    }

    [Fact]
    public async Task An_order_without_funds_is_refused_and_can_be_placed_after_a_top_up()
    {
        await _shop.TopUpAsync(1, "10.00");
        var refused = await _shop.RequestAsync("place", _order);

        Assert.Contains(ProblemCodes.InsufficientFunds, await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await _shop.RequestAsync("ship", _order)).StatusCode);

        await _shop.TopUpAsync(1, "20.00");
        Assert.Equal("Reserved 0.00", await DoAsync("place", "place"));
        Assert.Equal("5.00", await _shop.ReadAsync("/wallets/1", "available"));
    }

    [Fact]
    public async Task An_order_whose_reservation_has_expired_is_not_shipped()
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place");
        _time.Advance(TimeSpan.FromDays(7));

        Assert.Equal("Cancelled 0.00", await DoAsync("ship"));
    }

    [Fact]
    public async Task An_order_shows_a_refund_by_support_and_then_refunds_only_the_rest()
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place", "ship");
        await _ledger.Client.ReverseAsync(Books.Name, new(TransactionId.Parse("torn"), Payment) { Amounts = [Books.Euro.ToAmount(4)] });

        Assert.Equal("PartlyPaid 21.00", await DoAsync());
        Assert.Equal("Refunded 0.00", await DoAsync("refund"));
    }

    [Fact]
    public async Task A_refused_refund_can_be_requested_again()
    {
        await _shop.TopUpAsync(1, "30.00");
        await DoAsync("place", "ship");
        await SetStatusAsync(Books.Sales, AccountStatus.Frozen);
        Assert.Equal("Paid 25.00 account-frozen", await DoAsync("refund"));

        await SetStatusAsync(Books.Sales, AccountStatus.Open);
        Assert.Equal("Refunded 0.00", await DoAsync("refund"));
    }

    [Fact]
    public async Task Refusals_and_bad_requests_are_problem_details()
    {
        var topUp = Guid.NewGuid();
        await _shop.TopUpAsync(1, "30.00", topUp);
        await DoAsync("place");
        HttpResponseMessage[] responses =
        [
            await _shop.TopUpAsync(1, "40.00", topUp),
            await _shop.RequestAsync("place", _order, customer: 2),
            await _shop.TopUpAsync(1, "0.001"),
            await _shop.TopUpAsync(1, "-1"),
            await _shop.Http.PutAsJsonAsync($"/orders/{_order}", new NewOrder(1, "moon")),
            await _shop.Http.PutAsJsonAsync($"/orders/{_order}", new { item = "atlas" }),
        ];

        Assert.Equal([409, 409, 400, 400, 400, 400], responses.Select(one => (int)one.StatusCode));
        Assert.All(responses, one => Assert.Equal("application/problem+json", one.Content.Headers.ContentType?.MediaType));
        Assert.Contains(ProblemCodes.TransactionConflict, await responses[0].Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains("customer", await responses[^1].Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenAPI_describes_amounts_as_strings()
    {
        var schemas = (await _shop.Http.GetFromJsonAsync<JsonNode>("/"))!["components"]!["schemas"]!;

        Assert.Equal("string", (string?)schemas["Wallet"]!["properties"]!["balance"]!["type"]);
        Assert.Equal("string", (string?)schemas["Order"]!["properties"]!["price"]!["type"]);
    }

    private async Task SetStatusAsync(AccountId account, AccountStatus status) =>
        await _ledger.Client.ChangeAccountAsync(Books.Name, new(account, Revision: null) { Status = status });

    // Returns the order's state once the background work is done.
    private async Task<string> DoAsync(params string[] actions)
    {
        foreach (var action in actions)
        {
            (await _shop.RequestAsync(action, _order)).EnsureSuccessStatusCode();
            await _shop.WorkAsync();
        }

        await _shop.WorkAsync();
        return (await _shop.ReadAsync($"/orders/{_order}", "status", "charged", "refusal")).TrimEnd();
    }
}
