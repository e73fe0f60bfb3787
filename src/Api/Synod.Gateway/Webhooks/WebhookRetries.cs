namespace Synod.Gateway;

/// <summary>
/// Resends events that a webhook's receiver has refused while accepting others. Each is retried after a second, then at doubling intervals,
/// until it is accepted or three days have passed.
/// </summary>
internal sealed class WebhookRetries(
    ILedgerService ledgers, Webhooks webhooks, LedgerName ledger, WebhookState state, WebhookSender sender, TimeProvider time)
{
    /// <summary>After this, a webhook or an event is given up.</summary>
    public static readonly TimeSpan MaxFailure = TimeSpan.FromDays(3);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(12);

    private readonly WebhookMessages _messages = new(ledgers, ledger);

    // Keyed by the entry that recorded the failure. A requested retry writes a new entry, so the event is due at once.
    private readonly Dictionary<ulong, DateTimeOffset> _due = [];

    /// <summary>The delay before the next attempt: as long as the event has been failing, so that the intervals double.</summary>
    public static TimeSpan DelayAfter(TimeSpan failing, TimeSpan longest) =>
        failing < FirstDelay ? FirstDelay : failing > longest ? longest : failing;

    /// <summary>Runs until no event is left, the webhook is deleted, another process leads the ledger, or it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (var now = state; now is not null && now.Failed.Any(failed => !failed.IsGivenUp);)
        {
            if (!now.Progress.IsDead)
            {
                var due = now.Failed.Where(failed => !failed.IsGivenUp && _due.GetValueOrDefault(failed.Noted) <= time.GetUtcNow())
                    .Take(sender.PaceOf(now.Webhook.Url).AtOnce).ToArray();
                await Task.WhenAll(due.Select(failed => SendAsync(now, failed, stop)));
            }

            await Task.Delay(LookPeriod, time, stop);
            var wasAway = now.Progress.FailingSince is not null;
            var moves = now.Moves;
            now = await webhooks.LookAsync(ledger, now, stop);
            if ((wasAway && now?.Progress.FailingSince is null) || now?.Moves != moves)
            {
                // The receiver is back, or has a new address: retry at once, without the delays that have built up.
                _due.Clear();
            }
        }
    }

    private async Task SendAsync(WebhookState now, FailedEvent failed, CancellationToken stop)
    {
        var failing = time.GetUtcNow() - failed.Since.ToDateTimeOffset();
        _due[failed.Noted] = time.GetUtcNow() + DelayAfter(failing, MaxDelay);
        try
        {
            if (await ReadAsync(now, failed, stop) is not { } happened)
            {
                return;
            }

            var message = await _messages.WriteAsync(now, happened, failed.Next, stop);
            var failure = await sender.SendAsync(now.Webhook.Url, webhooks.SecretsAt(ledger, now, time.GetUtcNow()), message, stop);

            // An event is not given up while the receiver is away, or asks for it later.
            if (failure is null || (failing > MaxFailure && now.Progress.FailingSince is null && !failure.IsPostponed))
            {
                await webhooks.NoteFailedAsync(
                    ledger, now, failed, failure is null ? null : failed with { Problem = failure.Problem, IsGivenUp = true }, stop);
            }
        }
        catch (Exception e) when (e is UnavailableException or OutcomeUnknownException)
        {
            // The ledger does not answer now. The event stays on the list.
        }
    }

    private async Task<LedgerEvent?> ReadAsync(WebhookState now, FailedEvent failed, CancellationToken stop)
    {
        try
        {
            return await webhooks.ReadFailedAsync(ledger, now, failed, stop);
        }
        catch (HistoryLostException e)
        {
            await webhooks.NoteFailedAsync(ledger, now, failed, failed with { Problem = e.Message, IsGivenUp = true }, stop);
            return null;
        }
    }
}
