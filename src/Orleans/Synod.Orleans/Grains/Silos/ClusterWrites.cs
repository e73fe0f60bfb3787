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
    private readonly CachedCall<UnavailableException?> _ofPoller;
    private readonly ClusterPoller _poller;

    public ClusterWrites(
        IGrainFactory grains, LedgerSilos silos, ShardLocations places, SiloShards shards, ClusterPoller poller, ClusterPorts ports)
    {
        _grains = grains;
        _silos = silos;
        _places = places;
        _shards = shards;
        _time = ports.Time;
        _question = new CachedCall<UnavailableException?>(FindProblemAsync, _time);
        _ofPoller = new CachedCall<UnavailableException?>(AskPollerAsync, _time);
        _poller = poller;
    }

    private bool TakesWritesHere => _shards.LedStatus.Any(shard => IsOfLedger(shard) && shard.Unavailable is null);

    /// <summary>Returns why no ledger accepts writes; null if some ledger does, or if that cannot be ruled out.</summary>
    public async ValueTask<UnavailableException?> CheckAsync(CancellationToken cancellationToken) =>
        TakesWritesHere ? null : await (_poller.HavePoller ? _ofPoller : _question).Ask().Answer.WaitAsync(cancellationToken);

    /// <summary>
    /// Like <see cref="CheckAsync"/>, but answers another silo. In a large cluster, one silo (the <see cref="ClusterPoller"/>) makes this
    /// check for all.
    /// </summary>
    public async Task<UnavailableException?> AnswerAsync() => TakesWritesHere ? null : await _question.Ask().Answer;

    /// <summary>Lists the shards that this silo and all others lead. It omits other silos that are demoted or do not respond.</summary>
    public async Task<LedShard[]> ListLedAsync()
    {
        var led = await Task.WhenAll(_silos.Active.Except([_places.Here, .. _places.Demoted]).Select(LedByAsync));
        return [.. led.SelectMany(shards => shards), .. _shards.LedStatus];
    }

    private static bool IsOfLedger(LedShard shard) => shard.Key != ShardKey.Directory;

    // Asks the poller, the silo that checks for all, why no ledger accepts writes. Returns null if the poller does not respond, since the
    // ledgers that it leads may still accept writes.
    private async Task<UnavailableException?> AskPollerAsync() =>
        (await _poller.TryAskAsync(poller => poller.WhyNoWritesAsync().WaitAsync(Timeouts.SiloReport, _time)))?.Exception;

    private async Task<UnavailableException?> FindProblemAsync()
    {
        var all = await ListLedAsync();

        // If some shard has no leader, report no problem: its next request gives it a leader, which may accept writes.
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
            // The silo may be gone, and other silos will then lead its shards soon. Report no shards for it.
            return [];
        }
    }
}
