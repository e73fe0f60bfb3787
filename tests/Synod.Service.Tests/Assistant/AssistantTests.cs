using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Nodes;
using Assistant.Fakes;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Assistant.Tests;

/// <summary>samples/assistant through its routes. An allowance is 2.00, a pack is 10.00, and a chat costs 0.50.</summary>
public sealed class AssistantTests : IDisposable
{
    private const string Answer = "That is a good question.";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("assistant-");
    private readonly AssistantApp _app;

    public AssistantTests() => _app = new AssistantApp(_folder);

    public void Dispose()
    {
        _app.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Each_month_has_one_allowance_a_statement_that_verifies_and_figures_over_all_businesses()
    {
        var ada = await SignUpAsync(1);
        var keys = TrustedKeys.Parse(await TextOfAsync(ada.PutAsync("/business", content: null)));
        await BuyPackAsync(ada);
        Assert.Equal(Answer, await ChatAsync(ada));
        Assert.Equal(Answer, await ChatAsync(await SignUpAsync(2)));
        Assert.Equal(11.50m, await BalanceOfAsync(ada));

        // February's allowance needs no job.
        _app.Time.Advance(TimeSpan.FromDays(5));
        ada = await _app.SignInAsync("ada", 1, "admin");
        Assert.Equal(Answer, await ChatAsync(ada));
        Assert.Equal("books-open", await TextOfAsync(ada.GetAsync("/statements/2026/1")));
        await _app.RunMonthlyJobAsync();
        await _app.RunMonthlyJobAsync();
        Assert.Equal(11.50m, await BalanceOfAsync(ada));

        var verifier = new StatementVerifier(ExpectedStatement.OfMonth(Books.Of(1), Books.Credits, new DateOnly(2026, 1, 1), "UTC"), keys);
        verifier.Add(await ada.GetByteArrayAsync("/statements/2026/1"));
        Assert.Equal(10.00m, Books.Usd.ToDecimal(verifier.Finish().Closing));
        Assert.Equal(new Figures("1.000000", "1.000000", "0.000000", "10.000000"), await FiguresOfAsync(month: 1));

        // The job has not run in March, so April's allowance is not scheduled.
        _app.Time.Advance(TimeSpan.FromDays(59));
        await _app.RunMonthlyJobAsync();
        Assert.Equal(12.00m, await BalanceOfAsync(await _app.SignInAsync("ada", 1)));
        Assert.Equal(new Figures("0.500000", "0.500000", "0.000000", "10.000000"), await FiguresOfAsync(month: 2));
    }

    [Fact]
    public async Task The_caps_of_a_user_and_of_the_team_warn_and_then_refuse()
    {
        var ada = await SignUpAsync(1);
        await BuyPackAsync(ada);
        await BuyPackAsync(ada);
        for (var user = 1; user <= 4; user++)
        {
            var member = await _app.SignInAsync($"{user}", 1);
            for (var chat = 0; chat < 10; chat++)
            {
                Assert.Equal(Answer, await ChatAsync(member));
            }

            Assert.Equal("debit-limit-exceeded", await ChatAsync(member));
        }

        Assert.Equal("debit-limit-exceeded", await ChatAsync(ada));
        Assert.Equal(2.00m, await BalanceOfAsync(ada));

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var stream = await ada.GetStreamAsync("/warnings", patience.Token);
        var warnings = await SseParser.Create(stream).EnumerateAsync(patience.Token)
            .Select(item => JsonSerializer.Deserialize<CapWarning>(item.Data, JsonSerializerOptions.Web)!)
            .Where(warning => !warning.HasRefused).Take(15).ToListAsync(patience.Token);
        var percents = warnings.GroupBy(one => one.Account, one => one.ReachedPercent).Select(all => $"{all.Key} {string.Join(' ', all)}");
        Assert.Equal(
            "team 50 80 100, users:1 50 80 100, users:2 50 80 100, users:3 50 80 100, users:4 50 80 100",
            string.Join(", ", percents.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task An_order_is_saved_with_its_payment_once_or_not_at_all()
    {
        var ada = await SignUpAsync(1);
        var bob = await SignUpAsync(2);
        var path = $"/orders/{Guid.NewGuid()}";
        Assert.Equal("insufficient-funds", await TextOfAsync(ada.PutAsJsonAsync(path, new NewOrder("export"))));
        Assert.Equal("[]", await ada.GetStringAsync("/orders"));

        await BuyPackAsync(ada);
        Assert.Equal("", await TextOfAsync(ada.PutAsJsonAsync(path, new NewOrder("export"))));
        Assert.Equal("", await TextOfAsync(ada.PutAsJsonAsync(path, new NewOrder("export"))));

        Assert.Single((await ada.GetFromJsonAsync<JsonArray>("/orders"))!);
        Assert.Equal("[]", await bob.GetStringAsync("/orders"));
        Assert.Equal((9.00m, 2.00m), (await BalanceOfAsync(ada), await BalanceOfAsync(bob)));
    }

    [Fact]
    public async Task A_chargeback_after_a_partial_refund_is_booked_once_in_any_order_of_delivery()
    {
        string[] orders = ["prc", "pcr", "rpc", "rcp", "cpr", "crp"];
        for (var business = 0; business < orders.Length; business++)
        {
            var ada = await SignUpAsync(business);
            var payment = new Payment("pay_1", business, 10.00m);
            foreach (var kind in orders[business] + orders[business])
            {
                var repayment = kind switch
                {
                    'r' => new Repayment("re_1", 3.00m),
                    'c' => new Repayment("dp_1", 10.00m, IsChargeback: true),
                    _ => null,
                };
                Assert.Equal("", await TextOfAsync(ada.PostAsJsonAsync("/fake/provider", new ProviderEvent(payment, repayment))));
            }

            var bank = await _app.Services.GetRequiredService<ISynodClient>().ReadAccountAsync(Books.Of(business), Books.Bank);
            Assert.Equal((business, 2.00m, -3.00m), (business, await BalanceOfAsync(ada), Books.Usd.ToDecimal(bank.Balance)));
        }

        Assert.Equal("18.000000", (await FiguresOfAsync(month: 1)).Losses);
    }

    [Fact]
    public async Task A_business_is_charged_once_below_its_own_threshold_and_no_more_after_a_chargeback()
    {
        var ada = await SignUpAsync(1);
        var bob = await SignUpAsync(2);
        await TextOfAsync(ada.PutAsJsonAsync("/top-up", new TopUp(2.00m)));
        await TextOfAsync(bob.PutAsJsonAsync("/top-up", new TopUp(0.50m)));
        var held = new ConcurrentQueue<string>();
        _app.Held = held;
        for (var chat = 0; chat < 3; chat++)
        {
            Assert.Equal((Answer, Answer), (await ChatAsync(ada), await ChatAsync(bob)));
        }

        // Two chats were below Ada's threshold while the provider's event was on its way. Both have asked for the same charge.
        Assert.Equal(2, held.Count);
        var payment = JsonSerializer.Deserialize<ProviderEvent>(Assert.Single(held.Distinct()))!.Payment;
        _app.Held = null;
        Assert.Equal(Answer, await ChatAsync(ada));
        Assert.Equal((10.00m, 0.50m), (await BalanceOfAsync(ada), await BalanceOfAsync(bob)));

        await TextOfAsync(ada.PostAsJsonAsync("/fake/provider", new ProviderEvent(payment, new("dp_1", 10.00m, IsChargeback: true))));
        Assert.Equal("insufficient-funds", await ChatAsync(ada));
    }

    [Fact]
    public async Task Each_route_needs_its_signature_or_its_role()
    {
        var ada = await SignUpAsync(1);
        var member = await _app.SignInAsync("eve", 1);
        var stranger = await _app.SignInAsync("max", 2);
        var anonymous = _app.CreateClient();
        var unsigned = new ProviderEvent(new Payment("pay_1", 1, 10.00m));

        Assert.Equal(HttpStatusCode.Unauthorized, (await ada.PostAsJsonAsync("/webhook", unsigned)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await anonymous.PostAsJsonAsync("/chats", new Prompt("Hello"))).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await stranger.PostAsJsonAsync("/chats", new Prompt("Hello"))).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await member.PutAsync($"/packs/{Guid.NewGuid()}", content: null)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await ada.GetAsync("/finance/2026/1")).StatusCode);
        Assert.Equal(2.00m, await BalanceOfAsync(member));
    }

    // The body of a success, or the code of the ledger's refusal. Any other response fails the test.
    private static async Task<string> TextOfAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request;
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode || (int)response.StatusCode == 422, $"{response.StatusCode}: {text}");
        return response.IsSuccessStatusCode ? text : JsonNode.Parse(text)!["type"]!.GetValue<string>().Split(':')[^1];
    }

    private static Task<string> ChatAsync(HttpClient user) => TextOfAsync(user.PostAsJsonAsync("/chats", new Prompt("Hello")));

    private static Task<string> BuyPackAsync(HttpClient admin) => TextOfAsync(admin.PutAsync($"/packs/{Guid.NewGuid()}", content: null));

    private static async Task<decimal> BalanceOfAsync(HttpClient user) =>
        decimal.Parse(await user.GetStringAsync("/balance"), CultureInfo.InvariantCulture);

    private async Task<HttpClient> SignUpAsync(int business)
    {
        var admin = await _app.SignInAsync("ada", business, "admin");
        await TextOfAsync(admin.PutAsync("/business", content: null));
        return admin;
    }

    private async Task<Figures> FiguresOfAsync(int month)
    {
        var finance = await _app.SignInAsync("fay", business: null, "finance");
        return (await finance.GetFromJsonAsync<Figures>($"/finance/2026/{month}"))!;
    }
}
