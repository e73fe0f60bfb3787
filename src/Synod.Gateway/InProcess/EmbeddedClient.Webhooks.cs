using Synod.Client;
using Synod.Gateway;
using FailedEvent = Synod.Client.FailedEvent;

namespace Synod.Embedded;

/// <content>Webhooks, whose events are sent while the application's host runs.</content>
internal sealed partial class EmbeddedClient
{
    public Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<WebhookDetails>>(
            async ledgers => [.. (await ledgers.Webhooks!.ListAsync(ledger, cancellationToken)).Select(state => Details.Of(state, ledger))],
            cancellationToken);

    public Task<Written<WebhookDetails>> CreateWebhookAsync(LedgerName ledger, NewWebhook webhook, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(webhook);
        Failures.ThrowIfMalformed(
            Webhook.IsName(webhook.Id) ? WebhookTargets.ProblemOf(webhook.Url, gateway.AllowsPrivateWebhooks) : Webhook.NameRule);
        var filter = FilterOf(
            new EventQuery { Prefix = webhook.Prefix, Types = webhook.Types, Balances = webhook.Balances, Crosses = webhook.Crosses });
        return AskAsync(
            async ledgers =>
            {
                var creation = await ledgers.Webhooks!.CreateAsync(
                    ledger, new Webhook(webhook.Id, webhook.Url, filter, webhook.Receipts), cancellationToken);
                return creation.Refusal is { } refusal
                    ? throw Failures.OfWebhook(refusal)
                    : new Written<WebhookDetails>(
                        creation.Secret is not null, Details.Of(creation.State!, ledger) with { Secret = creation.Secret });
            },
            cancellationToken);
    }

    public Task<WebhookDetails> ChangeWebhookUrlAsync(LedgerName ledger, string id, string url, CancellationToken cancellationToken)
    {
        Failures.ThrowIfMalformed(WebhookTargets.ProblemOf(url, gateway.AllowsPrivateWebhooks));
        return AskAsync(
            async ledgers => Details.Of(
                await ledgers.Webhooks!.ChangeUrlAsync(ledger, id, url, cancellationToken)
                    ?? throw Failures.Of(Missing.Webhook(ledger, id)),
                ledger),
            cancellationToken);
    }

    public Task<WebhookDetails> ChangeWebhookSecretAsync(LedgerName ledger, string id, CancellationToken cancellationToken) => AskAsync(
        async ledgers =>
        {
            var change = await ledgers.Webhooks!.ChangeSecretAsync(ledger, id, cancellationToken)
                ?? throw Failures.Of(Missing.Webhook(ledger, id));
            return change.Refusal is { } refusal
                ? throw Failures.OfWebhook(refusal)
                : Details.Of(change.State!, ledger) with { Secret = change.Secret };
        },
        cancellationToken);

    public Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id, CancellationToken cancellationToken) => AskAsync(
        async ledgers => Details.Of(
            await ledgers.Webhooks!.DeleteAsync(ledger, id, cancellationToken) ?? throw Failures.Of(Missing.Webhook(ledger, id)), ledger),
        cancellationToken);

    public Task<WebhookDetails> ReplayWebhookAsync(LedgerName ledger, string id, string? after, CancellationToken cancellationToken)
    {
        IReadOnlyList<ulong> from = [];
        var cursors = new ListCursor(ledger, "events");
        Failures.ThrowIfMalformed(
            after is null || WebhookInput.TryParse(after, cursors, out from)
                ? null
                : "This is the cursor of an event of this ledger, or start.");
        return AskAsync(
            async ledgers => Details.Of(
                await cursors.NameLossAsync(
                    ledgers.Webhooks!.ReplayAsync(ledger, id, after is null ? null : from, cancellationToken).AsTask())
                    ?? throw Failures.Of(Missing.Webhook(ledger, id)),
                ledger),
            cancellationToken);
    }

    public Task<IReadOnlyList<FailedEvent>> ListFailedEventsAsync(LedgerName ledger, string id, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<FailedEvent>>(
            async ledgers =>
            {
                var state = await ledgers.Webhooks!.FindAsync(ledger, id, cancellationToken)
                    ?? throw Failures.Of(Missing.Webhook(ledger, id));
                return [.. state.Failed.Select(Details.Of)];
            },
            cancellationToken);

    public Task<IReadOnlyList<FailedEvent>> RetryFailedEventsAsync(
        LedgerName ledger, string id, string? eventId, CancellationToken cancellationToken) => AskAsync<IReadOnlyList<FailedEvent>>(
        async ledgers =>
        {
            var failed = await ledgers.Webhooks!.RetryFailedAsync(ledger, id, eventId, cancellationToken)
                ?? throw Failures.Of(Missing.Webhook(ledger, id));
            return failed.Count == 0 && eventId is not null
                ? throw Failures.Of(Missing.Event(id, eventId))
                : [.. failed.Select(Details.Of)];
        },
        cancellationToken);

    public Task<FailedEvent> ForgetFailedEventAsync(
        LedgerName ledger, string id, string eventId, CancellationToken cancellationToken) => AskAsync(
        async ledgers =>
        {
            var failed = await ledgers.Webhooks!.ForgetFailedAsync(ledger, id, eventId, cancellationToken)
                ?? throw Failures.Of(Missing.Webhook(ledger, id));
            return failed.Count == 0 ? throw Failures.Of(Missing.Event(id, eventId)) : Details.Of(failed[0]);
        },
        cancellationToken);
}
