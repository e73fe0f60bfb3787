namespace Synod.Grains;

/// <summary>Checks whether any ledger accepts writes, on any silo. If none does, no silo is ready.</summary>
internal sealed class ClusterWrites
{
    private readonly IGrainFactory _grains;
    private readonly LedgerSilos _silos;
    private readonly ShardLocations _places;
    private readonly SiloShards _shards;
    private readonly TimeProvider _time;
    private readonly CachedCall<UnavailableException?> _question;

    public ClusterWrites(IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, ClusterPorts ports)
    {
        (_grains, _silos, _places, _shards, _time) = (grains, silos, places, shards, ports.Time);
        _question = new CachedCall<UnavailableException?>(FindProblemAsync, _time);
    }

    /// <summary>Why no ledger takes writes; null if one does, or may.</summary>
    public async ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        _shards.LedStatus.Any(shard => IsOfLedger(shard) && shard.Unavailable is null)
            ? null
            : await _question.Ask().Answer.WaitAsync(cancellationToken);

    /// <summary>The shards that the answering silos lead.</summary>
    public async Task<LedShard[]> ListLedAsync()
    {
        var led = await Task.WhenAll(_silos.Active.Except([_places.Here, .. _places.Demoted]).Select(LedByAsync));
        return [.. led.SelectMany(shards => shards), .. _shards.LedStatus];
    }

    /// <summary>The awake shards of all silos, and those that are falling asleep there.</summary>
    /// <returns>Also whether any silo lets ledgers sleep. This one need not have the option.</returns>
    public async Task<(LedShard[] Heads, bool Sleeps)> ListRecentAsync()
    {
        if (_silos.HasOlder)
        {
            return (await ListLedAsync(), false);
        }

        var timeout = _shards.Alarms is { IsOn: true } ? Timeouts.Acceptor : Timeouts.SiloReport;
        var others = await Task.WhenAll(_silos.Active.Except([_places.Here, .. _places.Demoted]).Select(async silo =>
        {
            try
            {
                return await _grains.GetGrain<ISiloGrain>(silo.ToParsableString()).RecentAsync().WaitAsync(timeout, _time);
            }
            catch (Exception)
            {
                // Its shards count as having no leader.
                return (Heads: [], CompleteAfter: default(Timestamp));
            }
        }));
        var all = others.Append(_shards.ListRecent()).ToArray();
        return ([.. all.SelectMany(one => one.Heads)], all.Any(one => one.CompleteAfter != default));
    }

    private static bool IsOfLedger(LedShard shard) => shard.Key != ShardKey.Directory;

    private async Task<UnavailableException?> FindProblemAsync()
    {
        var all = await ListLedAsync();

        // A shard without a leader gets one at its next request.
        return all.Count(IsOfLedger) < _shards.Known ? null : LedShard.WhyNoWrites(all);
    }

    private async Task<LedShard[]> LedByAsync(SiloAddress silo)
    {
        try
        {
            return await _grains.GetGrain<ISiloGrain>(silo.ToParsableString()).LedAsync().WaitAsync(Timeouts.SiloReport, _time);
        }
        catch (Exception)
        {
            // It may be gone: then others lead its shards soon.
            return [];
        }
    }
}
