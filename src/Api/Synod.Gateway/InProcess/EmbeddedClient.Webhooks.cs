using Synod.Client;
using Synod.Gateway;
using FailedEvent = Synod.Client.FailedEvent;

namespace Synod.Embedded;

/// <content>Webhooks, whose events are sent while the application's host runs.</content>
internal sealed partial class EmbeddedClient
{
    public Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync(call => call.ListWebhooksAsync(ledger), cancellationToken);

    public Task<Written<WebhookDetails>> CreateWebhookAsync(LedgerName ledger, NewWebhook webhook, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(webhook);
        ClientExceptions.ThrowIfMalformed(
            Webhook.IsName(webhook.Id) ? WebhookTargets.ProblemOf(webhook.Url, gateway.AllowsPrivateWebhooks) : Webhook.NameRule);
        var filter = FilterOf(
            new EventQuery { Prefix = webhook.Prefix, Types = webhook.Types, Balances = webhook.Balances, Crosses = webhook.Crosses });
        return AskAsync(call => call.CreateWebhookAsync(ledger, new(webhook.Id, webhook.Url, filter, webhook.Receipts)), cancellationToken);
    }

    public Task<WebhookDetails> ChangeWebhookUrlAsync(LedgerName ledger, string id, string url, CancellationToken cancellationToken)
    {
        ClientExceptions.ThrowIfMalformed(WebhookTargets.ProblemOf(url, gateway.AllowsPrivateWebhooks));
        return AskAsync(call => call.ChangeWebhookUrlAsync(ledger, id, url), cancellationToken);
    }

    public Task<WebhookDetails> ChangeWebhookSecretAsync(LedgerName ledger, string id, CancellationToken cancellationToken) =>
        AskAsync(call => call.ChangeWebhookSecretAsync(ledger, id), cancellationToken);

    public Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id, CancellationToken cancellationToken) =>
        AskAsync(call => call.DeleteWebhookAsync(ledger, id), cancellationToken);

    public Task<WebhookDetails> ReplayWebhookAsync(LedgerName ledger, string id, string? after, CancellationToken cancellationToken)
    {
        IReadOnlyList<ulong> from = [];
        var cursors = new ListCursor(ledger, "events");
        ClientExceptions.ThrowIfMalformed(
            after is null || WebhookInput.TryParse(after, cursors, out from)
                ? null
                : "Give the cursor of an event of this ledger, or 'start'.");
        return AskAsync(call => call.ReplayWebhookAsync(ledger, id, cursors, after is null ? null : from), cancellationToken);
    }

    public Task<IReadOnlyList<FailedEvent>> ListFailedEventsAsync(LedgerName ledger, string id, CancellationToken cancellationToken) =>
        AskAsync(call => call.ListFailedEventsAsync(ledger, id), cancellationToken);

    public Task<IReadOnlyList<FailedEvent>> RetryFailedEventsAsync(
        LedgerName ledger, string id, string? eventId, CancellationToken cancellationToken) =>
        AskAsync(call => call.RetryFailedEventsAsync(ledger, id, eventId), cancellationToken);

    public Task<FailedEvent> ForgetFailedEventAsync(LedgerName ledger, string id, string eventId, CancellationToken cancellationToken) =>
        AskAsync(async call => (await call.ForgetFailedEventAsync(ledger, id, eventId))[0], cancellationToken);
}
