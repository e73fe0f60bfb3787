using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Synod.Client;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Runs handlers of a ledger's events in an application.</summary>
public static class SynodEventServices
{
    /// <summary>
    /// Adds a hosted service that reads a ledger's events from the application's <see cref="ISynodClient"/>, and passes them to a handler.
    /// It waits for a ledger that is unavailable or does not exist yet, and retries an event whose handler has thrown.
    /// </summary>
    /// <remarks>
    /// It adds the health check <c>synod-events:LEDGER:HANDLER</c>, which is degraded while the ledger is waited for, and unhealthy while
    /// the handler fails or the ledger refuses the request.
    /// </remarks>
    /// <typeparam name="THandler">The handler. It is scoped, unless the application has registered it.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="options">Which events, and how long to wait after a failure.</param>
    /// <exception cref="ArgumentException">The ledger has no name, or a delay is out of range.</exception>
    /// <exception cref="InvalidOperationException">This handler was added for this ledger before.</exception>
    public static IServiceCollection AddSynodEvents<THandler>(
        this IServiceCollection services, LedgerName ledger, SynodEventOptions? options = null)
        where THandler : class, ISynodEventHandler
    {
        ArgumentNullException.ThrowIfNull(services);
        if (ledger == default)
        {
            throw new ArgumentException("The ledger name is missing.", nameof(ledger));
        }

        options ??= new SynodEventOptions();
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.FirstDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.FirstDelay, options.MaxDelay);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.MaxDelay, TimeSpan.FromHours(1));
        var subscription = new EventSubscription(typeof(THandler), ledger, options);
        if (KeyedClients.InstancesIn<EventSubscription>(services, key: null).Any(added => added.Name == subscription.Name))
        {
            // Also for another client: the handler gets only the ledger's name, so it would keep one position for both.
            throw new InvalidOperationException(
                $"{typeof(THandler).Name} is already registered for the events of '{ledger}'. "
                + "Register a handler only once for each ledger. For the ledger of this name behind another ClientKey, derive a second "
                + "handler with a position of its own.");
        }

        services.AddLogging().AddSingleton(subscription).AddSingleton(subscription.Progress).TryAddScoped<THandler>();
        services.AddHealthChecks().AddCheck(subscription.Name, subscription, tags: options.HealthTags);

        // Not AddHostedService, which keeps one service of a type.
        return services.AddSingleton<IHostedService>(provider => ActivatorUtilities.CreateInstance<EventService>(provider, subscription));
    }

    /// <inheritdoc cref="AddSynodEvents{THandler}(IServiceCollection, LedgerName, SynodEventOptions)"/>
    /// <exception cref="FormatException">The text is not a valid name of a ledger.</exception>
    public static IServiceCollection AddSynodEvents<THandler>(
        this IServiceCollection services, string ledger, SynodEventOptions? options = null)
        where THandler : class, ISynodEventHandler => services.AddSynodEvents<THandler>(LedgerName.Parse(ledger), options);
}
