using Orleans.Runtime.Placement;

namespace Synod.Grains;

/// <summary>
/// Polls the status of every event subscription in the cluster, including those that only other silos host, and turns failures into health
/// warnings of this silo. A silo with subscriptions advertises in its manifest the <see cref="IWatchGrain"/> that reports their status, so
/// a cluster without subscriptions makes no call.
/// </summary>
internal sealed class SubscriptionMonitor(
    IGrainFactory grains, IClusterManifestProvider manifests, IClusterMembershipService members, ILocalSiloDetails here)
{
    public const string WatchType = "synod.watch";

    /// <summary>The name of the manifest property in which a silo advertises the key of its <see cref="IWatchGrain"/>.</summary>
    public const string WatchKeyProperty = "synod.watch-key";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly GrainType Watches = GrainType.Create(WatchType);

    private readonly SubscriptionWarnings _warnings = new(ClusterPorts.SiloTime);

    public IEnumerable<Trouble> Troubles => Trouble.Of(BackgroundWork.Subscriptions, _warnings.Current);

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Period, ClusterPorts.SiloTime);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var reports = await Task.WhenAll(FindWatches().Select(watch => AskAsync(watch.Key, watch.Silo))).WaitAsync(stop);
            _warnings.Update(reports.SelectMany(report => report));
        }
    }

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

    private async Task<Dictionary<string, SubscriptionStatus>> AskAsync(string key, SiloAddress silo)
    {
        // If the grain is not active, it must be placed on a silo that has its subscriptions.
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        try
        {
            return await grains.GetGrain<IWatchGrain>(key).KeepAsync();
        }
        catch (Exception e)
        {
            var problem = $"The grain that wakes the subscriptions of the silo {silo.Endpoint} does not respond: {e.Message}";
            return new() { ["*"] = new SubscriptionStatus(IsResting: false, problem, IsPassing: true) };
        }
    }
}
