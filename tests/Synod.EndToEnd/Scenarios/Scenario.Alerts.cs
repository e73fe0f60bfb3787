using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/events.md, "Balances and alerts".
public partial class Scenario
{
    [ContractFact]
    public Task Accounts_show_what_is_available() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:1", 250).Is(201);
        await bank.PayAsync("my:2", 60, Pending, "my:ada", "my:cash").Is(201);
        await bank.PayAsync("my:3", 7, Pending).Is(201);

        await bank.GetAsync(Ada).Is(200, "balance=250", "available=190");
        await bank.GetAsync("accounts?prefix=my:").Is(200, "accounts.*.available=190 0 190");
    });

    // Ada is debited first, so her shard decides.
    [ContractFact]
    public Task Events_have_the_balances_of_their_moment() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:1", 250).Is(201);
        await bank.PayAsync("my:order", 60, Pending, "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:2", 100, "", "my:ada", "my:bob").Is(201);
        await bank.PostAsync(Order + "/post", """{"amounts": ["10"]}""").Is(201);

        Assert.Equal(
            ["my:1 0 250 250", "my:order 250 250 190", "my:2 250 150 90", "my:order 150 140 140"],
            ChangesOf(await bank.GetAsync("events?balances=true").Is(200), "my:ada"));
        await bank.GetAsync("events?balances=true&prefix=my:ada").Is(200, "events.0.data.balances=[]");
        Assert.DoesNotMatch("balances|committed", (await bank.GetAsync("events?balances=false").Is(200)).Text);
        await bank.GetAsync("events?balances=yes&crosses=2.00").IsMalformed("query.balances query.crosses");
        await bank.GetAsync("events?crosses=" + new string('9', 41)).IsMalformed("query.crosses");
    });

    [ContractFact]
    public Task An_alert_comes_when_a_balance_goes_below_its_limit_or_back() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:up", 250).Is(201);
        await bank.PayAsync("my:at", 50, "", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:other", 500, credit: "my:bob").Is(201);
        await bank.PayAsync("my:below", 1, "", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:owes", 400, "\"pastOverdraft\": true", "my:ada", "my:bob").Is(201);
        await bank.PayAsync("my:back", 401).Is(201);
        await bank.UntilAsync(Ada, account => account["balance"] == "200");

        await bank.GetAsync("events?prefix=my:ada&crosses=200").Is(200, "events.*.subject=my:up my:below my:back");
        await bank.GetAsync("events?prefix=my:ada&crosses=-200").Is(200, "events.*.subject=my:owes my:back");
        await bank.GetAsync("events?prefix=my:ada&crosses=900&wait=0").Is(200, "events=[]");
    });

    [ContractFact]
    public Task A_leg_that_crosses_a_limit_is_an_event() => RunAsync(Feature.Shards, "\"shards\": 4", async bank =>
    {
        var paid = await bank.PayAsync("my:1", 250).Is(201);
        Assert.NotEqual(paid["shard"], (await bank.GetAsync(Ada).Is(200))["seen.shard"]);

        var alerts = await bank.GetAsync("events?prefix=my:ada&crosses=200&kind=reserved").Is(
            200, "events.*.type=synod.committed", "events.0.data.transaction.id=my:1", "events.0.data.transaction.assets.*=USD/2",
            "events.0.data.transaction.transfers.*.amount=250", "events.0.data.balances.*.asset=USD/2");

        Assert.Equal(["my:1 0 250 250"], ChangesOf(alerts, "my:ada"));
        await bank.GetAsync("events?prefix=my:cash&balances=true&kind=posted")
            .Is(200, "events.*.type=synod.posted", "events.0.data.balances.*.account=my:cash", "events.0.data.balances.0.balance=250");
    });

    [ContractFact]
    public Task A_webhook_sends_alerts() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await bank.PutAsync(Hook, With("\"crosses\": 200, \"balances\": 1")).IsMalformed("$.balances $.crosses");
        await bank.PutAsync(Hook, With("\"crosses\": \"200\"")).Is(201, "balances=true", "crosses=200");
        await bank.PutAsync(Hook, With("\"crosses\": \"200\", \"balances\": true")).Is(200);
        await bank.PutAsync(Hook, With("\"balances\": true")).Refuses("409 webhook-conflict");
        await bank.PayAsync("my:1", 150).Is(201);
        await bank.UntilAsync(Ada, account => account["balance"] == "150");
        await bank.PayAsync("my:2", 100).Is(201);

        var alert = (await receiver.NextAsync()).Json;

        Assert.Contains(
            """{"account":"my:ada","asset":"USD/2","before":"150","balance":"250","available":"250"}""",
            alert.GetProperty("data").GetProperty("balances").EnumerateArray().Select(balance => balance.GetRawText()));
        Assert.Equal(alert.GetProperty("type").GetString() == "synod.posted", alert.TryGetProperty("receipt", out _));
        await bank.DeleteAsync(Hook).Is(200);

        string With(string more) => $$"""{"url": "{{receiver.Url}}", "prefix": "my:ada", "receipts": true, {{more}}}""";
    });

    /// <summary>For each event that touched an account: its subject, and the account's before, balance and available.</summary>
    private static IEnumerable<string> ChangesOf(Answer events, string account) =>
        from happened in events.Json.GetProperty("events").EnumerateArray()
        from one in happened.GetProperty("data").GetProperty("balances").EnumerateArray()
        where one.GetProperty("account").GetString() == account
        select $"{happened.GetProperty("subject")} {one.GetProperty("before")} {one.GetProperty("balance")} {one.GetProperty("available")}";
}
