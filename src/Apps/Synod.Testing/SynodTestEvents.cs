using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets a test wait for the application's event handlers.</summary>
public static class SynodTestEvents
{
    /// <summary>
    /// Waits until the handlers of <c>AddSynodEvents</c> have handled all events, also those that handlers cause meanwhile. If a handler
    /// has thrown since the last wait, this throws its exception, even if a retry has succeeded.
    /// </summary>
    /// <param name="services">The services of a host that has started.</param>
    /// <param name="timeout">How long to wait at most, on the system's clock; null for one minute.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">A handler has not finished. The message names it.</exception>
    /// <exception cref="InvalidOperationException">The host has no handler.</exception>
    public static Task WaitForSynodEventsAsync(
        this IServiceProvider services, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(services);
        return EventWait.UntilHandledAsync([services], timeout, cancellationToken);
    }
}
