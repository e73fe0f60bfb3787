namespace Synod.Grains;

/// <summary>Collects the heads of the awake shards from all silos.</summary>
internal sealed class ClusterHeads(
    IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, ClusterWrites writes, ClusterPorts ports)
{
    // The whole lists of the last round.
    private volatile Dictionary<SiloAddress, HeadChanges> _known = [];

    /// <summary>This silo's heads, for the others.</summary>
    public HeadVersions Own { get; } = new(shards.ListRecent);

    /// <summary>The awake shards of all silos, and those that are falling asleep there.</summary>
    /// <returns>Also whether any silo lets ledgers sleep. This one need not have the option.</returns>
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
            // Its shards count as having no leader.
            return HeadChanges.None;
        }
    }
}
