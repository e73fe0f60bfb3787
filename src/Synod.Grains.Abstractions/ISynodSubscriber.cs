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

/// <summary>Delivers the events of one subscription for the whole cluster. Its key is the ledger and the subscription's name.</summary>
[Alias("synod.ISubscriptionGrain")]
internal interface ISubscriptionGrain : IGrainWithStringKey
{
    /// <summary>Starts the delivery in a new activation, and keeps the activation.</summary>
    /// <param name="hasGrown">True if the ledger may have new entries. Only that ends a rest, or puts it off.</param>
    [Alias("wake")]
    Task<SubscriptionStatus> WakeAsync(bool hasGrown);
}

/// <summary>Wakes a set of subscriptions for the whole cluster. Its key is a hash of theirs.</summary>
[Alias("synod.IWatchGrain")]
internal interface IWatchGrain : IGrainWithStringKey
{
    /// <summary>Starts the watch in a new activation, and keeps the activation.</summary>
    /// <returns>The subscriptions that do not rest, by their keys.</returns>
    [Alias("keep")]
    Task<Dictionary<string, SubscriptionStatus>> KeepAsync();
}

/// <summary>The state of a delivery.</summary>
/// <param name="IsResting">True if it has delivered everything and has stopped reading, so that its ledger can sleep.</param>
/// <param name="Problem">Why or where its last attempt has failed; null if it has not.</param>
/// <param name="IsPassing">True if the problem is one that ends by itself.</param>
[GenerateSerializer, Immutable, Alias("synod.SubscriptionStatus")]
internal sealed record SubscriptionStatus(bool IsResting = false, string? Problem = null, bool IsPassing = false);

/// <summary>The state of a subscription's grain. Applications' storages have this type's full name and assembly.</summary>
[GenerateSerializer, Alias("synod.SubscriptionPosition")]
internal sealed class SubscriptionPosition
{
    /// <summary>All events up to this cursor are delivered; null in a new subscription.</summary>
    [Id(0)]
    public string? Cursor { get; set; }
}
