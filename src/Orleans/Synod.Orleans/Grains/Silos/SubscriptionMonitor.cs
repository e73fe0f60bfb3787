using System.Diagnostics.Metrics;
using Orleans.Runtime.Placement;

namespace Synod.Grains;

/// <summary>
/// Polls the status of every event subscription in the cluster, including those that only other silos host, and turns failures and lags
/// into health warnings and a metric of this silo. A silo with subscriptions advertises in its manifest the <see cref="IWatchGrain"/> that
/// reports their status, so a cluster without subscriptions makes no call.
/// </summary>
internal sealed class SubscriptionMonitor(
    IGrainFactory grains, IClusterManifestProvider manifests, IClusterMembershipService members, ILocalSiloDetails here)
{
    public const string WatchType = "synod.watch";

    /// <summary>The name of the manifest property in which a silo advertises the key of its <see cref="IWatchGrain"/>.</summary>
    public const string WatchKeyProperty = "synod.watch-key";

    // In place of the keys of a silo's subscriptions, while their grain does not respond.
    private const string Unknown = "*";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly GrainType Watches = GrainType.Create(WatchType);

    private readonly SubscriptionWarnings _warnings = new(ClusterPorts.SiloTime);
    private volatile Measurement<double>[] _lags = [];

    public IEnumerable<Trouble> Troubles =>
        [.. Trouble.Of(BackgroundWork.Subscriptions, _warnings.Stopped), .. Trouble.Of(BackgroundWork.Backlog, _warnings.Late)];

    public async Task RunAsync(CancellationToken stop)
    {
        using var meter = new Meter(ShardTracing.Name);
        meter.CreateObservableGauge("synod.subscription.lag", () => _lags, "s", "The age of a subscription's oldest undelivered event.");
        using var timer = new PeriodicTimer(Period, ClusterPorts.SiloTime);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var reports = await Task.WhenAll(FindWatches().Select(watch => PollAsync(watch.Key, watch.Silo))).WaitAsync(stop);

            // Two silos with different sets of subscriptions may both have one.
            var statuses = reports.SelectMany(report => report).DistinctBy(one => one.Key).ToDictionary();
            _warnings.Update(statuses);
            _lags = [.. statuses.Where(one => one.Key != Unknown).Select(one => Measure(one.Key, one.Value))];
        }
    }

    /// <summary>Calls the grain of each set of subscriptions in the cluster.</summary>
    public Task<T[]> AskAllAsync<T>(Func<IWatchGrain, Task<T>> ask) =>
        Task.WhenAll(FindWatches().Select(watch => AskAsync(watch.Key, watch.Silo, ask)));

    private static Measurement<double> Measure(string key, SubscriptionStatus status) =>
        new(status.Lag.TotalSeconds, KeyValuePair.Create("subscription", (object?)key));

    private IEnumerable<(string Key, SiloAddress Silo)> FindWatches()
    {
        var snapshot = members.CurrentSnapshot;
        if (snapshot.GetSiloStatus(here.SiloAddress) != SiloStatus.Active)
        {
            return [];
        }

        var watches =
            from silo in manifests.Current.Silos
            let key = silo.Value.Grains.GetValueOrDefault(Watches)?.Properties.GetValueOrDefault(WatchKeyProperty)
            where key is not null && snapshot.GetSiloStatus(silo.Key) == SiloStatus.Active
            select (Key: key, Silo: silo.Key);
        return watches.DistinctBy(watch => watch.Key);
    }

    private async Task<T> AskAsync<T>(string key, SiloAddress silo, Func<IWatchGrain, Task<T>> ask)
    {
        // If the grain is not active, it must be placed on a silo that has its subscriptions.
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        return await ask(grains.GetGrain<IWatchGrain>(key));
    }

    private async Task<Dictionary<string, SubscriptionStatus>> PollAsync(string key, SiloAddress silo)
    {
        try
        {
            return await AskAsync(key, silo, watch => watch.KeepAsync());
        }
        catch (Exception e)
        {
            var problem = $"The grain that wakes the subscriptions of the silo {silo.Endpoint} does not respond: {e.Message}";
            return new() { [Unknown] = new SubscriptionStatus(IsResting: false, problem, IsPassing: true) };
        }
    }
}
