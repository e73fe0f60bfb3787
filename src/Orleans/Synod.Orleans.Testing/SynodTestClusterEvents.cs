using Synod.Client;

namespace Orleans.TestingHost;

/// <summary>Lets a test wait for the subscriptions of a cluster's silos.</summary>
public static class SynodTestClusterEvents
{
    /// <summary>
    /// Waits until the subscriptions of all active silos have handled all events, also those that handlers cause meanwhile. If a grain or
    /// a handler has thrown since the last wait, this throws its exception, even if a retry has succeeded.
    /// </summary>
    /// <param name="cluster">A cluster that is deployed.</param>
    /// <param name="timeout">How long to wait at most, on the system's clock; null for one minute.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">A subscription has not finished. The message names it.</exception>
    /// <exception cref="InvalidOperationException">No silo has a subscription.</exception>
    public static Task WaitForSynodEventsAsync(
        this TestCluster cluster, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var silos = cluster.GetActiveSilos().Cast<InProcessSiloHandle>();
        return EventWait.UntilHandledAsync(silos.Select(silo => silo.ServiceProvider), timeout, cancellationToken);
    }

    /// <inheritdoc cref="WaitForSynodEventsAsync(TestCluster, TimeSpan?, CancellationToken)"/>
    public static Task WaitForSynodEventsAsync(
        this InProcessTestCluster cluster, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return EventWait.UntilHandledAsync(cluster.GetActiveSilos().Select(silo => silo.ServiceProvider), timeout, cancellationToken);
    }
}
