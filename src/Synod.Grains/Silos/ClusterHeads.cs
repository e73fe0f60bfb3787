namespace Synod.Grains;

/// <summary>Collects the head (the newest block's height and hash) of each awake shard from all silos.</summary>
internal sealed class ClusterHeads(
    IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, ClusterWrites writes, ClusterPorts ports)
{
    // Each silo's complete heads as of the last request, so that the next request needs only the changes.
    private volatile Dictionary<SiloAddress, HeadChanges> _known = [];

    /// <summary>This silo's own heads, versioned so that other silos can fetch only the changes.</summary>
    public HeadVersions Own { get; } = new(shards.ListRecent);

    /// <summary>Lists the heads of the shards that are awake or falling asleep on any silo.</summary>
    /// <returns>The heads, and whether any silo lets ledgers sleep, even if this silo does not.</returns>
    public async Task<(LedShard[] Heads, bool Sleeps)> ListAsync()
    {
        if (silos.HasOlder)
        {
            return (await writes.ListLedAsync(), false);
        }

        SiloAddress[] others = [.. silos.Active.Except([places.Here, .. places.Demoted])];
        var lists = await Task.WhenAll(others.Select(AskAsync));
        _known = others.Zip(lists).ToDictionary();
        var (own, sleeps) = shards.ListRecent();
        return ([.. lists.SelectMany(list => list.Heads), .. own], sleeps || lists.Any(list => list.Sleeps));
    }

    private async Task<HeadChanges> AskAsync(SiloAddress silo)
    {
        var timeout = shards.Alarms is { IsOn: true } ? Timeouts.Acceptor : Timeouts.SiloReport;
        var grain = grains.GetGrain<ISiloGrain>(silo.ToParsableString());
        try
        {
            if (!silos.AllScale)
            {
                var (heads, completeAfter) = await grain.RecentAsync().WaitAsync(timeout, ports.Time);
                return HeadChanges.None with { Heads = heads, Sleeps = completeAfter != default };
            }

            var known = _known.GetValueOrDefault(silo, HeadChanges.None);
            return (await grain.HeadsAfterAsync(known.Version).WaitAsync(timeout, ports.Time)).AppliedTo(known);
        }
        catch (Exception)
        {
            // The silo did not respond. Omit its shards, which then count as having no leader.
            return HeadChanges.None;
        }
    }
}
