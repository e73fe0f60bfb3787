using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>A grain of the application that <c>AddSynodSubscription</c> calls with the events of its key.</summary>
[Alias("synod.ISubscriber")]
public interface ISynodSubscriber : IGrainWithStringKey
{
    /// <summary>
    /// Handles an event. It must be idempotent: the event comes again after an exception, and may come again after a silo has ended, even
    /// after newer ones. First arrivals are in the ledger's order.
    /// </summary>
    [Alias("event")]
    Task OnEventAsync(Client.LedgerEvent happened);
}

/// <summary>A subscriber that takes many events in one call, so that it can save its state once for all of them.</summary>
[Alias("synod.IBatchSubscriber")]
public interface ISynodBatchSubscriber : ISynodSubscriber
{
    /// <summary>
    /// Handles 1 to 1,000 events of one ledger, in their order. The subscription does not wait to fill a batch. It must be idempotent for
    /// each event, as <see cref="ISynodSubscriber.OnEventAsync"/> must: after a failure, they come again in smaller batches.
    /// </summary>
    [Alias("events")]
    Task OnEventsAsync(IReadOnlyList<Client.LedgerEvent> events);

    // During the deployment that introduces batches, an older silo may still deliver single events.
    Task ISynodSubscriber.OnEventAsync(Client.LedgerEvent happened) => OnEventsAsync([happened]);
}

/// <summary>Delivers the events of one subscription for the whole cluster. Its key is the ledger and the subscription's name.</summary>
[Alias("synod.ISubscriptionGrain")]
internal interface ISubscriptionGrain : IGrainWithStringKey
{
    /// <summary>Starts the delivery in a new activation, and keeps the activation.</summary>
    /// <param name="hasGrown">True if the ledger may have new entries. Only that ends a rest, or puts it off.</param>
    [Alias("wake")]
    Task<SubscriptionStatus> WakeAsync(bool hasGrown);

    /// <summary>Takes the position back to the last common event, if the ledger has lost it.</summary>
    /// <returns>False if the position is not lost.</returns>
    [Alias("resume")]
    Task<bool> ResumeAsync();
}

/// <summary>Wakes a set of subscriptions for the whole cluster. Its key is a hash of theirs.</summary>
[Alias("synod.IWatchGrain")]
internal interface IWatchGrain : IGrainWithStringKey
{
    /// <summary>Starts the watch in a new activation, and keeps the activation.</summary>
    /// <returns>The subscriptions that do not rest, by their keys.</returns>
    [Alias("keep")]
    Task<Dictionary<string, SubscriptionStatus>> KeepAsync();

    /// <summary>The same, with the subscriptions that rest.</summary>
    [Alias("list")]
    Task<Dictionary<string, SubscriptionStatus>> ListAsync();

    /// <summary>Takes each position that a ledger has lost back to the last common event.</summary>
    /// <returns>The keys of those subscriptions.</returns>
    [Alias("resume")]
    [AlwaysInterleave]
    Task<string[]> ResumeAsync(LedgerName ledger);
}

/// <summary>The state of a subscription's grain. Applications' storages have this type's full name and assembly.</summary>
[GenerateSerializer, Alias("synod.SubscriptionPosition")]
internal sealed class SubscriptionPosition
{
    /// <summary>All events up to this cursor are delivered; null in a new subscription.</summary>
    [Id(0)]
    public string? Cursor { get; set; }
}
