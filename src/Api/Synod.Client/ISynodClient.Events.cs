namespace Synod.Client;

/// <content>Events, and the webhooks that they are posted to.</content>
public partial interface ISynodClient
{
    /// <summary>Streams the events of a ledger, and waits for new ones.</summary>
    /// <remarks>
    /// Store the <see cref="LedgerEvent.Cursor"/> of the last event that you have handled, and pass it as <paramref name="after"/> next
    /// time. No event is then lost or repeated. For a handler with retries and a health check, use <c>AddSynodEvents</c>.
    /// </remarks>
    /// <param name="after">
    /// The cursor to continue after; <see cref="SynodClient.Now"/> for new events only; <see cref="SynodClient.Start"/> or null for all
    /// events.
    /// </param>
    /// <param name="prefix">Only events about an account whose id begins with this; empty for all.</param>
    /// <param name="types">Only events of these types; null for the default types of <see cref="EventQuery.Types"/>.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <returns>
    /// An endless stream. Once the service has responded, it outlasts any outage. Only its first request ends with the
    /// <see cref="RetryPolicy"/>. It throws when it is cancelled or refused.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.HistoryLost"/>: the cursor belongs to lost history, or to another store. <see cref="Problem.After"/> has the
    /// cursor to resume from.
    /// </exception>
    IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after = null, string prefix = "", IReadOnlyCollection<EventType>? types = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Streams the events that match a query, and waits for new ones. A query can also add balances to the events, or select those in which
    /// a balance crosses a threshold.
    /// </summary>
    /// <param name="after">
    /// The cursor to continue after; <see cref="SynodClient.Now"/> for new events only; <see cref="SynodClient.Start"/> or null for all
    /// events.
    /// </param>
    /// <param name="query">The filter.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <returns>
    /// An endless stream. Once the service has responded, it outlasts any outage. Only its first request ends with the
    /// <see cref="RetryPolicy"/>. It throws when it is cancelled or refused.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.HistoryLost"/>: the cursor belongs to lost history, or to another store. <see cref="Problem.After"/> has the
    /// cursor to resume from.
    /// </exception>
    IAsyncEnumerable<LedgerEvent> WatchAsync(
        LedgerName ledger, string? after, EventQuery query, CancellationToken cancellationToken = default);

    /// <summary>Lists the webhooks of a ledger, with the state of their delivery.</summary>
    /// <returns>The webhooks, sorted by id, without their secrets.</returns>
    Task<IReadOnlyList<WebhookDetails>> ListWebhooksAsync(LedgerName ledger, CancellationToken cancellationToken = default);

    /// <summary>Creates a webhook, which receives the ledger's events from now on. It is safe to retry.</summary>
    /// <returns>
    /// The webhook. Only a new one has its <see cref="WebhookDetails.Secret"/>, so the secret is null if the first response was lost. Then
    /// call <see cref="ChangeWebhookSecretAsync"/>.
    /// </returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookConflict"/>: the id exists with other settings, or there are too many webhooks.</para>
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: the id or the URL is not allowed.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The webhook may have been created. Call again.</exception>
    Task<Written<WebhookDetails>> CreateWebhookAsync(
        LedgerName ledger, NewWebhook webhook, CancellationToken cancellationToken = default);

    /// <summary>Changes a webhook's URL. Its waiting events go there at once, even if the webhook was dead. It is safe to retry.</summary>
    /// <param name="id">The webhook's id.</param>
    /// <param name="url">The new URL.</param>
    /// <returns>The webhook after the change. Its secret stays the same, and is not included.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</para>
    /// <para><see cref="ProblemCodes.MalformedRequest"/>: the URL is not allowed.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The URL may have been changed. Call again.</exception>
    Task<WebhookDetails> ChangeWebhookUrlAsync(LedgerName ledger, string id, string url, CancellationToken cancellationToken = default);

