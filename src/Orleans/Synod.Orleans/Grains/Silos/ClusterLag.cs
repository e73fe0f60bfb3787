namespace Synod.Grains;

/// <summary>Tells a rolling update whether every shard has a second silo that could lead it at once.</summary>
/// <remarks>
/// It checks all silos, and not only this one. When a silo joins at a new address, shards are reassigned, and the silo that must catch up
/// on a chain is usually another one.
/// </remarks>
internal sealed class ClusterLag
{
    private readonly ClusterReport _cluster;
    private readonly ShardLocations _places;
    private readonly SiloShards _shards;
    private readonly ClusterPoller _poller;
    private readonly StartupLag _startup = new(ClusterPorts.SiloTime);
    private readonly CachedCall<(ShardLag? Any, ShardLag? OfStartup)> _lag;
    private readonly CachedCall<(SiloLayout Layout, ShardLag[] Lags)> _forAll;

    public ClusterLag(ClusterReport cluster, ShardLocations places, SiloShards shards, ClusterPoller poller)
    {
        _cluster = cluster;
        _places = places;
        _shards = shards;
        _poller = poller;
        _forAll = new(async () => (_places.Layout, await CollectAsync()), ClusterPorts.SiloTime);
        _lag = new(ReadAsync, ClusterPorts.SiloTime);
    }

    /// <summary>Returns why a failover would be slow now, which is that some silo lags behind a shard; null if none does.</summary>
    public async ValueTask<UnavailableException?> FindAsync(CancellationToken cancellationToken) =>
        (await _lag.Ask().Answer.WaitAsync(cancellationToken)).Any?.Problem
        ?? (_shards.Lagging.FirstOrDefault() is { } late
            ? new UnavailableException(UnavailableReason.Starting, $"This silo has not caught up with {late.Key}.")
            : null);

    /// <summary>
    /// Like <see cref="FindAsync"/>, for a startup probe: it reports only the lagging silos that are worth waiting for (see
    /// <see cref="StartupLag"/>).
    /// </summary>
    public async ValueTask<UnavailableException?> FindAtStartupAsync(CancellationToken cancellationToken) =>
        _startup.HasPassed ? null : (await _lag.Ask().Answer.WaitAsync(cancellationToken)).OfStartup?.Problem;

    /// <summary>
    /// Tells another silo which silos lag behind their shards. This silo answers as the <see cref="ClusterPoller"/>, which collects that
    /// for all. Returns null if the result was computed for other active or demoted silos than the caller sees, as before the caller
    /// joined.
    /// </summary>
    public async Task<ShardLag[]?> AnswerAsync(string layoutOfSilo)
    {
        var (layout, lags) = await _forAll.Ask().Answer;
        return layout.Text == layoutOfSilo ? lags : null;
    }

    private async Task<ShardLag[]> CollectAsync() => ShardLag.In(await _cluster.ReadReportsAsync(CancellationToken.None), HoldersOf);

    private async Task<(ShardLag?, ShardLag?)> ReadAsync()
    {
        var lags = await _poller.TryAskAsync(poller => poller.LagsAsync(_places.Layout.Text)) ?? await CollectAsync();
        return (lags.FirstOrDefault(), _startup.Note(lags));
    }

    private IEnumerable<string> HoldersOf(ShardKey shard) => new[] { _places.LeaderOf($"{shard}"), _places.StandbyOf($"{shard}") }
        .OfType<SiloAddress>().Select(silo => silo.Endpoint.ToString()).Distinct();
}
