using Synod.Client;

namespace Synod.Orleans;

/// <summary>The times of all subscriptions of a silo. They run on the system's clock, since a test's fake one would stop them.</summary>
/// <param name="Period">How often a silo wakes the subscriptions.</param>
/// <param name="RestAfter">How long a subscription goes on reading after its ledger has last grown.</param>
/// <param name="Retries">The waits after failures.</param>
internal sealed record SubscriptionPace(TimeSpan Period, TimeSpan RestAfter, RetryPolicy Retries)
{
    public static SubscriptionPace Default { get; } = new(
        TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(1),
        new RetryPolicy { FirstDelay = TimeSpan.FromSeconds(1), MaxDelay = TimeSpan.FromSeconds(30) });
}
