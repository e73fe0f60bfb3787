namespace Synod.Engine.Hosts;

/// <summary>Lists a ledger's webhooks, by name.</summary>
public sealed record ListWebhooks(LedgerName Ledger) : LedgerOperation<IReadOnlyList<WebhookState>>("list-webhooks", Ledger)
{
    internal override ValueTask<IReadOnlyList<WebhookState>> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.ListAsync(Ledger, cancellationToken);
}

/// <summary>Creates a webhook for events from now on. Repeating it changes nothing.</summary>
public sealed record CreateWebhook(LedgerName Ledger, Webhook Webhook) : LedgerWrite<WebhookCreation>("create-webhook", Ledger)
{
    internal override ValueTask<WebhookCreation> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.CreateAsync(Ledger, Webhook, cancellationToken);
}

/// <summary>Changes a webhook's URL; null if there is no such webhook.</summary>
public sealed record ChangeWebhookUrl(LedgerName Ledger, string Name, string Url) : LedgerWrite<WebhookState?>("change-webhook-url", Ledger)
{
    internal override ValueTask<WebhookState?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.ChangeUrlAsync(Ledger, Name, Url, cancellationToken);
}

/// <summary>Gives a webhook a new secret; null if there is no such webhook.</summary>
public sealed record ChangeWebhookSecret(LedgerName Ledger, string Name) : LedgerWrite<WebhookCreation?>("change-webhook-secret", Ledger)
{
    internal override ValueTask<WebhookCreation?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.ChangeSecretAsync(Ledger, Name, cancellationToken);
}

/// <summary>Deletes a webhook, and returns its last state; null if there is no such webhook.</summary>
public sealed record DeleteWebhook(LedgerName Ledger, string Name) : LedgerWrite<WebhookState?>("delete-webhook", Ledger)
{
    internal override ValueTask<WebhookState?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.DeleteAsync(Ledger, Name, cancellationToken);
}

/// <summary>Resumes a webhook's delivery; null if there is no such webhook.</summary>
/// <param name="From">The positions from which events are sent again; null for where the delivery stopped.</param>
public sealed record ReplayWebhook(LedgerName Ledger, string Name, IReadOnlyList<ulong>? From)
    : LedgerWrite<WebhookState?>("replay-webhook", Ledger)
{
    internal override ValueTask<WebhookState?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.ReplayAsync(Ledger, Name, From, cancellationToken);
}

/// <summary>Resends a webhook's failed events at once, and returns them; null if there is no such webhook.</summary>
/// <param name="Event">The id of the event to resend; null for all failed events.</param>
public sealed record RetryFailedEvents(LedgerName Ledger, string Name, string? Event)
    : LedgerWrite<IReadOnlyList<FailedEvent>?>("retry-failed-events", Ledger)
{
    internal override ValueTask<IReadOnlyList<FailedEvent>?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.RetryFailedAsync(Ledger, Name, Event, cancellationToken);
}

/// <summary>Stops resending a failed event, and returns it if it was known; null if there is no such webhook.</summary>
public sealed record ForgetFailedEvent(LedgerName Ledger, string Name, string Event)
    : LedgerWrite<IReadOnlyList<FailedEvent>?>("forget-failed-event", Ledger)
{
    internal override ValueTask<IReadOnlyList<FailedEvent>?> ExecuteAsync(LedgerService service, CancellationToken cancellationToken) =>
        service.Webhooks.ForgetFailedAsync(Ledger, Name, Event, cancellationToken);
}
