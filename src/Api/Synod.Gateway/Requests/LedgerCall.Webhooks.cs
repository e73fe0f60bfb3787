using Synod.Client;
using FailedEvents = System.Collections.Generic.IReadOnlyList<Synod.Client.FailedEvent>;

namespace Synod.Gateway;

/// <content>Webhooks.</content>
internal abstract partial class LedgerCall
{
    public async Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger)
    {
        var stamp = await ReadStampAsync(ledger);
        return [.. (await ReadWebhooksAsync(ledger)).Select(state => ResponseMapper.Of(state, ledger, stamp))];
    }

    public Task<WebhookDetails> ShowWebhookAsync(LedgerName ledger, string id) => DescribeAsync(ledger, () => ReadWebhookAsync(ledger, id));

    public async Task<WebhookState> ReadWebhookAsync(LedgerName ledger, string id) =>
        (await ReadWebhooksAsync(ledger)).FirstOrDefault(known => known.Webhook.Name == id)
        ?? throw new ProblemException(NotFoundProblems.Webhook(ledger, id));

    public async Task<Written<WebhookDetails>> CreateWebhookAsync(LedgerName ledger, Webhook webhook)
    {
        var stamp = await ReadStampAsync(ledger);
        var made = await WriteAsync("create-webhook", ledger, (ledgers, token) => WebhooksOf(ledgers).CreateAsync(ledger, webhook, token));
        return new(made.Secret is not null, WithSecret(made, ledger, stamp));
    }

    public Task<WebhookDetails> ChangeWebhookUrlAsync(LedgerName ledger, string id, string url) => DescribeAsync(
        ledger, () => ChangeAsync("change-webhook-url", ledger, id, (all, token) => all.ChangeUrlAsync(ledger, id, url, token)));

    public async Task<WebhookDetails> ChangeWebhookSecretAsync(LedgerName ledger, string id)
    {
        var stamp = await ReadStampAsync(ledger);
        var made = await ChangeAsync("change-webhook-secret", ledger, id, (all, token) => all.ChangeSecretAsync(ledger, id, token));
        return WithSecret(made, ledger, stamp);
    }

    public Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id) =>
        DescribeAsync(ledger, () => ChangeAsync("delete-webhook", ledger, id, (all, token) => all.DeleteAsync(ledger, id, token)));

    public Task<WebhookDetails> ReplayWebhookAsync(LedgerName ledger, string id, ListCursor cursors, IReadOnlyList<ulong>? from) =>
        cursors.NameLossAsync(DescribeAsync(
            ledger, () => ChangeAsync("replay-webhook", ledger, id, (all, token) => all.ReplayAsync(ledger, id, from, token))));

    public async Task<FailedEvents> ListFailedEventsAsync(LedgerName ledger, string id) =>
        Show(id, null, (await ReadWebhookAsync(ledger, id)).Failed);

    public async Task<FailedEvents> RetryFailedEventsAsync(LedgerName ledger, string id, string? only) => Show(
        id, only, await ChangeAsync("retry-failed-events", ledger, id, (all, token) => all.RetryFailedAsync(ledger, id, only, token)));

    public async Task<FailedEvents> ForgetFailedEventAsync(LedgerName ledger, string id, string only) => Show(
        id, only, await ChangeAsync("forget-failed-event", ledger, id, (all, token) => all.ForgetFailedAsync(ledger, id, only, token)));

    private static Webhooks WebhooksOf(ILedgerService ledgers) =>
        ledgers.Webhooks ?? throw new UnavailableException(UnavailableReason.Starting, "The server is starting.");

    private static WebhookDetails WithSecret(WebhookCreation made, LedgerName ledger, LedgerStamp stamp) => made.Refusal is { } refusal
        ? throw new ProblemException(new(ProblemType.WebhookConflict, refusal))
        : ResponseMapper.Of(made.State!, ledger, stamp) with { Secret = made.Secret };

    private static FailedEvents Show(string webhook, string? only, IReadOnlyList<Runtime.FailedEvent> failed) =>
        failed.Count == 0 && only is not null
            ? throw new ProblemException(NotFoundProblems.Event(webhook, only))
            : [.. failed.Select(ResponseMapper.Of)];

    // Reads the stamp first, so that nothing can fail after a change is made.
    private async Task<WebhookDetails> DescribeAsync(LedgerName ledger, Func<Task<WebhookState>> run)
    {
        var stamp = await ReadStampAsync(ledger);
        return ResponseMapper.Of(await run(), ledger, stamp);
    }

    private Task<IReadOnlyList<WebhookState>> ReadWebhooksAsync(LedgerName ledger) =>
        ReadAsync("list-webhooks", ledger, (ledgers, token) => WebhooksOf(ledgers).ListAsync(ledger, token));

    private async Task<T> ChangeAsync<T>(string kind, LedgerName ledger, string id, Func<Webhooks, CancellationToken, ValueTask<T?>> change)
        where T : class => await WriteAsync(kind, ledger, (ledgers, token) => change(WebhooksOf(ledgers), token))
            ?? throw new ProblemException(NotFoundProblems.Webhook(ledger, id));
}
