using System.Net;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Gateway.Tests;

/// <summary>Which process of a cluster sends the events of webhooks.</summary>
public class WebhookServiceTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly GatewayOptions Local = new() { AllowsPrivateWebhooks = true };

    [Fact]
    public async Task Events_are_sent_as_long_as_the_process_leads_the_ledger()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var both = ledgers;
        await using var gateway = host;
        var shared = ledgers.Share();
        var created = await shared.Webhooks.CreateAsync(
            Bank, new Webhook("orders", "https://shop.example", new EventFilter("", EventKinds.All), false), default);
        using var http = WebhookTargets.Of(Local).CreateClient();

        var sending = DeliveryOf(shared, created.State!, http).RunAsync(default);
        shared.AreLedHere = false;

        await sending.WaitAsync(Timeout);
    }

    // Only the leader sends events. When this process leads again, it resumes from the progress that the other one recorded.
    [Fact]
    public async Task A_process_that_stands_by_sends_nothing()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var both = ledgers;
        await using var gateway = host;
        var shared = ledgers.Share();
        var created = await shared.Webhooks.CreateAsync(
            Bank, new Webhook("orders", "https://shop.example", new EventFilter("", EventKinds.All), false), default);
        using var http = WebhookTargets.Of(Local).CreateClient();
        (shared.Silent, shared.Reason) = (Bank, UnavailableReason.Standby);

        var ended = await Assert.ThrowsAsync<UnavailableException>(
            () => DeliveryOf(shared, created.State!, http).RunAsync(default).WaitAsync(Timeout));

        Assert.Equal(UnavailableReason.Standby, ended.Reason);
    }

    [Fact]
    public async Task An_event_is_sent_again_although_the_ledger_cannot_note_that_it_failed()
    {
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var both = ledgers;
        await host.DisposeAsync();
        var shared = ledgers.Share();
        var webhook = new Webhook("orders", "https://shop.example", new EventFilter("", EventKinds.All), false);
        await shared.Webhooks.CreateAsync(Bank, webhook, default);
        var replayed = await shared.Webhooks.ReplayAsync(Bank, "orders", [], default);
        using var address = new FailingAddress(() => shared.Silent = Bank);
        using var http = new HttpMessageInvoker(address);

        var sending = DeliveryOf(shared, replayed!, http).RunAsync(default);
        await Task.WhenAny(address.IsAskedAgain, sending).WaitAsync(Timeout);

        Assert.True(address.IsAskedAgain.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_ledger_that_does_not_answer_does_not_hold_up_the_webhooks_of_others()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        var (ledgers, host) = await RealLedgers.StartWithBankAsync(1);
        await using var both = ledgers;
        await using (host)
        {
            await host.PutAsync("/v1/ledgers/alone");
        }

        await using var other = await GatewayHost.StartAsync(Local, service: ledgers.Share(silent: LedgerName.Parse("alone")));

        await other.PutAsync("/v1/ledgers/bank/webhooks/orders", $$"""{"url":"{{receiver.Url}}"}""");
        await other.PostAsync(
            "/v1/ledgers/bank/transactions", """{"id":"t-1","transfers":[{"debit":"cash","credit":"customers:43","amount":"7"}]}""");

        Assert.Equal("t-1", (await receiver.NextAsync()).Json.GetProperty("subject").GetString());
    }

    private static WebhookDelivery DeliveryOf(SharedLedgers ledgers, WebhookState state, HttpMessageInvoker http) => new(
        ledgers, ledgers.Webhooks, Bank, state, new WebhookSender(http, TimeProvider.System), TimeProvider.System);

    /// <summary>Takes no event at first.</summary>
    /// <param name="whenAsked">Called with the first request.</param>
    private sealed class FailingAddress(Action whenAsked) : HttpMessageHandler
    {
        private readonly TaskCompletionSource _again = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly HashSet<string> _ids = [];

        public Task IsAskedAgain => _again.Task;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            lock (_ids)
            {
                if (!_ids.Add(request.Headers.GetValues("webhook-id").Single()))
                {
                    _again.TrySetResult();
                    return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NoContent));
                }
            }

            whenAsked();
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable));
        }
    }
}
