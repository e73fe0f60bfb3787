using Synod.Ledger;
using Synod.Storage.Contract;

namespace Synod.Scenarios;

// docs/reference/api/events.md and "Webhooks".
public partial class Scenario
{
    private const string Hook = "webhooks/orders";

    [ContractFact]
    public Task Events_go_on_after_their_cursor_and_wait_for_the_next() => RunAsync(async bank =>
    {
        var opened = await bank.GetAsync("events?after=start&limit=3").Is(200, "events.0.type=synod.account-opened");
        Assert.Equal("my:ada my:bob my:cash", Sorted(opened["events.*.subject"]));
        var now = await bank.GetAsync("events?after=now&wait=0").Is(200, "events=[]");

        var waiting = bank.GetAsync($"events?wait=60&after={opened["next"]}");
        await bank.PayAsync("my:1", 7).Is(201);

        await waiting.Is(200, "events.*.subject=my:1", "events.0.data.transaction.transfers.0.amount=7");
        await bank.GetAsync("events?after=" + now["next"], ("Accept", "text/event-stream")).Is(200, "subject=my:1");
        await bank.GetAsync("events", ("Accept", "text/event-stream"), ("Last-Event-ID", now["next"])).Is(200, "subject=my:1");
    });

    [ContractFact]
    public Task Only_readers_who_name_the_kind_get_the_events_of_marks() => RunAsync(async bank =>
    {
        await bank.PayAsync("my:order", 5, Pending).Is(201);
        await MarkAsync(bank, "my:order", """{"step": "1"}""").Is(200);
        var before = await bank.GetAsync("events?prefix=my:cash")
            .Is(200, "events.*.type=synod.account-opened synod.reserved", "events.1.data.transaction.metadata={}");
        await bank.PostAsync(Order + "/post").Is(201);
        await MarkAsync(bank, "my:order", """{"step": "2"}""").Is(200);

        await bank.GetAsync("events?prefix=my:cash&after=" + before["next"])
            .Is(200, "events.*.type=synod.pending-posted", "events.*.data.transaction.metadata.step=1");
        await bank.GetAsync("events?kind=metadata-changed")
            .Is(200, "events.0.type=synod.metadata-changed", "events.*.data.transaction.metadata.step=1 2");
    });

    [ContractFact]
    public Task A_webhook_posts_its_events_signed_and_with_their_receipts() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var hook = $$"""{"url": "{{receiver.Url}}", "prefix": "my:bob", "kinds": ["posted"], "receipts": true}""";
        var created = await bank.PutAsync(Hook, WithNulls("WebhookRequest", hook)).Is(201, "status=active");
        await bank.PayAsync("my:1", 7).Is(201);
        await bank.PayAsync("my:2", 7, credit: "my:bob").Is(201);

        var received = await receiver.NextAsync();
        var declared = ApiDocument.Root.Find("webhooks", "event", "post", "requestBody", "content", "application/cloudevents+json");
        Assert.Empty(ApiDocument.Errors(declared!.Value.GetProperty("schema"), received.Json));
        Assert.True(received.IsSignedWith(created["secret"]));
        Assert.Equal(($"{bank.Path}/{Hook}", "synod.posted"), (created.Headers["Location"], received.Json.GetProperty("type").GetString()));
        Assert.Equal("my:2", received.Json.GetProperty("subject").GetString());

        // A store in memory has no format, so its ids have no suffix.
        var suffix = setting is Server ? "_[0-9a-f]{8}" : "(_[0-9a-f]{8})?";
        Assert.Matches($"^{bank.Name}_[0-3]_[0-9]+{suffix}$", received.Id);
        var receipt = LedgerReceipt.Verify(received.Json.GetProperty("receipt").GetString()!, await KeysAsync(bank));
        Assert.Equal("my:2", Assert.IsType<TransactionPosted>(receipt.Subject.Entry).Id.Value);

