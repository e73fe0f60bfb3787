using Synod.Client;

namespace Synod.Orleans;

/// <summary>Which events a subscription reads, which grains get them, and where its position is stored.</summary>
public sealed record SynodSubscriptionOptions
{
    /// <summary>Which events.</summary>
    public EventQuery Query { get; init; } = new();

    /// <summary>The keys of the grains that get an event; null for the ids of its accounts that have the query's prefix.</summary>
    /// <remarks>A subscription to all ledgers with a prefix puts the ledger before each: see <see cref="Grains.SubscriberKey"/>.</remarks>
    public Func<LedgerEvent, IEnumerable<string>>? Keys { get; init; }

    /// <summary>Where a new one begins: <see cref="SynodClient.Start"/>, <see cref="SynodClient.Now"/> or a cursor.</summary>
    /// <remarks>A subscription to all ledgers with a prefix takes no cursor, and delivers a later ledger from its start.</remarks>
    public string After { get; init; } = SynodClient.Start;

    /// <summary>The grain storage for the position; null for the default one.</summary>
    public string? StorageName { get; init; }

    /// <summary>The name of the stored position; null for the name of the grain interface. Under a new name it begins anew.</summary>
    public string? Name { get; init; }
}
