using System.Text.Json.Serialization;

namespace Synod.Client;

/// <summary>The subscriptions that deliver events to the grains of an application.</summary>
/// <param name="Subscriptions">The subscriptions by name; empty if the service has no grains of an application.</param>
internal sealed record SubscriptionList(IReadOnlyList<SubscriptionDetails> Subscriptions);

/// <summary>A subscription, and how far it is behind.</summary>
/// <param name="Name">Its ledger, or its prefix and an asterisk, then a colon and its own name.</param>
/// <param name="Status"><c>current</c>, <c>behind</c>, <c>waiting</c>, <c>stopped</c> or <c>history-lost</c>: its worst.</param>
/// <param name="LagSeconds">The longest lag of its ledgers. Less than five seconds count as 0.</param>
/// <param name="LedgersBehind">The number of its ledgers that are not current.</param>
/// <param name="Ledgers">Those ledgers, the worst first, and at most 100 of each status.</param>
internal sealed record SubscriptionDetails(
    string Name, string Status, long LagSeconds, int LedgersBehind, IReadOnlyList<SubscribedLedger> Ledgers)
{
    /// <summary>The status of a ledger whose position an operator must take back.</summary>
    internal const string HistoryLost = "history-lost";

    /// <summary>The silo on which it fails, or another problem of the whole subscription.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }
}

/// <summary>A ledger for which a subscription is not current.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Status"><c>behind</c>, <c>waiting</c>, <c>stopped</c> or <c>history-lost</c>.</param>
/// <param name="LagSeconds">The age of the oldest undelivered event. If that cannot be read, the time since the first attempt.</param>
internal sealed record SubscribedLedger(LedgerName Ledger, string Status, long LagSeconds);

/// <summary>The result of resuming the subscriptions of a ledger.</summary>
/// <param name="Ledger">The ledger.</param>
/// <param name="Resumed">The subscriptions that went back to the last common event; empty if the ledger had lost no position.</param>
internal sealed record ResumedSubscriptions(LedgerName Ledger, IReadOnlyList<string> Resumed);