        var (again, listed) = (await bank.PutAsync(Hook, hook).Is(200), await bank.GetAsync("webhooks").Is(200, "webhooks.*.id=orders"));
        Assert.DoesNotContain("secret", again.Text + listed.Text, StringComparison.Ordinal);
        await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}"}""").Refuses("409 webhook-conflict");
        await bank.DeleteAsync(Hook).Is(200);
        await bank.GetAsync(Hook).Refuses("404 webhook-not-found");
    });

    [ContractFact]
    public Task A_webhook_is_replayed_from_the_start() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await bank.PayAsync("my:1", 7).Is(201);
        await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}", "kinds": ["posted"]}""").Is(201);

        await bank.PostAsync(Hook + "/replay", """{"after": "start"}""").Is(200, "status=active");

        Assert.Equal("my:1", (await receiver.NextAsync()).Json.GetProperty("subject").GetString());
        await bank.DeleteAsync(Hook).Is(200);
    });

    [ContractFact]
    public Task A_dead_webhook_is_in_the_status() => RunAsync(Feature.Status | Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await KillWebhookAsync(bank, receiver);

        // A follower sends no webhooks, and so has no trouble with them.
        await bank.UntilAsync("/v1/status", status => setting is Followed || status.At("warnings.*").Any(
            warning => warning.Contains(bank.Name, StringComparison.Ordinal) && warning.Contains("orders", StringComparison.Ordinal)));
        await bank.DeleteAsync(Hook).Is(200);
    });

    [ContractFact]
    public Task Waiting_events_go_to_a_new_address_and_both_secrets_sign() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var old = await WebhookReceiver.StartAsync();
        await using var moved = await WebhookReceiver.StartAsync();
        var created = await KillWebhookAsync(bank, old);

        var renewed = await bank.PostAsync(Hook + "/secret").Is(200);
        await bank.PatchAsync(Hook, $$"""{"url": "{{moved.Url}}"}""").Is(200, "url=" + moved.Url, "status=active");

        var received = await moved.NextAsync();
        Assert.Equal("my:1", received.Json.GetProperty("subject").GetString());
        Assert.NotEqual(created["secret"], renewed["secret"]);
        Assert.All([created["secret"], renewed["secret"]], secret => Assert.Contains(
            received.Signature.Split(' '), signature => (received with { Signature = signature }).IsSignedWith(secret)));
        await bank.DeleteAsync(Hook).Is(200);
    });

    [ContractFact]
    public Task An_event_that_fails_alone_is_listed_retried_and_forgotten() => RunAsync(Feature.Webhooks, async bank =>
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        receiver.RefusedSubject = "my:bad";
        await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}"}""").Is(201);
        await bank.PayAsync("my:bad", 1).Is(201);
        await bank.PayAsync("my:good", 1).Is(201);

        var failed = await bank.UntilAsync(Hook + "/failed", list => list["events.*.subject"] == "my:bad");

        await bank.PostAsync(Hook + "/failed/retry").Is(200, "events.*.subject=my:bad");
        await bank.PostAsync($"{Hook}/failed/{failed["events.0.id"]}/retry").Is(200, "events.*.subject=my:bad");
        await bank.DeleteAsync($"{Hook}/failed/{failed["events.0.id"]}").Is(200, "events.*.subject=my:bad");
        await bank.DeleteAsync(Hook + "/failed/0.999").Refuses("404 event-not-found");
        await bank.DeleteAsync(Hook).Is(200);
    });

    /// <summary>Creates a webhook whose receiver answers <c>my:1</c> with 410.</summary>
    private static async Task<Answer> KillWebhookAsync(Bank bank, WebhookReceiver receiver)
    {
        receiver.Statuses.Enqueue(410);
        var created = await bank.PutAsync(Hook, $$"""{"url": "{{receiver.Url}}"}""").Is(201);
        await bank.PayAsync("my:1", 7).Is(201);
        await bank.UntilAsync(Hook, hook => hook["status"] == "dead");
        return created;
    }
}
