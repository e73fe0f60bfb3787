using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <content>Webhooks of ledgers that may sleep, that is, be closed while they are idle.</content>
public sealed partial class Webhooks
{
    private static readonly AsyncLocal<bool> Delivering = new();

    /// <summary>
    /// An async-local flag that is true inside the task that delivers webhook events, and in everything that it calls. Reads made with this
    /// flag neither reopen a ledger that was closed for being idle, nor keep a ledger open.
    /// </summary>
    public static bool IsDelivering
    {
        get => Delivering.Value;
        set => Delivering.Value = value;
    }

    /// <summary>
    /// Returns true if a single-shard ledger must stay open for its webhooks, even if it is otherwise idle: an event is unsent, waits for a
    /// retry, or was sent but is not recorded as sent yet.
    /// </summary>
    internal static async Task<bool> HasWorkAsync(Shard shard, CancellationToken cancellationToken)
    {
        var webhooks = WebhookSettings.Read(await shard.RunAsync(ListSettings.Instance, cancellationToken), WebhookUrls.Undecrypted);
        foreach (var state in webhooks.Where(state => !state.Progress.IsDead))
        {
            if (state.Failed.Any(failed => !failed.IsGivenUp) || await HasEventAsync(shard, state, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> HasEventAsync(Shard shard, WebhookState state, CancellationToken cancellationToken)
    {
        for (var at = ShardPositions.Split(state.Progress.Next).FirstOrDefault(); ;)
        {
            var page = await shard.RunAsync(
                new ReadShardEvents(state.Webhook.Filter, at.Entries, Limit: 1, ShardReads.MaxLookedAt, at.Timeline), cancellationToken);
            if (page.Events.Count > 0 || page is { IsLost: false, Last: null })
            {
                return page.Events.Count > 0;
            }

            at = page.Position;
        }
    }
}