    /// <summary>Gives a webhook a new secret. For a day, deliveries are also signed with each replaced secret.</summary>
    /// <remarks>A retry makes yet another secret. That is safe, since the receiver's old secret keeps working for that day.</remarks>
    /// <param name="id">The webhook's id.</param>
    /// <returns>The webhook, with the new <see cref="WebhookDetails.Secret"/>. No other response has it.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</para>
    /// <para><see cref="ProblemCodes.WebhookConflict"/>: the secret was changed too often within a day.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The secret may have been changed. Call again to get a new one.</exception>
    Task<WebhookDetails> ChangeWebhookSecretAsync(LedgerName ledger, string id, CancellationToken cancellationToken = default);

    /// <summary>Deletes a webhook.</summary>
    /// <param name="id">The webhook's id.</param>
    /// <returns>The webhook as it was.</returns>
    /// <exception cref="SynodProblemException">
    /// <see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook. A retry gets this code too, including the client's own after a
    /// lost response.
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The webhook may have been deleted. Call again.</exception>
    Task<WebhookDetails> DeleteWebhookAsync(LedgerName ledger, string id, CancellationToken cancellationToken = default);

    /// <summary>Resumes a webhook's delivery, even if the webhook was dead, or sends its earlier events again.</summary>
    /// <param name="id">The webhook's id.</param>
    /// <param name="after">
    /// The cursor after which all events are sent again; <see cref="SynodClient.Start"/> for all events; null to continue where delivery
    /// stopped.
    /// </param>
    /// <returns>The webhook, with its new position in <see cref="WebhookDetails.Next"/>.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</para>
    /// <para><see cref="ProblemCodes.HistoryLost"/>: the cursor belongs to lost history, or to another store.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The replay may have begun. Calling again can deliver some events once more.
    /// </exception>
    Task<WebhookDetails> ReplayWebhookAsync(
        LedgerName ledger, string id, string? after = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the events that a webhook's receiver has refused while it accepted others. The service retries each for three days, and then
    /// gives up.
    /// </summary>
    /// <param name="id">The webhook's id.</param>
    /// <returns>The failed events, including those that the service has given up on.</returns>
    /// <exception cref="SynodProblemException"><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</exception>
    Task<IReadOnlyList<FailedEvent>> ListFailedEventsAsync(
        LedgerName ledger, string id, CancellationToken cancellationToken = default);

    /// <summary>Sends a webhook's failed events again at once, even those that the service has given up on.</summary>
    /// <param name="id">The webhook's id.</param>
    /// <param name="eventId">The <see cref="FailedEvent.Id"/> of one event; null for all.</param>
    /// <returns>The events as they were before the call. It does not wait for their delivery.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</para>
    /// <para><see cref="ProblemCodes.EventNotFound"/>: the event is not among the failed ones, for example because it was delivered
    /// meanwhile.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">
    /// The events may be sent again. <see cref="ListFailedEventsAsync"/> shows their state.
    /// </exception>
    Task<IReadOnlyList<FailedEvent>> RetryFailedEventsAsync(
        LedgerName ledger, string id, string? eventId = null, CancellationToken cancellationToken = default);

    /// <summary>Removes an event from a webhook's failed events, so that it is no longer sent.</summary>
    /// <param name="id">The webhook's id.</param>
    /// <param name="eventId">The <see cref="FailedEvent.Id"/> of the event.</param>
    /// <returns>The event as it was.</returns>
    /// <exception cref="SynodProblemException">
    /// <para><see cref="ProblemCodes.WebhookNotFound"/>: there is no such webhook.</para>
    /// <para><see cref="ProblemCodes.EventNotFound"/>: the event is not among the failed ones. A retry gets this code too, including the
    /// client's own after a lost response.</para>
    /// </exception>
    /// <exception cref="SynodOutcomeUnknownException">The event may have been removed. Call again.</exception>
    Task<FailedEvent> ForgetFailedEventAsync(
        LedgerName ledger, string id, string eventId, CancellationToken cancellationToken = default);
}
