using System.Net.Http.Json;
using System.Text.Json;
using System.Threading.Channels;
using Market;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Testing.Tests;

/// <summary>The tests that an application would have. The manual quotes them.</summary>
public class ExampleTests
{
    [Fact]
    public async Task A_payout_that_the_bank_never_answers_is_released_after_a_week()
    {
        var time = new FakeTimeProvider();
        await using var ledger = new SynodTestLedger(time);
        var market = new Marketplace(ledger.Client);
        await market.OpenAsync();
        await market.SellAsync("order-1", "ada", 100.00m);
        await market.HoldPayoutAsync("payout-1", "ada", 95.00m);
        Assert.Equal(0.00m, await market.CanBePaidOutAsync("ada"));

        time.Advance(TimeSpan.FromDays(7));

        Assert.Equal(95.00m, await market.CanBePaidOutAsync("ada"));
    }

    [Fact]
    public async Task A_closed_month_is_proved_saved_and_verified()
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 15, 0, 0, 0, TimeSpan.Zero));
        await using var ledger = new SynodTestLedger(time);
        var (client, shop, euro) = (ledger.Client, LedgerName.Parse("shop"), Asset.Parse("EUR/2"));
        var (bank, ada) = (AccountId.Parse("bank"), AccountId.Parse("ada"));
        await client.CreateLedgerAsync(shop);
        await client.OpenAccountsAsync(shop, [new(bank, euro) { Overdraft = Overdraft.Unlimited }, new(ada, euro)]);
        await client.SubmitManyAsync(
            shop, [.. Enumerable.Range(0, 1_001).Select(i => new SubmitTransaction(TransactionId.Parse($"{i}"), Cents(2)))]);
        time.Advance(TimeSpan.FromDays(20));
        var books = client.ForLedger(shop);
        var keys = TrustedKeys.Parse(await client.ReadKeyHistoryAsync(shop));
        using var saved = new MemoryStream();

        var january = new DateOnly(2026, 1, 1);
        await books.CloseMonthAsync(january);
        var statement = await books.ReadVerifiedStatementAsync(ada, january, copy: saved, trusted: keys);

        var verifier = new StatementVerifier(ExpectedStatement.OfMonth(shop, ada, january, timeZone: "UTC"), keys);
        var postings = verifier.Add(saved.ToArray());
        var verified = verifier.Finish();

        Assert.Equal((1_001, 0, 2_002), ((int)statement.Postings, (int)statement.Opening, (int)statement.Closing));
        Assert.Equal(1_001, postings.Count);
        Assert.Equal(statement, verified);

        Transfer Cents(uint cents) => new(bank, ada, new Amount(cents));
    }

    [Fact]
    public async Task The_price_of_tokens_is_added_up_and_compared_with_a_balance()
    {
        await using var service = new SynodTestLedger();
        var books = service.Client.ForLedger(LedgerName.Parse("assistant"));
        var dollar = Asset.Parse("USD/6");
        var wallet = new OpenAccount(AccountId.Parse("wallets:7"), dollar);
        var bank = new OpenAccount(AccountId.Parse("bank"), dollar) { NormalSide = NormalSide.Debit };
        var (model, inputTokens, outputTokens) = ("llama3:8b", 1_000, 200);
        await service.Client.CreateLedgerAsync(books.Name);
        await service.Client.OpenAccountsAsync(books.Name, [wallet, bank]);
        await books.SubmitAsync(new(TransactionId.Parse("top-up"), new Transfer(bank.Id, wallet.Id, dollar.ToAmount(0.01m))));
        var account = await books.ReadAccountAsync(wallet.Id);

        var price = (inputTokens * dollar.ToAmount(0.000_003m)) + (outputTokens * dollar.ToAmount(0.000_015m));
        var isAffordable = price <= account.Available;

        var usage = AccountId.Parse($"usage:{IdPart.Of(model)}");

        Assert.Equal((0.006m, true, "usage:llama3_3A8b"), (dollar.ToDecimal(price), isAffordable, usage.Value));
    }

    [Fact]
    public async Task A_sale_whose_fee_rounds_to_nothing_is_booked_and_refunded()
    {
        await using var ledger = new SynodTestLedger(new FakeTimeProvider());
        var market = new Marketplace(ledger.Client);
        await market.OpenAsync();

        await market.SellAsync("order-1", "ada", 0.09m);
        Assert.True(await market.HoldPayoutAsync("payout-1", "ada", 0.09m));
        await market.RefundAsync("order-1", "ada");

        Assert.Equal(0.09m, await market.OwesAsync("ada"));
    }

    [Fact]
    public async Task A_sale_is_refunded_once_after_staff_have_refunded_a_part_and_closed_the_year()
    {
        await using var ledger = new SynodTestLedger(new FakeTimeProvider());
        var (market, staff, books) = (new Marketplace(ledger.Client), ledger.Client, Marketplace.Books);
        var (sale, euro) = (TransactionId.Parse("order-1"), Asset.Parse("EUR/2"));
        await market.OpenAsync();
        await market.SellAsync("order-1", "ada", 100.00m);
        await staff.ReverseAsync(books, new(TransactionId.Parse("torn"), sale) { Amounts = [euro.ToAmount(15), Amount.Zero] });
        await market.HoldPayoutAsync("payout-1", "ada", 80.00m);
        await staff.SetChartAsync(books, [.. (await staff.ReadChartAsync(books)).Rules, new("equity") { Asset = euro }]);
        await market.OpenAsync();
        var profit = new Transfer(AccountId.Parse("fees"), AccountId.Parse("equity"), euro.ToAmount(5));
        await staff.SubmitAsync(books, new(TransactionId.Parse("year-end"), profit));

        await market.RefundAsync("order-1", "ada");

        Assert.Equal(80.00m, await market.OwesAsync("ada"));
        Assert.NotNull((await staff.ReadTransactionAsync(books, sale)).ReversedBy);
    }

    [Fact]
    public async Task A_whole_application_runs_in_memory_with_its_API_and_its_webhooks()
    {
        var data = Path.Combine(Path.GetTempPath(), "synod-" + Guid.NewGuid());
        var builder = WebApplication.CreateSlimBuilder(["--Synod:Gateway:AllowsPrivateWebhooks=true"]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSynodLedger(data);
        builder.Services.AddSynodTestLedger();
        await using var app = builder.Build();
        app.MapSynodGateway().AllowAnonymous();
        var (secrets, inbox) = (new List<string>(), Channel.CreateUnbounded<LedgerEvent>());
        MapWebhook(app, secrets, inbox.Writer);
        await app.StartAsync();
        var ledger = app.Services.GetRequiredService<ISynodClient>();
        await ledger.CreateLedgerAsync(Marketplace.Books);
        var webhook = await ledger.CreateWebhookAsync(Marketplace.Books, new NewWebhook("own", app.Urls.Single() + "/hooks/ledger"));
        secrets.Add(webhook.Value.Secret!);

        await ledger.OpenAccountAsync(Marketplace.Books, new OpenAccount(AccountId.Parse("fees"), Asset.Parse("EUR/2")));

        var happened = await inbox.Reader.ReadAsync();
        Assert.Equal((EventType.AccountOpened, "fees"), (happened.Type, happened.Subject));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        var account = await http.GetFromJsonAsync<JsonElement>("/v1/ledgers/marketplace/accounts/fees");
        Assert.Equal("EUR/2", account.GetProperty("asset").GetString());
        Assert.False(Directory.Exists(data));
        await app.StopAsync();
    }

    private static void MapWebhook(WebApplication app, List<string> secrets, ChannelWriter<LedgerEvent> inbox)
    {
        app.MapPost("/hooks/ledger", async (HttpRequest request) =>
        {
            using var body = new MemoryStream();
            await request.Body.CopyToAsync(body);
            var verified = SynodWebhook.Verify(request.Headers, body.ToArray(), secrets);
            if (!verified.IsValid)
            {
                return Results.BadRequest(verified.Problem);
            }

            await inbox.WriteAsync(verified.Event);
            return Results.NoContent();
        });
    }
}
