using System.Text.Json;

namespace Synod.Gateway.Tests;

/// <summary>docs/guides/webhooks.md.</summary>
public class WebhookTests
{
    private const string Hooks = "/v1/ledgers/bank/webhooks";
    private static readonly GatewayOptions Local = new() { AllowsPrivateWebhooks = true };

    [Fact]
    public async Task An_event_is_sent_until_it_is_taken()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1, Local);
        await using var both = ledgers;
        await using var gateway = host;

        // It answers 503 until the test has seen that. A single 503 would show for a second only.
        const int Plenty = 1_000;
        for (var i = 0; i < Plenty; i++)
        {
            receiver.Statuses.Enqueue(503);
        }

        await host.PutAsync(Hooks + "/orders", $$"""{"url":"{{receiver.Url}}"}""");

        await PayAsync(host, "t-1");
        var first = await receiver.NextAsync();
        var failing = await UntilAsync(host, "failing");
        var resumed = await (await host.PostAsync(Hooks + "/orders/replay")).JsonAsync();
        int refused;
        lock (receiver.Statuses)
        {
            refused = Plenty - receiver.Statuses.Count;
            receiver.Statuses.Clear();
            receiver.Statuses.Enqueue(302);
        }

        Assert.Equal("It answered with status 503.", failing.GetProperty("problem").GetString());

        Assert.Equal("failing", resumed.GetProperty("status").GetString());
        Assert.Equal(failing.GetProperty("failingSince").GetString(), resumed.GetProperty("failingSince").GetString());

        // It comes again after each 503, and after the 302.
        for (var i = 0; i < refused + 1; i++)
        {
            Assert.Equal(first.Id, (await receiver.NextAsync()).Id);
        }

        await UntilAsync(host, "active");
    }

    [Fact]
    public async Task A_webhook_that_is_gone_is_dead_until_it_is_replayed()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1, Local);
        await using var both = ledgers;
        await using var gateway = host;
        receiver.Statuses.Enqueue(410);
        await host.PutAsync(Hooks + "/orders", $$"""{"url":"{{receiver.Url}}"}""");
        await PayAsync(host, "t-1");
        await receiver.NextAsync();
        await UntilAsync(host, "dead");

        var replayed = await host.PostAsync(Hooks + "/orders/replay");

        Assert.Equal("active", (await replayed.JsonAsync()).GetProperty("status").GetString());
        Assert.Equal("t-1", (await receiver.NextAsync()).Json.GetProperty("subject").GetString());

        // A replay from the start sends three account events before t-1.
        await host.PostAsync(Hooks + "/orders/replay", """{"after":"start"}""");
        var all = new[] { await receiver.NextAsync(), await receiver.NextAsync(), await receiver.NextAsync(), await receiver.NextAsync() };
        Assert.Equal(
            ["cash", "customers:42", "customers:43", "t-1"], all.Select(r => r.Json.GetProperty("subject").GetString()).Order());

        Assert.Equal(200, (int)(await host.Client.DeleteAsync(Hooks + "/orders")).StatusCode);
        await (await host.Client.DeleteAsync(Hooks + "/orders")).ProblemAsync(404, "webhook-not-found");
        await (await host.PostAsync(Hooks + "/orders/replay")).ProblemAsync(404, "webhook-not-found");
    }

    [Theory]
    [InlineData("orders", """{}""", "$.url")]
    [InlineData("orders", """{"url":"http://shop.example"}""", "$.url")]
    [InlineData("orders", """{"url":"https://me:secret@shop.example"}""", "$.url")]
    [InlineData("orders", """{"url":"https://shop.example","kinds":["lost"],"receipts":1}""", "$.kinds[0] $.receipts")]
    [InlineData("orders", """{"url":"https://shop.example","kinds":["\ud800",1]}""", "$.kinds[0] $.kinds[1]")]
    [InlineData("Orders", """{"url":"https://shop.example"}""", "path.id")]
    public async Task A_malformed_webhook_is_refused(string id, string body, string paths)
    {
        await using var host = await GatewayHost.StartAsync();

        Assert.Equal(paths.Split(' '), await (await host.PutAsync($"{Hooks}/{id}", body)).MalformedAsync());
    }

    [Fact]
    public async Task An_address_may_be_long_and_has_an_end()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var both = ledgers;
        await using var gateway = host;

        Assert.Equal(201, (int)(await host.PutAsync(Hooks + "/long", UrlOf('&', 2_000))).StatusCode);
        Assert.Equal(["$.url"], await (await host.PutAsync(Hooks + "/letters", UrlOf('č', 2_000))).MalformedAsync());

        static string UrlOf(char letter, int length) => $$"""{"url":"https://shop.example/?{{new string(letter, length)}}"}""";
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(90, 90)]
    [InlineData(200_000, 43_200)]
    public void Attempts_come_twice_as_late_each_time_and_at_least_twice_a_day(int failing, int delay) =>
        Assert.Equal(delay, WebhookRetries.DelayAfter(TimeSpan.FromSeconds(failing), TimeSpan.FromHours(12)).TotalSeconds);

    private static async Task PayAsync(GatewayHost host, string id) => (await host.PostAsync("/v1/ledgers/bank/transactions", $$"""
        {"id":"{{id}}","transfers":[{"debit":"cash","credit":"customers:43","amount":"7"}]}
        """)).EnsureSuccessStatusCode();

    private static Task<JsonElement> UntilAsync(GatewayHost host, string status) => Eventually.ReadAsync(
        async () => await (await host.Client.GetAsync(Hooks + "/orders")).JsonAsync(),
        webhook => webhook.GetProperty("status").GetString() == status);
}
