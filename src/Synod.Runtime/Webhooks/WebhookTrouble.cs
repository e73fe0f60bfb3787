namespace Synod.Runtime;

/// <summary>A webhook whose events do not arrive, for operators.</summary>
/// <param name="IsDead">True if nothing is sent any more.</param>
/// <param name="Warning">Whole sentences. They leave out the address and its errors, which only administrators may read.</param>
public sealed record WebhookTrouble(bool IsDead, string Warning)
{
    private const int MaxWarnings = 10;

    /// <summary>The trouble of a webhook; null if it has none.</summary>
    public static WebhookTrouble? Of(LedgerName ledger, WebhookState state)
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
        return trouble is null ? null : new WebhookTrouble(state.Progress.IsDead, $"The webhook '{name}' of '{ledger}' {trouble}");
    }

    /// <summary>Warnings about the webhooks that some shards keep: the dead ones first, and beyond ten only their number.</summary>
    public static IReadOnlyList<string> WarningsOf(IEnumerable<Shard> shards)
    {
        string[] all = [.. Among(shards).OrderByDescending(trouble => trouble.IsDead).Select(trouble => trouble.Warning)];
        return all.Length <= MaxWarnings ? all : [.. all[..MaxWarnings], $"Further webhooks with warnings: {all.Length - MaxWarnings}."];
    }

    /// <summary>The troubles of the webhooks that some shards keep. They are known also while a shard does not answer.</summary>
    internal static IEnumerable<WebhookTrouble> Among(IEnumerable<Shard> shards) => shards
        .Where(shard => shard.Key.Number == 0)
        .SelectMany(
            shard => WebhookSettings.Read([.. shard.Read(state => state.Settings).Values]), (shard, state) => Of(shard.Key.Ledger, state))
        .OfType<WebhookTrouble>();
}
