using Synod.Engine.Ports;
using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>Events that a receiver refuses while accepting others.</content>
public sealed partial class Webhooks
{
    /// <summary>The maximum number of failed events (those that the receiver refuses) that are recorded for one webhook.</summary>
    public const int MaxFailed = 100;

    /// <summary>
    /// Reads the content of an event that the receiver has refused; returns null if this process does not have the event's ledger entry
    /// yet.
    /// </summary>
    /// <exception cref="HistoryLostException">The event's entry was lost in a recovery with data loss.</exception>
    public ValueTask<LedgerEvent?> ReadFailedAsync(
        LedgerName ledger, WebhookState state, FailedEvent failed, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shard = (await _find(ledger, cancellationToken)).Shards[failed.Shard];
            var query = new ReadShardEvents(state.Webhook.Filter, failed.Index, Limit: 1, MostLookedAt: 1, failed.Timeline);
            var read = await shard.RunAsync(query, cancellationToken);
            return read.IsLost || read.Timeline != failed.Timeline ? throw new HistoryLostException(
                "The event was lost in a recovery with data loss.")
                : read.Events is [var happened, ..] ? happened
                : null;
        });

    /// <summary>Records events that the receiver refuses, so that delivery of the others can continue.</summary>
    /// <returns>
    /// How many of the events were recorded. They are the first ones in <paramref name="events"/>, since a webhook has room for only
    /// <see cref="MaxFailed"/>.
    /// </returns>
    public ValueTask<int> AddFailedAsync(
        LedgerName ledger, WebhookState state, IReadOnlyList<FailedEvent> events, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            if (await FindAsync(shards, state.Webhook.Name, cancellationToken) is not { } now || now.Created != state.Created)
            {
                return 0;
            }

            // After a crash, an event that is already recorded may come again.
            var known = now.Failed.ToDictionary(failed => failed.Key);
            var room = MaxFailed - known.Keys.Except(events.Select(failed => failed.Key)).Count();
            FailedEvent[] added = [.. events.Take(room)];
            await ChangeAsync(
                shards,
                added.Select(failed => new ChangeSetting(
                    WebhookSettings.FailedOf(state.Webhook.Name, failed.Key), WebhookSettings.Write(state.Created, failed),
                    known.GetValueOrDefault(failed.Key)?.Noted)),
                cancellationToken);
            return added.Length;
        });

    /// <summary>
    /// Updates or removes the record of a failed event. Returns false, and changes nothing, if the record has changed since it was read.
    /// </summary>
    /// <param name="state">The webhook.</param>
    /// <param name="failed">The event as it was read.</param>
    /// <param name="now">The event's new state; null to remove the record, because the receiver has accepted the event.</param>
    public ValueTask<bool> NoteFailedAsync(
        LedgerName ledger, WebhookState state, FailedEvent failed, FailedEvent? now, CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync(async () =>
        {
            var results = await ChangeAsync(
                await _find(ledger, cancellationToken), [Change(state, failed, now)], cancellationToken);
            return results[0] is CommandResult.Done;
        });

    /// <summary>Resends failed events at once, and restarts their retry period.</summary>
    /// <param name="name">The webhook.</param>
    /// <param name="id">The id of the event to resend; null for all failed events.</param>
    /// <returns>The selected events, in their state before this call; null if there is no such webhook.</returns>
    public ValueTask<IReadOnlyList<FailedEvent>?> RetryFailedAsync(
        LedgerName ledger, string name, string? id, CancellationToken cancellationToken) =>
        ChangeFailedAsync(ledger, name, id, (failed, now) => failed with { Since = now, IsGivenUp = false }, cancellationToken);

    /// <summary>Forgets a failed event: it is not sent any more.</summary>
    /// <returns>A list with the removed event, which is empty if no failed event has this id; null if there is no such webhook.</returns>
    public ValueTask<IReadOnlyList<FailedEvent>?> ForgetFailedAsync(
        LedgerName ledger, string name, string id, CancellationToken cancellationToken) =>
        ChangeFailedAsync(ledger, name, id, (_, _) => null, cancellationToken);

    private ValueTask<IReadOnlyList<FailedEvent>?> ChangeFailedAsync(
        LedgerName ledger, string name, string? id, Func<FailedEvent, Timestamp, FailedEvent?> change,
        CancellationToken cancellationToken) =>
        ServiceAnswer.OfAsync<IReadOnlyList<FailedEvent>?>(async () =>
        {
            var shards = await _find(ledger, cancellationToken);
            while (await FindAsync(shards, name, cancellationToken) is { } state)
            {
                FailedEvent[] chosen = [.. state.Failed.Where(failed => id is null || failed.Id == id || failed.Place == id)];
                var changes = chosen.Select(failed => Change(state, failed, change(failed, Timestamp.From(shards.Time.GetUtcNow()))));
                var results = await ChangeAsync(shards, changes, cancellationToken);
                if (results.All(result => result is CommandResult.Done))
                {
                    return chosen;
                }
            }

            return null;
        });

    private static ChangeSetting Change(WebhookState state, FailedEvent failed, FailedEvent? now) => new(
        WebhookSettings.FailedOf(state.Webhook.Name, failed.Key), now is null ? "" : WebhookSettings.Write(state.Created, now),
        failed.Noted);
}
