namespace Synod.Grains;

/// <summary>Collects the head (the newest block's height and hash) of each open shard from all silos.</summary>
internal sealed class ClusterHeads(IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, ClusterPorts ports)
{
    // The heads (newest height and hash) of all shards of each silo, as of the last request. The next request then needs only the changes.
    private volatile Dictionary<SiloAddress, HeadChanges> _known = [];

    /// <summary>
    /// The heads (newest height and hash) of this silo's shards, versioned so that other silos can fetch only the changes.
    /// </summary>
    public HeadVersions Own { get; } = new(shards.ListRecent);

    /// <summary>Lists the head (newest height and hash) of each shard that is open on any silo, or is just being closed as idle.</summary>
    /// <returns>The heads, and whether any silo closes idle ledgers, even if this silo does not.</returns>
    public async Task<(LedShard[] Heads, bool Sleeps)> ListAsync()
    {
        SiloAddress[] others = [.. silos.Active.Except([places.Here, .. places.Demoted])];
        var lists = await Task.WhenAll(others.Select(AskAsync));
        _known = others.Zip(lists).ToDictionary();
        var (own, sleeps) = shards.ListRecent();
        return ([.. lists.SelectMany(list => list.Heads), .. own], sleeps || lists.Any(list => list.Sleeps));
    }

    private async Task<HeadChanges> AskAsync(SiloAddress silo)
    {
        var timeout = shards.Alarms is not null ? Timeouts.Acceptor : Timeouts.SiloReport;
        var grain = grains.GetGrain<ISiloGrain>(silo.ToParsableString());
        try
        {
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
