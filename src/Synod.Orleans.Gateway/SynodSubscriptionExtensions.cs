using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Storage;
using Synod.Client;
using Synod.Grains;
using Synod.Ledger;
using Synod.Orleans;

namespace Orleans.Hosting;

/// <summary>Delivers a ledger's events to the grains of an application.</summary>
public static class SynodSubscriptionExtensions
{
    /// <summary>
    /// Calls grains with the events of a ledger, once for the whole cluster. Call it on every silo that may deliver them. Such a silo needs
    /// <c>AddSynodClient</c>, and a grain storage for the position; otherwise its start fails.
    /// </summary>
    /// <remarks>
    /// No event is skipped, so a grain that keeps failing stops the subscription. The health check <c>synod-subscription:LEDGER:NAME</c> is
    /// then unhealthy. It is degraded while the ledger does not respond or does not exist yet.
    /// </remarks>
    /// <typeparam name="TGrain">The interface of the grains.</typeparam>
    /// <param name="options">Which events and which grains; null to give each event to the grains of its accounts.</param>
    /// <exception cref="ArgumentException">The ledger has no name, an option is empty, or the type is a class.</exception>
    /// <exception cref="InvalidOperationException">The silo has a subscription of this name to this ledger already.</exception>
    public static ISiloBuilder AddSynodSubscription<TGrain>(
        this ISiloBuilder silo, LedgerName ledger, SynodSubscriptionOptions? options = null)
        where TGrain : ISynodSubscriber
    {
        ArgumentNullException.ThrowIfNull(silo);
        options ??= new SynodSubscriptionOptions();
        if (ProblemOf(typeof(TGrain), ledger, options) is { } problem)
        {
            throw new ArgumentException(problem);
        }

        var name = options.Name ?? typeof(TGrain).Name;
        var subscription = new Subscription(ledger, name, options, (grains, key) => grains.GetGrain<TGrain>(key));
        if (silo.Services.Any(service => service.ServiceType == typeof(Subscription)
            && ((Subscription)service.ImplementationInstance!).Key == subscription.Key))
        {
            throw new InvalidOperationException($"The silo already has the subscription '{subscription.Key}'. Give the second one a Name.");
        }

        silo.Services.AddSingleton(subscription).AddHostedService<SubscriptionWaker>().TryAddSingleton(SubscriptionPace.Default);
        silo.Services.AddSingleton<IConfigurationValidator>(services => new Requirements(subscription, services));
        silo.Services.AddSingleton(subscription.Progress).AddHealthChecks().AddCheck(subscription.Progress.Name, subscription);
        return silo.Configure<GrainTypeOptions>(types => types.Classes.UnionWith([SubscriptionGrain.Class, WatchGrain.Class]));
    }

    /// <inheritdoc cref="AddSynodSubscription{TGrain}(ISiloBuilder, LedgerName, SynodSubscriptionOptions)"/>
    /// <exception cref="FormatException">The text is not a valid name of a ledger.</exception>
    public static ISiloBuilder AddSynodSubscription<TGrain>(this ISiloBuilder silo, string ledger, SynodSubscriptionOptions? options = null)
        where TGrain : ISynodSubscriber => silo.AddSynodSubscription<TGrain>(LedgerName.Parse(ledger), options);

    private static string? ProblemOf(Type grain, LedgerName ledger, SynodSubscriptionOptions options) =>
        !grain.IsInterface ? $"{grain.Name} is a class. Subscribe the interface of the grain."
        : ledger == default ? "The ledger name is missing."
        : options.Query is not { Prefix: not null, Types: not null } ? "The Query, its Prefix or its Types are null. Leave them out."
        : string.IsNullOrWhiteSpace(options.After) ? "After is empty. Give a cursor or SynodClient.Now, or leave it out."
        : options.Name?.Trim() is "" || options.StorageName?.Trim() is "" ? "Name or StorageName is empty. Leave it out for the default."
        : null;

    private sealed class Requirements(Subscription subscription, IServiceProvider services) : IConfigurationValidator
    {
        public void ValidateConfiguration()
        {
            var (known, storage) = (services.GetRequiredService<IServiceProviderIsKeyedService>(), subscription.Options.StorageName);
            if (storage is null ? !known.IsService(typeof(IGrainStorage)) : !known.IsKeyedService(typeof(IGrainStorage), storage))
            {
                throw new OrleansConfigurationException(
                    $"The subscription '{subscription.Key}' keeps its position in the grain storage '{storage ?? "Default"}', which this "
                    + "silo does not have. Add it, or name another in StorageName.");
            }

            if (services.GetService<ISynodClient>() is not SynodClient)
            {
                throw new OrleansConfigurationException(
                    $"The subscription '{subscription.Key}' needs the ISynodClient of AddSynodClient. Call that, and do not replace it.");
            }
        }
    }
}
