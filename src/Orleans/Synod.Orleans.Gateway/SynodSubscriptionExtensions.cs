using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Metadata;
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
    /// <c>AddSynodClient</c>, and a grain storage for the position; otherwise its start fails. It also fails if two subscriptions without
    /// <see cref="SynodSubscriptionOptions.Keys"/> would give one grain the events of two ledgers.
    /// </summary>
    /// <remarks>
    /// No event is skipped, so a grain that keeps failing stops the subscription. The health check <c>synod-subscription:LEDGER:NAME</c> is
    /// then unhealthy, and the status of each silo warns. The check is degraded while the ledger does not respond or does not exist yet.
    /// </remarks>
    /// <typeparam name="TGrain">The interface of the grains. It may extend <see cref="ISynodBatchSubscriber"/>.</typeparam>
    /// <param name="options">Which events and which grains; null to give each event to the grains of its accounts.</param>
    /// <exception cref="ArgumentException">The ledger has no name, an option is empty, or the type is a class.</exception>
    /// <exception cref="InvalidOperationException">The silo has a subscription of this name to this ledger already.</exception>
    public static ISiloBuilder AddSynodSubscription<TGrain>(
        this ISiloBuilder silo, LedgerName ledger, SynodSubscriptionOptions? options = null)
        where TGrain : ISynodSubscriber
    {
        ArgumentNullException.ThrowIfNull(silo);
        options ??= new SynodSubscriptionOptions();
        if (ledger == default)
        {
            throw new ArgumentException("The ledger name is missing.");
        }

        var subscription = new LedgerSubscription(ledger, SubscribersOf<TGrain>(options), options);
        Add(silo, subscription, SubscriptionGrain.Class);
        silo.Services.AddSingleton(subscription.Progress);
        return silo;
    }

    /// <inheritdoc cref="AddSynodSubscription{TGrain}(ISiloBuilder, LedgerName, SynodSubscriptionOptions)"/>
    /// <exception cref="FormatException">The text is not a valid name of a ledger.</exception>
    public static ISiloBuilder AddSynodSubscription<TGrain>(this ISiloBuilder silo, string ledger, SynodSubscriptionOptions? options = null)
        where TGrain : ISynodSubscriber => silo.AddSynodSubscription<TGrain>(LedgerName.Parse(ledger), options);

    /// <summary>
    /// Calls grains with the events of all ledgers whose names begin with a prefix, also of those that are created later. Each grain's key
    /// begins with its ledger: see <see cref="SubscriberKey"/>. The silo needs the same as for a subscription to one ledger, and a client
    /// that may read all ledgers.
    /// </summary>
    /// <remarks>
    /// Each ledger has its own position, so a grain that keeps failing stops only its ledger. The status of each silo then names that
    /// ledger, and the health check <c>synod-subscription:PREFIX*:NAME</c> is unhealthy. A ledger without new entries costs no request.
    /// </remarks>
    /// <typeparam name="TGrain">The interface of the grains. It may extend <see cref="ISynodBatchSubscriber"/>.</typeparam>
    /// <param name="prefix">The beginning of the ledgers' names, such as <c>tenant-</c>; empty for all ledgers.</param>
    /// <param name="options">Which events and which grains; null to give each event to the grains of its accounts.</param>
    /// <exception cref="ArgumentException">
    /// No name begins with the prefix, an option is empty, <c>After</c> is a cursor, or the type is a class.
    /// </exception>
    /// <exception cref="InvalidOperationException">The silo has a subscription of this name to this prefix already.</exception>
    public static ISiloBuilder AddSynodSubscriptions<TGrain>(
        this ISiloBuilder silo, string prefix, SynodSubscriptionOptions? options = null)
        where TGrain : ISynodSubscriber
    {
        ArgumentNullException.ThrowIfNull(silo);
        LedgerPrefix.ThrowIfInvalid(prefix);
        options ??= new SynodSubscriptionOptions();
        var subscription = new PrefixSubscription(prefix, SubscribersOf<TGrain>(options), options);
        if (options.After is not (SynodClient.Start or SynodClient.Now))
        {
            throw new ArgumentException("After is a cursor, which belongs to one ledger. Give SynodClient.Now, or leave it out.");
        }

        Add(silo, subscription, PrefixSubscriptionGrain.Class);
        silo.Services.AddSingleton<IManyLedgersProgress>(subscription);
        return silo;
    }

    private static void Add(ISiloBuilder silo, Subscription subscription, Type grainClass)
    {
        if (silo.Services.Any(service => service.ServiceType == typeof(Subscription)
            && ((Subscription)service.ImplementationInstance!).Key == subscription.Key))
        {
            throw new InvalidOperationException($"The silo already has the subscription '{subscription.Key}'. Give the second one a Name.");
        }

        silo.Services.AddSingleton(subscription).TryAddSingleton(SubscriptionPace.Default);
        silo.Services.TryAddSingleton<SharedKeys>();
        silo.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigurationValidator, SharedKeys>(services => services.GetRequiredService<SharedKeys>()));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IGrainPropertiesProvider, WatchGrain.Publisher>());
        silo.Services.AddSingleton<IConfigurationValidator>(services => new Requirements(subscription, services));
        silo.Services.AddHealthChecks().AddCheck(subscription.Name, subscription);
        silo.Configure<GrainTypeOptions>(types => types.Classes.UnionWith([grainClass, WatchGrain.Class]));
        if (BuildTool.Of(silo.Services) is null)
        {
            silo.Services.AddHostedService<SubscriptionWaker>();
        }
    }

    /// <exception cref="ArgumentException">The type or an option is wrong.</exception>
    private static SubscriberGrains SubscribersOf<TGrain>(SynodSubscriptionOptions options)
        where TGrain : ISynodSubscriber
    {
        if (ProblemOf(typeof(TGrain), options) is { } problem)
        {
            throw new ArgumentException(problem);
        }

        return new SubscriberGrains(typeof(TGrain), (grains, key) => grains.GetGrain<TGrain>(key));
    }

    private static string? ProblemOf(Type grain, SynodSubscriptionOptions options) =>
        !grain.IsInterface ? $"{grain.Name} is a class. Subscribe the interface of the grain."
        : options.Query is not { Prefix: not null, Types: not null } ? "The Query, its Prefix or its Types are null. Leave them out."
        : string.IsNullOrWhiteSpace(options.After) ? "After is empty. Give a cursor or SynodClient.Now, or leave it out."
        : options.Name?.Trim() is "" || options.StorageName?.Trim() is "" ? "Name or StorageName is empty. Leave it out for the default."
        : null;

    private sealed class Requirements(Subscription subscription, IServiceProvider services) : IConfigurationValidator
    {
        public void ValidateConfiguration()
        {
            // By name, since this package does not depend on that provider's.
            var provider = services.GetService<IGrainStorage>()?.GetType().FullName;
            subscription.HasSharedRows = provider is "Orleans.Storage.AzureTableGrainStorage";

            var known = services.GetRequiredService<IServiceProviderIsKeyedService>();
            var storage = subscription.Options.StorageName;
            if (storage is null ? !known.IsService(typeof(IGrainStorage)) : !known.IsKeyedService(typeof(IGrainStorage), storage))
            {
                throw new OrleansConfigurationException(
                    $"The subscription '{subscription.Key}' keeps its position in the grain storage '{storage ?? "Default"}', which this "
                    + "silo does not have. Add it, or name another in StorageName.");
            }

            if (services.GetService<ISynodClient>() is not SynodClient { IsEmbedded: false })
            {
                throw new OrleansConfigurationException(
                    $"The subscription '{subscription.Key}' needs the ISynodClient of AddSynodClient. Call that, and do not replace it. "
                    + "A keyed client does not count: for its events, use AddSynodEvents with a ClientKey.");
            }
        }
    }
}
