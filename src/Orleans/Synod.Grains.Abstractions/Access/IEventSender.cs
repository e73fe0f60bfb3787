using Orleans.Concurrency;

namespace Synod.Grains;

/// <summary>The grain of a subscription, as the receivers of its events see it.</summary>
[Alias("synod.IEventSender")]
internal interface IEventSender : IGrain
{
    /// <summary>The grain type of a subscription to one ledger.</summary>
    const string OfLedger = "synod.subscription";

    /// <summary>The grain type of a subscription to all ledgers with a prefix.</summary>
    const string OfPrefix = "synod.prefix-subscription";

    /// <summary>True if this activation has created the pass.</summary>
    [Alias("confirm")]
    [AlwaysInterleave]
    Task<bool> ConfirmAsync(DeliveryPass pass);
}
