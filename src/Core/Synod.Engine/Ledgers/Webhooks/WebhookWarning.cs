using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>A health warning about a webhook whose events are not being delivered.</summary>
/// <param name="IsDead">True if delivery was given up, so that the webhook sends nothing until it is resumed.</param>
/// <param name="Warning">
/// The warning, in whole sentences. It omits the webhook's URL and the receiver's errors, which only administrators may read.
/// </param>
public sealed record WebhookWarning(bool IsDead, string Warning)
{
    private const int MaxWarnings = 10;

    /// <summary>Returns the health warning for a webhook; null if the webhook is healthy.</summary>
    public static WebhookWarning? Of(LedgerName ledger, WebhookState state)
    {
        var name = state.Webhook.Name;
        var list = $"`synod webhook list --ledger {ledger}`";
        var failed = $"`synod webhook failed {name} --ledger {ledger}`";
        var replay = $"`synod webhook replay {name} --ledger {ledger}`";
        var trouble = state switch
        {
            { Progress.IsDead: true } => $"is dead, and its events wait for {replay}. {list} says why.",
            { Progress.FailingSince: { } since } => $"has been failing since {since}, and its events wait. {list} says why.",
            _ when state.Failed.Any(one => one.IsGivenUp) => $"has given up events that its receiver refused. {failed} lists them.",
            { Failed.Count: > 0 } => $"has events that its receiver refuses. {failed} lists them.",
            _ => null,
        };
        return trouble is null ? null : new WebhookWarning(state.Progress.IsDead, $"The webhook '{name}' of '{ledger}' {trouble}");
    }

    /// <summary>
    /// Returns the warnings about the webhooks that are stored in the given shards, starting with those whose delivery was given up. After
    /// ten warnings, a last line gives the number of the others.
    /// </summary>
    public static IReadOnlyList<string> WarningsOf(IEnumerable<Shard> shards)
    {
        string[] all = [.. Among(shards).OrderByDescending(trouble => trouble.IsDead).Select(trouble => trouble.Warning)];
        return all.Length <= MaxWarnings ? all : [.. all[..MaxWarnings], $"Further webhooks with warnings: {all.Length - MaxWarnings}."];
    }

    /// <summary>
    /// Returns the health warnings of the webhooks that are stored in the given shards. It reads the shards' in-memory state, so it works
    /// even while a shard is unavailable.
    /// </summary>
    internal static IEnumerable<WebhookWarning> Among(IEnumerable<Shard> shards) => shards
        .Where(shard => shard.Key.Number == 0)
        .SelectMany(
            shard => WebhookSettings.Read([.. shard.Read(state => state.Settings).Values], WebhookUrls.Undecrypted),
            (shard, state) => Of(shard.Key.Ledger, state))
        .OfType<WebhookWarning>();
}
