using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Synod.Client;

/// <content>Events, and the webhooks that they are posted to.</content>
public sealed partial class SynodClient : IEventPages
{
    /// <summary>The cursor for starting with the next new event.</summary>
    public const string Now = "now";

    /// <summary>The cursor for starting with a ledger's first event.</summary>
    public const string Start = "start";

    /// <inheritdoc/>
    public IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after = null, string prefix = "", IReadOnlyCollection<EventType>? types = null,
        CancellationToken cancellationToken = default) =>
        WatchAsync(ledger, after, new EventQuery { Prefix = prefix, Types = types ?? [] }, cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after, EventQuery query, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var page in WatchPagesAsync(ledger, after, query, cancellationToken))
        {
            foreach (var happened in page.Events)
            {
                yield return happened;
            }
        }
    }

    Task<EventSlice> IEventPages.ReadEventsAsync(LedgerName ledger, string after, EventQuery query, CancellationToken cancellationToken) =>
        ReadEventPageAsync(ledger, after, query, waits: false, cancellationToken);

    /// <summary>Streams pages of events, empty ones too. After the first page, it outlasts outages.</summary>
    internal async IAsyncEnumerable<EventSlice> WatchPagesAsync(
        LedgerName ledger, string? after, EventQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The first request does not wait: its repeat would move "now", and skip events. It may fail, so that a wrong address shows.
        var page = await ReadEventPageAsync(ledger, after, query, waits: false, cancellationToken);
        while (true)
        {
            yield return page;
            var next = page.Next;
            page = await Outages.OutlastAsync(
                () => ReadEventPageAsync(ledger, next, query, waits: true, cancellationToken),
                failure => !query.EndsAtOutage && _sender.IsOutage(failure), _options, cancellationToken);
        }
    }

    /// <summary>Reads one page of events.</summary>
    /// <param name="waits">True to wait some seconds for an event if there is none.</param>
    internal async Task<EventSlice> ReadEventPageAsync(
        LedgerName ledger, string? after, EventQuery query, bool waits, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(query.Prefix);
        if (waits)
        {
            // A stream polls for as long as it runs, which would fill its caller's trace, or begin one for each poll.
            BackgroundTrace.Begin();
        }

        var wait = waits ? _sender.EventWaitSeconds : 0;
        string[] parameters =
        [
            query.Prefix.Length == 0 ? "" : Query("prefix", query.Prefix),
            .. query.Types.Select(type => Query("kind", JsonNamingPolicy.KebabCaseLower.ConvertName(type.ToString()))),
            query.Balances ? "balances=true" : "",
            query.Crosses is { } limit ? Query("crosses", limit.ToString(CultureInfo.InvariantCulture)) : "",
            PageSizeQuery(MaxPage),
            Query("wait", wait.ToString(CultureInfo.InvariantCulture)),
            after is null ? "" : Query("after", after),
        ];
        var path = WithQuery(ApiPath.Ledger(ledger) + "/events", parameters);
        return await _sender.AskAsync(ApiRequest.Get(path), WireJson.Default.EventSlice, cancellationToken, nameof(WatchAsync));
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger, CancellationToken cancellationToken = default) =>
        (await _sender.AskAsync(ApiRequest.Get(ApiPath.Webhooks(ledger)), WireJson.Default.WebhookList, cancellationToken)).Webhooks;

    /// <inheritdoc/>
    public Task<Written<WebhookDetails>> CreateWebhookAsync(
        LedgerName ledger, NewWebhook webhook, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(webhook);
        var kinds = webhook.Types.Select(type => JsonNamingPolicy.KebabCaseLower.ConvertName(type.ToString()));
        var body = new WebhookRequest(
            webhook.Url, webhook.Prefix, kinds, webhook.Receipts, webhook.Balances ? true : null,
            webhook.Crosses?.ToString(CultureInfo.InvariantCulture));
        return WriteAsync(
            ApiRequest.Put(ApiPath.Webhook(ledger, webhook.Id), body, WireJson.Default.WebhookRequest), SynodJson.Default.WebhookDetails,
            cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<WebhookDetails> ChangeWebhookUrlAsync(
        LedgerName ledger, string id, string url, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Patch(ApiPath.Webhook(ledger, id), new WebhookChangeRequest(url), WireJson.Default.WebhookChangeRequest);
        return await _sender.AskAsync(request, SynodJson.Default.WebhookDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<WebhookDetails> ChangeWebhookSecretAsync(
        LedgerName ledger, string id, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(
            ApiRequest.Post(ApiPath.Webhook(ledger, id) + "/secret"), SynodJson.Default.WebhookDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id, CancellationToken cancellationToken = default) =>
        await _sender.AskAsync(ApiRequest.Delete(ApiPath.Webhook(ledger, id)), SynodJson.Default.WebhookDetails, cancellationToken);

    /// <inheritdoc/>
    public async Task<WebhookDetails> ReplayWebhookAsync(
        LedgerName ledger, string id, string? after = null, CancellationToken cancellationToken = default)
    {
        var request = ApiRequest.Post(
            ApiPath.Webhook(ledger, id) + "/replay", new ReplayRequest(after), WireJson.Default.ReplayRequest);
        return await _sender.AskAsync(request, SynodJson.Default.WebhookDetails, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<FailedEvent>> ListFailedEventsAsync(
        LedgerName ledger, string id, CancellationToken cancellationToken = default) =>
        AskFailedAsync(ApiRequest.Get(ApiPath.FailedEvents(ledger, id)), cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<FailedEvent>> RetryFailedEventsAsync(
        LedgerName ledger, string id, string? eventId = null, CancellationToken cancellationToken = default)
    {
        var which = eventId is null ? ApiPath.FailedEvents(ledger, id) : ApiPath.FailedEvent(ledger, id, eventId);
        return AskFailedAsync(ApiRequest.Post(which + "/retry"), cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<FailedEvent> ForgetFailedEventAsync(
        LedgerName ledger, string id, string eventId, CancellationToken cancellationToken = default) =>
        (await AskFailedAsync(ApiRequest.Delete(ApiPath.FailedEvent(ledger, id, eventId)), cancellationToken).ConfigureAwait(false))[0];

    private async Task<IReadOnlyList<FailedEvent>> AskFailedAsync(
        ApiRequest request, CancellationToken cancellationToken, [CallerMemberName] string method = "") =>
        (await _sender.AskAsync(request, WireJson.Default.FailedEventList, cancellationToken, method)).Events;
}
